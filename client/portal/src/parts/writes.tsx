// SPDX-License-Identifier: Apache-2.0
/** What a page says about its writes (data/write.ts). */
import type { ComponentChildren, VNode } from "preact";
import { button, network } from "words";

import type { Problem } from "../data/ask";
import { repeatNow, usePendingState } from "../data/write";
import { Button } from "./button";
import { useLeaveWarning } from "./leaving";

/** The bar that stays at the bottom of the screen while a write is sending or unknown. */
export function PendingWrite(): VNode {
  const state = usePendingState();
  const isUnknown = state === "unknown";
  useLeaveWarning(isUnknown);
  return (
    <div class="pending screen" data-write={state} aria-live="polite">
      {state && <p class="bold">{isUnknown ? network.unsent : network.sending}</p>}
      {isUnknown && <p>{network.repeating}</p>}
      {isUnknown && <Button onClick={repeatNow}>{button.again}</Button>}
    </div>
  );
}

export const stateOf = ({ type }: Problem): string => (type === "unknown" ? type : "refused");

/** Says why a write was not completed, if it has a PROBLEM. The children replace the gateway's sentence. */
export function Refusal({ problem, children }: { problem?: Problem; children?: ComponentChildren }): VNode | null {
  if (!problem) return null;
  return (
    <p class="error note" role="alert" data-write={stateOf(problem)}>
      {children ?? problem.title}
    </p>
  );
}
