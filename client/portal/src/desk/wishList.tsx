// SPDX-License-Identifier: Apache-2.0
/** Shows an application's list of wishes on the clerk's card, with what the family should know about it. */
import { attended, desk } from "words/desk";

import type { Application } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { titleOf } from "../data/sections";
import { ListedChoice } from "../wishes/choice";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import type { FormProps } from "./form";
import type { Places } from "./places";
import { isLive, takesWishes, useTwins, wishesOf } from "./related";

/** Returns the kindergarten's label, with a mark if it is closed. */
export const markedName = ({ labelOf, isClosed }: Places, number: number) =>
  isClosed(number) ? t(desk.closed, { name: labelOf(number) }) : labelOf(number);

export const Names = ({ application, kindergartens }: { application: Application; kindergartens: Kindergartens }) => (
  <ol>
    {wishesOf(application).map((number, rank) => (
      <li key={number}>
        <ListedChoice rank={rank} kindergarten={number} kindergartens={kindergartens} queue={application} />
      </li>
    ))}
  </ol>
);

/** Returns what is wrong between twins, for example after an act that was written only in part. */
function twinWarning(application: Application, twins: Application[]): string | undefined {
  const live = twins.filter(isLive);
  if (live.some(({ family }) => family?.twins?.length === 0)) return desk.twins_one_way;
  const differs = (twin: Application) => takesWishes(twin) && wishesOf(twin).join() !== wishesOf(application).join();
  return takesWishes(application) && live.some(differs) ? desk.twins_differ : undefined;
}

/** The list of an attending child names the kindergartens to which it would like to move. */
export function WishList({ application, settings, kindergartens, session }: Pick<FormProps, "application" | "settings" | "kindergartens" | "session">) {
  const isTransfer = !isLive(application);
  const twins = useTwins(application, session).value ?? [];
  const list = wishesOf(application);
  const passed = application.family?.passed_over;
  const changed = application.family?.changed_wishes;
  const useless = list.filter((number) => !kindergartens.takes(number));
  const names = (numbers: number[]) => numbers.map((number) => markedName(kindergartens, number)).join(", ");
  const warnings = [
    changed && t(desk.changed_wishes, { names: names(changed) }),
    useless.length > 0 && t(desk.section_for_special, { names: useless.map((number) => titleOf(kindergartens.find(number)!)).join(", ") }),
    settings?.by_wishes && list.length === 0 && desk.list_first,
    list.length > 0 && list.every(kindergartens.isClosed) && (isTransfer ? attended : desk).all_closed,
    passed && t(desk.passed_over, { date: fullDate(passed.date), names: names(passed.kindergartens) }),
    !isTransfer && twinWarning(application, twins),
  ];
  return (
    <section id="list">
      <h2>{(isTransfer ? attended : desk).list}</h2>
      {list.length > 0 ? <Names application={application} kindergartens={kindergartens} /> : <p>{desk.no_list}</p>}
      {warnings.map((warning) => warning && <p class="notice note">{warning}</p>)}
    </section>
  );
}
