// SPDX-License-Identifier: Apache-2.0
/* What the tests of pages share: Debian's Chromium, the built pages, a phone of 360 pixels. */
import { readFileSync } from "node:fs";
import { after, before } from "node:test";

import { launchBrowser, openPhone, require, settle } from "./chromium.js";
import { serve } from "./server.js";
import { CODE, NUMBER, waiting } from "./town.js";

const AXE = readFileSync(require.resolve("axe-core/axe.min.js"), "utf8");

export const PAGES = process.env.KEZEK_PAGES ?? new URL("../../client/portal/dist", import.meta.url).pathname;
/** A document of the portal's origin that loads nothing, for a test that prepares the phone before its first page. */
export const BLANK = "/icon.svg";
/** What a phone remembers that has the child's code. */
export const FAMILY = { "kezek.children": [{ application: NUMBER, code: CODE, seen: waiting }] };

let browser;
before(async () => {
  browser = await launchBrowser();
});
after(() => browser.close());

/** Opens PATH on a phone of its own, calls ACT with its page, and closes all. What the browser complains about is in
 * `faults`, what it asked in `requests`, what the server answered in `sent`; `show` goes
 * to another path. REMEMBERS is what localStorage has. */
export async function visit(path, answers, act, { remembers = {}, ...options } = {}) {
  const server = await serve(PAGES, answers);
  const page = await openPhone(browser, { serviceWorkers: "block", ...options });
  const context = page.context();
  page.sent = server.sent;
  page.show = async (shown) => {
    await page.goto(server.url + shown);
    if (options.javaScriptEnabled !== false && shown !== BLANK) await settle(page);
  };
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

/** Loads the page again, and waits for its answers. */
export async function reload(page) {
  await page.reload();
  await settle(page);
}

/** Clicks a link to another page, and waits for the answers of that page. */
export async function follow(link) {
  const page = link.page();
  await Promise.all([page.waitForEvent("load"), link.click()]);
  await settle(page);
}

/** What axe finds, a line each. It describes only what is wrong: to describe all that is right takes longer than to look. */
export async function findBarriers(page) {
  await page.evaluate(AXE);
  return page.evaluate(async () => {
    const { violations } = await axe.run({ resultTypes: ["violations"] });
    return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html}`);
  });
}
