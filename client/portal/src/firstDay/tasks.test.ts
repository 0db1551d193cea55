// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Calendar } from "../calendar/days";
import type { Settings } from "../data/answers";
import { remindersOf } from "./reminders";
import { type Facts, isFirstDay, type Status, statusOf, TASKS } from "./tasks";

const settings = { register_closed: false } as Settings;
const calendarOf = (from: string, ...days_off: string[]): Calendar => ({ from, days_off }) as Calendar;
const statesOf = (facts: Facts): string => TASKS.map((task) => statusOf(task, facts).state).join(" ");

const now = "2027-07-10T10:00:00+05:00";
const interruptions = { divisions: [], closures: [], unwrittenCount: 0 };
const EMPTY: Facts = { territory: { now, contacts: {}, settings }, interruptions, calendar: calendarOf("2027-07-10", "2027-07-10"), kindergartens: [], waitingCount: 0, clerkCount: 0 };
const READY: Facts = {
  ...EMPTY,
  territory: { now, contacts: { department: "Department", phone: "1" }, settings },
  calendar: calendarOf("2027-07-10", "2027-10-25"),
  kindergartens: [{ devices: 1 }, { devices: 2 }],
};

test("a fact that could not be read makes its tasks unknown, and does not begin a first day", () => {
  assert.equal(statesOf({}), TASKS.map(() => "unknown").join(" "));
  assert.equal(statusOf("register", { ...READY, waitingCount: undefined }).state, "unknown");
  assert.equal(isFirstDay({ ...EMPTY, kindergartens: undefined }), false);
});

test("holidays are not done in an empty calendar, even in a season without any", () => {
  assert.equal(statusOf("holidays", EMPTY).state, "todo");
  assert.equal(statusOf("holidays", READY).state, "done");
  assert.equal(statusOf("holidays", { calendar: calendarOf("2027-11-20", "2028-03-08") }).state, "todo");
});

test("the register and the heads wait for the kindergartens", () => {
  assert.match(statesOf(EMPTY), /^todo todo todo todo \w+ blocked optional blocked$/);
  assert.equal(isFirstDay(EMPTY), true);
});

test("the first day ends without a register and without clerks", () => {
  assert.match(statesOf(READY), /^done done done optional \w+ optional optional done$/);
  assert.equal(isFirstDay(READY), false);
});

test("a new town chooses how places are given, with either answer, and an established one need not", () => {
  const stateOf = (facts: Facts, contacts: object, by_wishes = false) =>
    statusOf("way", { ...facts, territory: { now, contacts, settings: { ...settings, by_wishes } } }).state;
  assert.equal(stateOf(EMPTY, {}), "todo");
  assert.equal(stateOf(EMPTY, {}, true), "done");
  assert.equal(stateOf(EMPTY, { claims_confirmed: true }), "done");
  assert.equal(stateOf(READY, { closed: { unopened: true } }), "todo");
  assert.equal(stateOf(READY, {}), "optional");
});

test("a head who never registers needs attention, but does not keep a working town in its first day", () => {
  const partly = { ...READY, kindergartens: [{ devices: 1 }, { devices: 0 }] };
  assert.equal(isFirstDay(partly), true);
  assert.equal(isFirstDay({ ...partly, waitingCount: 1 }), false);
  assert.equal(statusOf("heads", partly).state, "todo");
  assert.equal(isFirstDay({ ...READY, kindergartens: [{ devices: 0 }], waitingCount: 300 }), true);
});

test("removing the only head's device needs attention, but does not bring the first day back", () => {
  const removed = { ...READY, kindergartens: [{ devices: 0, had_device: true }] };
  assert.deepEqual([0, 300].map((waitingCount) => isFirstDay({ ...removed, waitingCount })), [false, false]);
  assert.deepEqual([statusOf("heads", removed).state, statusOf("way", removed).state], ["todo", "optional"]);
});

test("a head whose device lacks a section needs attention", () => {
  const incomplete = [{ key_hash: "", is_being_removed: false }];
  assert.deepEqual([1, 2].map((devices) => statusOf("heads", { kindergartens: [{ devices, incomplete }] }).state), ["todo", "todo"]);
  assert.equal(isFirstDay({ ...READY, kindergartens: [{ devices: 1, incomplete }], waitingCount: 1 }), false);
});

/** Returns the reminders of a working town with a closed register, after CHANGE. */
function dueAfter(change: Partial<Facts["territory"]>, more: Partial<Settings> = {}): string[] {
  const territory = { ...READY.territory!, settings: { ...settings, register_closed: true, ...more }, ...change };
  return remindersOf({ ...READY, territory }, false).map(({ task }) => task);
}

test("an open register and a suspended publication stay tasks of a working town, but not of a merged one", () => {
  const unfinished = { register_closed: false, halted: true };
  assert.deepEqual(dueAfter({}), []);
  assert.deepEqual(dueAfter({}, unfinished), ["close_register", "publication"]);
  assert.deepEqual(dueAfter({ contacts: { closed: { merged_into: 2 } } }, unfinished), []);
  assert.deepEqual(remindersOf(EMPTY, true), []);
});

test("a last birth year is a task from the September before it refuses newborns, until it is cleared", () => {
  const isDue = (date: string, to: number): boolean =>
    dueAfter({ now: `${date}T00:00:00+05:00`, contacts: { birth_years: { from: 2021, to } } }).includes("newborns");
  assert.deepEqual(["2026-08-31", "2026-09-01", "2027-01-01"].map((date) => isDue(date, 2026)), [false, true, true]);
  assert.deepEqual([isDue("2026-12-31", 2027), isDue("2026-12-31", 2199)], [false, false]);
});

test("the kindergartens are not done while an import or a division is unfinished, or unknown", () => {
  const statusWith = (more: object): Status =>
    statusOf("kindergartens", { ...READY, interruptions: { ...interruptions, ...more } });
  const states = [{}, { unwrittenCount: 1 }, { divisions: ["A"] }].map((more) => statusWith(more).state);
  assert.deepEqual(states, ["done", "todo", "todo"]);
  assert.match(statusWith({ divisions: ["A", "B"] }).how!, /A, B/);
  assert.equal(statusOf("kindergartens", { ...READY, interruptions: undefined }).state, "unknown");
});
