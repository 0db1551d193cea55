// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { isPlaceholder, readIin } from "./iin";

test("the numbers for tests are right, by either row of weights", () => {
  assert.equal(readIin("229999 500015"), "229999500015");
  assert.equal(readIin("229999-500602"), "229999500602");
});

test("a wrong digit or length is found", () => {
  for (const wrong of ["", "22999950001", "2299995000150", "229999500016", "329999500015", "22999950001x"])
    assert.equal(readIin(wrong), undefined, wrong);
});

test("a placeholder is recognised, but can still be read for a search", () => {
  for (const iin of ["000000000000", "111111111110", "123456789013"]) assert.ok(readIin(iin) && isPlaceholder(iin), iin);
  for (const iin of ["229999500015", "220222622222"]) assert.ok(!isPlaceholder(iin), iin);
});
