// SPDX-License-Identifier: Apache-2.0
/* What the tests of pages share: Debian's Chromium, the built pages, a phone of 360 pixels. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { after, before } from "node:test";

import { serve } from "./server.js";
import { CODE, NUMBER, waiting } from "./town.js";

const require = createRequire(new URL("../../client/portal/package.json", import.meta.url));
const { chromium } = require("playwright-core");
const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

export const PAGES = process.env.KEZEK_PAGES ?? new URL("../../client/portal/dist", import.meta.url).pathname;
/** What a phone remembers that has the child's code. */
export const FAMILY = { "kezek.children": [{ application: NUMBER, code: CODE, seen: waiting }] };

let browser;
before(async () => {
  browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium", timeout: 0 });
});
after(() => browser.close());

/** Opens PATH on a phone of its own, calls ACT with its page, and closes all. What the browser complains about is in
 * `faults`, what it asked in `requests`, what the server answered in `sent`; `show` goes
 * to another path. REMEMBERS is what localStorage has. */
export async function visit(path, answers, act, { remembers = {}, width = 360, ...options } = {}) {
  const server = await serve(PAGES, answers);
  const context = await browser.newContext({ viewport: { width, height: 640 }, serviceWorkers: "block", ...options });
  context.setDefaultTimeout(0); // The machine may be slow; ctest ends what hangs.
  const page = await context.newPage();
  page.faults = [];
  page.requests = [];
  page.sent = server.sent;
  page.show = async (shown) => {
    await page.goto(server.url + shown);
    if (options.javaScriptEnabled !== false) await page.locator(".foot b").waitFor(); // The first answers are there.
  };
  page.on("pageerror", (error) => page.faults.push(error.message));
  page.on("console", (message) => /Content Security|Uncaught/.test(message.text()) && page.faults.push(message.text()));
  page.on("request", (request) => page.requests.push(request));
  await page.addInitScript((texts) => {
    for (const [name, value] of Object.entries(texts)) {
      if (localStorage.getItem(name) === null) localStorage.setItem(name, JSON.stringify(value));
    }
  }, remembers);
  try {
    await page.show(path);
    return await act(page, context);
  } finally {
    await context.close();
    server.close();
  }
}

/** What axe finds, a line each. It describes only what is wrong: to describe all that is right takes longer than to look. */
export async function findBarriers(page) {
  await page.evaluate(AXE);
  return page.evaluate(async () => {
    const { violations } = await axe.run({ resultTypes: ["violations"] });
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`);
  });
}
