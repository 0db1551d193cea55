// SPDX-License-Identifier: Apache-2.0
/** The parts that all sections of the work list have: a counted heading, and rows that lead to the desk. */
import { language } from "calendar";
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { work as words } from "words/work";

import type { Problem } from "../data/ask";
import { Button, Way } from "../parts/button";
import { Pending } from "../parts/failed";
import { t } from "../words/say";

const FIRST_ROWS = 10;
const MORE_ROWS = 100;

export interface SectionProps {
  id: string;
  title: string;
  /** What the section lists. */
  how: string;
  /** Missing until the list has been read. With 0, the section is left out. */
  count?: number;
  problem?: Problem;
  again?: () => void;
  children?: ComponentChildren;
}

export const Section = ({ id, title, how, count, problem, again, children }: SectionProps): JSX.Element | false => count !== 0 && (
  <section id={id}>
    <h2>{count === undefined ? title : t(words.counted, { title, n: count })}</h2>
    {count === undefined ? <Pending problem={problem} again={again!} /> : <p>{how}</p>}
    {count && children}
  </section>
);

/** Shows the FIRST rows, and more on request. */
export function Rows<Row extends { application: number }>({ rows, first = FIRST_ROWS, detailOf }: { rows: Row[]; first?: number; detailOf: (row: Row) => string }): JSX.Element {
  const [limit, setLimit] = useState(first);
  return (
    <>
      <div class="rows open">
        {rows.slice(0, limit).map((row) => (
          <Way key={row.application} icon="list" href={`/${language}/staff/desk?application=${row.application}`} detail={detailOf(row)}>
            {t(words.number, { number: String(row.application) })}
          </Way>
        ))}
      </div>
      {rows.length > limit && <Button onClick={() => setLimit(limit + MORE_ROWS)}>{t(words.more, { n: Math.min(MORE_ROWS, rows.length - limit) })}</Button>}
    </>
  );
}
