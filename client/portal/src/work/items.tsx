// SPDX-License-Identifier: Apache-2.0
/** One section of the work list. Each row leads to its application at the desk. */
import { language } from "calendar";
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { listed } from "words";
import { work as words, work_column as columns, work_reason as reasons } from "words/work";

import { save } from "../data/files";
import { Button, Way } from "../parts/button";
import { sheetOf } from "../register/sheet";
import { dayMonth } from "../words/dates";
import { begin, t } from "../words/say";
import type { WorkItem } from "./pages";

const FIRST_ROWS = 10;
const MORE_ROWS = 100;

interface ItemsProps {
  id: string;
  title: string;
  how: string;
  items: WorkItem[];
  /** The territory's present time. */
  now: string;
  nameOf: (kindergarten: number) => string;
  /** What to do about an item, for a list in which that depends on the reason. */
  actions?: Partial<Record<WorkItem["reason"], string>>;
  /** It follows the rows, if there are any. */
  children?: ComponentChildren;
}

export function Items({ id, title, how, items, now, nameOf, actions, children }: ItemsProps): JSX.Element {
  const [limit, setLimit] = useState(FIRST_ROWS);

  function detailOf({ birth_year, reason, kindergarten, last_day }: WorkItem): string {
    const action = actions?.[reason];
    if (action) return `${t(words.born, { year: String(birth_year) })}. ${reasons[reason]}. ${action}`;
    const until = last_day && t(words.until, { date: dayMonth(last_day, now) });
    return [reason !== "deadline" && reasons[reason], birth_year, kindergarten && nameOf(kindergarten), until].filter(Boolean).join(" · ");
  }
  function saveTable(): void {
    const rows = items.map(({ application, birth_year, state, reason, kindergarten, last_day }) => [
      application,
      birth_year,
      begin(listed[state]),
      reasons[reason],
      kindergarten ? nameOf(kindergarten) : "",
      last_day ?? "",
    ]);
    save(new Blob([sheetOf([Object.values(columns), ...rows])], { type: "text/csv" }), `kezek-${id}-${now.slice(0, 10)}.csv`);
  }
  return (
    <section id={id}>
      <h2>{t(words.counted, { title, n: items.length })}</h2>
      <p>{items.length > 0 ? how : words.none}</p>
      <div class="rows open">
        {items.slice(0, limit).map((item) => (
          <Way key={item.application} icon="list" href={`/${language}/staff/desk?application=${item.application}`} detail={detailOf(item)}>
            {t(words.number, { number: String(item.application) })}
          </Way>
        ))}
      </div>
      {items.length > limit && <Button onClick={() => setLimit(limit + MORE_ROWS)}>{t(words.more, { n: Math.min(MORE_ROWS, items.length - limit) })}</Button>}
      {items.length > 0 && children}
      {items.length > 0 && (
        <Way icon="save" onClick={saveTable}>
          {words.save}
        </Way>
      )}
    </section>
  );
}
