// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { readAbsences } from "./contacts";
import type { Present } from "./ledger/known";

test("only a cell without a digit erases a contact, and only if its sheet has a usable number", () => {
  const erasedBy = (...phones: string[]): string[] =>
    readAbsences(phones.map((phone, application) => ({ sheet: "", phone, known: { application } }) as Present))
      .map(({ application }) => phones[application]);
  assert.deepEqual(erasedBy("8 701 000 00 69", "8 701 000 00 6", "7.7E+10", "", "нет"), ["", "нет"]);
  assert.deepEqual(erasedBy("8 701 000 00 6", ""), []);
});
