// SPDX-License-Identifier: Apache-2.0
/* What holds on every page, in every language. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { test } from "node:test";

import { FAMILY, findBarriers, PAGES, visit } from "./browser.js";
import { openView, require, settle } from "./chromium.js";
import { LANGUAGES, languagesOf } from "./matrix.js";
import { called, family, NUMBER, town, waiting } from "./town.js";

const PATHS = [
  "/",
  "/how",
  "/help",
  "/apply",
  "/places/1",
  "/receipt",
  `/receipt/${NUMBER}`,
  `/n/${NUMBER}`,
  "/n/5",
  "/404.html",
  "/town/1",
  "/queue/1/2022/ordinary",
  "/check",
  "/offline",
  "/staff",
  "/privacy/1",
  "/delete",
];
const SMALL = { remembers: FAMILY, width: 320 };
const BYTES_MAX = 63 * 1024;
const REQUESTS_MAX = 8;

/** What is wider than its box by a letter, and so printed over its neighbour or cut. Two are so on purpose: a slip with its
 * tear line, and the label above a short number. */
const findTooWide = (page) =>
  page.evaluate(() =>
    [...document.querySelectorAll("main :not(.slip, hr, .place > h1)")]
      .filter(({ clientWidth, scrollWidth }) => clientWidth > 1 && scrollWidth > clientWidth + 8)
      .map(({ outerHTML }) => outerHTML.slice(0, 120)),
  );

/** Words that go on in the next line without a hyphen. */
const findBroken = (page) =>
  page.evaluate(() => {
    const broken = [];
    const texts = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
    while (texts.nextNode()) {
      for (const { 0: word, index } of texts.currentNode.data.matchAll(/[\p{L}\d]+/gu)) {
        const range = new Range();
        range.setStart(texts.currentNode, index);
        range.setEnd(texts.currentNode, index + word.length);
        if (new Set([...range.getClientRects()].map(({ top }) => top)).size > 1) broken.push(word);
      }
    }
    return broken;
  });

/** Buttons and fields whose letters are smaller than the text around them. */
const findSmall = (page) =>
  page.evaluate(() =>
    [...document.querySelectorAll("main :is(.button, input:not([type]), select)")]
      .filter((part) => parseFloat(getComputedStyle(part).fontSize) < parseFloat(getComputedStyle(document.body).fontSize))
      .map(({ outerHTML }) => outerHTML.slice(0, 120)),
  );

/** Looks at a page whose text is twice as large, as a browser can be set to make it. */
async function inspectLargePrint(page, where) {
  await page.evaluate(() => (document.documentElement.style.fontSize = "200%"));
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, `${where} is too wide in large print`);
  assert.deepEqual(await findTooWide(page), [], where);
  assert.deepEqual(await findBroken(page), [], where);
  assert.deepEqual(await findSmall(page), [], where);
  for (const input of await page.locator(".asking input").all()) {
    assert.ok((await input.boundingBox()).width > 180, `${where}: there is no room to type in`);
  }
}

/** Nothing is cut off or left unfilled, and nobody is kept out. Axe says the same in each language, so it speaks Kazakh. */
async function inspect(page, language, where) {
  assert.deepEqual(page.faults, [], where);
  assert.equal(await page.getAttribute("html", "lang"), language);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, `${where} is too wide`);
  assert.doesNotMatch(await page.innerText("body"), /[{}]|undefined|NaN|M11/, where);
  if (language === "kk") assert.deepEqual(await findBarriers(page), [], where);
  await page.setViewportSize({ width: 360, height: 640 });
  await inspectLargePrint(page, where);
  await page.setViewportSize({ width: 320, height: 640 });
}

for (const [row, path] of PATHS.entries()) {
  const languages = languagesOf(row);
  test(`${path} is for everybody, and light (matrix)`, () =>
    visit(`/${languages[0]}${path}`, town(), async (page, context) => {
      const sent = page.sent.filter(({ path }) => path !== "/api/v1/config"); // Asked on loopback only.
      const list = sent.map(({ path, size }) => `${path} ${size}`).join("\n");
      assert.ok(sent.length <= REQUESTS_MAX, list);
      assert.ok(sent.reduce((sum, { size }) => sum + size, 0) <= BYTES_MAX, list);
      for (const language of languages) {
        if (language !== languages[0]) await page.show(`/${language}${path}`);
        await inspect(page, language, `/${language}${path}`);
      }
      assert.deepEqual(await context.cookies(), []);
    }, SMALL));
}

test("each state has its sentence", async () => {
  const last = { last_day: "2026-12-01" };
  const states = [
    called,
    { ...called, state: "referred", last_day: null, family: { ...family, ...last, kindergarten: 1, referral: 7 } },
    { ...called, state: "resting", last_day: null },
    { ...called, state: "paused", ...last },
    { ...called, state: "enrolled", last_day: null },
    { ...called, state: "withdrawn", last_day: null },
  ];
  const answers = town();
  const act = async (page) => {
    for (const [i, application] of states.entries()) {
      answers[`applications/${NUMBER}`] = { ...application, sentence: application.state };
      const language = LANGUAGES[i % 3];
      await page.show(`/${language}/n/${NUMBER}`);
      await inspect(page, language, `${language}, ${application.state}`);
    }
  };
  await visit("/kk/", answers, act, SMALL);
});

