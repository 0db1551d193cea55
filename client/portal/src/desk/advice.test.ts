// SPDX-License-Identifier: Apache-2.0
/** Tests that the slips promise a family only what its application's state and the town's settings give it. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { attended, slip_next as steps } from "words/desk";
import { referral_slip as slip } from "words/families";

import type { Application, Settings, State } from "../data/answers";
import { afterLapse } from "../parts/referral";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { nextSteps } from "./advice";

const DAY = "2026-12-01";
const date = fullDate(DAY);
const child = (state: State, family: Partial<Application["family"]> = {}): Application => ({ state, last_day: DAY, family: { unused: 0, wishes: [], ...family } }) as Application;
const town = (settings: Partial<Settings> = {}): Settings => ({ by_wishes: true, transfers: true, unused_limit: 3, stop_list_days: 0, ...settings }) as Settings;

test("only a waiting family is told that its turn will come, and only one with a list that it will be referred", () => {
  assert.deepEqual(nextSteps(child("waiting", { wishes: [1] }), town({ halted: true })), [steps.by_list, steps.suspended]);
  assert.deepEqual(nextSteps(child("waiting"), town()), [steps.needs_list]);
  assert.deepEqual(nextSteps(child("waiting"), town({ by_wishes: false })), [steps.choose]);
  assert.deepEqual(nextSteps(child("resting"), town()), [steps.on_break]);
  assert.deepEqual(nextSteps(child("resting", { until: DAY }), town()), [t(steps.break_until, { date })]);
  assert.deepEqual(nextSteps(child("called"), town()), [t(steps.called, { date })]);
  assert.deepEqual(nextSteps(child("referred", { last_day: DAY }), town()), [t(steps.documents, { date })]);
  assert.deepEqual(nextSteps(child("paused"), town()), [t(steps.paused, { date }), slip.late_rest]);
});

test("a transfer is foretold only where transfers are on", () => {
  const mover = child("enrolled", { attends: 1, wishes: [2] });
  assert.deepEqual(nextSteps(mover, town()), [steps.attends, attended.next_list]);
  assert.deepEqual(nextSteps(mover, town({ transfers: false })), [steps.attends]);
});

test("a referral names the pause or the break that follows its lapse", () => {
  const third = child("referred", { by_grant: true, unused: 2 });
  assert.deepEqual(afterLapse(child("referred"), town({ by_wishes: false })), [slip.late]);
  assert.deepEqual(afterLapse(third, town({ by_wishes: false })), [slip.late, slip.late_rest]);
  assert.deepEqual(afterLapse(third, town({ by_wishes: false, stop_list_days: 30 })), [slip.late, t(slip.late_pause, { n: 30 })]);
});
