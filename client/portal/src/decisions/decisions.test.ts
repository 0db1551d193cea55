// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Move, Reason } from "../data/answers";
import { findDecisions, findEnding, selectRecent } from "./decisions";

const DATE = "2026-11-24";

const move = (cause: string, first_index: number | null, more: Partial<Move> = {}) => ({ cause, first_index, by: 0, author: "department", ...more }) as Move;
const history = (...moves: Move[]) => ({ days: [{ date: DATE, before: 0, after: 0, moves }] });
const reason = (index: number, type: string): Reason => ({ index, type, time: `${DATE}T10:00:00+05:00`, reason: "why", quiet: false, kept_until: "2027-12-29" });

test("only what staff did is a decision", () => {
  for (const author of ["family", "rules", null, undefined] as const) assert.deepEqual(findDecisions(history(move("own_withdrew", 5, { author }))), []);
  assert.equal(findDecisions(history(move("own_left", 5, { author: "kindergarten" }))).length, 1);
});

test("one entry is one decision, with all its effects", () => {
  const found = findDecisions(history(move("own_referral_cancelled", 5), move("own_corrected", 5), move("own_revoked", 6), move("own_owed", 6)));
  assert.deepEqual(found.map(({ type, effects }) => [type, effects.length]), [["revoke", 2], ["correct", 2]]);
});

test("a higher category or an earlier date is not announced as adverse", () => {
  const moves = [move("own_reclassified", 1, { direction: "up" }), move("own_redated", 2, { direction: "up" }), move("own_reclassified", 3, { direction: "down" }), move("own_redated", 4, { direction: "down" }), move("own_redated", 5, { direction: "up" })];
  assert.deepEqual(selectRecent(findDecisions(history(...moves), [reason(5, "redate")]), DATE).map(({ index }) => index), [5, 4, 3]);
});

test("a later date and a lower category are adverse even if no position changes", () => {
  const count = (cause: string, more: Partial<Move>) =>
    selectRecent(findDecisions(history(move(cause, 5, more))), DATE).length;
  const directions = ["down", undefined, "up"] as const;
  assert.deepEqual(directions.map((direction) => count("own_redated", { direction })), [1, 1, 0]);
  const category = "first_priority";
  assert.deepEqual(directions.map((direction) => count("own_reclassified", { direction, category })), [1, 1, 0]);
});

test("a decision is announced for 30 days, or until the last day to object", () => {
  const count = (now: string, days?: number) => selectRecent(findDecisions(history(move("own_rested", 5))), now, { objections: { days } }).length;
  assert.deepEqual([count("2026-12-24", 3), count("2026-12-25"), count("2026-12-25", 31), count("2026-12-26", 31)], [1, 0, 1, 0]);
});

test("a removal that was undone is not the reason for a later withdrawal", () => {
  const undone = [move("own_withdrew", 5), move("own_reinstated", 6)];
  assert.deepEqual(selectRecent(findDecisions(history(...undone)), DATE), []);
  assert.equal(findEnding(history(...undone, move("own_withdrew", 7, { author: "family" }))), undefined);
  assert.equal(findEnding(history(...undone, move("own_withdrew", 7)), [reason(5, "withdraw")])!.reason, undefined);
});

test("a reassignment is announced as a decision, although its entry is a departure", () => {
  const recent = selectRecent(findDecisions(history(move("own_left", 3), move("own_place_recorded", 4), move("own_reassigned", 5))), DATE);
  assert.deepEqual(recent.map(({ type, index }) => [type, index]), [["leave", 5]]);
});

test("a declined transfer gets a reason only if the match is certain", () => {
  const twice = history(move("own_transfer_declined", null), move("own_transfer_declined", null));
  const indexes = (...stored: number[]) => findDecisions(twice, stored.map((index) => reason(index, "decline"))).map(({ index }) => index);
  assert.deepEqual([indexes(9, 5), indexes(5)], [[9, 5], [undefined, undefined]]);
});

test("the place or the rest with which a child was imported is not announced", () => {
  const count = (author: Move["author"], stored: Reason[]) => selectRecent(findDecisions(history(move("own_joined", 4, { author }), move("own_attended", 5)), stored), DATE).length;
  assert.deepEqual([count("department", []), count("department", [reason(5, "attend")]), count("family", [])], [0, 1, 1]);
});