test("a family's steps and its list fit a phone where places go by wishes (matrix)", async () => {
  const details = { ...family, wishes: [1, 2], twins: [NUMBER + 1], passed_over: { date: "2026-11-24", kindergartens: [3] } };
  const answers = structuredClone(town({ [`applications/${NUMBER}`]: { ...waiting, family: details } }));
  answers[`applications/${NUMBER + 1}`] = { ...waiting, application: NUMBER + 1 };
  answers.first.territory.settings.by_wishes = true;
  answers["territories/1/kindergartens"].kindergartens[0].open = false;
  const draft = { [`kezek.wishes.${NUMBER}`]: { list: [2, 1], from: [1, 2] } };
  const act = async (page) => {
    for (const language of languagesOf(0)) {
      for (const path of [`/n/${NUMBER}#wishes`, `/receipt/${NUMBER}#step-wishes`]) {
        await page.show(`/${language}${path}`);
        await page.locator(".twin .button").waitFor();
        await inspect(page, language, `/${language}${path}`);
      }
    }
  };
  await visit("/kk/offline", answers, act, { ...SMALL, remembers: { ...FAMILY, ...draft } });
});

test("a number reads without scripts", async () => {
  const act = async (page) => assert.match(await page.innerText("main"), /97188[^]*42[^]*Алдыңызда 41 бала бар/);
  await visit(`/kk/n/${NUMBER}`, town(), act, { javaScriptEnabled: false });
});

test("a page whose script is off or lost says who helps", async () => {
  const act = (page) => page.getByText("Өтінішті білім бөлімі де қабылдайды, нөміріңізді де айтады.").waitFor();
  await visit("/kk/apply", town(), act, { javaScriptEnabled: false });
  await visit("/kk/", town(), async (page) => {
    await page.route("**/*.js", (route) => route.abort());
    await page.goto(new URL("/kk/apply", page.url()).href);
    await act(page);
  });
});

test("a number says at once why it changed", async () => {
  const act = async (page) => assert.match(await page.innerText(".band"), /42[^]*3\sорын алға[^]*Алда тұрған\s3 баланың кезегі келді\sСоңғы өзгеріс, 24\sқараша/);
  await visit(`/kk/n/${NUMBER}`, town(), act);
});

test("a change of language keeps the page and what was typed", async () => {
  await visit("/kk/apply", town(), async (page) => {
    await page.fill("#iin", "2299995");
    await page.click('a[hreflang="ru"]');
    await page.waitForURL("**/ru/apply");
    assert.equal(await page.inputValue("#iin"), "2299995");
  });
});

/** A large town: numbers of five digits, and a move of four. */
function makeLarge() {
  const answers = town({ [`applications/${NUMBER}`]: { ...waiting, position: 24826 } });
  const queues = answers["territories/1/queues"];
  queues.queues = [{ ...queues.queues[0], count: 72891 }];
  const order = answers["queues/1/2022/ordinary"];
  order.rows = [{ position: 24826, application: NUMBER, category: "first_priority", owed: false, applied_at: waiting.applied_at }];
  const { changes } = answers.first;
  const [last, ...earlier] = changes.days;
  const move = { ...last.moves[0], count: 3169, by: -3169 };
  const days = [{ ...last, moves: [move] }, ...earlier];
  return { ...answers, first: { ...answers.first, changes: { ...changes, days } } };
}

test("large print and long numbers fit into a phone", async () => {
  const act = async (page) => {
    const { height } = await page.locator(".number").boundingBox();
    assert.ok(height < 100, "the number is broken");
    assert.deepEqual(await findTooWide(page), []);
    await inspectLargePrint(page, page.url());
  };
  await visit("/kk/", makeLarge(), act, { remembers: FAMILY });
  await visit(`/kk/n/${NUMBER}`, makeLarge(), async (page) => {
    await act(page);
    for (const view of ["why", "more"]) {
      await openView(page, view);
      await settle(page);
      await inspectLargePrint(page, view);
      assert.deepEqual(await findBarriers(page), [], view);
    }
  });
  await visit("/kk/town/1", makeLarge(), act);
  const answers = town({ [`applications/${NUMBER}`]: { ...called, family } });
  const choose = async (page) => {
    await page.getByRole("button", { name: "Таңдау" }).first().waitFor();
    await inspectLargePrint(page, "the choice of a kindergarten");
  };
  await visit("/kk/places/1", answers, choose, { remembers: FAMILY });
  await visit("/ru/queue/1/2022/ordinary", makeLarge(), (page) => inspectLargePrint(page, page.url()));
  await visit("/ru/apply", town(), async (page) => {
    await page.fill("#iin", "229999500015");
    await page.click("#year label:nth-child(3)");
    await page.click("form .filled");
    await inspectLargePrint(page, "the groups");
    await page.click("form .filled");
    await inspectLargePrint(page, "the answers");
  });
});

test("no script has a spread argument in an optional chain, which fails in Chromium 80 to 90", () => {
  const ts = require("typescript");
  const folder = `${PAGES}/assets/en`;
  for (const name of readdirSync(folder).filter((file) => file.endsWith(".js"))) {
    const source = ts.createSourceFile(name, readFileSync(`${folder}/${name}`, "utf8"), ts.ScriptTarget.Latest);
    const find = (node) => (ts.isCallChain(node) && node.arguments.some(ts.isSpreadElement) ? node.getText(source) : ts.forEachChild(node, find));
    assert.equal(find(source), undefined, name);
  }
});
