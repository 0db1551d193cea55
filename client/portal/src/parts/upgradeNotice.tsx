// SPDX-License-Identifier: Apache-2.0
/** The banner that staff see until every node has been upgraded. The pages offer all actions meanwhile, and the gateway
 * refuses those that need newer rules with `older_rules`. */
import type { VNode } from "preact";
import { upgrade } from "words/staff";

import { useAsk, usePolling } from "../data/ask";
import type { Config } from "../data/config";

/** The version of the rules that the pages are written for. A test compares it with kz_rules_known(). */
const RULES = 9;
const POLL_MS = 60_000;

export function UpgradeNotice(): VNode | null {
  const { value, again } = useAsk<Config>("config");
  const isUnfinished = value !== undefined && value.rules < RULES;
  usePolling(again, isUnfinished ? POLL_MS : undefined);
  if (!isUnfinished) return null;
  return (
    <p class="card upgrade screen" role="status">
      {upgrade.unfinished}
    </p>
  );
}
