// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { fromHex } from "../bytes";
import { isSignedBy } from "../proof/ed25519";
import { groupsOf, readCode } from "./code";
import { birthOf, isAdult, readIin } from "./iin";
import { drawCode, hashCode } from "./secret";

test("a code has 40 digits, and reads as it is written", () => {
  for (let i = 0; i < 100; i++) {
    const code = drawCode();
    assert.match(code, /^\d{40}$/);
    assert.equal(readCode(groupsOf(code).map((row) => row.join(" ")).join("\n")), code);
  }
});

test("every single wrong digit of a code is found, and every swap of two neighbours", () => {
  const code = drawCode();
  for (let i = 0; i < code.length; i++) {
    for (let digit = 0; digit < 10; digit++) {
      const other = code.slice(0, i) + digit + code.slice(i + 1);
      assert.equal(readCode(other), other === code ? code : undefined);
    }
    const swapped = code.slice(0, i) + code.slice(i, i + 2).split("").reverse().join("") + code.slice(i + 2);
    if (swapped !== code) assert.equal(readCode(swapped), undefined);
  }
});

test("a code is hashed as its 16 bytes", async () => {
  const zeros = "0".repeat(40);
  assert.equal(readCode(zeros), zeros);
  assert.equal(await hashCode(zeros), "374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb");
});

test("a page over http, which has no cryptography of the browser's, hashes and checks the same", async () => {
  const key = fromHex("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"); // RFC 8032, 7.1, test 1
  const signature = fromHex(
    "e5564300c360ac729086e2cc806e828a84877f1eb8e5d974d873e06522490155" +
      "5fb8821590a33bacc61e39701cf9b46bd25bf5f0595bbe24655141438e7a100b",
  );
  Object.defineProperty(crypto, "subtle", { value: undefined, configurable: true });
  try {
    assert.equal(await hashCode("0".repeat(40)), "374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb");
    assert.ok(await isSignedBy(key, signature, fromHex("")));
    assert.ok(!(await isSignedBy(key, signature, fromHex("00"))));
  } finally {
    delete (crypto as { subtle?: unknown }).subtle; // That of the prototype is there again.
  }
});

test("a code beyond 128 bits is none", () => {
  assert.equal(readCode("9".repeat(40)), undefined);
});

test("identity numbers are checked by their last digit", () => {
  for (const digits of ["229999500015", "229999500602"]) {
    assert.equal(readIin(digits), digits);
    for (let digit = 0; digit < 10; digit++) {
      const other = digits.slice(0, 11) + digit;
      assert.equal(readIin(other), other === digits ? digits : undefined);
    }
  }
  for (const text of ["", "22999950001", "2299995000155", "22999950001x"]) assert.equal(readIin(text), undefined);
});

test("an identity number tells the birth date only if there is such a day", () => {
  assert.deepEqual(birthOf("220815500015"), { year: 2022, date: "2022-08-15" });
  assert.deepEqual(birthOf("229999500015"), { year: 2022 });
  assert.deepEqual(birthOf("220230500015"), { year: 2022 });
  assert.ok(isAdult("880815300015"));
  assert.ok(!isAdult("220815500015"));
});
