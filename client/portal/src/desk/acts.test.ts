// SPDX-License-Identifier: Apache-2.0
/** Tests that the desk offers the actions of versions 5 and 6 where the rules accept them, and says why it does not elsewhere. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { unavailable } from "words/desk";

import type { Application, Settings, State } from "../data/answers";
import { type Act, actsOf, whyUnavailable } from "./acts";
import { effectOf, type Facts } from "./correction";

const TESTED: Act[] = ["attend", "postpone", "identify", "transfer_wish", "leave", "extend", "transfer_decline", "revoke", "secret", "reinstate", "contact"];
const ON = { transfers: true } as Settings;
const OFF = { transfers: false } as Settings;
const transfer = { destination: 3, last_day: "2026-12-01", confirmed: false, extended: false, single: false };

const child = (state: State, family: Partial<Application["family"]> = {}): Application =>
  ({ state, as_of: "2026-11-24", family: { wishes: [], attends: null, transfer: null, ...family } }) as Application;

function expect(application: Application, acts: Act[], reasons: string[], settings = ON): void {
  const offered = actsOf(application, "administrator", 5, true, settings);
  assert.deepEqual(TESTED.filter((act) => offered.includes(act)), acts);
  assert.deepEqual(whyUnavailable(application, "administrator", settings), reasons);
}

test("a place is recorded only for a child that waits, rests or is enrolled without one", () => {
  for (const state of ["waiting", "resting"] as const) expect(child(state), ["attend", "postpone", "identify", "secret", "contact"], []);
  expect(child("called"), ["postpone", "identify", "secret", "contact"], [unavailable.called]);
  expect(child("paused"), ["identify", "secret", "contact"], [unavailable.paused]);
  expect(child("enrolled"), ["attend", "reinstate"], [unavailable.no_place]);
  expect(child("withdrawn"), ["reinstate"], []);
});

test("without transfers, an attending child's list is offered only so that it can be erased", () => {
  expect(child("enrolled", { attends: 1 }), ["identify", "transfer_wish", "leave", "secret", "reinstate"], []);
  expect(child("enrolled", { attends: 1 }), ["identify", "leave", "secret", "reinstate"], [unavailable.transfers_off], OFF);
  expect(child("enrolled", { attends: 1, wishes: [3] }), ["identify", "transfer_wish", "leave", "secret", "reinstate", "contact"], [unavailable.transfers_off], OFF);
});

test("a list for a transfer is offered while the settings are not known", () => {
  assert.ok(actsOf(child("enrolled", { attends: 1 }), "clerk", 5, true).includes("transfer_wish"));
});

test("a member can neither leave nor change its list, only a single is revoked, and more time is given once", () => {
  const member = (more: object): Application => child("enrolled", { attends: 1, wishes: [3], transfer: { ...transfer, ...more } });
  expect(member({}), ["identify", "extend", "transfer_decline", "secret", "contact"], [unavailable.in_transfer, unavailable.exchange]);
  expect(member({ single: true }), ["identify", "extend", "transfer_decline", "revoke", "secret", "contact"], [unavailable.in_transfer]);
  assert.ok(!actsOf(member({ extended: true }), "clerk", 5, true, ON).includes("extend"));
});

test("a clerk corrects no identity, and version 4 has none of these actions", () => {
  assert.ok(!actsOf(child("waiting"), "clerk", 5, true, ON).includes("identify"));
  assert.deepEqual(whyUnavailable(child("waiting"), "clerk", ON), [unavailable.identify]);
  assert.deepEqual(actsOf(child("waiting"), "administrator", 4, false, ON).filter((act) => TESTED.includes(act)), ["secret"]);
});

test("a correction cancels only what the clerk sees, only for a wrong fact, and only from version 6", () => {
  const facts: Facts = { category: "first_priority", birth_year: 2022, kind: "ordinary" };
  function effect(state: State, change: Partial<Facts>, rules = 6, owed = false): string {
    const { cancels, isRefused, isAdverse } = effectOf(change.category ? "reclassify" : "correct", { ...child(state), ...facts, owed }, { ...facts, ...change }, rules);
    return isRefused ? "refused" : cancels ? "cancels" : isAdverse ? "adverse" : "harmless";
  }
  const inStates = (change: Partial<Facts>, rules?: number): string[] => (["waiting", "called", "referred"] as const).map((state) => effect(state, change, rules));
  for (const change of [{ birth_year: 2021 }, { kind: "correctional" }, { category: "general" }] as const) assert.deepEqual(inStates(change), ["adverse", "cancels", "cancels"]);
  assert.deepEqual(inStates({}), ["harmless", "refused", "refused"]);
  assert.deepEqual(inStates({ category: "out_of_turn" }), ["harmless", "harmless", "refused"]);
  assert.deepEqual(inStates({ category: "general" }, 5), ["adverse", "adverse", "refused"]);
  assert.equal(effect("waiting", { category: "general" }, 6, true), "cancels");
  assert.deepEqual([5, 6].map((rules) => actsOf(child("referred"), "clerk", rules, true).includes("correct")), [false, true]);
});
