// SPDX-License-Identifier: Apache-2.0
// Runs the cases that kezek-audit must pass too (tests/client/audit/test_voter_histories.py).
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { makeCheckpoint, makeNode, type Node, numberLeaf } from "../../../../tests/client/portal/support/tree";
import { readCheckpoint } from "./checkpoint";
import { checkVoters, type Cluster, isLost, isSignedByPresent } from "./signers";

interface Case {
  name: string;
  outdated?: true;
  /** The last entry of each node of the cluster "b", or 0. */
  nodes: Record<string, number>;
  history: [cluster: string, ids: number[], from: number, until: number][];
  /** A negative id stands for a wrong signature. */
  proofs: [cluster: string, at: number, ids: number[], verdict: string][];
}

const cases: Case[] = JSON.parse(readFileSync("../../tests/client/replay/proof/signers.json", "utf8"));
const nodes = await Promise.all(Array.from({ length: 10 }, (_, id) => makeNode(id)));
const signer = (id: number): Node => (id > 0 ? nodes[id] : { ...nodes[-id], sign: () => nodes[-id].sign("another text") });

async function verdictOf(file: Cluster, note: string): Promise<string> {
  const checkpoint = readCheckpoint(note);
  if (!(await checkVoters(file, checkpoint)).right || isLost(file, checkpoint)) return "refused";
  return (await isSignedByPresent(file, checkpoint)) ? "green" : "former keys";
}

for (const { name, nodes: listed, history, outdated, proofs } of cases) {
  test(`the phone agrees with kezek-audit: ${name}`, async () => {
    const file: Cluster = {
      cluster: "b".repeat(32),
      nodes: Object.entries(listed).map(([id, until]) => ({ id: +id, key: nodes[+id].key, ...(until > 0 && { until }) })),
      "cluster nodes": history.flatMap(([cluster, ids, from, until]) =>
        ids.map((id) => ({ cluster: cluster.repeat(32), id, key: nodes[id].key, from, until, outdated })),
      ),
    };
    for (const [cluster, at, ids, verdict] of proofs) {
      const leaves = Array.from({ length: at }, (_, i) => numberLeaf(i));
      const note = await makeCheckpoint(leaves, ids.map(signer), undefined, cluster.repeat(32));
      assert.equal(await verdictOf(file, note), verdict, `entry ${at} of ${cluster}, signed by ${ids}`);
    }
  });
}
