// SPDX-License-Identifier: Apache-2.0
/** Tests that the forms state only consequences that hold under the territory's settings. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { desk, lost, outcome, then } from "words/desk";

import type { Application, Settings, State } from "../data/answers";
import type { Action } from "../losses/losses";
import { t } from "../words/say";
import { type Circumstances, outcomeOf } from "./outcome";

const CLOSED = 9;
const kindergartens = { labelOf: String, isClosed: (number: number) => number === CLOSED };

function say(action: Action, state: State, family: Partial<Application["family"]>, settings: Partial<Settings> = {}, more: Partial<Circumstances> = {}) {
  const application = { state, category: "general", family: { unused: 0, wishes: [], ...family } } as Application;
  return outcomeOf(action, { application, settings: { by_wishes: true, unused_limit: 3, ...settings } as Settings, kindergartens, hasNotifier: true, ...more });
}

const naming = (sentence: string, ...numbers: number[]): string => t(sentence, { names: numbers.join(", ") });
const REFERRAL = naming(lost.referral, 1);
const DECLINE: Action = { type: "decline" };

test("a declined kindergarten leaves the list, and its place returns unless it is closed or the territory is halted", () => {
  assert.deepEqual(say(DECLINE, "referred", { kindergarten: 1, wishes: [1, 2] }), [REFERRAL, naming(lost.wish, 1), outcome.place_returns]);
  assert.deepEqual(say(DECLINE, "referred", { kindergarten: 1, wishes: [1] }, { halted: true }), [REFERRAL, naming(lost.list, 1), outcome.place_halted, desk.list_first, outcome.halted]);
  assert.deepEqual(say(DECLINE, "referred", { kindergarten: CLOSED }, { by_wishes: false }), [naming(lost.referral, CLOSED), outcome.place_closed]);
});

test("an unsuitable group leaves the list, and costs no turn", () => {
  const family = { kindergarten: 1, wishes: [1], by_grant: true, unused: 2 };
  assert.deepEqual(say({ type: "unsuitable" }, "referred", family), [REFERRAL, naming(lost.list, 1), outcome.unsuitable_first, desk.list_first, outcome.choose_another]);
});

test("the decline that reaches the limit of unused turns leads to a rest", () => {
  const family = { kindergarten: 1, by_grant: true, unused: 2 };
  assert.deepEqual(say(DECLINE, "referred", family), [REFERRAL, t(lost.unused_of_limit, { n: 3, limit: 3 }), lost.offers, outcome.place_returns]);
  assert.deepEqual(say(DECLINE, "referred", family, { unused_limit: 0, by_wishes: false }), [REFERRAL, lost.unused, outcome.place_returns]);
});

test("withdrawing and reinstating say what restoring the application does not bring back", () => {
  const withdraw: Action = { type: "withdraw" };
  const ended = [lost.queue, REFERRAL, naming(lost.list, 1, 2), lost.addresses, lost.partly_restorable];
  assert.deepEqual(say(withdraw, "referred", { kindergarten: 1, wishes: [1, 2] }), [...ended, outcome.place_returns]);
  assert.deepEqual(say(withdraw, "waiting", {}, {}, { hasNotifier: false }), [lost.queue, lost.restorable]);
  assert.deepEqual(say({ type: "reinstate" }, "withdrawn", {}), [then.ready, outcome.list_gone, desk.list_first, outcome.addresses_gone, outcome.add_again]);
  assert.deepEqual(say({ type: "secret" }, "waiting", {}, {}, { hasNotifier: false }), [lost.code]);
});

test("a correction parts twins only if it changes the queue, and other acts name the twin that they leave out", () => {
  const correct = (changesQueue: boolean): string[] => say({ type: "correct", changesQueue, cancels: false }, "resting", { twins: [7] });
  assert.deepEqual(correct(false), []);
  assert.deepEqual(correct(true), [lost.twins, outcome.twins_part].map((sentence) => t(sentence, { twins: "7" })));
  assert.deepEqual(say({ type: "rest" }, "called", { twins: [7] }), [lost.call, outcome.rest_by_wishes, t(outcome.only_this_child, { twins: "7" })]);
});

test("a move to another town ends the list, the link to a twin and the addresses, but not the break", () => {
  const [parted, movedTwins] = [lost.twins, outcome.moved_twins].map((sentence) => t(sentence, { twins: "7" }));
  const expected = [naming(lost.list, 1), parted, lost.addresses, outcome.moved, movedTwins, outcome.last_notification];
  assert.deepEqual(say({ type: "move" }, "resting", { wishes: [1], twins: [7], until: "2027-09-01" }), expected);
});

test("a mover's addresses are erased with its last wish, and another transfer is foretold only where one can begin", () => {
  const family = { attends: 1, wishes: [2, 3], transfer: { destination: 2, last_day: "2026-12-01", confirmed: false, extended: false, single: false } };
  const cancelled = [t(outcome.cancelled, { name: "1" }), outcome.others_stay];
  const declined = [naming(lost.transfer, 2), naming(lost.wish, 2), ...cancelled];
  assert.deepEqual(say(DECLINE, "enrolled", family, { transfers: true }), [...declined, outcome.may_match]);
  assert.deepEqual(say(DECLINE, "enrolled", family, { transfers: true, halted: true }), declined);
  assert.deepEqual(say({ type: "stop" }, "enrolled", family, { transfers: true }), [declined[0], naming(lost.list, 2, 3), lost.addresses, ...cancelled]);
  assert.deepEqual(say({ type: "secret" }, "enrolled", { attends: 1 }), [lost.code]);
});

test("a break says when it ends, and that it makes a lapse final", () => {
  const lapse = { kindergarten: 1, date: "2026-11-23", last_day: "2026-12-07", outcome: "waiting" } as const;
  assert.deepEqual(say({ type: "rest" }, "waiting", { lapse }), [lost.lapse, outcome.rest_by_wishes]);
  assert.deepEqual(say({ type: "postpone" }, "waiting", {}), [outcome.postpone]);
});

test("a child that waits again is promised no place from a list of closed kindergartens", () => {
  assert.deepEqual(say({ type: "ready" }, "resting", { wishes: [CLOSED] }), [desk.all_closed]);
  assert.deepEqual(say({ type: "revoke" }, "referred", { kindergarten: 1, wishes: [1], by_grant: true }), [REFERRAL, desk.revoke_first, outcome.list_stays, outcome.from_list]);
});
