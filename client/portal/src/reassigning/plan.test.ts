// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { type Child, commandsOf, inWritingOrder, outcomeOf, type Plan } from "./plan";

const child = (application: number, more: Partial<Child> = {}): Child => ({
  ...{ application, attends: 1, birth_year: 2022, kind: "ordinary", category: "general" },
  ...{ in_transfer: false, wishes: [], wish_entry: 0, ...more },
});
const planOf = (children: Child[], restoresWishes = true): Plan => ({ occasion: "", from: 1, to: 4, children, restoresWishes, mark: { text: "", salt: "", evidence: "" } });

test("movers are written last, in the order of their wishes", () => {
  const all = [child(1, { wishes: [2], wish_entry: 90 }), child(2, { wishes: [2], wish_entry: 80 }), child(3)];
  assert.deepEqual(inWritingOrder(all).map(({ application }) => application), [3, 2, 1]);
});

test("a restored list keeps its order without the new section, and needs transfers", () => {
  const mover = child(1, { wishes: [3, 4, 2] });
  assert.deepEqual(commandsOf(mover, planOf([])).wish, { type: "wish", application: 1, first: 3, second: 2, third: 0, fourth: 0, fifth: 0 });
  assert.deepEqual([commandsOf(mover, planOf([], false)).wish, commandsOf(child(1, { wishes: [4] }), planOf([])).wish], [undefined, undefined]);
});

test("the outcome names a child who is in no section, and one who lacks its list", () => {
  const plan = planOf([child(1), child(2), child(3), child(4, { wishes: [2] }), child(5, { wishes: [4] })]);
  const now = [child(1, { attends: 4 }), child(2), child(4, { attends: 4 }), child(5, { attends: 4 }), child(6, { attends: 4 })];
  assert.deepEqual(outcomeOf(plan, now), { moved: [1, 4, 5], unmoved: [2], unrecorded: [3], wishless: [4] });
});
