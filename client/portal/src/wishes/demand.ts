// SPDX-License-Identifier: Apache-2.0
/** Which kindergartens have a group for a child, and how sought after they are. This is advice: choosing works without it. */
import { demand as words } from "words/families";

import type { Kind } from "../data/answers";
import { useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { t } from "../words/say";

export interface ChildQueue {
  territory: number;
  birth_year: number;
  kind: Kind;
}

type HasGroup = "yes" | "no" | "unknown";

/** An approximate number of families. `to` is null in the highest range. */
type Range = Schemas["DemandRange"];
type Answer = Schemas["Demand"];

export interface Demand {
  queue?: ChildQueue;
  groupIn: (kindergarten: number) => HasGroup;
  /** Returns the sentence that says how sought after a kindergarten is, if that is published. */
  describe: (kindergarten: number) => string | undefined;
  /** The sentences that explain the list of kindergartens. */
  remark: string;
}

function describeRange({ from, to }: Range): string {
  // The highest range has no upper limit, so it cannot be called moderate.
  const level = to === null && from < 50 ? words.open_ended : from < 10 ? words.low : from < 50 ? words.moderate : from < 250 ? words.high : words.very_high;
  const families = to === null ? t(words.at_least, { from }) : from === 0 ? t(words.at_most, { to: to + 1 }) : t(words.between, { from, to: to + 1 });
  return t(level, { families });
}

/** Requests nothing without QUEUE. */
export function useDemand(queue?: ChildQueue): Demand {
  const { value, problem } = useAsk<Answer>(queue ? `territories/${queue.territory}/demand?birth_year=${queue.birth_year}&kind=${queue.kind}` : null);
  // While a clerk changes the birth year, the last answer is about another queue.
  const isCurrent = value && queue && value.territory === queue.territory && value.birth_year === queue.birth_year && value.kind === queue.kind;
  const rows = new Map((isCurrent ? value.kindergartens : []).map((row) => [row.kindergarten, row]));
  const hasGroups = [...rows.values()].some(({ group }) => group === "yes");
  const remarks = isCurrent ? [hasGroups && words.order, value.as_of ? words.how : words.too_few] : [queue && problem && words.failed];
  return {
    queue,
    groupIn: (kindergarten) => rows.get(kindergarten)?.group ?? "unknown",
    describe: (kindergarten) => {
      const range = rows.get(kindergarten)?.families;
      return range ? describeRange(range) : undefined;
    },
    remark: remarks.filter(Boolean).join(" "),
  };
}
