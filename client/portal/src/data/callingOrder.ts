// SPDX-License-Identifier: Apache-2.0
/** The portal's only copy of the calling order (R6, R7). A test compares it with statemachine/rules/calling_rules.c. */
import type { Category, Settings } from "./answers";

export type Ratio = Pick<Settings, "first_priority" | "general">;

/** From the lowest to the highest. */
export const CATEGORIES: Category[] = ["general", "first_priority", "out_of_turn"];

export const isLower = (category: Category, than: Category): boolean =>
  CATEGORIES.indexOf(category) < CATEGORIES.indexOf(than);

/** Returns the CHILDREN of one queue, which are sorted by date, in the order of their calls from position CYCLE. */
export function callingOrder<T extends { category: Category; owed?: boolean }>(children: T[], ratio: Ratio, cycle = 0) {
  const of = (set: string): T[] => children.filter(({ owed, category }) => (owed ? "owed" : category) === set);
  const order = [...of("owed"), ...of("out_of_turn")];
  const waiting = { first_priority: of("first_priority").reverse(), general: of("general").reverse() };

  while (waiting.first_priority.length + waiting.general.length > 0) {
    // A turn passes unused if nobody of its category waits.
    order.push(...waiting[cycle < ratio.first_priority ? "first_priority" : "general"].splice(-1));
    cycle = (cycle + 1) % (ratio.first_priority + ratio.general);
  }
  return order;
}
