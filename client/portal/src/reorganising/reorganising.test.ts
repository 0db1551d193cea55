// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Settings, Territory } from "../data/answers";
import { isSchoolAge } from "../data/years";
import type { StoredKindergarten } from "../kindergartens/stored";
import { type Closing, nextStage, readKept, yearsAfter } from "./closing";
import { detailsOf, findCounterparts, isComplete, missingLanguages, numbersOf } from "./counterparts";
import type { Listed } from "./listing";
import { arrival, copiedFacts, type Destination, planMoves, preferences, settling, wishesOf, wishingLanes } from "./plan";
import { positionsOf, setbacksOf } from "./setback";

const NOW = "2026-11-24T10:00:00+05:00";
const NO_CODE = "0".repeat(32);
const RATIO = { first_priority: 1, general: 3 };

const listed = (application: number, more: Partial<Listed> = {}): Listed => ({
  ...{ application, birth_year: 2022, kind: "ordinary", state: "waiting", category: "general", applied_ms: application },
  ...{ child: `child ${application}`, secret: `code ${application}`, owed: false, wishes: [], twin: null, attends: null },
  ...{ in_transfer: false, until: null, paused_until: null, ...more },
});
const ATTENDS = { state: "enrolled", attends: 7 } as const;

/** The village was closed by entry 50, and its kindergarten 7 continues as 17. */
const into = (settings: Partial<Settings> = {}): Destination => ({
  town: { territory: 1, now: NOW, settings } as Territory,
  closedAt: 50,
  counterparts: { ordinary: new Map([[7, 17]]), correctional: new Map([[7, 17]]) },
});

/** Returns, for each application of the village, its obstacle or the types of the entries that it needs in the town. */
function plan(village: Listed[], town: Listed[], destination = into()): string[] {
  return planMoves(village, town, destination).map((move) => {
    if (move.obstacle) return move.obstacle;
    const commands = [...(move.there ? [] : [arrival(move.old, destination)]), ...settling(move, 99, destination), ...preferences(move, 99, destination)];
    return commands.map(({ type }) => type).join(" ");
  });
}

test("the lists of a queue are written one after another, in calling order", () => {
  const wishing = (application: number, more = {}): Listed => listed(application, { wishes: [7], ...more });
  const village = [wishing(1, ATTENDS), wishing(2), listed(3), wishing(4), wishing(5, { category: "first_priority" })];
  const moves = planMoves([...village, wishing(6, { birth_year: 2023 })], [], into(RATIO));
  const lanes = wishingLanes(moves, into(RATIO)).map((lane) => lane.map(({ old }) => old.application));
  assert.deepEqual(lanes, [[5, 2, 4, 1], [3], [6]]);
});

test("school age begins in September of the year in which a child turns six", () => {
  assert.deepEqual([isSchoolAge(2020, "2026-08-31T23:59:59+05:00"), isSchoolAge(2020, "2026-09-01T00:00:00+05:00")], [false, true]);
  assert.deepEqual([isSchoolAge(2019, "2026-01-01T00:00:00+05:00"), isSchoolAge(2021, NOW)], [true, false]);
});

test("closing a year never opens an older one", () => {
  const after = (year: number, from?: number, to = 2025): object => yearsAfter({ now: NOW, contacts: from ? { birth_years: { from, to } } : {} }, year);
  assert.deepEqual(after(2015), { from: 2019, to: 2199 });
  assert.deepEqual([after(2020, 2019), after(2019, 2021)], [{ from: 2021, to: 2025 }, { from: 2021, to: 2025 }]);
  assert.deepEqual(after(2020, 2018, 2020), { from: 2021, to: 2199 });
});

test("closing a year removes a last year that would refuse next year's newborns", () => {
  const contacts = { birth_years: { from: 2020, to: 2026 } };
  assert.deepEqual(yearsAfter({ now: NOW, contacts }, 2020), { from: 2021, to: 2199 });
});

test("those who could get a place are closed before those who return one, and kept children never", () => {
  let all = [
    ...[listed(1, { state: "referred" }), listed(2, { state: "called" }), listed(3), listed(4, { state: "paused" }), listed(5, ATTENDS)],
    ...[listed(6), listed(7, { kind: "correctional" }), listed(8, { birth_year: 2023 }), listed(9, { ...ATTENDS, in_transfer: true })],
  ];
  const closing: Closing = { year: 2022, keepsSpecial: true, includesAttending: true, kept: new Set([6]) };
  assert.deepEqual(nextStage([all[4]], { ...closing, includesAttending: false }), []);
  for (const expected of [[4, 3], [5], [2], [1], []]) {
    const stage = nextStage(all, closing);
    assert.deepEqual(stage.map(({ application }) => application), expected);
    all = all.filter((one) => !stage.includes(one));
  }
});

