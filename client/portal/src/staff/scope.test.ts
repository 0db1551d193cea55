// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Actor, Role } from "./answers";
import { actorIn } from "./scope";

const actor = (number: number, role: Role, territory: number): Actor => ({ number, role, territory, kindergarten: 0, key_hash: "" });

test("a device works in each territory with the actor that has the most rights there", () => {
  const actors = [actor(1, "clerk", 5), actor(2, "clerk", 6), actor(3, "administrator", 6), actor(4, "kindergarten", 7)];
  assert.deepEqual([5, 6, 7].map((territory) => actorIn(actors, "clerk", territory)?.number), [1, 3, undefined]);
  assert.deepEqual([5, 6].map((territory) => actorIn(actors, "administrator", territory)?.number), [undefined, 3]);
  assert.equal(actorIn([...actors, actor(9, "administrator", 0)], "administrator", 6)?.number, 9);
});
