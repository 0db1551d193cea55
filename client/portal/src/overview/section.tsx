// SPDX-License-Identifier: Apache-2.0
/** One question on the page: its answer in words, its chart, and its table with the button that saves it. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { table as tableWords } from "words";
import { overview as words } from "words/overview";

import { save } from "../data/files";
import { Select } from "../parts/select";
import { sheetOf } from "../register/sheet";
import { count, t } from "../words/say";
import { type Cell, type Question, queueName, rowsToSave, type Subject, type Table } from "./answer";
import { Bars, Line } from "./charts";
import type { Totals } from "./figures";

/** A ranked table shows this many rows at first, and its chart never has more. */
const FIRST_ROWS = 10;

interface SectionProps<F extends Totals> {
  question: Question<F>;
  figures: F;
  subject: Subject;
}

export function Section<F extends Totals>({ question, figures, subject }: SectionProps<F>): JSX.Element {
  const { id, title } = question;
  const [chosen, setChosen] = useState("");
  const [isWhole, setWhole] = useState(false);
  const queue = figures.queues.find((one) => queueName(one) === chosen);
  const { lead, more = [], note, chart, table, isRanked } = useMemo(() => question.answer(figures, queue), [figures, queue]);
  const limit = isRanked ? FIRST_ROWS : Infinity;
  const details = more.filter(Boolean).join(" ");

  function saveTable(): void {
    const rows = rowsToSave({ title, subject, date: figures.date, queue }, table!, note);
    const name = ["kezek", subject.fileName, id, queue?.birth_year, queue?.kind, figures.date].filter(Boolean).join("-");
    save(new Blob([sheetOf(rows)], { type: "text/csv" }), `${name}.csv`);
  }
  return (
    <section id={id} class="question" tabIndex={-1}>
      <h2 id={`${id}-title`}>{title}</h2>
      <p aria-live="polite">
        {queue && `${tableWords.birth_year}: ${queueName(queue)}. `}
        <b>{lead}</b> {details}
      </p>
      {note && <p class="quiet">{note}</p>}
      {question.hasFilter && (queue || (table && figures.queues.length > 1)) && (
        <div class="screen">
          <Select
            id={`${id}-queue`}
            label={tableWords.birth_year}
            value={queue ? chosen : ""}
            options={[{ value: "", label: words.all_years }, ...figures.queues.map(queueName).map((name) => ({ value: name, label: name }))]}
            onChange={setChosen}
          />
        </div>
      )}
      <div class="answer">
        {chart && (chart.type === "line" ? <Line points={chart.points} label={`${lead} ${details}`} /> : <Bars {...chart} bars={chart.bars.slice(0, limit)} />)}
        {table && (
          <div>
            <Grid {...table} rows={isWhole ? table.rows : table.rows.slice(0, limit)} titleId={`${id}-title`} />
            <p class="legend">
              {table.rows.length > limit && (
                <>
                  <span class="whole">{t(words.shown, { n: isWhole ? table.rows.length : limit, all: table.rows.length })}</span>
                  <button type="button" class="plain screen" aria-expanded={isWhole} onClick={() => setWhole(!isWhole)}>
                    {isWhole ? words.show_fewer : words.show_all}
                  </button>
                </>
              )}
              <button type="button" class="plain screen" aria-describedby={`${id}-title`} onClick={saveTable}>
                {words.save}
              </button>
            </p>
          </div>
        )}
      </div>
    </section>
  );
}

const show = (cell: Cell): string => (cell === null ? "—" : typeof cell === "object" ? cell.shown : typeof cell === "number" ? count(cell) : cell);

function Row({ cells: [name, ...cells] }: { cells: Cell[] }): JSX.Element {
  return (
    <tr>
      <th scope="row">{typeof name === "object" && name?.href ? <a href={name.href}>{name.shown}</a> : show(name)}</th>
      {cells.map((cell) => (
        <td>{show(cell)}</td>
      ))}
    </tr>
  );
}

/** A table that is wider than the screen scrolls sideways, also by keyboard. */
function Grid({ columns, rows, total, titleId }: Table & { titleId: string }): JSX.Element {
  return (
    <div class="figures" role="group" tabIndex={0} aria-labelledby={titleId}>
      <table>
        <thead>
          <tr>
            {columns.map((name) => (
              <th scope="col">{name}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((cells) => (
            <Row cells={cells} />
          ))}
        </tbody>
        {total && (
          <tfoot class="bold">
            <Row cells={total} />
          </tfoot>
        )}
      </table>
    </div>
  );
}
