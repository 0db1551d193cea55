// SPDX-License-Identifier: Apache-2.0
/** Names rows and columns as Excel does, and lists the rows that are not imported with their reasons. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { reconciled } from "words/layout";
import { register, wrong as sentences } from "words/register";

import { save } from "../data/files";
import { Button } from "../parts/button";
import { fullDate } from "../words/dates";
import { begin, t } from "../words/say";
import { groupBy } from "./layout/marks";
import type { Column, Fault, Position } from "./model";
import { sheetOf } from "./sheet";

const RANGES_SHOWN = 8;
const TEXT_LENGTH_MAX = 120;

export const shorten = (text: string): string => (text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX)}…` : text);

const onSheet = (sheet: string, rows: string): string => (sheet ? t(reconciled.on_sheet, { sheet, rows }) : rows);

export const rowName = ({ sheet, row }: Position): string => onSheet(sheet, t(register.row, { n: String(row + 1) }));

/** Names the first ranges of ROWS, which are in the order of the file: "rows 5–20, 31". */
export function rowsName(rows: Position[]): string {
  const ranges: (Position & { last: number })[] = [];
  let named = 0;
  for (const { sheet, row } of rows) {
    const range = ranges[ranges.length - 1];
    if (range?.sheet === sheet && row <= range.last + 1) range.last = row;
    else if (ranges.length < RANGES_SHOWN) ranges.push({ sheet, row, last: row });
    else break;
    named++;
  }
  const names = [...groupBy(ranges, ({ sheet }) => sheet)].map(([sheet, own]) => {
    const list = own.map(({ row, last }) => (row === last ? row + 1 : `${row + 1}–${last + 1}`)).join(", ");
    return own.length === 1 && own[0].row === own[0].last ? rowName(own[0]) : onSheet(sheet, t(reconciled.rows, { list }));
  });
  return named < rows.length ? t(reconciled.and_more, { rows: names.join("; "), n: rows.length - named }) : names.join("; ");
}

/** Returns "C" for 2. */
export function letterOf(index: number): string {
  const last = String.fromCharCode(65 + (index % 26));
  return index < 26 ? last : letterOf(Math.floor(index / 26) - 1) + last;
}

export function columnName({ index, heading, isHidden }: Column): string {
  const name = heading ? t(reconciled.headed, { letter: letterOf(index), heading: shorten(heading) }) : letterOf(index);
  return isHidden ? t(reconciled.hidden, { name }) : name;
}

function say({ wrong, day, other }: Fault): string {
  const date = day && day.length > 4 && wrong !== "school" ? fullDate(day) : (day ?? "").slice(0, 4);
  return t(sentences[wrong], { day: date, row: other ? rowName(other) : "" });
}

/** Returns the list as CSV for Excel. */
export function listOf(faults: Fault[]): string {
  const lines = faults.map((fault) => [fault.sheet, fault.row + 1, fault.iin ?? "", fault.name ?? "", begin(say(fault))]);
  return sheetOf([[register.sheet, register.origin, register.iin, register.name, register.what], ...lines]);
}

/** Shows one line for each reason, with the details of its first row. */
export function Reasons({ faults }: { faults: Fault[] }): JSX.Element {
  const reasons = useMemo(() => [...groupBy(faults, ({ wrong }) => wrong).values()], [faults]);
  return (
    <ul class="rows">
      {reasons.map((alike) => (
        <Counted key={alike[0].wrong} count={alike.length} detail={begin(rowsName(alike))}>
          {begin(say(alike[0]))}
        </Counted>
      ))}
    </ul>
  );
}

export function Counted({ count, detail, children }: { count: number; detail?: string; children: string }): JSX.Element {
  return (
    <li class="entry">
      <b class="figure">{t("{count}", { count })}</b>
      <div>
        <p>{children}</p>
        {detail && <p class="quiet">{detail}</p>}
      </div>
    </li>
  );
}

/** A button that saves the CSV text that SHEET returns. */
export const SaveList = ({ file, sheet, children }: { file: string; sheet: () => string; children: string }): JSX.Element => (
  <Button icon="save" onClick={() => save(new Blob([sheet()], { type: "text/csv" }), file)}>
    {children}
  </Button>
);
