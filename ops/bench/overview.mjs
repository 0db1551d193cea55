#!/usr/bin/env node
// SPDX-License-Identifier: Apache-2.0
/* Measures how long Chromium takes to draw the department's overview of a city, against a real node and gateway.
 *
 * Each row is one visit, and the first has an empty cache. "drawn" runs from the navigation to the frame that has the last
 * question, "request" is the overview's request, and "browser CPU" is the CPU time of the page's main thread. */
import { resolve } from "node:path";

const VISITS = 7;
const PROGRAMS = { KEZEK: "kezek", KEZEKD: "kezekd", KEZEK_GATEWAY: "kezek-gateway", KEZEK_AUDIT: "kezek-audit" };
const HELP = `usage: ops/bench/overview.mjs [BUILD [CHILDREN [KINDERGARTENS]]]

Measures how long Chromium takes to draw the department's overview of a city, against a real node and gateway.

  BUILD          Build directory whose programs are measured (default: build/release).
  CHILDREN       Number of children in the city (default: 100000).
  KINDERGARTENS  Number of kindergartens in the city (default: 420).`;

if (process.argv.includes("--help")) {
  console.log(HELP);
  process.exit(0);
}
// These modules need the portal's packages, and --help must work without them.
const { launchBrowser, openPhone } = await import("../../tests/client/portal/chromium.js");
const { openTown } = await import("../../tests/acceptance/town.js");
const [build = "build/release", children = 100_000, kindergartens = 420] = process.argv.slice(2);

/** Runs in the page. Sets `drawn` to a promise of the time at which the whole overview has been painted. */
function watchDrawing() {
  window.drawn = new Promise((done) => {
    const observer = new MutationObserver(() => {
      if (!document.querySelector(".question, [role=alert]")) return;
      observer.disconnect();
      requestAnimationFrame(() => setTimeout(() => done(performance.now())));
    });
    observer.observe(document, { childList: true, subtree: true });
  });
}

/** Runs in the page. */
async function readTimes() {
  const drawn = await window.drawn;
  const request = performance.getEntriesByType("resource").find(({ name }) => name.includes("/api/") && name.includes("/overview"));
  const waiting = document.querySelector(".tiles b")?.textContent ?? "not drawn";
  return { waiting, "drawn, ms": Math.round(drawn), "request, ms": Math.round(request?.duration), bytes: request?.transferSize };
}

for (const [variable, name] of Object.entries(PROGRAMS)) process.env[variable] = resolve(build, "bin", name);
const town = await openTown(`districts:${children}:${kindergartens}`, "--demo", "--pages", resolve(build, "portal"));
const browser = await launchBrowser();
try {
  const page = await openPhone(browser, { viewport: { width: 1366, height: 768 } });
  await page.goto(`${town.url}/en/staff`);
  await page.getByRole("button", { name: "Enter as a clerk" }).click();
  await page.locator('a[href*="staff/overview"]').waitFor();
  await page.addInitScript(watchDrawing);
  const session = await page.context().newCDPSession(page);
  await session.send("Performance.enable", { timeDomain: "threadTicks" });
  const readCpu = async () => 1000 * (await session.send("Performance.getMetrics")).metrics.find(({ name }) => name === "TaskDuration").value;
  const visits = [];
  for (let i = 0; i < VISITS; i++) {
    const before = await readCpu();
    await page.goto(`${town.url}/ru/staff/overview`);
    visits.push({ ...(await page.evaluate(readTimes)), "browser CPU, ms": Math.round((await readCpu()) - before) });
  }
  console.table(visits);
} finally {
  await browser.close();
  await town.close();
}
