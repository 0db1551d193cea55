// SPDX-License-Identifier: Apache-2.0
/* Tests the facts that a waiting family reads about its queue: the children ahead, and the chart of past places. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { findBarriers, reload, visit } from "./browser.js";
import { NUMBER, town, waiting } from "./town.js";

const OWN = `applications/${NUMBER}`;
const FACTS = `${OWN}/forecast`;
const PAGE = `/en/n/${NUMBER}#why`;

async function readFacts(page) {
  await page.locator(".wait .quiet").waitFor();
  return (await page.innerText(".wait")).replace(/\s+/g, " ");
}

test("the summer's intake stands out on a narrow phone, in forced colours too", async () => {
  const act = async (page) => {
    assert.match(await readFacts(page), /Шілде 2026 120 Тамыз 2026 80/);
    assert.deepEqual(await findBarriers(page), []);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320);
    const bars = page.locator(".wait rect");
    const widths = await bars.evaluateAll((all) => all.map((bar) => bar.getBoundingClientRect().width));
    assert.ok(widths[8] > 60 && widths[7] < 5, String(widths));

    await page.emulateMedia({ forcedColors: "active" });
    const ink = await page.evaluate(() => getComputedStyle(document.body).color);
    assert.equal(await bars.first().evaluate((bar) => getComputedStyle(bar).fill), ink);
    assert.deepEqual(page.faults, []);
  };
  await visit(`/kk/n/${NUMBER}#why`, town(), act, { width: 320, forcedColors: "none" });
});

test("the children ahead exclude the child itself, and those who are owed a call", async () => {
  const answers = town({ max_age: 0 });
  await visit(PAGE, answers, async (page) => {
    assert.match(await readFacts(page), /\(no priority\), there are 30 children ahead of you\. Places given/);
    const nobody = { owed: 0, out_of_turn: 0, first_priority: 0, general: 0 };
    for (const [changes, expected] of [
      [{ category: "first_priority" }, /\(first priority\), there are 9 children ahead of you\. Places given/],
      [{ position: 3, ahead: { ...nobody, owed: 2 } }, /first in your category \(no priority\)\. This leaves out/],
      [{ position: 3, ahead: { ...nobody, owed: 2 }, owed: true }, /move\? Places given/],
    ]) {
      answers[OWN] = { ...waiting, ...changes };
      await reload(page);
      assert.match(await readFacts(page), expected);
    }
  });
});

test("the page says what the chart leaves out: open places, a family's list, and a new queue's first month", async () => {
  const answers = structuredClone(town({ max_age: 0 }));
  answers[FACTS].history = [{ month: "2026-10", places: 0 }];
  await visit(PAGE, answers, async (page) => {
    assert.match(await readFacts(page), /October 2026 0 .* open to everybody and taken without a turn are not counted/);
    assert.doesNotMatch(await readFacts(page), /list/);
    assert.equal(await page.getAttribute(".wait rect", "width"), "0%");

    answers[FACTS].history = [];
    answers.territories.territories[0].settings.by_wishes = true;
    await reload(page);
    assert.match(await readFacts(page), /list of kindergartens, only their places matter.* This queue is new/);
  });
});
