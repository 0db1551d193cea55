// SPDX-License-Identifier: Apache-2.0
/** The work list's section of the lapses that can still be undone (R56), by morning. */
import { Fragment, type JSX } from "preact";
import { renewal_outcome as outcomes } from "words/desk";
import { lapses as words } from "words/work";

import type { Schemas } from "../data/schemas";
import { Button } from "../parts/button";
import type { Read } from "../staff/read";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import type { NameOf } from "./pages";
import { Rows, Section } from "./section";

const FIRST_ROWS = 3;

export type Lapsed = Schemas["Lapses"]["applications"][number];

interface LapsesProps {
  read: Read<Schemas["Lapses"][]>;
  again: () => void;
  nameOf: NameOf;
  onUndo: (morning: Lapsed[]) => void;
}

export function Lapses({ read: { value: pages, problem }, again, nameOf, onUndo }: LapsesProps): JSX.Element {
  const all = pages?.flatMap(({ applications }) => applications) ?? [];
  const dates = [...new Set(all.map(({ lapse }) => lapse.date))].sort().reverse();
  const mornings = dates.map((date) => all.filter(({ lapse }) => lapse.date === date));
  return (
    <Section id="lapses" title={words.title} how={words.how} count={pages && all.length} problem={problem} again={again}>
      {mornings.map((rows, i) => (
        <Fragment key={dates[i]}>
          <h3 class="note">{t(words.morning, { date: fullDate(dates[i]) })}</h3>
          <Rows rows={rows} first={FIRST_ROWS} detailOf={({ birth_year, kind, lapse }) => [birth_year, nameOf(lapse.kindergarten, { birth_year, kind }), outcomes[lapse.outcome]].join(" · ")} />
          <Button onClick={() => onUndo(rows)}>{t(words.undo, { n: rows.length })}</Button>
        </Fragment>
      ))}
    </Section>
  );
}
