// SPDX-License-Identifier: Apache-2.0
/** The download against a scripted portal. tests/acceptance/ledger_download.js uses a real one. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { makeKey } from "../staff/key";
import { type Downloaded, downloadLedger } from "./download";
import type { Reason } from "./failure";
import { type ClientOptions, PortalClient } from "./portalClient";

type Step = ((init: RequestInit) => Response | Promise<Response>) | null;

const STAFF = "/api/v1/staff";
const WITNESSES = "/api/v1/witnesses";
const NOTE = "/witnessed/checkpoint";
const FIRST = "/tile/entries/000";
const LAST = "/tile/entries/001.p/1";
const NOTE_TEXT = `kezek.example\n200\n${"A".repeat(43)}=\n\n— kezek.example AAAA\n`;
const RECORD = "\0\x02ab";

const reply = (body: string, status = 200, headers = {}) => () => new Response(body, { status, headers });
const head = (index: number, cluster = "one") => reply(JSON.stringify({ cluster }), 200, { "Kezek-Index": index });
const hang: Step = ({ signal }) => new Promise((_, reject) => signal?.addEventListener("abort", reject));
const ROUTES: Record<string, () => Response> = {
  [STAFF]: head(257),
  [WITNESSES]: reply('{"origin":"kezek.example"}'),
  [NOTE]: reply(NOTE_TEXT),
  [FIRST]: reply(RECORD.repeat(256)),
  [LAST]: reply(RECORD),
};

/** The requests for a path first get its STEPS, where null is the usual response. */
async function download(steps: Record<string, Step[]>, options: Partial<ClientOptions> = {}): Promise<Downloaded> {
  globalThis.fetch = async (path, init = {}) => (steps[path as string]?.shift() ?? ROUTES[path as string])(init);
  const defaults = { key: await makeKey(), signal: new AbortController().signal, stallMs: 60_000, retryMs: 60_000, onRetry() {} };
  return downloadLedger(new PortalClient({ ...defaults, ...options }), () => {});
}

async function assertComplete({ file }: Downloaded): Promise<void> {
  const header = Buffer.from(`KEZEKLGR${"\0".repeat(24)}${NOTE_TEXT}`);
  [1, header.length - 32, 257].forEach((value, i) => header.writeUInt32LE(value, 8 + 4 * i));
  let expected = Buffer.alloc(0);
  for (const part of [header, Buffer.from(`\0\x04\0\0${RECORD.repeat(256)}`), Buffer.from(`\x04\0\0\0${RECORD}`)])
    expected = Buffer.concat([expected, part, createHash("sha256").update(expected.subarray(-32)).update(part).digest()]);
  assert.deepEqual(Buffer.from(await file.arrayBuffer()), expected);
}

test("the file has the specified bytes, also after temporary failures and with a lagging gateway", async () => {
  await assertComplete(await download({}));
  await assertComplete(await download({ [STAFF]: [null, head(199)], [NOTE]: [reply("", 503)], [FIRST]: [reply("", 429)], [LAST]: [reply("", 404)] }));
  await assertComplete(await download({ [FIRST]: [hang] }, { stallMs: 1 }));
});

test("a ledger that ends with a full bundle needs no further one", async () => {
  assert.equal((await download({ [STAFF]: [null, head(256)] }, { retryMs: 0 })).entryCount, 256);
});

test("a ledger that stays shorter than the note is saved with it, unless it is replaced meanwhile", async () => {
  const bundles = { "/tile/entries/000.p/1": [reply(RECORD), reply(RECORD)] };
  const { file, entryCount, witnessedCount } = await download({ [STAFF]: Array<Step>(4).fill(head(1)), ...bundles }, { retryMs: 0 });
  assert.deepEqual([entryCount, witnessedCount, (await file.text()).includes(NOTE_TEXT)], [1, 200, true]);
  await assert.rejects(download({ [STAFF]: [head(1), head(1), head(1, "two")] }, { retryMs: 0 }), { reason: "replaced" });
});

test("a portal without witnesses gives a file without a note", async () => {
  for (const step of [reply('{"origin":null}'), reply("", 404)]) assert.equal((await download({ [WITNESSES]: [step] })).hasNote, false);
});

test("a lasting failure gives its reason and no file", async () => {
  const endless: Step = () => new Response(new ReadableStream({ pull: (stream) => stream.enqueue(new Uint8Array(65536)) }));
  const cases: [Reason, Record<string, Step[]>][] = [
    ["no_note", { [NOTE]: [reply("", 404)] }],
    ["no_note", { [NOTE]: [reply("", 503)] }],
    ["no_note", { [NOTE]: [reply("<html>")] }],
    ["unavailable", { [WITNESSES]: [reply("", 502)] }],
    ["unexpected", { [STAFF]: [reply("<html>")] }],
    ["unexpected", { [FIRST]: [reply(RECORD.repeat(255))] }],
    ["unexpected", { [FIRST]: [reply(RECORD.repeat(257))] }],
    ["unexpected", { [FIRST]: [endless] }],
    ["not_allowed", { [FIRST]: [reply("", 403)] }],
    ["behind", { [FIRST]: [reply("", 404)] }],
    ["replaced", { [LAST]: [null, reply("\0\x02cd")] }],
    ["replaced", { [STAFF]: [null, null, head(300, "two")] }],
    ["replaced", { [STAFF]: [null, null, head(100, "two")], [FIRST]: [reply("", 404)] }],
  ];
  for (const [reason, steps] of cases) await assert.rejects(download(steps, { retryMs: 0 }), { reason });
});

test("a Retry-After beyond the limit ends the download", async () => {
  for (const value of ["3600", "Fri, 01 Jan 2027 01:00:00 GMT"]) {
    const busy = reply("", 503, { "Retry-After": value, Date: "Fri, 01 Jan 2027 00:00:00 GMT" });
    await assert.rejects(download({ [FIRST]: [busy] }), { reason: "unavailable", retryAfterMs: 3_600_000 });
  }
});

test("a blob that the browser could not store is reported", async (context) => {
  context.mock.method(Blob.prototype, "arrayBuffer", () => Promise.reject(new Error("NotReadableError")));
  await assert.rejects(download({}), { reason: "no_space" });
});
