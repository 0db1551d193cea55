// SPDX-License-Identifier: Apache-2.0
/* One town for all tests, and phones that visit it. */
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, before } from "node:test";

import * as chromium from "../client/portal/chromium.js";
import { openTown } from "./town.js";

export const { openView, settle } = chromium;

export const QUEUE = { territory: 1, birth_year: 2022, kind: "ordinary" };

/** The catalogue of sentences, by language. */
export const WORDS = Object.fromEntries(
  ["kk", "ru", "en"].map((name) => [
    name,
    Object.assign({}, ...["desk/", "", "addresses/", "families/", "staff/"].map((folder) =>
      JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}${name}.json`, import.meta.url))))),
  ]),
);
/** Who has joined so far: {application, code}. */
export const families = [];

const TABS_MAX = 60;
/** Between two questions. */
export const pause = () => new Promise((resolve) => setTimeout(resolve, 200));

export let town;
let browser;
before(async () => {
  [town, browser] = await Promise.all([openTown("2026-11-23T10:00:00+05:00", "--demo", "--pages", process.env.KEZEK_PAGES), chromium.launchBrowser()]);
});
after(async () => {
  await browser?.close();
  await town?.close();
});

/** Lets ACT happen in another town, which begins with that story's ledger. */
export async function inTown(story, act) {
  const own = town;
  town = await openTown(story, "--pages", process.env.KEZEK_PAGES);
  try {
    await act();
  } finally {
    await town.close();
    town = own;
  }
}

/** A phone that remembers nothing yet. What its browser complains about is in `faults`. */
export const openPhone = (options) => chromium.openPhone(browser, options);

/** Lends a phone, and closes it. */
export async function onPhone(act, options) {
  const page = await openPhone(options);
  try {
    await act(page, page.context());
    assert.deepEqual(page.faults, []);
  } catch (error) {
    console.error(`${page.url()}\n${await page.innerText("body")}`);
    throw error;
  } finally {
    await page.context().close();
  }
}

/** Opens a page of the town, and waits for its first answers. */
export async function goTo(page, path) {
  await page.goto(town.url + path);
  await settle(page);
}

/** Opens the page again until it shows TARGET, a locator. What everybody may read can be a second old, and a gateway that
 * has just worked hard refuses it. */
export async function reloadUntil(target) {
  const page = target.page();
  const deadline = performance.now() + chromium.TIMEOUT_MS;
  while (!(await target.isVisible())) {
    assert.ok(performance.now() < deadline, `${page.url()} does not show ${target}`);
    await pause();
    await page.reload();
    await settle(page);
  }
}

/** Moves the focus by the tabulator alone, as who has no mouse. */
export async function tabTo(page, selector) {
  for (let i = 0; i < TABS_MAX; i++) {
    await page.keyboard.press("Tab");
    if (await page.evaluate((wanted) => document.activeElement.matches(wanted), selector)) return;
  }
  throw new Error(`no way to ${selector} by keyboard`);
}

/** Gives the browser a key as staff/key.ts stores it, and makes that key the actor NUMBER. */
export async function appoint(page, number, ...options) {
  await page.goto(`${town.url}/icon.svg`);
  const key = await page.evaluate(async () => {
    const pair = await crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign", "verify"]);
    const opening = indexedDB.open("kezek-staff", 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore("keys").put(pair, "device");
    await new Promise((resolve) => (opening.onsuccess = resolve));
    return [...new Uint8Array(await crypto.subtle.exportKey("spki", pair.publicKey))];
  });
  const hash = createHash("sha256").update(Buffer.from(key)).digest("hex");
  await town.kezek("actor", "set", number, ...(options.includes("--territory") ? [] : ["--territory", 1]), "--key-hash", hash, ...options);
}

export const childrenOf = (page) => page.evaluate(() => JSON.parse(localStorage.getItem("kezek.children") ?? "[]"));

/** What the gateway says to readers when it worked for most of a second. */
const NO_TIME = "the gateway is overloaded and gives priority to claims; retry later";

/** Asks the gateway as this family, or as anybody; again when it has no time for reads, as pages do. Returns: {status, body}. */
export async function ask(path, { code, body } = {}) {
  const headers = { "Idempotency-Key": randomBytes(16).toString("hex"), ...(code && { Authorization: `Receipt ${code}` }) };
  const method = body === undefined ? "GET" : "POST";
  const answer = await fetch(`${town.url}/api/v1/${path}`, { method, headers, body: body && JSON.stringify(body) });
  const text = await answer.text();
  if (answer.status === 503 && text.includes(NO_TIME)) {
    await pause();
    return ask(path, { code, body });
  }
  return { status: answer.status, body: answer.headers.get("Content-Type")?.includes("json") ? JSON.parse(text) : text };
}

/** A sentence of the catalogue with its values. */
export const fill = (sentence, values) => sentence.replace(/{(\w+)}/g, (_, name) => values[name]);

/** Waits until the nodes have signed a checkpoint that says where the application stands. */
export async function waitForProof(path) {
  while ((await ask(`${path}/proof`)).status !== 200) await pause();
}
