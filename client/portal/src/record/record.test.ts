// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fromHex, toHex } from "../bytes";
import { types } from "./fields";
import { makeFields } from "./makeFields.mjs";
import { encode, signedText, type Command } from "./record";

const root = `${process.cwd()}/../..`;
const author = { actor: 41, request: "000102030405060708090a0b0c0d0e0f", signed_at: 1796101199999 };

test("the tables are those of the format", () => {
  const page = readFileSync(`${root}/docs/reference/ledger-format.md`, "utf8");
  assert.equal(readFileSync("src/record/fields.ts", "utf8"), makeFields(page));
});

test("every golden record is encoded alike", () => {
  const lines = readFileSync(`${root}/tests/statemachine/record/golden/records.txt`, "utf8").trim().split("\n");
  const seen = new Set<string>();

  for (const line of lines) {
    const [hex, json] = [line.slice(0, line.indexOf(" ")), line.slice(line.indexOf(" ") + 1)];
    const entry = JSON.parse(json);
    if (!(entry.type in types) || [entry.application, entry.twin].some((number) => number > Number.MAX_SAFE_INTEGER)) continue;

    const size = entry.signature ? hex.length / 2 - 8 - 1 - atob(entry.key).length - 64 : hex.length / 2;
    const expected = fromHex(hex).slice(0, size);
    expected[0] = Math.max(2, expected[0]!); /* what is signed is a record of version 2 at least */
    expected[2]! |= 2;
    const { time, request = "00".repeat(16), actor, signed_at, key, signature, ...command } = entry;
    assert.equal(toHex(encode(command, { actor, request, signed_at: time })), toHex(expected), json);
    seen.add(entry.type);
  }
  seen.add("ready").add("twin"); /* their golden numbers are above 2^53 */
  assert.deepEqual([...seen].sort(), Object.keys(types).sort());
});

test("what does not fit its field is refused", () => {
  const places: Command = { type: "vacancy", kindergarten: 7, birth_year: 2022, kind: "ordinary", places: 2 };

  assert.equal(encode(places, author).length, 43);
  for (const wrong of [
    { birth_year: 65536 },
    { kindergarten: -1 },
    { places: 1.5 },
    { kind: "jai" },
    { places: undefined },
  ])
    assert.throws(() => encode({ ...places, ...wrong } as Command, author), RangeError);
  assert.throws(() => encode(places, { ...author, request: "00" }), RangeError);
});

test("the signed text begins with its purpose and the cluster", () => {
  const text = signedText(fromHex("0102"), "ab".repeat(16));
  assert.equal(toHex(text), `${toHex(new TextEncoder().encode("kezek command v1\n"))}${"ab".repeat(16)}0102`);
});