test("a mistyped number to keep is reported", () => {
  assert.deepEqual(readKept(" №1, 2;3 1-2", [listed(1), listed(2)]), { kept: new Set([1, 2]), wrong: ["3", "1-2"] });
});

test("a move continues from every point at which it was interrupted", () => {
  const old = listed(1, { state: "resting", wishes: [8, 7] });
  const copy = (more: Partial<Listed>): Listed[] => [listed(60, { child: old.child, secret: old.secret, ...more })];
  const closed = into({ register_closed: true });
  assert.deepEqual(plan([old], []), ["application wish rest"]);
  assert.deepEqual(plan([old], [], closed), ["application redate wish rest"]);
  assert.deepEqual(plan([old], copy({}), closed), ["redate wish rest"]);
  assert.deepEqual(plan([old], copy({ state: "called" }), closed), ["town_turn"]);
  assert.deepEqual(plan([old], copy({ applied_ms: 1, wishes: [17] }), closed), ["rest"]);
  assert.deepEqual(plan([old], copy({ applied_ms: 1, wishes: [17], state: "resting" }), closed), [""]);
  assert.deepEqual(plan([old], copy({ applied_ms: 1, ...ATTENDS }), closed), [""]);
});

test("a pause becomes a rest that ends on the same morning", () => {
  const [move] = planMoves([listed(1, { state: "paused", paused_until: "2026-11-30" })], [], into());
  assert.deepEqual(preferences(move, 60, into()), [{ type: "postpone", application: 60, until: "2026-12-01" }]);
});

test("a child in both queues keeps the earlier date, the better category and its own preferences", () => {
  const old = listed(5, { category: "first_priority", state: "resting", wishes: [7] });
  assert.deepEqual(plan([old], [listed(9, { child: old.child })]), ["redate reclassify"]);
  assert.deepEqual(plan([old], [listed(2, { child: old.child, category: "out_of_turn", state: "referred" })]), [""]);
  assert.deepEqual(plan([old], [listed(2, { child: old.child, kind: "correctional" })]), ["application wish rest"]);
});

test("a child with a turn stays, and so do its twins", () => {
  const village = [listed(1, { twin: 2 }), listed(2, { twin: 3 }), listed(3, { state: "referred" }), listed(4, { ...ATTENDS, in_transfer: true }), listed(5)];
  assert.deepEqual(plan(village, []), ["together", "together", "turn", "turn", "application"]);
});

test("the copy of a place is not taken for that of the same child's waiting application", () => {
  const old = listed(2, { secret: NO_CODE });
  const placed = (applied_ms: number): Listed[] => [listed(60, { ...ATTENDS, child: old.child, secret: NO_CODE, applied_ms })];
  assert.deepEqual(plan([old], placed(1), into({ transfers: true })), ["two_places"]);
  assert.deepEqual(plan([old], placed(1)), ["application"]);
  assert.deepEqual(plan([old], placed(2)), [""]);
});

test("an old application ends only if it still has the date that was copied", () => {
  assert.equal(copiedFacts(listed(1, { applied_ms: Date.parse("2023-03-05T00:00:00.007+05:00") }), NOW).applied_at, "2023-03-05T00:00:00+05:00");
});

test("a place never replaces a child's own position in the town", () => {
  const old = listed(1, { ...ATTENDS, secret: NO_CODE });
  assert.deepEqual(plan([old], [listed(40, { child: old.child, secret: NO_CODE })]), ["two_places"]);
  assert.deepEqual(plan([old], [listed(60, { child: old.child, secret: NO_CODE })]), ["redate attend"]);
  assert.deepEqual(plan([listed(1, { ...ATTENDS, attends: 8 })], []), ["closed"]);
  const both = [old, listed(2, { child: old.child })];
  assert.deepEqual(plan(both, []), ["application attend", "application"]);
  assert.deepEqual(plan(both, [], into({ transfers: true })), ["application attend", "two_places"]);
});

test("positions follow the worked example of the rules", () => {
  const categories = ["general", "general", "first_priority", "general", "general", "out_of_turn", "first_priority", "general"] as const;
  const queue = categories.map((category, i) => listed(i + 1, { category }));
  assert.deepEqual([...positionsOf(queue, RATIO, 0).keys()], [6, 3, 1, 2, 4, 7, 5, 8]);
  assert.deepEqual([...positionsOf(queue.filter(({ application }) => application !== 6), RATIO, 1).keys()], [1, 2, 4, 3, 5, 8, 7]);
});

