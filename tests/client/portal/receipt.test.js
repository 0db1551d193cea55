// SPDX-License-Identifier: Apache-2.0
/* A family's papers: the receipt, what remains of it after its code is deleted, and the printed referral. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, follow, visit } from "./browser.js";
import { launchBrowser, openView, settle, WITH_PAGE_CACHE } from "./chromium.js";
import { called, CODE, family, NUMBER, sections, town } from "./town.js";

const PAGE = `/en/n/${NUMBER}`;
const RECEIPT = `/en/receipt/${NUMBER}`;
const PATH = `applications/${NUMBER}`;
const IIN = "229999500015";
const BUSY = { status: 503, body: { type: "busy", title: "?", status: 503 } };

async function deleteCode(page) {
  await page.getByRole("button", { name: "Delete the code" }).click();
  await follow(page.getByRole("button", { name: "Delete the code", exact: true }));
}

/** Runs in each page, and reports each time that it is shown, after the portal's own listeners have run. */
function reportShowing() {
  addEventListener("DOMContentLoaded", () =>
    addEventListener("pageshow", ({ persisted: isRestored }) => {
      const typed = [...document.querySelectorAll("input, textarea")].map(({ value }) => value);
      const text = [document.body.innerText, ...typed].join("").replace(/\s/g, "");
      console.info(JSON.stringify({ isRestored, text }));
    }));
}

/** Returns a function that moves by STEPS in the history of PAGE, and returns what is shown then. */
async function watchHistory(page) {
  const session = await page.context().newCDPSession(page);
  await session.send("Runtime.enable");
  const seen = new Set(); // A restored page repeats its earlier messages.
  let onReport;
  session.on("Runtime.consoleAPICalled", ({ type, args, timestamp }) => {
    if (type !== "info" || seen.has(timestamp)) return;
    seen.add(timestamp);
    onReport?.(JSON.parse(args[0].value));
  });
  await page.addInitScript(reportShowing);
  return (steps) =>
    new Promise((resolve) => {
      onReport = (report) => report.text && resolve(report); // An empty page is being reloaded.
      session.send("Runtime.evaluate", { expression: `history.go(${steps})` }).catch(() => {});
    });
}

test("Back and Forward restore a page only if no code was deleted since it was loaded", async (t) => {
  const browser = await launchBrowser("CHROMIUM", WITH_PAGE_CACHE);
  t.after(() => browser.close());
  await visit(BLANK, town(), async (page) => {
    const go = await watchHistory(page);
    await page.show("/en/receipt");
    await page.fill("#code", CODE);
    await page.show(`${PAGE}#c=${CODE}`);
    await page.show(RECEIPT);
    await page.show("/en/apply");
    await page.fill("#iin", IIN);
    await settle(page);
    await page.show(RECEIPT);
    await deleteCode(page);
    for (const steps of [-1, -1, -1, -1, 1]) {
      const { text } = await go(steps);
      assert.doesNotMatch(text, new RegExp(`${CODE}|${IIN}|Leavethequeue`));
    }
    assert.equal((await go(-1)).isRestored, true, "a page that was loaded after the deletion is restored");
  }, { browser });
});

test("another tab drops a deleted code, and an unanswered application does not bring it back", () =>
  visit(RECEIPT, town({ applications: BUSY }), async (page, context) => {
    const second = await context.newPage();
    await second.goto(page.url());
    await second.locator(".digits").waitFor();
    const written = JSON.stringify({ path: "applications", body: {}, key: "1", drawn: CODE });
    await page.evaluate((text) => localStorage.setItem("kezek.sending.apply.1", text), written);
    await deleteCode(page);
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify({ ...localStorage })), new RegExp(CODE));
    await second.waitForURL("**/en/");
  }, { remembers: FAMILY }));

test("the receipt's number cannot be taken for the position, and deleting the code mentions the history", () =>
  visit(RECEIPT, town(), async (page) => {
    const sizeOf = (selector) => page.$eval(selector, (one) => parseFloat(getComputedStyle(one).fontSize));
    assert.ok((await sizeOf(".application")) < (await sizeOf("h1")));
    assert.match(await page.innerText(".slip"), /not the child’s position/);
    await page.getByRole("button", { name: "Delete the code" }).click();
    assert.match(await page.innerText("main"), /browser’s history/);
  }, { remembers: FAMILY }));

const referred = { ...called, state: "referred", sentence: "referred", bulletin: null, last_day: "2026-12-01" };
const enrolled = { ...referred, state: "enrolled", sentence: "enrolled", last_day: null };
const referral = { kindergarten: 4, referral: 211960, last_day: "2026-12-01" };
const transfer = { destination: 2, last_day: "2026-12-03", confirmed: false, extended: true };
const moving = { attends: 1, wishes: [2], until: null, transfer };
const SLIPS = [
  ["a section", referred, referral, /Referral to a kindergarten.*Балапан \(Russian.*Last day 1 December 2026/],
  ["a special group", { ...referred, kind: "correctional" }, { ...referral, kindergarten: 2 }, /Күншуақ.*speech.*PMPC/],
  ["an extended transfer", enrolled, moving, /Transfer to a new place.*Күншуақ.*Last day 3 December 2026/],
];

for (const [name, application, own, expected] of SLIPS) {
  test(`a family prints the clerk's slip for ${name}, from both views`, () => {
    const answers = town({ ...sections(), [PATH]: { ...application, family: { ...family, ...own } } });
    return visit(PAGE, answers, async (page) => {
      const read = async () => (await page.innerText("main")).replace(/\s+/g, " ");
      assert.doesNotMatch(await page.innerText(".menu"), /proof/);
      for (const view of ["more", "place"]) {
        await openView(page, view);
        await page.getByRole("button", { name: /^Print/ }).waitFor();
        if (view === "place") assert.match(await read(), /\d December/);
        await page.emulateMedia({ media: "print" });
        assert.match(await read(), expected);
        assert.equal((await read()).split("Бәйтерек").length, 2, "the kindergarten is printed once");
        await page.emulateMedia({ media: "screen" });
      }
    }, { remembers: FAMILY });
  });
}

test("a phone without the code is asked for it before printing, and finds the help and the rules", () =>
  visit(`${PAGE}#more`, town({ [PATH]: referred }), async (page) => {
    for (const [name, path] of [["Print", RECEIPT], ["Help", "/en/help"], ["How the queue works", "/en/how"]]) {
      assert.equal(await page.getByRole("link", { name, exact: true }).getAttribute("href"), path);
    }
  }));
