// SPDX-License-Identifier: Apache-2.0
/* Compares the portal's copy of the calling order with the state machine's functions (print_calling_order.c). */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { fileURLToPath } from "node:url";

const inPortal = (path) => fileURLToPath(new URL(`../../../client/portal/${path}`, import.meta.url));
const run = (program, ...parameters) => execFileSync(program, parameters, { encoding: "utf8", maxBuffer: Infinity });

const source = run(inPortal("node_modules/.bin/esbuild"), "--format=esm", inPortal("src/data/callingOrder.ts"));
const { callingOrder, CATEGORIES } = await import(`data:text/javascript,${encodeURIComponent(source)}`);
const [categories, ...orders] = run(process.env.PRINT_CALLING_ORDER).trim().split("\n");

test("the portal ranks the categories as the state machine does", () => {
  assert.deepEqual([...CATEGORIES].reverse(), categories.split(" "));
});

test("the portal calls every small queue in the state machine's order", () => {
  assert.ok(orders.length > 0);
  for (const line of orders) {
    const [firstPriority, general, cycle, ...calls] = line.split(" ");
    const called = calls.map((set, call) =>
      set === "owed" ? { call, owed: true, category: CATEGORIES[call % CATEGORIES.length] } : { call, category: set });
    // The sort is stable, so it keeps only the order within each set.
    const children = [...called].sort((a, b) => calls[a.call].localeCompare(calls[b.call]));
    const ratio = { first_priority: Number(firstPriority), general: Number(general) };
    assert.deepEqual(callingOrder(children, ratio, Number(cycle)), called, line);
  }
});
