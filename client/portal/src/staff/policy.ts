// SPDX-License-Identifier: Apache-2.0
import type { Settings } from "../data/answers";
import { types } from "../record/fields";
import type { Command } from "../record/record";

/** The entry that sets CHANGES, and leaves all else as it is NOW. Older rules refuse an added setting, so it is
 * given only when it changes. */
export function policyOf(territory: number, now: Settings, changes: Partial<Settings>): Command {
  const kept = Object.fromEntries(Object.entries(now).filter(([name]) => !(name in types.policy.added))) as Settings;
  return { type: "policy", territory, ...kept, ...changes };
}
