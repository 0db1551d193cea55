// SPDX-License-Identifier: Apache-2.0
/** The staff page's buttons that give a demonstration's visitor any role. */
import type { VNode } from "preact";
import { staff } from "words/staff";

import { children } from "../data/children";
import { useConfig } from "../data/config";
import { useKindergartens } from "../data/kindergartens";
import { chosenTown, useTowns } from "../data/territories";
import { useWrite } from "../data/write";
import { Button } from "../parts/button";
import { Refusal } from "../parts/writes";
import { enterAs } from "./enter";

/** The roles are those of the family's town, and of the kindergarten to which its child is referred. */
export function Roles({ onKnown }: { onKnown: () => void }): VNode | null {
  const isDemo = Boolean(useConfig()?.demo);
  const towns = useTowns({ isNeeded: isDemo }).value?.territories ?? [];
  const territory = (towns.find((town) => town.territory === chosenTown() && !town.closed) ?? towns[0])?.territory;
  const { all, find, isAnswered, problem: unread } = useKindergartens(territory);
  const { problem, run } = useWrite();
  if (!territory) return null;

  const enter = (...role: Parameters<typeof enterAs>) =>
    run(async () => {
      await enterAs(...role);
      onKnown();
      document.querySelector("main")!.scrollIntoView(); // The role's links appear at the top.
    });
  function enterAsHead(): void {
    const referred = children().flatMap(({ seen }) => find(seen?.family?.kindergarten ?? null) ?? []);
    enter("kindergarten", { territory, kindergarten: (referred.pop() ?? all.find(({ open }) => open))?.kindergarten });
  }
  return (
    <section class="notice">
      <h2>{staff.demo}</h2>
      <p>{staff.demo_note}</p>
      <Refusal problem={problem} />
      <Button disabled={!isAnswered && !unread} onClick={enterAsHead}>{staff.as_kindergarten}</Button>
      <Button onClick={() => enter("clerk", { territory })}>{staff.as_clerk}</Button>
      <Button onClick={() => enter("administrator")}>{staff.as_administrator}</Button>
      <Button onClick={() => enter("auditor")}>{staff.as_auditor}</Button>
    </section>
  );
}
