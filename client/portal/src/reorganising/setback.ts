// SPDX-License-Identifier: Apache-2.0
/** Computes how far the families of a town move back when a village's children join its queues. */
import { callingOrder, type Ratio } from "../data/callingOrder";
import { groupBy, type Listed, type Listing, queueKey, type QueueName } from "./listing";
import { betterCategory, type Move } from "./plan";

export interface Setback extends QueueName {
  /** The number of children who will wait in this queue and did not before. */
  joining: number;
  /** The number of the town's waiting children whose position gets worse, and the largest such change. */
  passed: number;
  most: number;
}

/** Returns the position of each of the WAITING applications of one queue, whose cycle position is CYCLE (R7). */
export function positionsOf(waiting: Listed[], ratio: Ratio, cycle: number): Map<number, number> {
  const byDate = [...waiting].sort((a, b) => a.applied_ms - b.applied_ms || a.application - b.application);
  return new Map(callingOrder(byDate, ratio, cycle).map(({ application }, i) => [application, i + 1]));
}

/** Returns a row for each queue of the TOWN in which MOVES change a position. */
export function setbacksOf(moves: Move[], town: Listing<Listed>, ratio: Ratio): Setback[] {
  const joining: Listed[] = [];
  const changed: Listed[] = [];
  moves.forEach(({ old, there, obstacle }, i) => {
    if (obstacle || old.attends) return;
    // A copy gets a higher number than any application that exists.
    if (!there && old.state === "waiting") joining.push({ ...old, application: 2 ** 32 + i, owed: false });
    if (there?.state === "waiting") {
      changed.push({ ...there, applied_ms: Math.min(old.applied_ms, there.applied_ms), category: betterCategory(old.category, there.category) });
    }
  });
  const waiting = groupBy(town.applications.filter(({ state }) => state === "waiting"), queueKey);

  return [...groupBy([...joining, ...changed], queueKey)]
    .sort(([a], [b]) => a.localeCompare(b))
    .map(([key, coming]) => {
      const cycle = town.queues.find((queue) => queueKey(queue) === key)?.cycle ?? 0;
      const numbers = new Set(coming.map(({ application }) => application));
      const others = (waiting.get(key) ?? []).filter(({ application }) => !numbers.has(application));
      const before = positionsOf(waiting.get(key) ?? [], ratio, cycle);
      const after = positionsOf([...others, ...coming], ratio, cycle);
      // A child that is in both queues can move back too, even by its better category (R7).
      const losses = [...before].map(([number, position]) => after.get(number)! - position).filter((loss) => loss > 0);
      const most = losses.reduce((a, b) => Math.max(a, b), 0);
      return { birth_year: coming[0].birth_year, kind: coming[0].kind, joining: after.size - before.size, passed: losses.length, most };
    });
}
