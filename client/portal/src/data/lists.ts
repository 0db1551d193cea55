// SPDX-License-Identifier: Apache-2.0
import type { Application, List } from "./answers";

const ORDER: List["state"][] = ["open", "published", "priority"];

/** Whether a family may take places of a list now: open ones if the gateway says so, and those it was called for. */
export function mayTake({ state, bulletin }: List, application: Application): boolean {
  if (state !== "open") return state === "priority" && bulletin === application.bulletin;
  if (application.family && application.late) return application.family.open_places !== undefined;
  // The phone has only a public answer, or one of an earlier release. A claim must not wait for a better one.
  return ["waiting", "called", "resting"].includes(application.state);
}

/** Returns LISTS with the places that can be taken now first. Those of the family's own call precede the open ones. */
export function sortLists(lists: List[], application?: Application): List[] {
  const rank = (list: List): number =>
    list.state === "priority" && application && mayTake(list, application) ? -1 : ORDER.indexOf(list.state);
  return [...lists].sort((a, b) => rank(a) - rank(b));
}

/** Returns the earliest announced time at which one of LISTS opens to everybody. */
export const nextOpening = (lists: List[]): string | undefined =>
  lists.flatMap((list) => list.open_to_all_at ?? []).sort()[0];
