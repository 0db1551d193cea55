// SPDX-License-Identifier: Apache-2.0
// Tests what a device concludes after a restore, from what it remembers and what a mock gateway says.
import assert from "node:assert/strict";
import { beforeEach, test } from "node:test";

import { type Bytes, join, toBase64 } from "../bytes";
import { Problem } from "../data/ask";
import { keep, recall } from "../data/store";
import { hashLeaf } from "./merkle";
import type { Cluster } from "./signers";
import { makeCheckpoint, makeNode, type Node, numberLeaf, pathOf } from "../../../../tests/client/portal/support/tree";
import { Loss, verify } from "./verify";

const [A, B, C] = ["a", "b", "c"].map((digit) => digit.repeat(32));
const makeNodes = (...ids: number[]) => Promise.all(ids.map(makeNode));
const [old, one, strangers] = await Promise.all([makeNodes(1, 2, 3), makeNodes(1), makeNodes(1, 2, 3)]);
const three = [...one, ...(await makeNodes(2, 3))];

const ledger = Array.from({ length: 100 }, (_, i) => numberLeaf(i));
/** The ledger after a restore that kept this many entries. */
const branch = (kept: number) => ledger.map((leaf, i) => (i < kept ? leaf : numberLeaf(1000 + i)));

type Era = [cluster: string, nodes: Node[], until: number];

/** The cluster file of a ledger with these consecutive sets of voters. */
function fileOf(...eras: Era[]): Cluster {
  const [cluster, nodes] = eras[eras.length - 1];
  const history = eras.flatMap(([cluster, nodes, until], i) =>
    nodes.map(({ id, key }) => ({ cluster, id, key, from: i === 0 ? 1 : eras[i - 1][2] + 1, until })),
  );
  return { cluster, nodes: nodes.map(({ id, key }) => ({ id, key })), "cluster nodes": history };
}

const signed = ([cluster, nodes, size]: Era, leaves: Bytes[]) =>
  makeCheckpoint(leaves.slice(0, size), nodes, undefined, cluster);

async function proofOf(era: Era, leaves = ledger): Promise<string> {
  const path = (await pathOf(0, leaves.slice(0, era[2]))).map(toBase64);
  return ["c2sp.org/tlog-proof@v1", `extra ${toBase64(leaves[0])}`, "index 0", ...path, "", await signed(era, leaves)].join("\n");
}

let gateway: { file?: Cluster; leaves: Bytes[]; head: Era; hasTiles: boolean; isDemo: boolean; cached?: Bytes[] };

function serve(leaves: Bytes[], ...eras: Era[]) {
  gateway = { file: fileOf(...eras), leaves, head: eras[eras.length - 1], hasTiles: true, isDemo: false };
}

Object.defineProperty(globalThis, "localStorage", { value: undefined, configurable: true });
Object.assign(globalThis, {
  location: { hostname: "127.0.0.1" },
  async fetch(path: string, { cache }: RequestInit) {
    if (path === "/api/v1/cluster" && gateway.file) return new Response(JSON.stringify(gateway.file));
    if (path === "/api/v1/config") return new Response(JSON.stringify({ demo: gateway.isDemo }));
    if (path === "/checkpoint") return new Response(await signed(gateway.head, gateway.leaves));
    const width = Number(/^\/tile\/0\/000\.p\/(\d+)$/.exec(path)?.[1]);
    if (!gateway.hasTiles || !width) return new Response("{}", { status: 503 });
    const leaves = (cache === "default" && gateway.cached) || gateway.leaves;
    return new Response(join(...(await Promise.all(leaves.slice(0, width).map(hashLeaf)))));
  },
});

/** Returns the findings that are not about the content, such as "signed grown! restored", where ! marks a wrong one. */
async function check(era: Era, leaves = gateway.leaves): Promise<string> {
  const { findings } = await verify([await proofOf(era, leaves)], "2026-11-24");
  return findings
    .slice(1)
    .map(({ what, right }) => what + (right ? "" : right === false ? "!" : "?"))
    .join(" ");
}

const lossOf = (checking: Promise<string>) =>
  checking.then(assert.fail, (error: unknown) => (error instanceof Loss ? error : assert.fail(String(error))));

function forget() {
  keep("cluster");
  keep("checkpoint");
}

/** The device has checked at entry 40, and has stored what released pages store. */
beforeEach(async () => {
  forget();
  serve(ledger, [A, old, 40]);
  delete gateway.file!["cluster nodes"];
  assert.equal(await check([A, old, 40]), "signed");
});

test("a restore that lost nothing is right, and is mentioned once", async () => {
  serve(ledger, [A, old, 40], [B, one, 50]);
  assert.equal(await check([B, one, 50]), "signed grown restored");
  assert.equal(await check([B, one, 50]), "signed grown");
});

test("two restores and a cluster that grew keep every saved proof right, on a new device too", async () => {
  serve(ledger, [A, old, 45], [B, strangers, 50], [C, one, 60], [C, three, 70]);
  assert.equal(await check([C, three, 70]), "signed grown restored");
  for (const isNew of [false, true]) {
    for (const era of [[A, old, 30], [B, strangers, 50], [C, one, 55]] as Era[]) {
      if (isNew) forget();
      assert.doesNotMatch(await check(era), /[!?]/);
    }
  }
  assert.match(await check([C, one, 65]), /signed!/);
  assert.match(await check([C, old, 70]), /signed!/);
});

