// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Day, Move } from "../data/answers";
import { latestChange } from "./latest";

type Step = [cause: Move["cause"], after: number];

/** Returns the figure and the cause that are shown after DAYS, the oldest first, for a child that begins at START. */
function shown(start: number, ...days: Step[][]) {
  let position = start;
  const history = days.map((steps, i): Day => {
    const moves = steps.map(([cause, after]) => {
      const before = position;
      position = after;
      return { cause, before, after, by: before && after && cause !== "own_corrected" ? after - before : 0 } as Move;
    });
    return { date: `2026-11-0${i + 1}`, before: moves[0].before, after: position, moves };
  });
  const latest = latestChange(history.reverse());
  return latest && [latest.by, latest.cause?.cause];
}

test("a day's moves are summed, and the largest cause in that direction is named", () => {
  assert.deepEqual(shown(1, [["unused", 4], ["called", 3]]), [2, "unused"]);
  assert.deepEqual(shown(9, [["lapsed", 11], ["ready", 14], ["called", 10]]), [1, "ready"]);
  assert.deepEqual(shown(9, [["withdrew", 8], ["unused", 10], ["called", 5]]), [-4, "called"]);
});

test("moves that cancel out are news without a cause", () => {
  assert.deepEqual(shown(5, [["called", 2]], [["unused", 4], ["called", 2]]), [0, undefined]);
});

test("a day without a move does not hide the one before it", () => {
  assert.deepEqual(shown(1, [["unused", 4]], [["own_wished", 4]]), [3, "unused"]);
});

test("a lost turn is named although others moved afterwards", () => {
  assert.deepEqual(shown(0, [["own_unused", 3], ["called", 2]]), [0, "own_unused"]);
});

test("a child that waited all day is shown its move, even beside news of its own", () => {
  assert.deepEqual(shown(3, [["own_lapse_undone", 3], ["ready", 5]]), [2, "ready"]);
  assert.deepEqual(shown(3, [["own_lapse_undone", 3]]), [0, "own_lapse_undone"]);
});

test("moves from before a break or from another queue are not shown", () => {
  assert.deepEqual(shown(9, [["called", 4]], [["own_rested", 0]], [["own_ready", 7]]), [0, "own_ready"]);
  assert.deepEqual(shown(9, [["called", 4], ["own_corrected", 30], ["ready", 31]]), [1, "ready"]);
});

test("joining the queue is no change", () => {
  assert.equal(shown(0, [["own_joined", 7]]), undefined);
  assert.deepEqual(shown(0, [["own_joined", 7], ["joined_first_priority", 8]]), [1, "joined_first_priority"]);
});
