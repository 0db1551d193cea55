// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { makeStairs } from "./steps";

const day = (date: string, before: number, after: number) => ({ date, before, after, moves: [] });
const WIDTH = 344;

test("a nearer turn is a higher step, and steps touch", () => {
  const days = [day("2026-11-20", 7, 9), day("2026-11-10", 12, 7)];
  const { steps, months } = makeStairs(days, "2026-10-15", "2026-11-24", WIDTH, 160);
  assert.deepEqual(steps.map(({ position }) => position), [12, 7, 9]);
  assert.ok(steps[1].y < steps[2].y && steps[2].y < steps[0].y);
  assert.equal(steps[0].from, 0);
  for (let i = 1; i < steps.length; i++) assert.equal(steps[i].from, steps[i - 1].to);
  assert.deepEqual(months.map(({ month }) => month), [10]);
});

test("the stairs begin on the day on which the child joined", () => {
  const { steps } = makeStairs([day("2026-11-10", 9, 7), day("2026-11-01", 0, 9)], "2026-08-26", "2026-11-24", WIDTH, 160);
  assert.deepEqual(steps.map(({ position }) => position), [9, 7]);
  assert.equal(steps[0].from, 0);
});

test("a day without a number, as in a rest, is not a step", () => {
  const { steps } = makeStairs([day("2026-11-24", 3, 0), day("2026-11-10", 5, 3)], "2026-10-15", "2026-11-24", WIDTH, 160);
  assert.deepEqual(steps.map(({ position }) => position), [5, 3]);
});

test("nobody has stairs without days", () => {
  assert.deepEqual(makeStairs([], "2026-10-15", "2026-11-24", WIDTH, 160), { steps: [], months: [] });
});
