// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { arrival, attendance } from "words/staff";

import { t } from "../words/say";
import type { Actor, OwnKindergarten } from "./answers";
import { queueName } from "./report";
import { newsOf } from "./transferNews";
import { joinSections, partForPlace } from "./whole";

const ACTOR: Actor = { number: 41, role: "kindergarten", territory: 1, kindergarten: 4, key_hash: "" };
const child = (application: number) => ({ application, birth_year: 2022, kind: "ordinary", leaving: null }) as const;

function section(kindergarten: number, language: string, more: Partial<OwnKindergarten> = {}): OwnKindergarten {
  const times = { index: 10, now: "", next_evening: "", next_morning: "" };
  const facts = { taught_in: [{ language, name: language }], section: { parent: 1, language, name: "Whole", title: "", since: 1 } };
  return { kindergarten, name: language, territory: 1, open: true, places: [], referred: [], ended: [], attending: [child(100 + kindergarten)], ...times, ...facts, ...more };
}

/** Returns the response for the Russian section 4, whose parent is the Kazakh section 1. */
function read({ open = true, hasAccess = true } = {}): OwnKindergarten {
  const access = hasAccess && { actor: 40, overview: section(1, "kk", { open }) };
  return section(4, "ru", { other_sections: [{ kindergarten: 1, open, taught_in: { language: "kk", name: "kk" }, ...access }] });
}

test("each row has its section's actor and, unless it is in a special group, its language", () => {
  const { name, attending = [] } = joinSections(read(), ACTOR);
  assert.equal(name, "Whole");
  assert.deepEqual(attending.map((row) => [row.application, row.part.actor.number, queueName(row).split(" · ")[2]]), [[101, 40, "kk"], [104, 41, "ru"]]);
  assert.doesNotMatch(queueName({ ...attending[0], kind: "correctional" }), /kk/);
});

test("a special place goes to the parent, and no place goes to a closed or withheld section", () => {
  const targets = (response: OwnKindergarten) => {
    const whole = joinSections(response, ACTOR);
    const parts = [partForPlace(whole, "correctional", 4), ...[1, 4, undefined].map((number) => partForPlace(whole, "ordinary", number))];
    return [parts.map((part) => part?.own.kindergarten ?? 0), whole.withheld];
  };
  assert.deepEqual(targets(read()), [[1, 1, 4, 0], []]);
  assert.deepEqual(targets(read({ open: false })), [[0, 0, 4, 0], []]);
  assert.deepEqual(targets(read({ hasAccess: false })), [[0, 0, 4, 0], ["kk"]]);
});

test("the response to a command replaces only its own section, until a newer one is read", () => {
  const numbers = (index: number) => joinSections(read(), ACTOR, { 1: section(1, "kk", { index, attending: [] }) }).attending?.map((row) => row.application);
  assert.deepEqual([numbers(11), numbers(9)], [[104], [101, 104]]);
});

test("a move between sections is neither an arrival nor a departure", () => {
  const whole = joinSections(read(), ACTOR);
  assert.deepEqual(newsOf([["104", "moved"], ["104", "completed"]], whole), [
    t(attendance.moved_internal, { language: "ru", applications: "104" }),
    attendance.moved_internal_how,
  ]);
  assert.deepEqual(newsOf([["101", "stays"], ["101", "cancelled"]], whole), [t(attendance.stays, { application: "101" })]);
  assert.deepEqual(newsOf([["104", "completed"], ["7", "moved"]], whole), [t(arrival.completed, { application: "104" }), t(attendance.moved, { application: "7" })]);
  assert.deepEqual(newsOf([["101", "moved"]], joinSections(read({ hasAccess: false }), ACTOR)), [t(attendance.moved_unseen, { application: "101" })]);
});
