// SPDX-License-Identifier: Apache-2.0
/* Tests that a family's pages word what the gateway says about open places, moves and late hours. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK, FAMILY, findBarriers, follow, PAGES, reload, visit } from "./browser.js";
import { openView } from "./chromium.js";
import { called, CODE, family, NUMBER, openPlaces, town, waiting } from "./town.js";

const PAGE = `/en/n/${NUMBER}`;
const PLACES = "/en/places/1";
const TAKE = "You can take a place now";
const ENDS = /ends your wait/;

/** Returns a town that asks for addresses and has a published list and an open one. Tests change its parts. */
function makeTown(details = {}) {
  const answers = town({ max_age: 0 });
  const own = { ...waiting, late: [], family: { ...family, wishes: [], twins: [], ...details } };
  const list = { ...answers.bulletins.lists[0], last_day: null, open_to_all_at: null };
  answers.bulletins.lists = [
    { ...list, state: "published", choose_at: own.next_morning },
    { ...list, state: "open", bulletin: null, free: 5, places: [{ kindergarten: 3, free: 5 }] },
  ];
  Object.assign(answers.config, { notifications: true });
  answers[`applications/${NUMBER}`] = ({ headers }) => (headers.authorization ? own : { ...own, family: undefined });
  answers[`applications/${NUMBER}/addresses`] = { ways: ["mail"], push_key: null, addresses: [], contact: null, looks: [] };
  return { answers, own };
}

const textOf = async (page, selector) => (await page.locator(selector).allInnerTexts()).join(" ").replace(/\s+/g, " ");

/** Switches off the regular poll, which would also bring news after a minute. It applies from the next load. */
const stopPolling = (page) =>
  page.addInitScript(() => {
    const original = setInterval;
    window.setInterval = (act, ms) => (ms < 60_000 ? original(act, ms) : 0);
  });

/** Returns a day of history with the moves [cause, count, position after it]. */
function day(date, start, ...steps) {
  const moves = steps.map(([cause, count, after], i) => {
    const before = steps[i - 1]?.[2] ?? start;
    const entry = { first_index: 1, last_index: 1, time: `${date}T07:00:00+05:00`, rule: "R23", between: false };
    return { cause, count, before, after, by: before && after && after - before, ...entry };
  });
  return { date, before: start, after: moves.at(-1).after, moves };
}

test("an open place is the next step on every page, and hides no other task", async () => {
  const { answers } = makeTown(openPlaces(5, true));
  await visit("/en/", answers, async (page) => {
    await follow(page.locator(".child", { hasText: TAKE }));
    await page.locator('.next a[href="#telling"]', { hasText: "Where should we notify you?" }).waitFor();
    assert.equal(await textOf(page, ".next h2"), TAKE);
    assert.match(await textOf(page, ".next"), ENDS);
    assert.deepEqual(await findBarriers(page), []);

    await follow(page.locator(".next .filled"));
    assert.match(await textOf(page, ".next"), /^Some places are open to all.* tomorrow/);
    await page.locator(".places > li").first().getByRole("button", { name: "Choose" }).click();
    await page.getByText(ENDS).waitFor();
    assert.equal(await page.getByText(/ordinary queue/).count(), 2);
  }, { remembers: FAMILY });
});

test("an open place that is only an option has no control on the overview, but a way leads to it", async () => {
  const { answers, own } = makeTown(openPlaces(5, false, "2026-11-27T07:00:00+05:00"));
  Object.assign(own, { state: "resting", sentence: "resting", position: 0 });
  await visit(PAGE, answers, async (page) => {
    await page.locator(".next", { hasText: ENDS }).waitFor();
    assert.equal(await page.locator('main a[href*="/places"]:visible').count(), 0);
    assert.match(await textOf(page, '.menu a[href="#wishes"]'), /open places/);
    await openView(page, "wishes");
    await page.getByText(/open to all from 27\sNovember/).waitFor();
    await follow(page.getByRole("link", { name: "Free places" }));
    await page.getByRole("button", { name: "Choose" }).waitFor();

    delete own.family.open_places;
    await reload(page);
    assert.equal(await page.getByRole("button", { name: "Choose" }).count(), 0);
  }, { remembers: FAMILY });
});

test("open places can be reached and chosen although a script or the application's read fails", async () => {
  const { answers } = makeTown(openPlaces(5, true));
  await visit(BLANK, answers, async (page) => {
    const html = readFileSync(`${PAGES}/en/n/index.html`, "utf8");
    await page.route(({ pathname }) => pathname.endsWith(".js") && !html.includes(pathname), (route) => route.abort());
    await page.show(PAGE);
    await page.locator('.next a[href*="/places"]').waitFor();
  }, { remembers: FAMILY });

  answers[`applications/${NUMBER}`] = { status: 503, body: { type: "busy", title: "The site is busy.", status: 503 } };
  const released = { "kezek.children": [{ application: NUMBER, code: CODE, seen: { ...waiting, family } }] };
  await visit(PLACES, answers, (page) => page.getByRole("button", { name: "Choose" }).waitFor(), { remembers: released });
});

