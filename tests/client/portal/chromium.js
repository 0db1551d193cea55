// SPDX-License-Identifier: Apache-2.0
/* Starts Chromium and opens emulated phones in it, for tests/client/portal and tests/acceptance. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";

export const require = createRequire(new URL("../../../client/portal/package.json", import.meta.url));
const { chromium } = require("playwright-core");
const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

/** Ends a wait that hangs, with a message that names the locator. It measures nothing. */
export const TIMEOUT_MS = 120_000;

/** These save CPU time: fewer processes, no emulated GPU, and no optimizing compiler for short-lived scripts. */
const FLAGS = [
  "--disable-gpu",
  "--disable-software-rasterizer",
  "--in-process-gpu",
  "--enable-features=NetworkServiceInProcess2",
  "--js-flags=--max-opt=1",
];

/** Playwright switches the back/forward cache off, because its locators do not work in a restored page. */
export const WITH_PAGE_CACHE = { args: [...FLAGS, "--enable-bfcache"], ignoreDefaultArgs: ["--disable-back-forward-cache"] };

/** Starts the program that this environment variable names. OPTIONS are those of Playwright's launch(). */
export const launchBrowser = (variable = "CHROMIUM", options = {}) =>
  chromium.launch({ executablePath: process.env[variable] ?? "/usr/bin/chromium", args: FLAGS, timeout: TIMEOUT_MS, ...options });

/** Runs in each page, and counts the asynchronous operations that the portal has begun and finished. */
function countOperations() {
  const operations = (window.operations = { begun: 0, pending: new Set() });
  const outcomeOf = (result) =>
    result instanceof IDBRequest
      ? new Promise((resolve) => ["success", "error"].forEach((name) => result.addEventListener(name, resolve)))
      : result.catch(() => {});
  const count = (owner, ...names) => {
    for (const name of names) {
      const original = owner[name];
      owner[name] = function (...parameters) {
        const result = original.apply(this, parameters);
        const outcome = outcomeOf(result).then(() => operations.pending.delete(outcome));
        operations.begun++;
        operations.pending.add(outcome);
        return result;
      };
    }
  };
  if (!isSecureContext) return; // The blank page of a new tab, or an error page.
  count(window, "fetch");
  count(Response.prototype, "json");
  count(SubtleCrypto.prototype, "digest", "exportKey", "sign");
  count(IDBFactory.prototype, "open");
  count(IDBObjectStore.prototype, "get");
}

/** Runs in the page. Preact runs effects in the task after the next frame, and an effect can cause another one. */
async function waitUntilIdle() {
  const { operations } = window;
  const runEffects = () => new Promise((resolve) => requestAnimationFrame(() => setTimeout(resolve)));
  let begun;
  do {
    // One operation leads to the next, and the two frames must be counted from the end of the last one.
    while (operations.pending.size > 0) await Promise.all(operations.pending);
    begun = operations.begun;
    await runEffects();
    await runEffects();
  } while (operations.begun > begun);
}

/** Waits until the page has drawn the answers to all its requests and has run its effects, so that nothing moves. */
export function settle(page) {
  return new Promise((resolve, reject) => {
    const error = new Error(`${page.url()} still has a request or an effect pending after ${TIMEOUT_MS} ms`);
    const timer = setTimeout(reject, TIMEOUT_MS, error);
    page.evaluate(waitUntilIdle).then(resolve, reject).finally(() => clearTimeout(timer));
  });
}

/** Opens a phone with empty storage, and returns its page. The page has the browser's errors in `faults` and its
 * requests in `requests`. OPTIONS are those of Playwright's newContext(). */
export async function openPhone(browser, options) {
  const context = await browser.newContext({
    viewport: { width: 360, height: 640 },
    reducedMotion: "reduce", // Otherwise the portal scrolls smoothly, and a click can miss a moving element.
    serviceWorkers: "block",
    ...options,
  });
  context.setDefaultTimeout(TIMEOUT_MS);
  await context.addInitScript(countOperations);
  const page = await context.newPage();
  page.faults = [];
  page.requests = [];
  page.on("pageerror", (error) => page.faults.push(error.message));
  page.on("console", (message) => /Content Security|Uncaught/.test(message.text()) && page.faults.push(message.text()));
  page.on("request", (request) => page.requests.push(request));
  return page;
}

/** What axe finds, a line each. It describes only what is wrong: to describe all that is right takes longer than to look. */
export async function findBarriers(page) {
  await page.evaluate(AXE);
  return page.evaluate(async () => {
    const { violations } = await window.axe.run({ resultTypes: ["violations"] });
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`);
  });
}

/** Goes to a view of the position page as a family does, through the overview. Without NAME, it stays on the overview. */
export async function openView(page, name) {
  await page.locator(".menu, .back-button").waitFor();
  await page.evaluate(() => document.querySelector(".back-button")?.click());
  await page.locator(".menu").waitFor();
  if (!name) return;
  await page.locator(`a[href="#${name}"]`).first().click();
  await page.locator(".back-button").waitFor();
}
