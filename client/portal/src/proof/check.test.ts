// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { toBase64 } from "../bytes";
import { checkContent, checkGrowth, checkSignatures, newest, readProof } from "./check";
import { readCheckpoint } from "./checkpoint";
import { makeCheckpoint, makeNode, numberLeaf, pathOf, queueLeaf } from "../../../../tests/client/portal/support/tree";

const ledger = Array.from({ length: 300 }, (_, i) => numberLeaf(1000 + i));
const list = [97, 11, 203, 42, 5].map(numberLeaf);
const queues = [
  await queueLeaf(1, 2021, 1, [numberLeaf(9)]),
  await queueLeaf(1, 2021, 0, list),
  await queueLeaf(2, 2022, 0, list),
];
const nodes = await Promise.all([1, 2, 3].map(makeNode));
const checkpoint = await makeCheckpoint(ledger, nodes.slice(0, 2), queues);

async function positionProof(): Promise<string> {
  return [
    "kezek position v1",
    "42 4",
    `1 ${toBase64(queues[1]!)}`,
    ...(await pathOf(3, list)).map(toBase64),
    "",
    ...(await pathOf(1, queues)).map(toBase64),
    "",
    checkpoint,
  ].join("\n");
}

async function entryProof(): Promise<string> {
  return [
    "c2sp.org/tlog-proof@v1",
    `extra ${toBase64(ledger[41]!)}`,
    "index 41",
    ...(await pathOf(41, ledger)).map(toBase64),
    "",
    checkpoint,
  ].join("\n");
}

test("a position and an entry are proven", async () => {
  const position = readProof(await positionProof());
  const entry = readProof(await entryProof());

  assert.deepEqual(await checkContent(position), { what: "position", right: true, count: 5 });
  assert.deepEqual(await checkContent(entry), { what: "entry", right: true, size: 300 });
  assert.equal(entry.kind === "entry" && entry.index, 42);
});

test("a call says whose turn has come", async () => {
  const grant = new Uint8Array(48);
  grant[1] = 19;
  new DataView(grant.buffer).setBigUint64(32, 97188n, true);
  const proof = readProof((await entryProof()).replace(toBase64(ledger[41]!), toBase64(grant)));

  assert.equal(proof.kind === "entry" && proof.called, 97188);
  assert.deepEqual(await checkContent(proof), { what: "call", right: false, size: 300 });
});

test("one changed byte anywhere is found", async () => {
  for (const text of [await positionProof(), await entryProof()]) {
    for (let at = 0; at < text.length; at += 7) {
      const other = text[at] === "7" ? "8" : "7";
      const wrong = text.slice(0, at) + other + text.slice(at + 1);
      if (wrong === text) continue;
      let right: boolean | undefined = false;
      try {
        const proof = readProof(wrong);
        right = (await checkContent(proof)).right && (await checkSignatures(proof.checkpoint, nodes)).right;
      } catch (error) {
        assert.ok(error instanceof SyntaxError, String(error));
      }
      assert.ok(!right, `byte ${at}: ${wrong.slice(at - 20, at + 20)}`);
    }
  }
});

test("proofs that the engine accepts are right here too", async () => {
  const folder = `${process.cwd()}/../../tests/client/replay/proof/golden`;
  const { nodes: signers } = JSON.parse(readFileSync(`${folder}/cluster.kezek`, "utf8"));
  const names = readdirSync(folder).filter((name) => /^(entry|position)-/.test(name));

  assert.ok(names.length >= 7);
  for (const name of names) {
    const proof = readProof(readFileSync(`${folder}/${name}`, "utf8"));
    assert.equal((await checkContent(proof)).right, true, name);
    assert.equal((await checkSignatures(proof.checkpoint, signers)).right, true, name);
    assert.equal(proof.kind === "entry" ? proof.index : proof.application, Number(name.split("-")[1]));
  }
});

test("a proof may have been kept by an editor on Windows", async () => {
  const text = await positionProof();
  for (const kept of [text.replaceAll("\n", "\r\n"), text.replaceAll("\n", " \n"), `${text}\n \n`, text.trimEnd()]) {
    assert.deepEqual(readProof(kept), readProof(text));
  }
});

test("a majority must have signed, and a retired key signs no later entry", async () => {
  const { checkpoint: signed } = readProof(await positionProof());
  const others = await Promise.all([4, 5].map(makeNode));

  assert.deepEqual(await checkSignatures(signed, nodes), { what: "signed", right: true, signed: 2, of: 3 });
  assert.equal((await checkSignatures(signed, [nodes[0]!, nodes[0]!, nodes[2]!])).right, false);
  assert.equal((await checkSignatures(signed, [...nodes.slice(1), ...others])).right, false);
  assert.equal((await checkSignatures(signed, [{ ...nodes[0]!, until: 299 }, nodes[2]!])).right, false);
  assert.deepEqual(await checkSignatures(signed, [{ ...nodes[0]!, until: 300 }, ...nodes.slice(1), others[0]!]), {
    what: "signed",
    right: true,
    signed: 2,
    of: 3,
  });
  assert.equal((await checkSignatures(signed, [])).right, false);
});

test("a ledger that was written anew does not grow out of the old one", async () => {
  const old = readCheckpoint(await makeCheckpoint(ledger.slice(0, 200), nodes));
  const forged = readCheckpoint(await makeCheckpoint([numberLeaf(1), ...ledger.slice(1, 200)], nodes));
  const now = readCheckpoint(checkpoint);
  const tiles = async (path: string) => {
    const { hashLeaf } = await import("./merkle");
    const { rootOf } = await import("../../../../tests/client/portal/support/tree");
    const { join } = await import("../bytes");
    if (path === "/tile/1/000.p/1") return rootOf(ledger.slice(0, 256));
    const first = path === "/tile/0/000" ? 0 : 256;
    return join(...(await Promise.all(ledger.slice(first, first + 256).map(hashLeaf))));
  };

  const seen = newest(old, null, "2026-11-21");
  assert.deepEqual(await checkGrowth(now, seen, tiles), { what: "grown", right: true, since: "2026-11-21" });
  assert.equal((await checkGrowth(now, newest(forged, null, "2026-11-21"), tiles)).right, false);
  assert.equal((await checkGrowth(old, newest(now, seen, "2026-11-24"), tiles)).right, true);
  assert.equal(newest(old, newest(now, null, "a"), "b").size, 300);
});
