// SPDX-License-Identifier: Apache-2.0
/** Reads the reasons that staff gave for their decisions. They are private, so the browser keeps no copy. */
import type { Reason } from "../data/answers";
import { type Problem, type Question, useAsk } from "../data/ask";
import { useNotifier } from "../data/config";
import type { Schemas } from "../data/schemas";

export interface Reasons {
  /** It is empty in a town without a notifier, and undefined until it is known. */
  all?: Reason[];
  problem?: Problem;
  again: () => void;
}

export function useReasons(application: number, credentials: Question, isNeeded = true): Reasons {
  const { exists } = useNotifier(isNeeded);
  const { value, problem, again } = useAsk<Schemas["Decisions"]>(exists ? `applications/${application}/decisions` : null, credentials);
  return { all: exists === false ? [] : value?.decisions, problem, again };
}
