// SPDX-License-Identifier: Apache-2.0
/* The families' pages in an installation with thousands of territories. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, findBarriers, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { CODE, NUMBER, town } from "./town.js";

const [first] = town().territories.territories;
const village = (territory, name, contacts) => ({ ...first, territory, name, contacts: { department: `Department ${territory}`, ...contacts } });
const VILLAGES = [
  village(2, "Ақсу", { district: "Май ауданы", region: "Павлодар облысы" }),
  village(3, "Ақсу", { district: "Сайрам ауданы", region: "Түркістан облысы" }),
  village(4, "Ескі", { closed: { merged_into: 3 } }),
  village(5, "Жабық", { closed: {} }),
  ...Array.from({ length: 6210 }, (_, i) => village(i + 6, `Көл ${i + 6}`)),
];
const country = (changed) => town({ territories: { index: 1, territories: [first, ...VILLAGES] }, ...changed });
const searchFor = (text) => `territories/search?text=${text}&first=1`;
const matches = (...territories) => ({ index: 1, total: 6215, open: 6213, unopened: 0, approximate: false, count: territories.length, next: null, territories });
const busy = { status: 503, headers: { "Cache-Control": "no-store" }, body: { type: "busy", title: "Too busy.", status: 503 } };
const status = (page, text) => page.locator(".town-search [role=status]", { hasText: text }).waitFor();
const focused = (page) => page.evaluate(() => document.activeElement.innerText);

test("a first view loads little, and shows no town's department until the family names one", async () => {
  await visit(BLANK, country(), async (page) => {
    for (const path of ["/", "/apply", "/help", "/how", "/places", "/town", "/check", "/receipt"]) {
      page.sent.length = 0;
      await page.show(`/en${path}`);
      const size = page.sent.filter((sent) => sent.path.startsWith("/api/")).reduce((sum, sent) => sum + sent.size, 0);
      assert.ok(size < 3000, `${path}: ${size} bytes`);
      assert.doesNotMatch(await page.innerText("body"), /Көктал/, path);
      if (!["/check", "/receipt"].includes(path)) assert.equal(await page.locator("input#town").count(), 1, path);
    }
    assert.ok((await page.evaluate(() => Object.values(localStorage).join("").length)) < 3000);

    await page.show("/en/help");
    await page.fill("#town", "Ақсу");
    await page.getByRole("button", { name: "Сайрам" }).click();
    await page.getByRole("heading", { name: "Department 3" }).waitFor();
    await page.show("/en/");
    await page.locator(".foot", { hasText: "Ақсу, Сайрам ауданы, Түркістан облысы" }).waitFor();
    assert.deepEqual(page.faults, []);
  });
});

test("a demonstration says so before a town is chosen, and then offers to move that town's clock", async () => {
  await visit("/en/", country({ config: { ...town().config, demo: true } }), async (page) => {
    await page.locator(".demo span").waitFor();
    assert.deepEqual(await page.locator(".demo > *").allInnerTexts(), ["A demonstration: the children are invented"]);
    await page.fill("#town", "Ақсу");
    await page.getByRole("button", { name: "Сайрам" }).click();
    await page.locator(".demo button").waitFor();
  });
});

test("the form finds a village with the keyboard alone, and repeats its district", async () => {
  await visit("/en/apply", country(), async (page) => {
    await page.fill("#town", "Көл");
    await page.keyboard.press("Enter");
    await status(page, "We found 6,210.");
    assert.equal(await page.locator(".summary").count(), 0, "Enter must not send the form");
    await page.getByRole("button", { name: /more/i }).press("Enter");
    await page.locator(".matches li").nth(39).waitFor();
    assert.equal(await focused(page), "Көл 26");

    await page.fill("#town", "Ақсу");
    await status(page, "We found 2.");
    assert.deepEqual(await findBarriers(page), []);
    for (const key of ["Tab", "Tab", "Enter"]) await page.keyboard.press(key);
    await page.locator(".chosen", { hasText: "Сайрам ауданы" }).waitFor();
    assert.equal(await focused(page), "Choose another");
    assert.deepEqual(await findBarriers(page), []);
    await page.getByRole("button", { name: "Continue" }).click();
    await page.locator("#iin").waitFor();
    await page.locator(".foot", { hasText: "Department 3" }).waitFor();
  });
});

test("the page of free places keeps the keyboard focus on the choice of the town", async () => {
  await visit("/en/places", country(), async (page) => {
    await page.fill("#town", "Ақсу");
    await page.getByRole("button", { name: "Сайрам" }).press("Enter");
    await page.locator(".paper").first().waitFor({ state: "attached" });
    assert.equal(await focused(page), "Choose another");

    await page.keyboard.press("Enter");
    await page.fill("#town", "Ақсу");
    await page.getByRole("button", { name: "Май" }).press("Enter");
    await page.locator(".foot", { hasText: "Department 2" }).waitFor();
    await settle(page);
    assert.equal(await focused(page), "Choose another");

    await page.show("/en/places");
    await page.locator(".chosen").waitFor();
    assert.equal(await page.evaluate(() => document.activeElement.tagName), "BODY", "the focus moves only after a choice");
  });
});

test("a merged village leads to its town, and namesakes without details differ", async () => {
  const namesake = (territory, kindergartens) => ({ territory, name: "Бірлік", closed: false, kindergartens });
  await visit("/en/apply", country({ [searchFor("Бірлік")]: matches(namesake(8, []), namesake(9, ["Балапан"])) }), async (page) => {
    await page.fill("#town", "Бірлік");
    await status(page, "We found 2.");
    assert.match(await page.innerText(".matches"), /Бірлік \(№\s8\)[^]*Бірлік \(№\s9\)[^]*Балапан/);
    await page.fill("#town", "Жабық");
    const styleOf = (locator, name) => locator.evaluate((element, property) => getComputedStyle(element)[property], name);
    assert.equal(await styleOf(page.getByText("New applications are not accepted here."), "fontWeight"), "700");
    assert.equal(await styleOf(page.locator(".matches b"), "fontSize"), await styleOf(page.locator("body"), "fontSize"));
    assert.equal(await page.locator(".matches button").count(), 0);
    await page.fill("#town", "Жоқ");
    await status(page, "Nothing was found.");
    await page.fill("#town", "Ескі");
    await page.getByRole("button", { name: "Applications are taken here: Ақсу, Сайрам" }).click();
    await page.locator(".chosen", { hasText: "Ақсу" }).waitFor();
    await page.locator(".foot", { hasText: "Department 3" }).waitFor();
  });
});

test("a late response is ignored, and a failed search can be repeated", async () => {
  let arrive;
  const arrived = new Promise((resolve) => (arrive = resolve));
  const answers = country({ [searchFor("А")]: () => new Promise(arrive), [searchFor("Ескі")]: busy });
  await visit("/en/apply", answers, async (page, context) => {
    await page.fill("#town", "А");
    const respond = await arrived;
    await status(page, "Searching");
    await page.fill("#town", "Ақсу");
    await status(page, "We found 2.");
    const late = page.waitForEvent("requestfinished", (request) => decodeURI(request.url()).endsWith(searchFor("А")));
    respond(matches({ territory: 9, name: "Late", closed: false }));
    await late;
    await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(() => requestAnimationFrame(resolve))));
    assert.doesNotMatch(await page.innerText(".town-search"), /Late|Searching/);

    await page.fill("#town", "Ескі");
    await status(page, "Too busy.");
    assert.equal(await page.locator(".matches li").count(), 0);
    delete answers[searchFor("Ескі")];
    await page.getByRole("button", { name: "Try again" }).click();
    await status(page, "We found 1.");

    await context.setOffline(true);
    await page.fill("#town", "Көл 77");
    await page.getByRole("button", { name: "Try again" }).waitFor();
    await context.setOffline(false);
    await status(page, "We found 11.");
  });
});

test("the help and the rules say when the chosen town could not be loaded", async () => {
  for (const path of ["/en/help", "/en/how"]) {
    const answers = country({ "territories/3": busy });
    await visit(path, answers, async (page) => {
      await page.fill("#town", "Ақсу");
      await page.getByRole("button", { name: "Сайрам" }).click();
      await settle(page);
      assert.match(await page.innerText(".band"), /Too busy\./, path);
      delete answers["territories/3"];
      await page.getByRole("button", { name: "Try again" }).click();
      await page.locator(".foot", { hasText: "Department 3" }).waitFor();
      assert.equal(await page.getByRole("alert").count(), 0, path);
    });
  }
});

test("copies make room for a code, and the lists of an earlier release are removed", async () => {
  await visit(BLANK, country(), async (page) => {
    const fill = (prefix) =>
      page.evaluate((name) => {
        for (let size = 2 ** 22, i = 0; size >= 1; i++) {
          try {
            localStorage.setItem(name + i, "0".repeat(size));
          } catch {
            size /= 2;
          }
        }
      }, prefix);
    const names = async () => (await page.evaluate(() => Object.keys(localStorage))).join();
    await page.evaluate(() => localStorage.setItem("kezek.towns.kk", "{}"));
    await page.show("/en/how");
    assert.doesNotMatch(await names(), /towns\./);
    await fill("kezek.seen.filler");
    await page.show(`/en/n/${NUMBER}#c=${CODE}`);
    await page.waitForFunction((code) => localStorage.getItem("kezek.children")?.includes(code), CODE);
    assert.doesNotMatch(await names(), /filler/);
  });
});
