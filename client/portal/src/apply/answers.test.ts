// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { apply } from "words/families";

import { type Answers, findErrors } from "./answers";

test("a number that looks like an adult's is accepted once the family has confirmed that very number", () => {
  const answers: Answers = { iin: "880815300012", year: 2023, sure: 2023, kind: "ordinary" };
  for (const confirmedIin of [undefined, "220815500015"]) {
    assert.deepEqual(findErrors("iin", { ...answers, confirmedIin }), [{ id: "iin", text: apply.iin_adult }]);
  }
  assert.deepEqual(findErrors("iin", { ...answers, confirmedIin: answers.iin }), []);
});
