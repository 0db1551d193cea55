// SPDX-License-Identifier: Apache-2.0
/** Tests which actions the desk offers in each state. tests/acceptance/desk.js compares them with the real rules. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { unavailable } from "words/desk";

import type { Application, Settings, State } from "../data/answers";
import { actsOf, hintsOf, likelyAct, type Office } from "./acts";
import { effectOf, type Facts } from "./correction";

const settings = { transfers: true, by_wishes: true } as Settings;
const CLERK: Office = { settings, isAdministrator: false, hasNotifier: false, hasOpenPlace: false, hasOtherTowns: false, administersOthers: false };
const transfer = { destination: 3, last_day: "2026-12-01", confirmed: false, extended: false, single: false };
const lapse = { kindergarten: 3, date: "2026-11-23", last_day: "2026-12-07", outcome: "waiting" } as const;

const child = (state: State, family: Partial<Application["family"]> = {}): Application =>
  ({ state, category: "general", as_of: "2026-11-24", family: { wishes: [], attends: null, transfer: null, ...family } }) as Application;
const member = (more: object): Application => child("enrolled", { attends: 1, wishes: [3], transfer: { ...transfer, ...more } });

/** Returns the actions that CHANGE adds to a clerk's, and with a minus those that it removes. */
function difference(application: Application, change: Partial<Office>): string {
  const [before, after] = [actsOf(application, CLERK), actsOf(application, { ...CLERK, ...change })];
  return [...after.filter((act) => !before.includes(act)), ...before.filter((act) => !after.includes(act)).map((act) => `-${act}`)].join(" ");
}

test("each state has its actions, and at most one likely action", () => {
  const cases: [Application, string | undefined, string][] = [
    [child("waiting"), "wish", "attend wish rest reclassify twin withdraw correct secret"],
    [child("called"), "claim", "claim rest reclassify twin withdraw correct secret"],
    [child("resting", { twins: [7] }), "ready", "attend wish ready postpone reclassify twin part withdraw correct secret"],
    [child("referred", { last_day: "2026-12-01" }), "extend", "extend decline revoke unsuitable twin withdraw correct secret"],
    [child("referred", { last_day: "2026-12-01", extended: true }), undefined, "decline revoke unsuitable twin withdraw correct secret"],
    [child("referred", { last_day: "2026-12-24" }), undefined, "decline revoke unsuitable twin withdraw correct secret"],
    [child("paused", { lapse }), "renew", "renew reclassify twin withdraw correct secret"],
    [child("enrolled"), undefined, "attend reinstate"],
    [child("enrolled", { attends: 1, twins: [7] }), "transfer_wish", "transfer_wish leave reinstate secret"],
    [member({}), "extend", "extend transfer_decline secret"],
    [member({ single: true, extended: true }), undefined, "transfer_decline revoke secret"],
    [child("withdrawn"), "reinstate", "reinstate"],
    [{ ...child("withdrawn"), ending: { reason: "moved" } } as Application, undefined, "reinstate"],
  ];
  for (const [application, likely, acts] of cases) assert.deepEqual([likelyAct(application, CLERK), actsOf(application, CLERK).join(" ")], [likely, acts]);
});

test("the role and the town add and remove actions", () => {
  const national = { isAdministrator: true, hasOtherTowns: true, administersOthers: true };
  const off = { settings: { ...settings, transfers: false } };
  assert.equal(difference(child("waiting"), national), "redate identify move");
  assert.equal(difference(child("waiting"), { ...national, administersOthers: false }), "redate identify");
  assert.equal(difference(child("called"), national), "identify");
  assert.equal(difference(child("waiting"), { hasOpenPlace: true, hasNotifier: true }), "claim contact");
  assert.equal(difference(child("paused"), { hasOpenPlace: true }), "");
  assert.equal(difference(child("enrolled", { attends: 1 }), { ...off, hasNotifier: true }), "-transfer_wish");
  assert.equal(difference(child("enrolled", { attends: 1, wishes: [3] }), { ...off, hasNotifier: true }), "contact");
  assert.equal(difference(child("enrolled", { attends: 1 }), { settings: undefined }), "");
});

test("a hint names only somebody who could act", () => {
  assert.deepEqual(hintsOf(child("waiting"), CLERK), [unavailable.administrator]);
  assert.deepEqual(hintsOf(child("waiting"), { ...CLERK, isAdministrator: true, hasOtherTowns: true }), [unavailable.move]);
  assert.deepEqual(hintsOf(child("waiting"), { ...CLERK, isAdministrator: true }), []);
  assert.deepEqual(hintsOf(child("withdrawn"), { ...CLERK, hasOtherTowns: true }), []);
  assert.deepEqual(hintsOf(child("enrolled", { attends: 1 }), { ...CLERK, isAdministrator: true, settings: { ...settings, transfers: false } }), [unavailable.transfers_off]);
});

test("a correction cancels only what the clerk sees, and only for a wrong fact", () => {
  const facts: Facts = { category: "first_priority", birth_year: 2022, kind: "ordinary" };
  function effect(state: State, change: Partial<Facts>, owed = false): string {
    const { cancels, isRefused, isAdverse } = effectOf(change.category ? "reclassify" : "correct", { ...child(state), ...facts, owed }, { ...facts, ...change });
    return isRefused ? "refused" : cancels ? "cancels" : isAdverse ? "adverse" : "harmless";
  }
  const inStates = (change: Partial<Facts>): string[] => (["waiting", "called", "referred"] as const).map((state) => effect(state, change));
  for (const change of [{ birth_year: 2021 }, { kind: "correctional" }, { category: "general" }] as const) assert.deepEqual(inStates(change), ["adverse", "cancels", "cancels"]);
  assert.deepEqual(inStates({}), ["harmless", "refused", "refused"]);
  assert.deepEqual(inStates({ category: "out_of_turn" }), ["harmless", "harmless", "refused"]);
  assert.equal(effect("waiting", { category: "general" }, true), "cancels");
});