test("a page names the next opening, and shows its places when it comes", async () => {
  const { answers, own } = makeTown(openPlaces(0, false, "2026-11-24T07:30:00+05:00"));
  await visit(PAGE, answers, async (page) => {
    await page.getByText(/open to all from today.*07:30/).waitFor();
    const reads = [{ ...own, as_of: "2026-11-24T07:29:59+05:00" }];
    const opened = { ...own, family: { ...own.family, ...openPlaces(2, true) } };
    answers[`applications/${NUMBER}`] = () => reads.shift() ?? opened;
    await stopPolling(page);
    await page.reload();
    await page.getByText(TAKE).waitFor();
  }, { remembers: FAMILY });
});

test("without the code, an open place leads to the form for the code", () =>
  visit(PLACES, makeTown().answers, async (page) => {
    assert.match(await page.locator("section:has(.places) h2").first().innerText(), /open to everybody/);
    await follow(page.getByRole("link", { name: "Enter the code" }));
    await page.locator("#code").waitFor();
  }));

test("a move back is shown on both pages, and the figure for 30 days only if it is one too", async () => {
  const { answers, own } = makeTown();
  const changes = answers[`applications/${NUMBER}/changes`];
  answers[`applications/${NUMBER}/changes`] = { ...changes, days: [day("2026-11-24", 40, ["unused", 3, 43], ["called", 1, 42])] };
  await visit(PAGE, answers, async (page) => {
    for (const path of [PAGE, "/en/"]) {
      await page.show(path);
      await page.locator(".reason", { hasText: /2\sback.*3\sfamilies did not choose.*day’s total/ }).waitFor();
      assert.equal(await page.locator(".forward, .change").count(), 0);
    }
    own.change = { days: 30, before: 30, after: 42, by: 12 };
    await page.show(PAGE);
    assert.match(await textOf(page, ".change"), /12 back/);
  }, { remembers: FAMILY });
});

test("a late morning or evening is called late on every page until it comes", async () => {
  const { answers, own } = makeTown();
  answers.config.notifications = false;
  await visit(PAGE, answers, async (page) => {
    await stopPolling(page);
    for (const [event, sentence, text] of [["morning", "first_tomorrow", /queue is late/], ["evening", "waiting", /list is late/]]) {
      Object.assign(own, { sentence, late: [event], next_evening: "2026-11-25T18:00:00+05:00" });
      Object.assign(answers.bulletins, { late: own.late, next_evening: own.next_evening });
      if (event === "evening") answers.bulletins.lists.shift();
      for (const path of [PLACES, "/en/", PAGE]) {
        await page.show(path);
        await page.getByText(text).waitFor();
        assert.doesNotMatch(await textOf(page, "main"), /tomorrow|25 November/, path);
      }
    }
    own.late = [];
    await page.getByText(/listed tomorrow/).waitFor();
  }, { remembers: FAMILY });
});

test("after its last day, a called family reads until when it can still choose", async () => {
  const { answers, own } = makeTown();
  Object.assign(own, called, { as_of: "2026-11-28T06:30:00+05:00", next_morning: "2026-11-28T07:00:00+05:00" });
  await visit(PAGE, answers, async (page) => {
    await page.getByText(/still choose until today at\s07:00/).waitFor();
    assert.equal(await page.locator(".days").count(), 0);
  }, { remembers: FAMILY });
});

test("cards and confirmations of a child in both queues name the queue", async () => {
  const { answers } = makeTown();
  const special = { ...called, application: NUMBER + 1, kind: "correctional", family };
  answers[`applications/${NUMBER + 1}`] = special;
  const children = [waiting, special].map((seen) => ({ application: seen.application, code: CODE, seen }));
  await visit("/en/", answers, async (page) => {
    assert.match(await textOf(page, ".child"), /ordinary queue.*special needs queue/);
    for (const path of [`${PLACES}#2022-correctional-${NUMBER + 1}`, `/en/n/${NUMBER + 1}#leave`]) {
      await page.show(path);
      await page.locator(".band", { hasText: /special\sneeds queue/ }).waitFor();
    }
  }, { remembers: { "kezek.children": children } });
});

test("a family reads that its referral lapsed, however long ago that was", async () => {
  const { answers, own } = makeTown();
  const changes = (answers[`applications/${NUMBER}/changes`] = { ...answers.first.changes, days: [] });
  const days = [day("2026-06-01", 0, ["own_lapsed", 0, 0])];
  answers[`applications/${NUMBER}/changes?causes=3&from=all`] = { ...changes, from: null, more: false, days };
  await visit(PAGE, answers, async (page) => {
    await page.locator(".reason", { hasText: "The referral lapsed" }).waitFor();
    Object.assign(own, { state: "resting", sentence: "resting", position: 0 });
    await reload(page);
    await page.locator("h1", { hasText: "Your referral has lapsed" }).waitFor();
  });
});

test("a family is not told to wait while its own answer is missing, nor sent to the next list while it is owed a call", async () => {
  const { answers, own } = makeTown();
  answers.config.notifications = false;
  own.owed = true;
  await visit(PAGE, answers, async (page) => {
    await page.getByText("Please wait for your turn").waitFor();
    assert.doesNotMatch(await textOf(page, ".next"), /18:00/);
    delete own.family;
    await reload(page);
    await page.locator(".next .filled").waitFor();
    assert.equal(await page.locator(".next h2").count(), 0);
  }, { remembers: FAMILY });
});
