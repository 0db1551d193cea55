// SPDX-License-Identifier: Apache-2.0
/** Tests that the forms state only consequences that hold under the territory's settings. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { desk, outcome, then } from "words/desk";

import type { Application, Settings, State } from "../data/answers";
import { t } from "../words/say";
import type { Act } from "./acts";
import { type Circumstances, outcomeOf } from "./outcome";

const CLOSED = 9;
const kindergartens = { labelOf: String, isClosed: (number: number) => number === CLOSED };

function say(act: Act, state: State, family: Partial<Application["family"]>, settings: Partial<Settings> = {}, more: Partial<Circumstances> = {}) {
  const application = { state, family: { unused: 0, wishes: [], ...family } } as Application;
  return outcomeOf(act, { application, settings: { by_wishes: true, unused_limit: 3, ...settings } as Settings, kindergartens, hasNotifier: true, ...more });
}

test("a declined kindergarten leaves the list, and its place returns unless it is closed or the territory is halted", () => {
  const leaves = t(outcome.leaves_list, { name: "1" });
  assert.deepEqual(say("decline", "referred", { kindergarten: 1, wishes: [1, 2] }), [outcome.place_returns, then.ready, leaves, outcome.from_list]);
  assert.deepEqual(say("decline", "referred", { kindergarten: 1, wishes: [1] }, { halted: true }), [outcome.place_halted, then.ready, leaves, desk.list_first, outcome.halted]);
  assert.deepEqual(say("decline", "referred", { kindergarten: CLOSED }, { by_wishes: false }), [outcome.place_closed, then.ready]);
});

test("an unsuitable group leaves the list, and costs no turn", () => {
  const family = { kindergarten: 1, wishes: [1], by_grant: true, unused: 2 };
  assert.deepEqual(say("unsuitable", "referred", family), [outcome.unsuitable_first, t(outcome.leaves_list, { name: "1" }), desk.list_first]);
});

test("the decline that reaches the limit of unused turns leads to a rest", () => {
  const family = { kindergarten: 1, by_grant: true, unused: 2 };
  assert.deepEqual(say("decline", "referred", family), [outcome.place_returns, then.unused, outcome.rests_now]);
  assert.ok(say("decline", "referred", family, { unused_limit: 0 }).includes(then.ready));
});

test("withdrawing and reinstating say that the list and the addresses are lost", () => {
  assert.deepEqual(say("withdraw", "waiting", { wishes: [1] }), [then.withdraw, outcome.list_erased, outcome.addresses_erased]);
  assert.deepEqual(say("reinstate", "withdrawn", {}), [then.ready, outcome.list_gone, desk.list_first, outcome.addresses_gone, outcome.add_again]);
  assert.deepEqual(say("secret", "waiting", {}, {}, { hasNotifier: false }), [then.secret]);
});

test("a correction parts twins only if it changes the queue, and other acts name the twin that they leave out", () => {
  assert.deepEqual(say("correct", "resting", { twins: [7] }), []);
  assert.deepEqual(say("correct", "resting", { twins: [7] }, {}, { changesQueue: true }), [t(outcome.twins_part, { twins: "7" })]);
  assert.deepEqual(say("rest", "called", { twins: [7] }), [outcome.rest_by_wishes, outcome.turn_ends, t(outcome.only_this_child, { twins: "7" })]);
});

test("a mover's addresses are erased with its last wish, and another transfer is foretold only where one can begin", () => {
  const family = { attends: 1, wishes: [2, 3], transfer: { destination: 2, last_day: "2026-12-01", confirmed: false, extended: false, single: false } };
  const cancelled = [t(outcome.cancelled, { name: "1" }), outcome.others_stay];
  const leaves = t(outcome.leaves_list, { name: "2" });
  assert.deepEqual(say("transfer_decline", "enrolled", family, { transfers: true }), [...cancelled, leaves, outcome.may_match]);
  assert.deepEqual(say("transfer_decline", "enrolled", family, { transfers: true, halted: true }), [...cancelled, leaves]);
  assert.deepEqual(say("transfer_decline", "enrolled", family, {}, { stops: true }), [...cancelled, outcome.transfer_list_erased, outcome.addresses_erased]);
  assert.deepEqual(say("secret", "enrolled", { attends: 1 }), [then.secret]);
});

test("a break says when it ends, and that it makes a lapse final", () => {
  const lapse = { kindergarten: 1, date: "2026-11-23", last_day: "2026-12-07", outcome: "waiting" } as const;
  assert.deepEqual(say("rest", "waiting", { lapse }), [outcome.rest_by_wishes, outcome.lapse_final]);
  assert.deepEqual(say("rest", "waiting", {}, {}, { hasEnd: true }), [outcome.postpone]);
});

test("a child that waits again is promised no place from a list of closed kindergartens", () => {
  assert.deepEqual(say("ready", "resting", { wishes: [CLOSED] }), [then.ready, desk.all_closed]);
  assert.deepEqual(say("revoke", "referred", { wishes: [1], by_grant: true }), [desk.revoke_first, outcome.list_stays, outcome.from_list]);
});
