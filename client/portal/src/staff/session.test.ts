// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { Problem } from "../data/ask";
import { makeKey } from "./key";
import { type Session, write } from "./session";

const own = { setTimeout, now: Date.now };
globalThis.setTimeout = ((act: () => void) => own.setTimeout(act, 0)) as typeof setTimeout;

const session: Session = { key: await makeKey(), cluster: "ab".repeat(16), actors: [], ahead: 0, authorize: async () => "" };
const actor = { number: 41, role: "clerk", territory: 1, kindergarten: 0, key_hash: "" } as const;
const minutes = (count: number) => () => own.now() + count * 60_000;

/** Writes where nobody answers until somebody tries again, so many minutes later. Returns: what was asked, and what came of it. */
async function writeInSilence(later: number, answer: object, status = 200) {
  const asked: string[] = [];
  let isSilent = true;
  Date.now = own.now;
  globalThis.fetch = async (path, init) => {
    asked.push(`${init?.method} ${String(path).replace(/[0-9a-f]{32}/, "KEY")} ${init?.body ?? ""}`);
    if (isSilent) throw new TypeError("no network");
    return new Response(JSON.stringify(answer), { status });
  };
  const waitForAgain = async () => {
    isSilent = false;
    Date.now = minutes(later);
  };
  const command = { type: "withdraw", application: 5 } as const;
  const outcome = await write<object>(session, actor, "applications/5/withdraw", command, {}, waitForAgain).catch((problem) => problem);
  return { asked, outcome };
}

test("while its signature holds, a write without an answer is sent again as it was", async () => {
  const { asked, outcome } = await writeInSilence(1, { application: 5 });
  assert.deepEqual(outcome, { application: 5 });
  assert.equal(asked.length, 6);
  assert.equal(new Set(asked).size, 1);
});

test("neither a 503 nor a rate limit after it counts as a refusal", async () => {
  const statuses = [503, 429, 503, 503, 503, 200];
  const bodies = new Set<unknown>();
  let waits = 0;
  Date.now = own.now;
  globalThis.fetch = async (_, init) => bodies.add(init?.body) && new Response("{}", { status: statuses.shift() });
  const command = { type: "withdraw", application: 5 } as const;
  await write(session, actor, "applications/5/withdraw", command, {}, async () => void waits++);
  assert.deepEqual([statuses, bodies.size, waits], [[], 1, 1]);
});

test("later, the ledger is asked what became of it", async () => {
  const { asked, outcome } = await writeInSilence(6, { result: "ok", application: 5 });
  assert.equal(asked.at(-1), "GET /api/v1/requests/KEY ");
  assert.equal(outcome.application, 5);

  const fates: [object, number, string][] = [
    [{ result: "wrong_state", application: 5 }, 200, "not_written"],
    [{ result: "ok", application: null }, 200, "was_written"],
    [{ type: "not_found", title: "…" }, 404, "not_written"],
  ];
  for (const [answer, status, type] of fates) {
    const { outcome: problem } = await writeInSilence(6, answer, status);
    assert.ok(problem instanceof Problem);
    assert.equal(problem.type, type);
  }
});
