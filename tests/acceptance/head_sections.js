// SPDX-License-Identifier: Apache-2.0
/* A head's device gains and loses all sections of its kindergarten together, whatever interrupts the administrator. */
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { appoint, fill, goTo, onPhone, openPhone, settle, town, WORDS } from "./story.js";

const NAME = "№ 901 «Балапан»";
const PARENT = 901;
const PAGE = "/en/staff/allow";
const WRITES = "**/api/v1/actors";
const DESKTOP = { width: 1366, height: 800 };
const catalogue = (language) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/invitations/${language}.json`, import.meta.url)));
const { invitations: words, awaiting } = catalogue("en");
const { allow, staff } = WORDS.en;

let page;
let head;

const button = (sentence, n) => page.getByRole("button", { name: fill(sentence, { n }), exact: true });
const shows = (sentence, n) => page.getByText(fill(sentence, { n }), { exact: true }).first().waitFor();
const deviceRows = () => page.locator("#devices li", { hasText: NAME });

async function load(entries) {
  const folder = mkdtempSync(join(tmpdir(), "kezek-sections-"));
  writeFileSync(join(folder, "entries.jsonl"), entries.map((entry) => JSON.stringify({ request: randomBytes(16).toString("hex"), territory: 1, ...entry })).join("\n"));
  await town.kezek("load", join(folder, "entries.jsonl"));
  rmSync(folder, { recursive: true });
}
const kindergartenEntry = (kindergarten, name) => ({ type: "kindergarten", kindergarten, name, open: true });
const sectionEntry = (kindergarten, language) => ({ type: "details", kindergarten, content: JSON.stringify({ section: { parent: PARENT, language } }) });
const addSection = (kindergarten, language) => load([kindergartenEntry(kindergarten, `${NAME} (${language})`), sectionEntry(kindergarten, language)]);

const heads = async () => JSON.parse(await town.kezek("actor", "list", "-o", "json")).filter(({ kindergarten }) => kindergarten >= PARENT);
const headedSections = async () => (await heads()).map(({ kindergarten }) => kindergarten);

/** Runs ACT, and leaves the page once it has written COUNT entries and tries another. */
async function interruptAfter(count, act) {
  let sent = 0;
  await page.route(WRITES, (route) => (++sent <= count ? route.continue() : route.abort()));
  await Promise.all([page.waitForEvent("requestfailed", (request) => request.method() === "POST"), act()]);
  assert.equal(await page.locator(".forward:not(:empty)").count(), 0);
  await page.goto(`${town.url}/icon.svg`);
  await page.unroute(WRITES);
  await goTo(page, PAGE);
}

/** Checks the list of unfinished devices on a narrow screen. With KEZEK_PICTURES, it first saves screenshots in that folder. */
async function inspect(name) {
  for (const language of process.env.KEZEK_PICTURES ? ["kk", "ru", "en"] : []) {
    await goTo(page, `/${language}/staff/allow`);
    await page.locator("#unfinished").waitFor();
    for (const width of [360, DESKTOP.width]) {
      await page.setViewportSize({ ...DESKTOP, width });
      await page.screenshot({ path: `${process.env.KEZEK_PICTURES}/${name}-${language}-${width}.png`, fullPage: true });
    }
  }
  await page.setViewportSize({ ...DESKTOP, width: 320 });
  assert.deepEqual(await findBarriers(page), [], name);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, name);
  await page.setViewportSize(DESKTOP);
}

test("a device that waited before the sections existed gets all of them, although the approval is interrupted", async () => {
  await load([kindergartenEntry(PARENT, NAME)]);
  [page, head] = await Promise.all([openPhone({ viewport: DESKTOP }), openPhone()]);
  await appoint(page, 9000, "--role", "administrator");
  await goTo(page, PAGE);
  await page.locator(`#chosen-${PARENT}`).check();
  await button(words.create_chosen, 1).click();
  await button(words.show_links).click();
  await goTo(head, `/en/staff/join${new URL(await page.innerText("#new-links code")).hash}`);
  await head.getByRole("button", { name: staff.introduce }).click();
  await head.getByText(awaiting.waiting).waitFor();

  await load([sectionEntry(PARENT, "ru")]);
  await addSection(902, "kk");
  await addSection(903, "uz");
  await button(words.refresh).click();
  await button(words.approve, 1).waitFor();
  assert.equal(await page.locator("#kindergartens li", { hasText: NAME }).count(), 1);
  await interruptAfter(2, () => button(words.approve, 1).click());
  assert.deepEqual(await headedSections(), [PARENT, 902]);
  await head.reload();
  await head.getByText(awaiting.partly_approved).waitFor();
  await shows(words.half_approved);
  await inspect("half-approved");

  await button(words.finish_approval).click();
  await shows(words.approved, 1);
  await settle(page);
  assert.deepEqual(await headedSections(), [PARENT, 902, 903]);
  assert.deepEqual([await deviceRows().count(), await page.getByText(words.half_approved).count()], [1, 0]);
});

