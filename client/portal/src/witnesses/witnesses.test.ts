// SPDX-License-Identifier: Apache-2.0
// Tests what the check page concludes from a mock gateway's witnesses, and the sentences in which it says so.
import assert from "node:assert/strict";
import { test } from "node:test";

import { readCheckpoint } from "../proof/checkpoint";
import { makeLink, makeWitness, ORIGIN } from "../../../../tests/client/portal/support/mockWitness";
import { makeCheckpoint, numberLeaf } from "../../../../tests/client/portal/support/tree";
import { findOutcome } from "./outcome";
import { sayRestart, saySeen, sayWhen } from "./sentences";
import type { WitnessStatus } from "./status";

const ledger = Array.from({ length: 9 }, (_, i) => numberLeaf(i));
const [paper, retired] = await Promise.all(["paper", "retired"].map(makeWitness));
const checkpoint = readCheckpoint(await makeCheckpoint(ledger.slice(0, 5), []));
const status: WitnessStatus = { origin: ORIGIN, log_key: null, witnesses: [{ ...paper, state: "cosigned", size: 0, problem: null, time: null, is_silent: false }], restart: null };
const linkOf = (origin = ORIGIN, witness = paper, leaves = ledger): Promise<string[]> => makeLink(leaves, 5, [witness], origin);
const textOf = (lines: string[]): string => `${lines.join("\n")}\n`;

/** Returns the names of the witnesses, or null. Without RESPONSE, the gateway must not be asked. */
async function namesOf(linkLines: string[], response?: Response, current = status): Promise<string[] | null> {
  globalThis.fetch = async (path) => (path === "/witnessed/link/5" && response) || assert.fail(String(path));
  return (await findOutcome({ ...checkpoint, linkLines }, current))!.sightings?.map(({ name }) => name) ?? null;
}

test("a proof's own link is enough, unless it is of another log", async () => {
  assert.deepEqual(await namesOf(await linkOf()), ["paper"]);
  assert.equal(await namesOf(await linkOf("other.example.kz")), null);
  assert.equal(await namesOf(await linkOf(`${ORIGIN}/restart-3`)), null);
  assert.equal(await findOutcome(checkpoint, { origin: null, log_key: null, witnesses: [], restart: null }), undefined);
});

test("a proof without a link, or with one by former witnesses, gets the gateway's link, which is verified too", async () => {
  const forged = await linkOf(ORIGIN, paper, [numberLeaf(99), ...ledger.slice(1)]);
  for (const own of [[], await linkOf(ORIGIN, retired)]) {
    assert.deepEqual(await namesOf(own, new Response(textOf(await linkOf()))), ["paper"]);
    assert.deepEqual(await namesOf(own, new Response("{}", { status: 503 })), []);
    assert.equal(await namesOf(own, new Response(textOf(forged))), null);
  }
});

test("a link from before a restart is renewed", async () => {
  const restarted = { ...status, origin: `${ORIGIN}/restart-6/restart-7`, restart: { from_entry: 8, time: null, kept_time: null } };
  for (const earlier of [ORIGIN, `${ORIGIN}/restart-6`]) {
    assert.deepEqual(await namesOf(await linkOf(earlier), new Response(textOf(await linkOf(restarted.origin))), restarted), ["paper"]);
    assert.deepEqual(await namesOf(await linkOf(earlier), new Response("{}", { status: 503 }), restarted), []);
  }
  assert.equal(await namesOf(await linkOf("other.example.kz"), undefined, restarted), null);
});

test("a response that is no link leads to no conclusion", async () => {
  await assert.rejects(namesOf([], new Response("<p>Sign in to the Wi-Fi")), /no witness link/);
  await assert.rejects(namesOf([], new Response("{}", { status: 429 })), /no witness link/);
});

const clock = { now: "2026-11-24T00:30:00+05:00", isCurrent: true };
const plain = (text: string): string => text.replaceAll("\u00a0", " ");

test("today and yesterday are those of the territory, and are said only if today is known", () => {
  const say = (time: string, local = {}): string => plain(sayWhen(Date.parse(time), { ...clock, ...local }));
  assert.equal(say("2026-11-23T19:00:00Z"), "бүгін (сағат 00:00)");
  assert.equal(say("2026-11-23T18:59:59Z"), "кеше (сағат 23:59)");
  assert.equal(say("2026-11-22T13:02:00Z"), "22 қараша күні (сағат 18:02)");
  assert.equal(say("2026-11-25T13:02:00Z"), "25 қараша күні (сағат 18:02)");
  assert.equal(say("2025-11-24T13:02:00Z"), "2025 ж. 24 қараша күні (сағат 18:02)");
  assert.equal(say("2026-11-24T03:00:00Z", { now: "2026-11-24T00:30:00-03:30" }), "кеше (сағат 23:30)");
  assert.equal(say("2026-11-23T19:00:00Z", { isCurrent: false }), "2026 ж. 24 қараша күні (сағат 00:00)");
  assert.equal(say("2026-11-23T19:00:00Z", { now: undefined }), "2026 ж. 23 қараша күні (сағат 19:00 UTC)");
});

test("several witnesses share a sentence, and a name is only text", () => {
  const at = (name: string, time: string) => ({ name, timeMs: Date.parse(`2026-11-23T${time}Z`) });
  const sightings = [at("a", "19:02:01"), at("{when}", "19:02:59"), at("[c|d]", "19:02:30"), at("e", "13:00:00")];
  assert.equal(
    plain(saySeen(sightings, clock)),
    "Журналды сондай-ақ бүгін (сағат 00:02) a, {when} және [c|d] және кеше (сағат 18:00) e көрді.",
  );
});

test("a restart whose times are unknown still names its entry", () => {
  assert.match(plain(sayRestart({ from_entry: 1234, time: null, kept_time: null }, clock)), /жоғалды\. Жаңа тарих № 1 234 жазбадан басталады\.$/);
});
