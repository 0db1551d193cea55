// SPDX-License-Identifier: Apache-2.0
/** Which kindergartens have a group for a child, and how sought after they are. This is advice: choosing works without it. */
import { demand as words } from "words/families";

import type { Schemas } from "../data/schemas";
import { t } from "../words/say";
import { type ChildQueue, type Groups, useGroups } from "./groups";

export type { ChildQueue };

/** An approximate number of families. `to` is null in the highest range. */
type Range = Schemas["DemandRange"];

export interface Demand extends Pick<Groups, "groupIn" | "lacksSpecial"> {
  queue?: ChildQueue;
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
  const { answer, problem, rows, groupIn, lacksSpecial } = useGroups(queue);
  const hasGroups = [...rows.values()].some(({ group }) => group === "yes");
  const remarks = answer ? [hasGroups && words.order, answer.as_of && words.how] : [queue && problem && words.failed];
  return {
    queue,
    groupIn,
    lacksSpecial,
    describe: (kindergarten) => {
      const range = rows.get(kindergarten)?.families;
      return range ? describeRange(range) : undefined;
    },
    remark: remarks.filter(Boolean).join(" "),
  };
}
