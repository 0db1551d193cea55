// SPDX-License-Identifier: Apache-2.0
/** The portal's only copy of the calling order (R6, R7). A test compares it with statemachine/rules/calling_rules.c. */
import type { Category, Settings } from "./answers";

export type Ratio = Pick<Settings, "first_priority" | "general">;

/** From the lowest to the highest. */
export const CATEGORIES: Category[] = ["general", "first_priority", "out_of_turn"];

export const isLower = (category: Category, than: Category): boolean =>
  CATEGORIES.indexOf(category) < CATEGORIES.indexOf(than);

/** Returns the children of one queue in the order of their calls, from the cycle position CYCLE. SETS has those who are
 * "owed" a call and the others by category, each from the earliest application to the latest. */
export function callingOrder<Child>(sets: Map<string, Child[]>, ratio: Ratio, cycle: number): Child[] {
  const take = (set: string): Child[] => [...(sets.get(set) ?? [])];
  const order = [...take("owed"), ...take("out_of_turn")];
  const waiting = { first_priority: take("first_priority").reverse(), general: take("general").reverse() };

  while (waiting.first_priority.length + waiting.general.length > 0) {
    // A turn passes unused if nobody of its category waits.
    order.push(...waiting[cycle < ratio.first_priority ? "first_priority" : "general"].splice(-1));
    cycle = (cycle + 1) % (ratio.first_priority + ratio.general);
  }
  return order;
}
