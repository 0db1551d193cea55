// SPDX-License-Identifier: Apache-2.0
import type { Application } from "../data/answers";

/** Returns whether a place that is open now is the family's next step, or only an option. The gateway decides both. A
 * called family gets no such advice, because it is choosing already. */
export function adviseOn({ state, family }: Application): "take" | "option" | undefined {
  if (!family?.open_places?.free || state === "called") return undefined;
  return family.open_places.next_step ? "take" : "option";
}

/** For a waiting child, returns the twins that have a place. They are the parted twins of its own queue. */
export const placedTwinsOf = ({ family }: Application): number[] =>
  family?.twins?.filter((twin) => family.parted_twins?.includes(twin)) ?? [];
