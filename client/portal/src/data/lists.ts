// SPDX-License-Identifier: Apache-2.0
import type { Application, List } from "./answers";

/** Whether a family may take places of a list now: those open to all, and once it is called, those it was called for. */
export function mayTake({ state, bulletin }: List, application: Application): boolean {
  if (state === "open") return ["waiting", "called", "resting"].includes(application.state);
  return state === "priority" && bulletin === application.bulletin;
}

/** Returns the earliest announced time at which one of LISTS opens to everybody. */
export const nextOpening = (lists: List[]): string | undefined =>
  lists.flatMap((list) => list.open_to_all_at ?? []).sort()[0];
