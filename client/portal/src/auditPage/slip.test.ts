// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { fromText, toHex } from "../bytes";
import { markOf } from "../desk/evidence";
import { checkSlip, whyNoSlip } from "./slip";

test("a slip matches although paper does not show the kind of each space", async () => {
  for (const text of ["Акт  5 · 2025\u00a0ж. 4\u00a0мамыр · 2026-10-27", "2025\u00a0ж.\u00a04\u00a0мамыр", "5*7 · a"]) {
    const { evidence, salt } = await markOf(text);
    assert.equal(await checkSlip(evidence, text.replace(/\s+/g, " "), salt), "matches", text);
  }
});

test("another text or salt does not match", async () => {
  const [mark, later] = [await markOf("Act 57"), await markOf("Act 57")];
  assert.equal(await checkSlip(mark.evidence, later.text, later.salt), "differs");
  for (const text of ["act 57", "Act 5 7", "Act 5", ""]) {
    assert.equal(await checkSlip(mark.evidence, text, mark.salt), "differs");
  }
  // A longer salt could take in the beginning of the text.
  assert.equal(await checkSlip(mark.evidence, "57", mark.salt + toHex(fromText("Act "))), "bad_salt");
});

test("a mark is not a document", () => {
  const marks = ["", "kezek/moved/\0\0\0\x07", "population check", "0123456789abcdef"];
  const reasons = marks.map((mark) => whyNoSlip(toHex(fromText(mark))));
  assert.deepEqual(reasons, ["no_evidence", "moved", "population", undefined]);
});
