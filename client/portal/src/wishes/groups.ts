// SPDX-License-Identifier: Apache-2.0
/** Finds out which kindergartens have a group for a child. It has no texts, so that the position page stays small. */
import type { Kind, Kindergarten } from "../data/answers";
import { useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { specialGroupsOf } from "../data/teaching";

export interface ChildQueue {
  territory: number;
  birth_year: number;
  kind: Kind;
}

export type Groups = ReturnType<typeof useGroups>;

/** Requests nothing without QUEUE. */
export function useGroups(queue?: ChildQueue) {
  const path = queue && `territories/${queue.territory}/demand?birth_year=${queue.birth_year}&kind=${queue.kind}`;
  const { value, problem } = useAsk<Schemas["Demand"]>(path ?? null);
  // While a clerk changes the birth year, the last answer is about another queue.
  const isCurrent = queue && (["territory", "birth_year", "kind"] as const).every((key) => value?.[key] === queue[key]);
  const answer = isCurrent ? value : undefined;
  const rows = new Map(answer?.kindergartens.map((row) => [row.kindergarten, row]));
  const groupIn = (kindergarten: number): "yes" | "no" | "unknown" => rows.get(kindergarten)?.group ?? "unknown";
  /** A special group is known if the kindergarten lists it, or has reported a place in it. */
  const lacksSpecial = (one?: Kindergarten): boolean =>
    queue?.kind === "correctional" && !!one && !specialGroupsOf(one, queue).length && groupIn(one.kindergarten) !== "yes";
  return { answer, problem, rows, groupIn, lacksSpecial, isLoading: !!queue && !answer && !problem };
}