test("an interrupted removal is shown, and can only be finished", async () => {
  await page.reload();
  await deviceRows().getByRole("button", { name: allow.remove }).click();
  await shows(allow.sure);
  await interruptAfter(1, () => page.click(".opened .button"));
  await shows(words.half_removed);
  assert.equal(await button(words.finish_approval).count(), 0);
  await inspect("half-removed");
  await button(words.finish_removal).click();
  await shows(words.removed, 1);
  assert.deepEqual(await headedSections(), []);
});

const KEY = createHash("sha256").update("a head").digest("hex");

async function allowRequest(kindergarten) {
  await page.goto(`${town.url}/icon.svg`);
  await goTo(page, `${PAGE}#${KEY}-kindergarten-1-${kindergarten}`);
  await page.locator(".band .card").getByText(NAME, { exact: true }).waitFor();
  await button(allow.allow).click();
  await shows(allow.allowed);
}

test("a request for one section is allowed for all, also after an earlier removal", async () => {
  await allowRequest(903);
  assert.deepEqual(await headedSections(), [PARENT, 902, 903]);
  await town.kezek("actor", "revoke", KEY);
  await allowRequest(902);
  assert.deepEqual(await headedSections(), [PARENT, 902, 903]);
});

test("two administrators who repair one key at once grant each section once", async () => {
  await addSection(904, "en");
  await addSection(905, "de");
  await onPhone(async (colleague) => {
    await appoint(colleague, 8000, "--role", "administrator");
    const pages = [page, colleague];
    await page.goto(`${town.url}/icon.svg`);
    let release;
    const second = new Promise((resolve) => (release = resolve));
    let arrived = 0;
    async function sendTogether(route) {
      if (++arrived === pages.length) release();
      await second;
      await route.continue();
    }
    for (const one of pages) {
      await goTo(one, PAGE);
      await one.route(WRITES, sendTogether, { times: 1 });
    }
    await Promise.all(pages.map((one) => one.getByRole("button", { name: words.finish_approval }).click()));
    for (const one of pages) await one.getByText(fill(words.approved, { n: 1 })).waitFor();
  });
  assert.deepEqual(await headedSections(), [PARENT, 902, 903, 904, 905]);
});

test("a key that is revoked during a repair stays revoked", async () => {
  await addSection(906, "tr");
  // The first grant meets the gateway's check. The second passes it, like one that is written together with the removal.
  for (const isChecked of [true, false]) {
    await page.goto(`${town.url}/icon.svg`);
    await goTo(page, PAGE);
    async function revokeFirst(route) {
      await town.kezek("actor", "revoke", KEY);
      await route.continue({ postData: JSON.stringify({ ...route.request().postDataJSON(), adds_section: isChecked }) });
    }
    await page.route(WRITES, revokeFirst, { times: 1 });
    await button(words.finish_approval).click();
    await shows(words.removed_meanwhile);
    assert.deepEqual(await headedSections(), []);
    if (isChecked) await town.kezek("actor", "add", "--role", "kindergarten", "--territory", 1, "--kindergarten", PARENT, "--key-hash", KEY);
  }
});
