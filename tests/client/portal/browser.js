// SPDX-License-Identifier: Apache-2.0
/* What the tests of pages share: Debian's Chromium, the built pages, a phone of 360 pixels. */
import assert from "node:assert/strict";
import { after, before } from "node:test";
import { fileURLToPath } from "node:url";

import { launchBrowser, openPhone, settle } from "./chromium.js";
import { serve } from "./server.js";
import { CODE, NUMBER, waiting } from "./town.js";

export { findBarriers } from "./chromium.js";

export const PAGES = process.env.KEZEK_PAGES ?? fileURLToPath(new URL("../../../client/portal/dist", import.meta.url));
/** A document of the portal's origin that loads nothing, for a test that prepares the phone before its first page. */
export const BLANK = "/icon.svg";
/** What a phone remembers that has the child's code. */
export const FAMILY = { "kezek.children": [{ application: NUMBER, code: CODE, seen: waiting }] };

let browser;
/** Each visit has a server of its own. All listen to the end, so that no two visits have the same port, and so the same origin. */
const servers = [];
/** The phone of the last visit, if the next one can use it. A new phone costs more CPU time than most tests. */
let spare;

before(async () => {
  browser = await launchBrowser();
});
after(async () => {
  await browser?.close();
  for (const server of servers) server.close();
});

/** Opens a phone that is used again unless a test calls a method whose effect outlasts the origin. */
async function openReusablePhone() {
  const page = await openPhone(browser);
  const spoiledBy = (owner, ...names) => {
    for (const name of names) {
      const original = owner[name].bind(owner);
      owner[name] = (...parameters) => {
        page.isReusable = false;
        return original(...parameters);
      };
    }
  };
  page.isReusable = true;
  spoiledBy(page, "addInitScript", "close", "route");
  spoiledBy(page.clock, "install");
  spoiledBy(page.context(), "grantPermissions", "newCDPSession", "newPage", "route", "setOffline");
  return page;
}

/** Runs in each page, and fills localStorage with what it lacks of VALUES. */
function remember(values) {
  for (const [name, value] of Object.entries(values)) {
    if (localStorage.getItem(name) === null) localStorage.setItem(name, JSON.stringify(value));
  }
}

/** Opens PATH at an origin of its own, and so with empty storage and cache, and calls ACT with the page and its context.
 * Besides what openPhone() gives it, the page has the server's responses in `sent`, and `show`, which opens another path.
 * REMEMBERS is what localStorage has. BROWSER replaces the usual one. OPTIONS are those of Playwright's newContext(). */
export async function visit(path, answers, act, { remembers = {}, width = 360, browser: own, ...options } = {}) {
  const server = await serve(PAGES, answers);
  servers.push(server);
  const isPlain = !own && Object.keys(options).length === 0;
  const page = isPlain ? (spare ?? (await openReusablePhone())) : await openPhone(own ?? browser, options);
  if (isPlain) spare = undefined;
  Object.assign(page, { faults: [], requests: [], sent: server.sent });
  page.show = async (shown) => {
    await page.goto(server.url + shown);
    if (options.javaScriptEnabled !== false && shown !== BLANK) await settle(page);
  };
  try {
    await page.setViewportSize({ width, height: 640 });
    await page.emulateMedia({ colorScheme: "light" });
    const script = await page.context().addInitScript(remember, remembers);
    await page.show(path);
    await act(page, page.context());
    assert.deepEqual([...new Set(server.mismatches)], []);
    if (page.isReusable) {
      await script.dispose();
      await page.goto("about:blank");
      spare = page;
    }
  } finally {
    if (spare !== page) await page.context().close();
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
