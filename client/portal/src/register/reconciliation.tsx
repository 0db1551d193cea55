// SPDX-License-Identifier: Apache-2.0
/** Shows what an import will do, in figures that a clerk can compare with the file before anything is written. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { category } from "words";
import { reconciled } from "words/layout";
import { register } from "words/register";
import { kindergarten } from "words/staff";

import type { Settings } from "../data/answers";
import { Table } from "../staff/table";
import { fullDate } from "../words/dates";
import { begin, t } from "../words/say";
import { columnName, Counted, listOf, Reasons, rowName, rowsName, SaveList, shorten } from "./faults";
import { Listing } from "./ledger/listing";
import type { Checked, Unused } from "./model";
import { sheetOf } from "./sheet";
import { Fold } from "./step";
import { type QueueTotals, totalsOf } from "./totals";

const CATEGORIES = ["out_of_turn", "first_priority", "general"] as const;

const queueName = ({ birth_year, kind }: QueueTotals): string => (kind === "ordinary" ? String(birth_year) : `${birth_year}, ${kindergarten[kind].toLowerCase()}`);

function Numbers({ checked }: { checked: Checked }): JSX.Element {
  const { children, faults, found, adults } = checked;
  const [numbered, numberless] = useMemo(() => [faults.filter(({ iin }) => iin !== undefined), faults.filter(({ iin }) => iin === undefined)], [faults]);
  const attending = children.filter(({ attends }) => attends !== undefined).length;
  return (
    <section id="reconciliation">
      <h3>{t(reconciled.found, { n: found })}</h3>
      <p class="quiet">{reconciled.how}</p>
      <ul class="rows note">
        <Counted count={children.length - attending}>{reconciled.waiting}</Counted>
        {attending > 0 && <Counted count={attending}>{reconciled.attending}</Counted>}
        {adults > 0 && <Counted count={adults}>{reconciled.adults}</Counted>}
      </ul>
      {numbered.length > 0 && <p class="bold note">{t(reconciled.left_out, { n: numbered.length })}</p>}
      {numbered.length > 0 && <Reasons faults={numbered} />}
      {numberless.length > 0 && <p class="bold note">{t(reconciled.numberless, { n: numberless.length })}</p>}
      {numberless.length > 0 && <Reasons faults={numberless} />}
      {faults.length > 0 && <p class="quiet">{reconciled.correct}</p>}
      {faults.length > 0 && <SaveList file="kezek-rows.csv" sheet={() => listOf(faults)}>{register.save_wrong}</SaveList>}
    </section>
  );
}

function WithoutNumber({ checked, settings }: { checked: Checked; settings: Settings }): JSX.Element {
  const lines = checked.unidentified.map((row) => ({ row, text: row.day ? t(reconciled.applied_on, { date: fullDate(row.day) }) : reconciled.undated }));
  const how = `${reconciled.unidentified_how} ${settings.register_closed ? reconciled.date_when_closed : reconciled.date_while_open}`;
  return <Listing title={reconciled.unidentified} how={how} lines={lines} file="kezek-without-number.csv" />;
}

function Totals({ queues }: { queues: QueueTotals[] }): JSX.Element {
  const hasAttending = queues.some(({ attending }) => attending > 0);
  const figuresOf = ({ waiting, attending }: QueueTotals): number[] => [...CATEGORIES.map((name) => waiting[name]), ...(hasAttending ? [attending] : [])];
  const sums = queues.map(figuresOf).reduce((sum, figures) => sum.map((figure, i) => figure + figures[i]));
  const rows = [...queues.map((queue) => [queueName(queue), ...figuresOf(queue)]), [reconciled.total, ...sums]];
  const headings = [reconciled.year, ...CATEGORIES.map((name) => reconciled[name]), ...(hasAttending ? [reconciled.placed] : [])];
  return (
    <section id="totals">
      <h3>{reconciled.totals}</h3>
      <Table head={headings} rows={rows} />
    </section>
  );
}

function First({ queues, settings }: { queues: QueueTotals[]; settings: Settings }): JSX.Element | null {
  const waiting = queues.filter(({ first }) => first.length > 0);
  if (waiting.length === 0) return null;
  return (
    <Fold id="first" title={reconciled.first}>
      <p class="quiet">{t(reconciled.first_how, { a: settings.first_priority, b: settings.general })}</p>
      <div class="pairs">
        {waiting.map((queue) => (
          <div key={queueName(queue)} class="note">
            <h3>{queueName(queue)}</h3>
            <ol class="small">
              {queue.first.map((child, i) => (
                <li key={i} class="note">
                  {i + 1}. {shorten(child.name) || child.iin}
                  <p class="quiet">{[fullDate(child.day), child.category !== "general" && category[child.category], rowName(child)].filter(Boolean).join(" · ")}</p>
                </li>
              ))}
            </ol>
          </div>
        ))}
      </div>
    </Fold>
  );
}

function describe({ what, text, count: n, column, sheet }: Unused): string {
  const examples = column?.examples.map(shorten).join(" · ") ?? "";
  return t(reconciled[`unused_${what}`], { text: shorten(text), n, sheet, column: column ? columnName(column) : "", examples });
}

export function Reconciliation({ checked, settings }: { checked: Checked; settings: Settings }): JSX.Element {
  const queues = useMemo(() => totalsOf(checked.children, settings), [checked, settings.first_priority, settings.general]);
  const { unnumbered, misnumbered } = checked;
  const unused = useMemo(() => checked.unused.map((row) => ({ row, text: describe(row) })), [checked]);
  return (
    <>
      <div class="columns">
        <Numbers checked={checked} />
        {queues.length > 0 && <Totals queues={queues} />}
      </div>
      {misnumbered.length > 0 && <p class="notice note">{t(reconciled.misnumbered, { n: misnumbered.length, rows: rowsName(misnumbered) })}</p>}
      {unnumbered.length > 0 && <p class="notice note">{t(reconciled.unnumbered, { n: unnumbered.length, rows: rowsName(unnumbered) })}</p>}
      <WithoutNumber checked={checked} settings={settings} />
      <First queues={queues} settings={settings} />
      <Listing id="unused" title={`${reconciled.unused}: {n}`} how={reconciled.unused_how} lines={unused} file="kezek-unused.csv" sheet={() => sheetOf(unused.map(({ row, text }) => [begin(rowName(row)), text]))} />
    </>
  );
}
