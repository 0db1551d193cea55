// SPDX-License-Identifier: Apache-2.0
/** Decides whether a correction is adverse, and whether it sets `cancel` (R15, R15a, R57). */
import type { Application } from "../data/answers";
import { isLower } from "../data/callingOrder";

export type Correction = "correct" | "reclassify";
export type Facts = Pick<Application, "category" | "birth_year" | "kind">;

interface Effect {
  changesQueue: boolean;
  isAdverse: boolean;
  /** Set only if the clerk sees something to cancel. Without it, the rules protect an offer that was made meanwhile. */
  cancels: boolean;
  /** The application's state needs `cancel`, and these facts do not allow it. */
  isRefused: boolean;
}

export function effectOf(act: Correction, application: Application, facts: Facts): Effect {
  const { state, owed = false } = application;
  const hasOffer = state === "called" || state === "referred";
  if (act === "correct") {
    const changesQueue = facts.birth_year !== application.birth_year || facts.kind !== application.kind;
    const cancels = changesQueue && hasOffer;
    return { changesQueue, isAdverse: changesQueue || owed, cancels, isRefused: hasOffer && !cancels };
  }
  const lowers = isLower(facts.category, application.category);
  const cancels = lowers && (hasOffer || owed);
  return { changesQueue: false, isAdverse: lowers, cancels, isRefused: state === "referred" && !cancels };
}
