// SPDX-License-Identifier: Apache-2.0
/** One section of the work list. Each row leads to its application at the desk. */
import type { JSX } from "preact";
import { listed, table } from "words";
import { work as words, work_column as columns, work_reason as reasons } from "words/work";

import { save } from "../data/files";
import { Way } from "../parts/button";
import { sheetOf } from "../register/sheet";
import type { Read } from "../staff/read";
import { dayMonth } from "../words/dates";
import { begin, t } from "../words/say";
import { itemsOf, type NameOf, type WorkItem, type WorkPage } from "./pages";
import { Rows, Section, type SectionProps } from "./section";

interface ItemsProps extends Omit<SectionProps, "count" | "problem"> {
  read: Read<WorkPage[]>;
  /** The reasons of the items that belong here. */
  about: WorkItem["reason"][];
  /** The territory's present time. */
  now: string;
  nameOf: NameOf;
  /** What to do about an item, for a list in which that depends on the reason. */
  actions?: Partial<Record<WorkItem["reason"], string>>;
}

export function Items({ read: { value: pages, problem }, about, now, nameOf, actions, children, ...section }: ItemsProps): JSX.Element {
  const items = itemsOf(pages ?? [], about);

  function detailOf({ birth_year, kind, reason, kindergarten, last_day }: WorkItem): string {
    const action = actions?.[reason];
    if (action) return `${t(words.born, { year: String(birth_year) })}. ${reasons[reason]}. ${action}`;
    const until = last_day && t(words.until, { date: dayMonth(last_day, now) });
    return [reason !== "deadline" && reasons[reason], birth_year, kindergarten && nameOf(kindergarten, { birth_year, kind }), until].filter(Boolean).join(" · ");
  }
  function saveTable(): void {
    const rows = items.map(({ application, birth_year, kind, state, reason, kindergarten, last_day }) => [
      application,
      birth_year,
      begin(listed[state]),
      reasons[reason],
      kindergarten ? nameOf(kindergarten, { birth_year, kind }) : "",
      last_day ?? "",
      kindergarten || "",
    ]);
    const headings = [...Object.values(columns), table.kindergarten_number];
    save(new Blob([sheetOf([headings, ...rows])], { type: "text/csv" }), `kezek-${section.id}-${now.slice(0, 10)}.csv`);
  }
  return (
    <Section {...section} count={pages && items.length} problem={problem}>
      <Rows rows={items} detailOf={detailOf} />
      {children}
      <Way icon="save" onClick={saveTable}>
        {words.save}
      </Way>
    </Section>
  );
}