test("one child with a privilege can move a family back by four", () => {
  const applications = [listed(10, { category: "first_priority" }), ...[11, 12, 13, 14].map((number) => listed(number))];
  const moves = planMoves([listed(1, { category: "first_priority" }), listed(2, { state: "resting" })], applications, into());
  assert.deepEqual(setbacksOf(moves, { queues: [], applications }, RATIO), [{ birth_year: 2022, kind: "ordinary", joining: 1, passed: 2, most: 4 }]);
});

test("a child that is in both queues can move back by its better category", () => {
  const privileged = [10, 11, 12].map((number) => listed(number, { category: "first_priority" }));
  const applications = [...privileged, ...[13, 14, 15, 16, 17].map((number) => listed(number))];
  const village = listed(20, { child: "child 13", category: "first_priority" });
  const [{ joining, passed, most }] = setbacksOf(planMoves([village], applications, into()), { queues: [], applications }, RATIO);
  assert.deepEqual({ joining, passed, most }, { joining: 0, passed: 1, most: 6 });
});

const garden = (kindergarten: number, name: string, content = {}, open = true): StoredKindergarten => ({ kindergarten, name, open, content }) as StoredKindergarten;

test("a counterpart is found again by its mark or its name, and never taken from the town's own", () => {
  const village = [garden(1, "A"), garden(2, "B"), garden(3, "C"), garden(4, "D", {}, false), garden(5, "ә".repeat(60))];
  const town = [garden(11, "A"), garden(12, "B (V)"), garden(13, "Renamed", { replaces: 3 })];
  const found = findCounterparts(village, town, "V").map(({ name, there }) => [name, there?.parent.kindergarten]);
  assert.deepEqual(found, [["A (V)", undefined], ["B (V)", 12], ["Renamed", 13], [`${"ә".repeat(58)} (5)`, undefined]]);
});

const partOf = (parent: number, language: string): object => ({ section: { parent, language } });
const FACTS = { phone: "12345", languages: ["kk", "ru", "uz"] };
const divided = (...closed: number[]): StoredKindergarten[] =>
  ["kk", "ru", "uz"].map((language, i) => garden(i + 1, i ? `A (${language})` : "A", { ...(!i && FACTS), ...partOf(1, language) }, !closed.includes(i + 1)));

test("sections arrive under the new parent, whichever entry was the last before an interruption", () => {
  const [fresh, ...others] = findCounterparts(divided(), [], "V");
  const parent = garden(11, "A (V)", detailsOf(fresh, 11));
  assert.deepEqual([others, parent.content], [[], { ...FACTS, ...partOf(11, "kk"), replaces: 1 }]);
  const [russian, uzbek] = [garden(13, "A (V) (орысша)", partOf(11, "ru")), garden(12, "A (V) (өзбекше)", partOf(11, "uz"))];
  const towns = [[garden(11, "A (V)")], [parent], [parent, garden(12, "A (V) (өзбекше) [11: kk+uz]", {}, false)], [parent, uzbek], [parent, uzbek, russian]];
  const found = towns.map((town) => findCounterparts(divided(), town, "V")[0]);
  assert.deepEqual(found.map((one) => `${one.there?.parent.kindergarten} ${missingLanguages(one).join()} ${isComplete(one)}`), ["11 kk,ru,uz false", "11 ru,uz false", "11 ru,uz false", "11 ru false", "11  true"]);
  // The village's sections close one after the other.
  for (const closed of [[], [1], [1, 2, 3]]) assert.deepEqual([...numbersOf(findCounterparts(divided(...closed), towns[4], "V")).ordinary], [[1, 11], [2, 13], [3, 12]]);
});

test("a closed section stays behind, and special groups still follow the parent", () => {
  const details = detailsOf(findCounterparts(divided(1), [], "V")[0], 11);
  assert.deepEqual(details, { ...FACTS, languages: ["ru", "uz"], ...partOf(11, "ru"), replaces: 2 });
  const counterparts = numbersOf(findCounterparts(divided(1), [garden(11, "Renamed", details), garden(12, "B", partOf(11, "uz"))], "V"));
  const destination = { ...into(), counterparts };
  assert.deepEqual((["ordinary", "correctional"] as const).map((kind) => wishesOf(listed(1, { kind, wishes: [1, 3, 2] }), destination)), [[12, 11], [11]]);
  const places = [listed(1, { ...ATTENDS, attends: 1 }), listed(2, { ...ATTENDS, attends: 1, kind: "correctional" })];
  assert.deepEqual(plan(places, [], destination), ["closed", "application attend"]);
});
