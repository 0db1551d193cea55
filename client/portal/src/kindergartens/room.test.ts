// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Group } from "../data/answers";
import { roomFor } from "./room";

const child = { application: 1, birth_year: 2021, kind: "ordinary", referral: 1, last_day: "2026-11-24", confirmed: false, leaving: null } as const;
const twenty = { places: [], referred: [], attending: Array<typeof child>(20).fill(child) };
const GROUP: Group = { birth_year: 2021, capacity: 26 };

test("attending, referred and arriving children and reported places reduce the room", () => {
  assert.equal(roomFor(2021, "ordinary", [GROUP], twenty), 6);
  const taken = { ...twenty, referred: [child, { ...child, kind: "correctional" as const }], arriving: [child], places: [{ ...child, state: "reported" as const, free: 2 }] };
  assert.equal(roomFor(2021, "ordinary", [GROUP], taken), 2);
  assert.equal(roomFor(2021, "ordinary", [{ ...GROUP, capacity: 15 }], taken), 0);
});

test("an exchange does not change the room", () => {
  const leaving = { ...child, leaving: { last_day: child.last_day } };
  assert.equal(roomFor(2021, "ordinary", [GROUP], { ...twenty, attending: [leaving], arriving: [child] }), 25);
});

test("a group without a year takes the children that the other groups cannot", () => {
  assert.equal(roomFor(2022, "ordinary", [{ capacity: 25 }], twenty), 5);
  assert.equal(roomFor(2022, "ordinary", [{ capacity: 25 }, { ...GROUP, capacity: 18 }], twenty), 23);
  assert.equal(roomFor(2021, "ordinary", [{ capacity: 25 }, GROUP], twenty), 31);
});

test("the room is unknown without the capacity of every fitting group", () => {
  for (const groups of [[], [{ ...GROUP, birth_year: 2022 }], [GROUP, { birth_year: 2021 }], [GROUP, {}]]) assert.equal(roomFor(2021, "ordinary", groups, twenty), undefined);
  assert.equal(roomFor(2021, "correctional", [GROUP], twenty), undefined);
});
