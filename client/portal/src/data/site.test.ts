// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { parseSite } from "./site";

test("an address is read with or without its scheme and path", () => {
  for (const text of ["kezek.example.kz", " HTTPS://Kezek.Example.kz/ ", "https://kezek.example.kz/kk/staff#x"]) {
    assert.deepEqual(parseSite(text), { origin: "https://kezek.example.kz", name: "kezek.example.kz", isInternal: false });
  }
  assert.deepEqual(parseSite("кезек.қаз"), { origin: new URL("https://кезек.қаз").origin, name: "кезек.қаз", isInternal: false });
});

test("an address that families cannot open is internal", () => {
  const internal = ["http://127.0.0.1:8080", "localhost", "10.1.2.3", "[::1]", "server", "kezek.local", "http://example.kz", "example.kz:8443"];
  for (const text of internal) assert.equal(parseSite(text)?.isInternal, true, text);
});

test("a text that is no web address is refused", () => {
  for (const text of ["", "наш сайт", "javascript:alert(1)", "ftp://example.kz", "https://", "clerk@example.kz", "a<b.kz"]) {
    assert.equal(parseSite(text), undefined, text);
  }
});