test("before the first new checkpoint the old one is right, and the new keys are not stored yet", async () => {
  serve(ledger, [A, old, 45], [B, one, 47]);
  gateway.head = [A, old, 40];
  assert.equal(await check([A, old, 40]), "signed grown restored");
  assert.equal(recall<Cluster>("cluster")?.cluster, A);
});

test("nodes that were all replaced need no retired keys among the nodes of the file", async () => {
  serve(ledger, [A, old, 45], [A, three, 60]);
  assert.equal(await check([A, three, 60]), "signed grown");
  assert.equal(await check([A, old, 30]), "signed grown");
});

test("a proof that former keys signed says so, and is compared with today's ledger", async () => {
  const reportOn = async (era: Era, leaves = ledger) => {
    forget();
    const { right, hasFormerKeys } = await verify([await proofOf(era, leaves)], "2026-11-24");
    return { right, hasFormerKeys };
  };
  serve(ledger, [A, old, 45], [A, three, 60]);
  assert.deepEqual(await reportOn([A, three, 60]), { right: true, hasFormerKeys: false });
  assert.deepEqual(await reportOn([A, old, 30]), { right: true, hasFormerKeys: true });
  assert.equal((await reportOn([A, old, 30], branch(20))).right, false);
  assert.equal(recall("checkpoint"), undefined);
  gateway.head = [A, strangers, 70];
  assert.deepEqual(await reportOn([A, old, 30]), { right: true, hasFormerKeys: true });
  gateway.head = [A, three, 60];
  gateway.hasTiles = false;
  assert.deepEqual(await reportOn([A, old, 30], branch(20)), { right: true, hasFormerKeys: true });
  assert.equal(recall("checkpoint"), undefined);
});

test("a checkpoint that was signed just after a voter's removal is right", async () => {
  const [first, second] = three;
  forget();
  serve(ledger, [A, [first, second], 45], [A, [first], 60]);
  gateway.file!["cluster nodes"] = [
    { cluster: A, id: first.id, key: first.key, from: 1, until: 60 },
    { cluster: A, id: second.id, key: second.key, from: 1, until: 45 },
  ];
  assert.doesNotMatch(await check([A, [first], 44]), /[!?]/);
  assert.match(await check([A, [second], 44]), /signed!/);
});

test("lost entries are reported until the owner accepts, whichever tiles the browser has kept", async () => {
  serve(branch(30), [A, old, 30], [B, one, 50]);
  await lossOf(check([B, one, 50]));
  (await lossOf(check([B, one, 50]))).seen!.accept();
  assert.equal(await check([B, one, 35]), "signed");
  gateway.cached = ledger;
  assert.equal(await check([B, one, 50]), "signed grown");
  assert.equal((await lossOf(check([A, old, 40], ledger))).seen, undefined);
  assert.match(await check([A, strangers, 40], ledger), /signed!/);
});

test("a second restore from the same backup loses the entries of the first, with or without a new id", async () => {
  serve(ledger, [A, old, 45], [B, one, 50]);
  await check([B, one, 50]);
  for (const cluster of [B, C]) {
    serve(branch(45), [A, old, 45], [cluster, strangers, 60]);
    assert.ok((await lossOf(check([cluster, strangers, 60]))).seen);
  }
});

test("a loss is reported if a released page has already stored the new cluster", async () => {
  serve(branch(30), [A, old, 30], [B, old, 50]);
  keep("cluster", { cluster: B, nodes: gateway.file!.nodes });
  assert.ok((await lossOf(check([B, old, 50]))).seen);
});

test("a changed ledger is wrong although it is called a restore, and the device keeps its keys", async () => {
  serve(branch(20), [A, old, 45], [B, one, 50]);
  assert.equal(await check([B, one, 50]), "signed grown!");
  assert.equal(recall<Cluster>("cluster")?.cluster, A);
  forget();
  assert.equal(await check([A, old, 40], ledger), "signed grown!");
});

test("an unrelated cluster is wrong, except in a demonstration", async () => {
  for (const eras of [[[B, strangers, 50]], [[A, strangers, 50]], [[A, strangers, 45], [B, strangers, 50]]] as Era[][]) {
    serve(ledger, ...eras);
    assert.match(await check(gateway.head), /signed!/);
  }
  gateway.isDemo = true;
  assert.equal(await check(gateway.head), "signed");
});

test("the gateway cannot name other signers for entries that the device has seen", async () => {
  serve(ledger, [A, old, 10], [A, strangers, 45], [B, one, 50]);
  assert.match(await check([A, strangers, 40]), /signed!/);
});

test("new keys are neither trusted nor called a fraud while the gateway does not answer", async () => {
  serve(ledger, [A, old, 45], [B, one, 50]);
  gateway.hasTiles = false;
  await assert.rejects(check([B, one, 50]), Problem);
  gateway.file = undefined;
  await assert.rejects(check([B, one, 50]), Problem);
  assert.equal(recall<Cluster>("cluster")?.cluster, A);
});
