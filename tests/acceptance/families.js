// SPDX-License-Identifier: Apache-2.0
/* A family joins, keeps its receipt, and comes back. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { childrenOf, families, goTo, onPhone, QUEUE, tabTo, town, WORDS } from "./story.js";

const SCREENS_MAX = 5;
const REQUESTS_MAX = 8;
/** Compressed. */
const HTML_MAX = 14 * 1024;
const BYTES_MAX = 63 * 1024;
/** Numbers that nobody has: their month is 99. */
const CHILDREN = { kk: "229999500015", ru: "229999500602", en: "229999500114" };

/** Where a test is about what is stored or sent, the worker takes part. */
const WITH_WORKER = { serviceWorkers: "allow" };

/** Answers all questions by keyboard alone. Returns: how many screens there were. */
async function joinByKeyboard(page, iin) {
  const seen = new Set();
  const look = async () => seen.add(await page.innerText("h1"));
  await look();
  await tabTo(page, "#iin");
  await page.keyboard.type(iin);
  await page.keyboard.press("Enter");
  await page.locator("#kind").waitFor();
  await look();
  await tabTo(page, "#kind input");
  await page.keyboard.press("Enter");
  await page.locator(".answers").waitFor();
  await look();
  await tabTo(page, "#consent");
  await page.keyboard.press("Space");
  await tabTo(page, ".sending button");
  return seen;
}

test("a family joins by keyboard, in each language, and nothing keeps the identity number", async () => {
  for (const [language, iin] of Object.entries(CHILDREN)) {
    const before = await town.index();
    await onPhone(async (page) => {
      await goTo(page, `/${language}/apply`);
      const screens = await joinByKeyboard(page, iin);
      await page.keyboard.press("Enter");
      await page.waitForURL("**/receipt/*");
      await page.locator(".code, .digits").waitFor();
      families.push(...(await childrenOf(page)));
      assert.ok(screens.size + 1 <= SCREENS_MAX, `${screens.size + 1} screens`);
      assert.doesNotMatch(await page.evaluate(() => JSON.stringify({ ...localStorage, ...sessionStorage })), new RegExp(iin));
    }, WITH_WORKER);
    const [entry, ...others] = await town.entries(before + 1);
    assert.deepEqual(others, []);
    assert.deepEqual([entry.type, entry.category, entry.birth_year], ["application", "general", QUEUE.birth_year]);
    assert.deepEqual(await town.files_with(iin), []);
  }
});

test("what is sent without a network is written once, when there is one again", async () => {
  const before = await town.index();
  await onPhone(async (page, context) => {
    await goTo(page, "/kk/apply");
    await joinByKeyboard(page, "229999500213");
    await context.setOffline(true);
    await page.keyboard.press("Enter");
    await page.getByText(WORDS.kk.network.unsent).waitFor();
    await context.setOffline(false);
    await page.waitForURL("**/receipt/*");
    await page.locator(".digits").waitFor();
    families.push(...(await childrenOf(page)));
  }, WITH_WORKER);
  assert.deepEqual((await town.entries(before + 1)).map(({ type }) => type), ["application"]);
});

test("the receipt's link shows the family's view in a new browser, and its code travels in one header only", async () => {
  const { application, code } = families[0];
  await onPhone(async (page) => {
    await goTo(page, `/kk/n/${application}#c=${code}`);
    await page.getByText(WORDS.kk.button.leave).waitFor();
    assert.equal(new URL(page.url()).hash, "");
    const headers = [];
    for (const request of page.requests) {
      const { authorization, ...others } = await request.allHeaders();
      headers.push(authorization);
      assert.ok(!JSON.stringify([request.url().split("#")[0], others, request.postData()]).includes(code), request.url());
    }
    assert.deepEqual([...new Set(headers)].filter(Boolean), [`Receipt ${code}`]);
  }, WITH_WORKER);
  assert.deepEqual(await town.files_with(code), []);
});

test("a code with a wrong digit, or two swapped, is refused before anything is asked", async () => {
  const { application, code } = families[0];
  const at = [...code].findIndex((digit, i) => digit !== code[i + 1]);
  const swapped = code.slice(0, at) + code[at + 1] + code[at] + code.slice(at + 2);
  const wrong = code.slice(0, 7) + ((Number(code[7]) + 1) % 10) + code.slice(8);
  await onPhone(async (page) => {
    await goTo(page, `/kk/receipt/${application}`);
    for (const typed of [swapped, wrong]) {
      await page.fill("#code", typed);
      await page.keyboard.press("Enter");
      await page.locator(".summary").getByText(WORDS.kk.receipt.code_wrong).waitFor();
    }
    assert.deepEqual(page.requests.filter((request) => request.headers().authorization || request.postData()), []);
  });
});

test("the number and the next step are there without scripts", async () => {
  const { application } = families[1];
  await onPhone(
    async (page) => {
      for (const [language, words] of Object.entries(WORDS)) {
        await page.goto(`${town.url}/${language}/n/${application}`);
        const text = await page.innerText("main");
        assert.match(text, new RegExp(`${application}[^]*${words.position.title}\\s+2`, "i"));
        assert.ok(text.includes(words.state.waiting.replace("{n}", "1")), text);
      }
    },
    { javaScriptEnabled: false },
  );
});

test("the first view of a number is light, and sets no cookie", async () => {
  await onPhone(
    async (page, context) => {
      const sent = new Map();
      const network = await context.newCDPSession(page);
      await network.send("Network.enable");
      network.on("Network.loadingFinished", ({ requestId, encodedDataLength }) => sent.set(requestId, encodedDataLength));
      await goTo(page, `/kk/n/${families[1].application}`);
      await page.locator(".menu").waitFor();
      const [html, ...others] = sent.values();
      assert.ok(html <= HTML_MAX, `${html} bytes of HTML`);
      assert.ok(others.reduce((sum, size) => sum + size, html) <= BYTES_MAX && sent.size <= REQUESTS_MAX, [...sent.values()].join());
      assert.deepEqual(await context.cookies(), []);
    },
    { serviceWorkers: "block" },
  );
});
