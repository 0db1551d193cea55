// SPDX-License-Identifier: Apache-2.0
/* The check page and the department's overview with a real gateway, whose two witnesses are mocks on loopback.
 * With KEZEK_PICTURES, screenshots are saved in that folder. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createServer } from "node:http";
import { text as readBody } from "node:stream/consumers";
import { test } from "node:test";

import { makeWitness } from "../client/portal/witness.js";
import { appoint, ask, goTo, inTown, onPhone, pause, town, waitForProof, WORDS } from "./story.js";

const ORIGIN = "kezek.example.kz";
const { check, observers } = WORDS.en;
/** The town begins at the real time, because the gateway refuses a witness whose clock differs from the machine's. */
const START = new Date().toISOString();
const LOCAL_HOUR = new Date(Date.parse(START) + 5 * 3_600_000).toISOString().slice(11, 16);
const DAY = "(today|yesterday)"; // The town's midnight may pass during the test.
const SEEN = new RegExp(`^Also seen by gazet.example.kz and prokuratura.example.kz ${DAY} at\\s${LOCAL_HOUR}\\.$`);
/** How the witnesses behave: `down`, `cosigning` or `refusing`. They verify nothing. */
let behaviour = "down";
let children = 0;

async function startWitness(context, name) {
  const { key, cosign } = makeWitness(name);
  const server = createServer(async (request, response) => {
    const note = `${(await readBody(request)).split("\n\n")[1]}\n`;
    if (behaviour === "cosigning") response.end(`— ${name} ${cosign(note, START)}\n`);
    else response.writeHead(behaviour === "down" ? 503 : 422).end();
  });
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  context.after(() => server.close().closeAllConnections());
  return `${key} http://127.0.0.1:${server.address().port}`;
}

async function apply() {
  const child = String(++children).padStart(32, "0");
  const queue = ["--territory", 1, "--birth-year", 2022, "--kind", "ordinary", "--category", "general"];
  const { index } = await town.write("apply", ...queue, "--child", child);
  await waitForProof(`applications/${index}`);
  return index;
}

async function waitForState(wanted) {
  while (!(await ask("witnesses")).body.witnesses.every(({ state }) => state === wanted)) await pause();
}

async function waitForLink(application) {
  while (!(await ask(`applications/${application}/proof`)).body.proof?.includes("kezek/witnessed/")) await pause();
}

const expectText = (page, text) => page.getByText(text).waitFor();
const expectHeading = (page, name) => page.getByRole("heading", { name }).waitFor();

async function saveProof(page) {
  const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: check.save }).click()]);
  return readFileSync(await download.path(), "utf8");
}

async function openProof(page, proof) {
  await goTo(page, "/en/check");
  await page.setInputFiles("input[type=file]", { name: "proof.txt", mimeType: "text/plain", buffer: Buffer.from(proof) });
}

/** Opens PATH in each language, English last, and waits for SELECTOR. */
async function show(page, name, path, selector) {
  const { KEZEK_PICTURES } = process.env;
  for (const language of KEZEK_PICTURES ? ["kk", "ru", "en"] : ["en"]) {
    await goTo(page, `/${language}${path}`);
    await page.locator(selector).first().waitFor();
    if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/${name}-${language}.png`, fullPage: true });
  }
}

/** Changes one character of the base64 in the first line that has KIND, near its end. */
const damage = (proof, kind) =>
  proof.replace(new RegExp(`(kezek/${kind}/.*)(.)(.{10}\n)`), (_, start, old, end) => start + (old === "A" ? "B" : "A") + end);

/** Returns a saved proof of FIRST that has a link. */
async function checkCosignatures(page, first) {
  await show(page, "not-yet", `/check/${first}`, ".findings .witnesses");
  await expectText(page, observers.not_yet);
  await expectHeading(page, check.right);
  const unlinked = await saveProof(page);
  assert.doesNotMatch(unlinked, /witnessed/);

  behaviour = "cosigning";
  await waitForLink(await apply());
  await show(page, "seen", `/check/${first}`, ".findings .witnesses h2");
  await expectText(page, SEEN);
  assert.match(await saveProof(page), /— kezek\/cosignature\/gazet/);

  // The witnessed tree is larger than this proof's, so its link has a consistency proof.
  await openProof(page, unlinked.trimEnd());
  await expectText(page, SEEN);
  const linked = await saveProof(page);
  await page.route("**/witnessed/link/*", (route) => route.abort());
  await openProof(page, linked);
  await expectText(page, SEEN);

  for (const wrong of [damage(linked, "witnessed"), damage(linked, "cosignature"), linked.replace(ORIGIN, "other.example.kz")]) {
    await openProof(page, wrong);
    await expectHeading(page, observers.broken);
    await expectHeading(page, check.wrong);
    assert.equal(await page.getByText("Also seen").count(), 0);
  }
  return linked;
}

async function checkForkAndRestart(staff, first, linked, witnesses) {
  await appoint(staff, 40, "--role", "clerk");
  await town.back_up("older");
  const lost = await apply();
  await waitForLink(lost);
  behaviour = "refusing";
  await town.restore("older");
  await waitForState("fork");
  await waitForProof(`applications/${first}`);
  await onPhone(async (page) => {
    await show(page, "fork", `/check/${first}`, ".seal ~ [role=alert]");
    await expectText(page, "The outside observers gazet.example.kz and prokuratura.example.kz report that");
    await page.getByRole("heading", { name: "Not confirmed" }).waitFor();
  });
  await show(staff, "staff-fork", "/staff/overview", ".witnesses");
  await expectText(staff, "The observer gazet.example.kz refuses to sign: the ledger does not match");

  const { body: file } = await ask("cluster");
  const kept = Math.max(...file["cluster nodes"].filter(({ cluster }) => cluster !== file.cluster).map(({ until }) => until));
  const restart = new RegExp(`restored from a backup ${DAY} at.* begins with entry\\s${kept + 1}\\. .* made ${DAY} at`);
  behaviour = "cosigning";
  await town.use_witnesses(`${ORIGIN}/restart-${kept}`, witnesses);
  await waitForLink(first);
  await onPhone(async (page) => {
    await show(page, "restart", "/check", ".notice.witnesses");
    await expectText(page, restart);
    await openProof(page, linked);
    await expectText(page, SEEN);
    await expectHeading(page, check.unconfirmed);
    assert.match(await saveProof(page), /kezek\/witnessed\/kezek\.example\.kz\/restart-/);
  });
  await show(staff, "staff-restart", "/staff/overview", ".witnesses");
  await expectText(staff, restart);
}

test("the pages follow the witnesses through their first cosignature, a fork and a restart", async (context) => {
  const witnesses = await Promise.all(["gazet.example.kz", "prokuratura.example.kz"].map((name) => startWitness(context, name)));
  await inTown(START, async () => {
    await town.use_witnesses(ORIGIN, witnesses);
    const first = await apply();
    await onPhone(async (page) => {
      const linked = await checkCosignatures(page, first);
      await onPhone((staff) => checkForkAndRestart(staff, first, linked, witnesses));
    });
  });
});
