// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";

import { encode, makeRegister, toCsv, withTitles } from "../../../../tests/client/portal/registers.js";
import { decodeText, ENCODINGS } from "./encoding";
import { findDamagedRows, readFile, samplesOf, type Sheet } from "./file";

const KAZAKH = toCsv(withTitles(makeRegister(60)));
const RUSSIAN = KAZAKH.replace(/[әғқңөұүһі]/gi, "а");

test("KZ-1048 is decoded as iconv decodes it", () => {
  // The byte 0x98 is unassigned.
  const bytes = Uint8Array.from({ length: 256 }, (_, byte) => byte).filter((byte) => byte !== 0x98);
  const expected = execFileSync("iconv", ["-f", "RK1048", "-t", "UTF-8"], { input: bytes, encoding: "utf8" });
  assert.equal(decodeText(bytes, "kz-1048"), expected);
});

test("a register reads the same in each encoding that has its letters, and its sample is one of its lines", () => {
  for (const encoding of ENCODINGS) {
    const isWide = encoding.startsWith("utf-16");
    for (const text of /^(utf|kz)/.test(encoding) ? [KAZAKH, RUSSIAN] : [RUSSIAN]) {
      const bytes = encode((isWide ? "\ufeff" : "") + text, encoding);
      assert.deepEqual(readFile(bytes, encoding), readFile(Buffer.from(text)), encoding);
      if (encoding !== "utf-8") assert.equal(readFile(bytes), "encoding", encoding);
      const isCorrect = (line: string): boolean => /[а-я]{3}/.test(line) && text.includes(line.replace(/…/g, ""));
      const correct = samplesOf(bytes).filter(({ line }) => isCorrect(line));
      assert.ok(correct.some((sample) => sample.encoding === encoding), encoding);
      for (const sample of correct) assert.equal(decodeText(bytes, sample.encoding), text, encoding);
    }
  }
});

test("the sample has the only Kazakh letter of a long file", () => {
  const samples = samplesOf(encode(`${RUSSIAN}62;Қарлығаш\r\n`, "kz-1048"));
  assert.deepEqual(samples.slice(1, 3), [
    { encoding: "windows-1251", line: "62;Ќарлыєаш" },
    { encoding: "kz-1048", line: "62;Қарлығаш" },
  ]);
});

test("a sample marks where it is cut", () => {
  const [{ line }] = samplesOf(Buffer.from(`${"a".repeat(60)}қ${"b".repeat(60)}`));
  assert.match(line, /^…a+қb+…$/);
});

test("a damaged UTF-8 file is read only if the user chooses so, and its damaged rows are found", () => {
  const bytes = Buffer.from("ФИО;Тіл\n\nӘли;қазақ\nАян;орыс\n");
  bytes[bytes.indexOf("ли")] = 0xff;
  assert.equal(readFile(bytes), "encoding");
  assert.deepEqual(samplesOf(bytes)[0], { encoding: "utf-8", line: "ФИО;Тіл" });
  const sheets = readFile(bytes, "utf-8") as Sheet[];
  assert.deepEqual([sheets[0].rows[3], findDamagedRows(sheets[0])], [["Аян", "орыс"], [3]]);
});

test("a binary file has no sample", () => {
  assert.deepEqual(samplesOf(Uint8Array.of(0x89, 0x50, 0x4e, 0x47, 0, 0, 0, 0)), []);
});
