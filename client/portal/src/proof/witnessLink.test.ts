// SPDX-License-Identifier: Apache-2.0
// Tests the witness link's parser and verifier, also with seeded damage. KZ_SEED=N repeats one case.
import assert from "node:assert/strict";
import { test } from "node:test";

import { fromBase64, join, toBase64 } from "../bytes";
import { Dice } from "../../../../tests/client/portal/support/dice";
import { readCheckpoint } from "./checkpoint";
import { makeLink, makeWitness, ORIGIN, SECONDS } from "../../../../tests/client/portal/support/mockWitness";
import { makeCheckpoint, numberLeaf } from "../../../../tests/client/portal/support/tree";
import { findSightings, hasBrokenLink, readLink } from "./witnessLink";

const { KZ_SEED, KZ_SHORT } = process.env;
const SEEDS = KZ_SEED ? [Number(KZ_SEED)] : Array.from({ length: KZ_SHORT ? 150 : 2000 }, (_, i) => i + 1);
const ledger = Array.from({ length: 21 }, (_, i) => numberLeaf(i));
const [paper, court, stranger] = await Promise.all(["paper.example/w", "court.example", "x".repeat(100)].map(makeWitness));
const note = await makeCheckpoint(ledger.slice(0, 13), []);
const good = await makeLink(ledger, 13, [paper, court]);

/** Returns the names of the witnesses that saw the checkpoint in TEXT, or "broken". */
async function namesOf(lines: string[], text = note): Promise<string[] | "broken"> {
  const checkpoint = readCheckpoint(text + lines.map((line) => `${line}\n`).join(""));
  if (await hasBrokenLink(checkpoint)) return "broken";
  const link = readLink(checkpoint.linkLines);
  const sightings = link ? await findSightings(link, [paper.key, court.key]) : [];
  return sightings?.map(({ name }) => name) ?? "broken";
}

function withBytes(line: string, change: (bytes: Uint8Array) => Uint8Array): string {
  const [dash, name, value] = line.split(" ");
  return `${dash} ${name} ${toBase64(change(fromBase64(value)))}`;
}

test("a link from any earlier tree is verified, and gives each witness's time", async () => {
  for (let at = 1; at <= ledger.length; at++) {
    const text = await makeCheckpoint(ledger.slice(0, at), []);
    assert.deepEqual(await namesOf(await makeLink(ledger, at, [court, paper]), text), [paper.name, court.name], `from ${at}`);
  }
  assert.deepEqual(await findSightings(readLink(good)!, [court.key]), [{ name: court.name, timeMs: Number(SECONDS) * 1000 }]);
});

test("a link to a rewritten ledger is broken, although its cosignatures are valid", async () => {
  assert.equal(await namesOf(await makeLink([numberLeaf(99), ...ledger.slice(1)], 13, [paper])), "broken");
  assert.equal(await namesOf(await makeLink(ledger.slice(0, 12), 12, [paper])), "broken");
});

test("the last link counts, and a witness counts once", async () => {
  assert.deepEqual(await namesOf([...good, ...(await makeLink(ledger.slice(0, 15), 13, [court, court]))]), [court.name]);
  assert.deepEqual(await namesOf([...good, good[0]]), []);
});

test("unknown keys and times beyond the calendar count for nothing and break nothing", async () => {
  assert.deepEqual(await namesOf(await makeLink(ledger, 13, [stranger, await makeWitness(paper.name), court])), [court.name]);
  assert.deepEqual(await namesOf(await makeLink(ledger, 13, [paper], ORIGIN, 2n ** 63n - 1n)), []);
});

test("a witness is found as the last of 16 cosigners", async () => {
  assert.deepEqual(await namesOf(await makeLink(ledger, 13, [...Array<typeof stranger>(15).fill(stranger), court])), [court.name]);
});

test("each kind of malformed line is a syntax error", async () => {
  const [tree, cosignature] = good;
  const malformed = [
    [cosignature],
    [tree, ...Array<string>(17).fill(cosignature)],
    [`${tree} more`],
    [`${tree}=`],
    ...["", "a+b", 'a"b', "a\\b", "қ", "x".repeat(101)].map((origin) => [tree.replace(ORIGIN, origin)]),
    ...[3, 8, 41].map((size) => [withBytes(tree, (bytes) => bytes.slice(0, size))]),
    ...[0, 0x7f, 0xff].map((byte) => [withBytes(tree, (bytes) => bytes.fill(byte, 0, 8))]),
    [withBytes(tree, (bytes) => join(bytes.slice(0, 40), new Uint8Array(65 * 32)))],
    [tree, withBytes(cosignature, (bytes) => bytes.slice(1))],
    ...[0, 0xff].map((byte) => [tree, withBytes(cosignature, (bytes) => bytes.fill(byte, 4, 12))]),
  ];
  for (const lines of malformed) {
    assert.throws(() => readLink(lines), SyntaxError, lines.join("\n"));
    assert.equal(await namesOf(lines), "broken");
  }
});

test("with any changed bit, the witness of that line is not named", async () => {
  for (const seed of SEEDS) {
    const dice = new Dice(seed);
    const damaged = dice.below(good.length);
    const flip = (bytes: Uint8Array): Uint8Array => {
      bytes[dice.below(bytes.length)] ^= 1 << dice.below(8);
      return bytes;
    };
    const lines = good.map((line, i) => (i === damaged ? withBytes(line, flip) : line));
    const keyIdOf = (line: string): string => String(fromBase64(line.split(" ")[2]).slice(0, 4));
    const isOtherKey = damaged > 0 && keyIdOf(lines[damaged]) !== keyIdOf(good[damaged]);
    assert.deepEqual(await namesOf(lines), isOtherKey ? [damaged === 1 ? court.name : paper.name] : "broken", `KZ_SEED=${seed}`);
  }
});

test("damaged text causes at most a syntax error, and names only witnesses whose lines are intact", async () => {
  const pieces = ["", " ", "\n", "=", "A", "/", "+", "—", "\0", "\ud800", "қ", "A".repeat(4000), ...good.map((line) => `\n${line}\n`)];
  for (const seed of SEEDS) {
    const dice = new Dice(seed);
    let text = good.join("\n");
    for (let edits = 1 + dice.below(3); edits > 0; edits--) {
      const at = dice.below(text.length);
      text = text.slice(0, at) + dice.pick(pieces) + text.slice(at + dice.pick([0, 1, 4, 200]));
    }
    const lines = text.split("\n");
    try {
      readLink(lines);
    } catch (error) {
      assert.ok(error instanceof SyntaxError, `KZ_SEED=${seed}: ${String(error)}`);
    }
    const names = await namesOf(lines.filter((line) => line.startsWith("— kezek/witnessed/") || line.startsWith("— kezek/cosignature/")));
    for (const name of names === "broken" ? [] : names) {
      assert.ok(lines.includes(good[0]) && lines.includes(good[name === paper.name ? 1 : 2]), `KZ_SEED=${seed}`);
    }
  }
});
