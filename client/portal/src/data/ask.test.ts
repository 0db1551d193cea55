// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { ask } from "./ask";

test("the time limit grows with all that is being sent, so that repetitions cannot congest a connection", async (t) => {
  const limits: number[] = [];
  t.mock.method(globalThis, "setTimeout", (_: unknown, ms: number) => limits.push(ms / 1000));
  t.mock.method(globalThis, "fetch", async () => new Response("{}"));
  const send = (kib: number): Promise<unknown> => ask("batch", { body: "x".repeat(1024 * kib) });
  await Promise.all([send(45), send(45), send(45)]);
  await send(0);
  assert.deepEqual(limits, [65, 110, 155, 20]);
});
