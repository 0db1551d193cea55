// SPDX-License-Identifier: Apache-2.0
/** For clerks and administrators: the applications that need somebody's attention today. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { desk } from "words/desk";
import { work as words, work_action as actions } from "words/work";

import { useKindergartens } from "../../data/kindergartens";
import type { Schemas } from "../../data/schemas";
import { titleOf } from "../../data/sections";
import { isSchoolAge } from "../../data/years";
import { Button, Way } from "../../parts/button";
import { Facts } from "../../parts/facts";
import { Pending } from "../../parts/failed";
import { labelOf } from "../../parts/teaching";
import { useRead } from "../../staff/read";
import { type Scope, staffPage, TerritoryGate } from "../../staff/territoryGate";
import { dayMonth } from "../../words/dates";
import { count, t } from "../../words/say";
import { Items } from "../../work/items";
import { type Lapsed, Lapses } from "../../work/lapses";
import { type LedgerPage, type NameOf, readAll } from "../../work/pages";
import { Renewals } from "../../work/renewals";
import { Rows, Section } from "../../work/section";

export const title = words.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="clerk" title={title} intro={words.intro}>
      {(scope) => <WorkList {...scope} />}
    </TerritoryGate>
  );
}

const IRREGULAR_ACTIONS = {
  territory_closed: t(actions.territory_closed, { withdraw: desk.withdraw }),
  birth_year_closed: t(actions.birth_year_closed, { withdraw: desk.withdraw }),
  before_opening: actions.before_opening,
};

function WorkList(scope: Scope): JSX.Element {
  const { territory, now } = scope.territory;
  const work = useRead(() => readAll<LedgerPage>(`territories/${territory}/work`, scope.session));
  const unreached = useRead(() => readAll(`territories/${territory}/contacts/unreached`, scope.session));
  const irregular = useRead(() => readAll(`territories/${territory}/work/irregular`, scope.session));
  const lapses = useRead(() => readAll<Schemas["Lapses"]>(`territories/${territory}/work/lapses`, scope.session));
  const [undoing, setUndoing] = useState<Lapsed[]>();
  const kindergartens = useKindergartens(territory);
  // The list is saved as a file, in which a profile next to a child's number would suggest a diagnosis.
  const nameOf: NameOf = (number, { birth_year, kind = "ordinary" }) => {
    const found = kindergartens.find(number);
    return found && kind !== "ordinary" ? titleOf(found, kind) : labelOf(kindergartens, number, { birth_year, kind });
  };
  const again = (): void => [work, unreached, irregular, lapses].forEach((read) => read.again());
  const common = { now, nameOf, again };

  function closeRenewals(): void {
    setUndoing(undefined);
    again();
  }

  if (undoing) return <Renewals rows={undoing} scope={scope} onClose={closeRenewals} />;
  if (!work.value) return <Pending {...work} again={again} />;
  const dueBy = dayMonth(work.value[0].due_by, now);
  const lacksNotifier = unreached.problem?.type === "not_found";
  const twice = work.value.flatMap((page) => page.two_places ?? []);
  return (
    <>
      <div class="columns work">
        <Items id="deadline" title={words.deadline} how={t(words.deadline_how, { date: dueBy })} read={work} about={["deadline"]} {...common} />
        <Items
          id="voided"
          title={words.voided}
          how={t(words.voided_how, { secret: desk.secret })}
          read={{ ...work, value: work.value.map(({ voided = [], next }) => ({ applications: voided, next })) }}
          about={["code_voided"]}
          {...common}
        />
        <Lapses read={lapses} again={again} nameOf={nameOf} onUndo={setUndoing} />
        {!lacksNotifier && <Items id="unreached" title={words.unreached} how={words.unreached_how} read={unreached} about={["failed", "trying", "no_address"]} {...common} />}
        <Items id="closed" title={words.closed} how={words.closed_how} read={work} about={["closed_referral", "closed_list"]} {...common} />
        <Items id="irregular" title={words.irregular} how={words.irregular_how} read={irregular} about={["territory_closed", "birth_year_closed", "before_opening"]} actions={IRREGULAR_ACTIONS} {...common}>
          <p>{t(words.irregular_keep, { correct: desk.correct })}</p>
        </Items>
        <Section id="two-places" title={words.two_places} how={words.two_places_how} count={twice.length}>
          <Rows rows={twice} detailOf={(row) => t(words.ordinary, { number: `${row.ordinary}` })} />
        </Section>
        <Declining pages={work.value} now={now} />
        <SchoolAge pages={work.value} scope={scope} />
      </div>
      <p class="if-empty">{words.none}</p>
      {lacksNotifier && <p class="notice">{words.no_notifier}</p>}
      <Way icon="undo" onClick={again}>
        {words.refresh}
      </Way>
    </>
  );
}

function Declining({ pages, now }: { pages: LedgerPage[]; now: string }): JSX.Element {
  const rows = pages.flatMap(({ declining = [] }) => declining).sort((a, b) => b.count - a.count);
  const detailOf = (row: (typeof rows)[number]): string =>
    `${row.birth_year} · ${t(words.declines, { n: row.count, date: dayMonth(row.date, now) })}`;
  return (
    <Section id="declining" title={words.declining} how={words.declining_how} count={rows.length}>
      <Rows rows={rows} detailOf={detailOf} />
    </Section>
  );
}

function SchoolAge({ pages, scope: { actor, territory } }: { pages: LedgerPage[]; scope: Scope }): JSX.Element {
  const counts = new Map<number, number>();
  for (const { birth_year, count: n } of pages.flatMap(({ live }) => live)) {
    if (isSchoolAge(birth_year, territory.now)) counts.set(birth_year, (counts.get(birth_year) ?? 0) + n);
  }
  const years = [...counts].sort(([a], [b]) => a - b);
  return (
    <Section id="school" title={words.school} how={words.school_how} count={years.reduce((sum, [, n]) => sum + n, 0)}>
      <Facts facts={years.map(([year, n]) => [t(words.born, { year: String(year) }), count(n)])} />
      {actor.role === "administrator" && <Button href={staffPage("years", territory.territory)}>{words.close_year}</Button>}
    </Section>
  );
}
