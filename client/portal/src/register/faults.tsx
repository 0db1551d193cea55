// SPDX-License-Identifier: Apache-2.0
/** The rows that are not brought in, and why. */
import { register, wrong as sentences } from "words/register";

import { save } from "../data/files";
import { Button } from "../parts/button";
import { fullDate } from "../words/dates";
import { begin, t } from "../words/say";
import type { Fault } from "./check";
import { readCells, ROLES, type Table } from "./columns";
import { sheetOf } from "./sheet";

/** A row as Excel counts it. */
export const rowName = (row: number) => t(register.row, { n: String(row + 1) });

function say({ wrong, day, other, application, why = "" }: Fault): string {
  const date = day && day.length > 4 && wrong !== "school" ? fullDate(day) : (day ?? "").slice(0, 4);
  return t(sentences[wrong], { day: date, row: rowName(other ?? 0), application: String(application), why });
}

/** The rows behind their causes, as CSV that can be corrected and chosen as a file itself. Each row says what it said in the
 * register: it is whole, has its origin, and stands below headings that the page knows. The later row of a child must not come
 * in without the earlier one. So it is a line of one cell, which is no child's row. */
export function listOf(faults: Fault[], table: Table): string {
  const all = readCells(table);
  const listed = new Set(faults.map(({ row }) => row));
  const lines = faults.map((fault) => {
    const cells = all.get(fault.row)!;
    if (fault.wrong === "twice" && !listed.has(fault.other!)) return [`${begin(rowName(fault.row))}: ${say(fault)}`];
    return [begin(say(fault)), cells.origin, ...ROLES.map((role) => cells[role])];
  });
  return sheetOf([[register.what, register.origin, ...ROLES.map((role) => register[role])], ...lines]);
}

export function Faults({ faults, table }: { faults: Fault[]; table: Table }) {
  if (faults.length === 0) return null;
  const kinds = new Map<string, Fault[]>();
  for (const fault of faults) kinds.set(fault.wrong, [...(kinds.get(fault.wrong) ?? []), fault]);
  return (
    <section>
      <h2>{t(register.wrong, { n: faults.length })}</h2>
      <ul class="rows">
        {[...kinds.values()].map((alike) => (
          <li key={alike[0].wrong} class="entry">
            <b class="figure">{alike.length}</b>
            <div>
              <p>{begin(say(alike[0]))}</p>
              <p class="quiet">{begin(rowName(alike[0].row))}</p>
            </div>
          </li>
        ))}
      </ul>
      <p class="quiet">{register.wrong_how}</p>
      <Button icon="save" onClick={() => save(new Blob([listOf(faults, table)], { type: "text/csv" }), "kezek-rows.csv")}>
        {register.save_wrong}
      </Button>
    </section>
  );
}
