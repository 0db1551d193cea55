// SPDX-License-Identifier: Apache-2.0
/** The work list's section of the lapses that can still be undone (R56), by morning. */
import { language } from "calendar";
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { network } from "words";
import { renewal_outcome as outcomes } from "words/desk";
import { lapses as words, work } from "words/work";

import type { Schemas } from "../data/schemas";
import { Button, Way } from "../parts/button";
import { Failed } from "../parts/failed";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import type { Read } from "./pages";

const FIRST_ROWS = 3;
const MORE_ROWS = 100;

export type Lapsed = Schemas["Lapses"]["applications"][number];

interface LapsesProps {
  read: Read<Schemas["Lapses"]>;
  again: () => void;
  nameOf: (kindergarten: number) => string;
  onUndo: (morning: Lapsed[]) => void;
}

export function Lapses({ read: { pages, problem }, again, ...props }: LapsesProps): JSX.Element {
  const all = pages?.flatMap(({ applications }) => applications) ?? [];
  const dates = [...new Set(all.map(({ lapse }) => lapse.date))].sort().reverse();
  return (
    <section id="lapses">
      <h2>{pages ? t(work.counted, { title: words.title, n: all.length }) : words.title}</h2>
      {problem ? <Failed problem={problem} again={again} /> : <p>{!pages ? network.loading : all.length > 0 ? words.how : work.none}</p>}
      {dates.map((date) => (
        <Morning key={date} rows={all.filter(({ lapse }) => lapse.date === date)} {...props} />
      ))}
    </section>
  );
}

function Morning({ rows, nameOf, onUndo }: Pick<LapsesProps, "nameOf" | "onUndo"> & { rows: Lapsed[] }): JSX.Element {
  const [limit, setLimit] = useState(FIRST_ROWS);
  return (
    <>
      <h3 class="note">{t(words.morning, { date: fullDate(rows[0].lapse.date) })}</h3>
      <div class="rows open">
        {rows.slice(0, limit).map(({ application, birth_year, lapse }) => (
          <Way key={application} icon="list" href={`/${language}/staff/desk?application=${application}`} detail={[birth_year, nameOf(lapse.kindergarten), outcomes[lapse.outcome]].join(" · ")}>
            {t(work.number, { number: String(application) })}
          </Way>
        ))}
      </div>
      {rows.length > limit && <Button onClick={() => setLimit(limit + MORE_ROWS)}>{t(work.more, { n: Math.min(MORE_ROWS, rows.length - limit) })}</Button>}
      <Button onClick={() => onUndo(rows)}>{t(words.undo, { n: rows.length })}</Button>
    </>
  );
}
