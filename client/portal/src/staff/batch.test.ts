// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import type { Schemas } from "../data/schemas";
import { type Refusal, type Steps, writeLanes } from "./batch";
import { makeKey } from "./key";

const ownTimeout = setTimeout;
/** The pauses end at once, and the time limits never. */
globalThis.setTimeout = ((act: () => void, ms: number) => ownTimeout(ms < 20_000 ? act : () => {}, 0)) as never;

const key = await makeKey();
const actor = { number: 41, role: "administrator", territory: 1, kindergarten: 0, key_hash: "" } as const;
const LANE = Array.from({ length: 170 }, (_, i) => i + 1);
const LARGEST = 4_294_967_294;
const seen = {
  ...{ state: "withdrawn", category: "first_priority", birth_year: 2022, kind: "correctional", code_tag: "5b".repeat(8) },
  ...{ applied_at: "2026-11-23T10:00:00+05:00", attends: LARGEST, wishes: Array(5).fill(LARGEST) },
};

/** The first entry is as large as an import's can be. */
async function* stepsOf(item: number): Steps {
  const command = { type: "secret", application: LARGEST, secret_hash: "5b".repeat(32) } as const;
  yield { path: `applications/${LARGEST}/secret/${item}`, command, besides: { seen } };
  yield { path: `applications/${LARGEST}/rest/${item}`, command: { type: "rest", application: LARGEST } };
}

type StatusOf = (item: number, batch: number) => number;

interface Run {
  outcome: Promise<Refusal<number>[]>;
  written: (type: string) => number[];
}

/** Writes LANE to a gateway that takes each request id once. Batches are counted from 1. */
function run(statusOf: StatusOf, lost: number[] = [], signal = new AbortController().signal): Run {
  const ledger = new Map<string, string>();
  const itemOf = (path: string): number => Number(path.split("/").pop());
  let batch = 0;
  globalThis.fetch = async (url, init) => {
    if (url === "/api/v1/staff") return new Response(JSON.stringify({ cluster: "cd".repeat(16) }));
    if (String(init!.body).length > 65_536) return new Response("{}", { status: 413 });
    batch++;
    const responses = (JSON.parse(String(init!.body)) as Schemas["Batch"]).requests.map(({ path, request }) => {
      const status = statusOf(itemOf(path), batch);
      if (status === 200 || status === 504) ledger.set(request, path);
      return { status, retry_after: 0, body: {} };
    });
    if (lost.includes(batch)) throw new TypeError("no network");
    return new Response(JSON.stringify({ responses }));
  };
  const session = { key, cluster: "ab".repeat(16), actors: [], ahead: 0, authorize: async () => "" };
  return {
    outcome: writeLanes([LANE], { session, actor, tell: () => {}, signal, prefix: "6b", isSequential: false }, stepsOf),
    written: (type) => [...ledger.values()].filter((path) => path.includes(type)).map(itemOf),
  };
}

test("a lane is written once and in order across a refusal, an outage and lost responses", async () => {
  const outage = (item: number): number => (item === 40 ? 504 : 503);
  const statusOf: StatusOf = (item, batch) => (item === 7 ? 409 : item >= 40 && batch < 5 ? outage(item) : 200);
  const { outcome, written } = run(statusOf, [1, 7]);
  assert.deepEqual((await outcome).map(({ item }) => item), [7]);
  for (const type of ["secret", "rest"]) assert.deepEqual(written(type), LANE.filter((item) => item !== 7));
});

test("after an error, the items that were begun are finished, and nothing is begun or retried", async () => {
  const { outcome, written } = run((item) => (item < 3 ? 200 : item === 3 ? 403 : 503));
  await assert.rejects(outcome, { status: 403 });
  assert.deepEqual([written("secret"), written("rest")], [[1, 2], [1, 2]]);
});

test("an aborted run finishes the items of its batch", async () => {
  const controller = new AbortController();
  const { outcome, written } = run(() => (controller.abort(), 200), [], controller.signal);
  await outcome;
  for (const type of ["secret", "rest"]) assert.deepEqual(written(type), LANE.slice(0, 80));
});

test("a batch is signed again only if the cluster has a new id", async () => {
  const { outcome, written } = run((_, batch) => (batch === 1 ? 401 : 200));
  await outcome;
  assert.deepEqual(written("secret"), LANE);
  await assert.rejects(run(() => 401).outcome, { status: 401 });
});
