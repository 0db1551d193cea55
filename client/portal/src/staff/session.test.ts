// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { Problem } from "../data/ask";
import { makeKey } from "./key";
import { type Session, write } from "./session";

const own = { setTimeout, now: Date.now };
/** The pauses end at once, and the time limits never. */
globalThis.setTimeout = ((act: () => void, ms: number) => own.setTimeout(ms < 20_000 ? act : () => {}, 0)) as never;

const key = await makeKey();
const session: Session = { key, cluster: "ab".repeat(16), actors: [], ahead: 0, authorize: async () => "" };
const actor = { number: 41, role: "clerk", territory: 1, kindergarten: 0, key_hash: "" } as const;
const WRITTEN = { kindergarten: 3 };
const FOUND = { result: "ok", application: null };

/** The seconds since the confirmation, the status, and the body. The status 0 is a lost connection. */
type Reply = [seconds: number, status: number, body?: object];

/** Writes to a gateway that gives REPLIES in turn. Returns the outcome, the methods, and the distinct keys and bodies. */
async function writeTo(...replies: Reply[]) {
  const start = own.now();
  const methods: string[] = [];
  const [keys, bodies] = [new Set<string>(), new Set<unknown>()];
  Date.now = () => start + 1000 * (replies[0]?.[0] ?? 0);
  globalThis.fetch = async (path, init) => {
    const [, status, body = {}] = replies.shift()!;
    methods.push(init!.method!);
    keys.add(new Headers(init!.headers).get("Idempotency-Key") ?? String(path).slice(-32));
    if (init!.body) bodies.add(init!.body);
    if (status === 0) throw new TypeError("no network");
    return new Response(JSON.stringify(body), { status, headers: status === 429 ? { "Retry-After": "1" } : {} });
  };
  const command = { type: "withdraw", application: 5 } as const;
  const outcome = await write<Problem>(session, actor, "applications/5/withdraw", command).catch((error: Problem) => error);
  assert.deepEqual([replies, keys.size], [[], 1]);
  return { outcome, methods: methods.join(" "), signatures: bodies.size };
}

test("while its signature holds, a write is sent again as it was, also after a 503 and a rate limit", async () => {
  const result = await writeTo([0, 0], [5, 503], [10, 429], [260, 200, WRITTEN]);
  assert.deepEqual(result, { outcome: WRITTEN, methods: "POST POST POST POST", signatures: 1 });
});

test("a success that is found after the signature has expired returns the write's own response", async () => {
  const result = await writeTo([0, 0], [3600, 200, FOUND], [3600, 200, WRITTEN]);
  assert.deepEqual(result, { outcome: WRITTEN, methods: "POST GET POST", signatures: 2 });
});

test("a write is called unwritten only once no attempt can still be accepted", async () => {
  const { outcome, methods } = await writeTo([0, 0], [280, 404], [310, 404], [340, 404]);
  assert.ok(outcome instanceof Problem);
  assert.deepEqual([outcome.type, methods], ["not_written", "POST GET GET GET"]);
});

test("a device that has lost its rights since the first attempt learns whether that was written", async () => {
  assert.deepEqual((await writeTo([0, 0], [5, 403], [5, 200, FOUND])).outcome, FOUND);
  assert.equal((await writeTo([0, 0], [5, 403], [5, 404])).outcome.status, 403);
  assert.equal((await writeTo([0, 403])).outcome.status, 403);
});
