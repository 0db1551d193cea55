// SPDX-License-Identifier: Apache-2.0
import type { Settings } from "../data/answers";
import type { Command } from "../record/record";

/** The entry that sets CHANGES, and leaves all else as it is NOW. Nodes that know older rules take no `by_wishes`, `halted`,
 * `transfers` or `protect_deadlines`, so these are given only when they change. */
export function policyOf(territory: number, now: Settings, changes: Partial<Settings>): Command {
  const { by_wishes, halted, transfers, protect_deadlines, ...others } = now;
  return { type: "policy", territory, ...others, ...changes };
}
