// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { fromText, toHex } from "../bytes";
import { markOf } from "../desk/evidence";
import { textOf } from "../desk/fields";
import { checkSlip, whyNoSlip } from "./slip";

test("a slip matches although paper does not show the kind of each space", async () => {
  for (const text of ["Акт  5 · 2025\u00a0ж. 4\u00a0мамыр · 2026-10-27", "2025\u00a0ж.\u00a04\u00a0мамыр", "5*7 · a"]) {
    const { evidence, salt } = await markOf(text);
    assert.equal(await checkSlip(evidence, text.replace(/\s+/g, " "), salt), "matches", text);
  }
});

test("a new slip matches when it is retyped, and when the clerk's text is pasted", async () => {
  const papers = ["Акт\u00ad \u200b раи\u0306она", "\u2060Акт\u2800раи\u200d\u0306о\ufeffна\ufe0f", "\u202aАкт\0района\u3164"];
  for (const paper of papers) {
    const { text, evidence, salt } = await markOf(textOf(paper, "5*7", "2026-10-27T10:00"));
    assert.equal(text, "Акт района · 5*7 · 2026-10-27");
    for (const typed of [text, `${paper} · 5*7 · 2026-10-27`]) assert.equal(await checkSlip(evidence, typed, salt), "matches");
    assert.equal(await checkSlip(evidence, text.replace("й", "и"), salt), "differs");
  }
});

test("an earlier slip matches when its text is pasted, or when its decomposed letters are retyped", async () => {
  const [hidden, decomposed] = ["Акт\u00ad\u200d раи\u0306она · 4\u00a0мая", "Акт раи\u0306она · первоочередной · 4\u00a0мая"];
  const cases = [[hidden, hidden], [hidden, ` ${hidden.replace(" · ", "*").replace("\u00a0", " ")}\n`], [decomposed, "Акт района * первоочередной * 4 мая"]];
  for (const [text, typed] of cases) {
    const { evidence, salt } = await markOf(text);
    assert.equal(await checkSlip(evidence, typed, salt), "matches", typed);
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
