// SPDX-License-Identifier: Apache-2.0
import { category, kind, listed } from "words";
import { attended, desk, renewal_outcome as outcomes } from "words/desk";

import type { Application } from "../data/answers";
import { Button } from "../parts/button";
import { Table } from "../staff/table";
import { fullDate } from "../words/dates";
import { begin } from "../words/say";
import { appliedOn } from "./applied";
import { usePlaces } from "./places";

type Line = [string, (application: Application) => string];

const dateOrDash = (day?: string | null): string => (day ? fullDate(day) : "–");

const LINES: Line[] = [
  [desk.state, ({ state }) => begin(listed[state])],
  [desk.category, (application) => begin(category[application.category])],
  [desk.queue, (application) => `${application.birth_year} · ${kind[application.kind]}`],
];
/** Shown where they differ. */
const MORE: Line[] = [
  [desk.applied, ({ applied_at }) => appliedOn(applied_at)],
  [desk.referral_number, ({ family }) => String(family?.referral ?? "–")],
  [desk.last_day, ({ family, last_day }) => dateOrDash((family?.transfer ?? family)?.last_day ?? last_day)],
  [desk.renew, ({ family }) => (family?.lapse ? outcomes[family.lapse.outcome] : "–")],
  [attended.documents, ({ family }) => (!family?.transfer ? "–" : family.transfer.confirmed ? attended.confirmed : attended.unconfirmed)],
  [attended.until, ({ family }) => dateOrDash(family?.until)],
  [desk.twins, ({ family }) => family?.twins?.join(", ") || "–"],
];

/** Both versions side by side: nothing was written, because the clerk looked at an older one. */
export function Changed({ before, now, onClose }: { before: Application; now: Application; onClose: () => void }) {
  const { labelOf } = usePlaces(now.territory, now);
  const names = (...numbers: (number | null | undefined)[]): string => numbers.map((number) => (number ? labelOf(number) : "")).join(", ") || "–";
  const places: Line[] = [
    [attended.attends, ({ family }) => names(family?.attends)],
    [attended.destination, ({ family }) => names(family?.transfer?.destination)],
    [desk.list, ({ family }) => names(...(family?.wishes ?? []))],
  ];
  const lines = [...LINES, ...[...places, ...MORE].filter(([, valueOf]) => valueOf(before) !== valueOf(now))];
  const hasNewCode = before.family?.code_tag !== now.family?.code_tag;
  const hasOnlyNewCode = hasNewCode && lines.every(([, valueOf]) => valueOf(before) === valueOf(now));
  const rows = lines.map(([name, valueOf]) => [name, valueOf(before), valueOf(now)]);
  return (
    <section class="summary" role="alert">
      <h3>{desk.changed}</h3>
      <p>{hasNewCode ? desk.code_replaced : desk.nothing_written}</p>
      {!hasOnlyNewCode && <Table head={["", desk.before, desk.now]} rows={rows} changeClass="bold back" />}
      <Button filled onClick={onClose}>
        {desk.look_again}
      </Button>
    </section>
  );
}
