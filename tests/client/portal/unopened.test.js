// SPDX-License-Identifier: Apache-2.0
/* Territories that were imported, and that their departments have not opened yet. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, findBarriers, reload, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { actor, goTo, IIN, office, work } from "./office.js";
import { CODE, NUMBER, town } from "./town.js";

const [CITY] = town().territories.territories;
const AREA = { type: "village", okrug: "Birch okrug", district: "Lake district", region: "Hill region" };
const DEPARTMENT = { department: "Lake department", phone: "00-00-01" };
const NOT_YET = /does not accept applications here yet/;
const CHIEF = [actor("administrator", { territory: 0 })];

const unopened = (territory, more) => ({ ...CITY, territory, name: `Village ${territory}.`, contacts: { ...AREA, closed: { unopened: true }, ...more } });
const VILLAGES = Array.from({ length: 30 }, (_, i) => unopened(i + 2));
const having = (...territories) => ({ territories: { index: 1, territories } });
const buttonOf = (page, name) => page.getByRole("button", { name });

async function search(page, text) {
  await page.fill("#town", text);
  await page.keyboard.press("Enter");
  await page.locator(".matches li").first().waitFor();
}

test("the form does not assume the only open town, and stops at an unopened one even if its details cannot be read", () => {
  const busy = { status: 503, headers: { "Cache-Control": "no-store" }, body: { type: "busy", title: "Too busy.", status: 503 } };
  return visit("/en/apply", town({ ...having(CITY, ...VILLAGES), "territories/2": busy }), async (page) => {
    assert.equal(await page.locator("#iin").count(), 0);
    await search(page, "Village 2.");
    await buttonOf(page, "Village, Birch okrug, Lake district, Hill region").click();
    await settle(page);
    assert.match(await page.innerText("form"), /department of your district or city/);
    assert.equal(await buttonOf(page, "Continue").count(), 0);
    assert.deepEqual(await findBarriers(page), []);
  });
});

test("an only town that is unopened shows its department instead of the questions", () =>
  visit("/en/apply", town(having(unopened(1, DEPARTMENT))), async (page) => {
    assert.equal(await page.locator("#iin").count(), 0);
    await page.click("#town label");
    await page.locator("form", { hasText: DEPARTMENT.phone }).waitFor();
    await page.locator("form").evaluate((form) => form.requestSubmit());
    await settle(page);
    assert.equal(await page.locator("#iin").count(), 0);
  }));

test("an approximate match is announced with its former name, and is not chosen", () => {
  const territories = [{ territory: 1, name: "Newton", former_name: "Oldton", closed: false }];
  const found = { index: 1, total: 31, open: 1, unopened: 30, approximate: true, count: 1, next: null, territories };
  return visit("/en/apply", town({ ...having(CITY, ...VILLAGES), "territories/search?text=Oldtn&first=1": found }), async (page) => {
    await search(page, "Oldtn");
    assert.match(await page.innerText(".town-search"), /Similar names[^]*Former name: Oldton/);
  });
});

test("no page promises a list in an unopened town, and an imported child has its position and receipt", () =>
  visit(BLANK, town({ ...having(unopened(1)), first: { ...town().first, territory: unopened(1) } }), async (page) => {
    for (const path of ["/", "/places/1", "/town/1", "/help", "/how"]) {
      await page.show(`/en${path}`);
      assert.match(await page.innerText(".band"), NOT_YET, path);
      assert.equal(await page.locator(".band :is(.next-hour, .hours, .filled)").count(), 0, path);
      assert.doesNotMatch(await page.innerText("main"), /apply from home/, path);
    }
    await page.show(`/en/n/${NUMBER}#c=${CODE}`);
    await page.locator(".place").first().waitFor();
    assert.equal(await page.locator(".next-hour").count(), 0);
    await page.show(`/en/receipt/${NUMBER}`);
    assert.match(await page.innerText(".slip"), /Lake district/);
    await page.show("/en/");
    assert.doesNotMatch(await page.innerText(".band"), /To apply/);
  }));

test("a list of towns that an earlier release kept still leads to the questions", () => {
  const path = "territories/search?text=";
  const value = { index: 1, total: 1, open: 1, count: 1, next: null, territories: [{ territory: 1, name: CITY.name, closed: false }] };
  const answers = town({ [path]: { status: 503, body: { type: "busy", title: "Too busy.", status: 503 } } });
  return visit("/en/apply", answers, async (page) => assert.equal(await page.locator("#iin").count(), 1), { remembers: { "kezek.seen.territories.en": { path, value } } });
});

test("opening needs both the contacts and a kindergarten", () => {
  const answers = office(CHIEF, { ...having(unopened(1)), max_age: 0 });
  return work("/en/staff/open", answers, async (page) => {
    const count = () => buttonOf(page, "Open for applications").count();
    assert.equal(await count(), 0);
    Object.assign(answers, having(unopened(1, DEPARTMENT)));
    await reload(page);
    assert.equal(await count(), 1);
    answers["territories/1/invitations"].kindergartens = [];
    await reload(page);
    assert.equal(await count(), 0);
  });
});

test("an unopened town is no destination of a move, and the desk enters no undated application there", () => {
  const answers = office(CHIEF, having(CITY, ...VILLAGES));
  answers["applications/search"].applications = [];
  return work("/en/staff/move?territory=2", answers, async (page) => {
    await page.locator("#into").waitFor();
    assert.deepEqual(await page.locator("#into option").allInnerTexts(), ["", CITY.name]);
    assert.equal(await buttonOf(page, "Take applications again").count(), 0);

    await goTo(page, "/en/staff/desk");
    await page.fill("#find", IIN);
    await page.keyboard.press("Enter");
    await page.click("section.screen > .button");
    await search(page, "Village 2.");
    await page.click(".matches button");
    await page.click("form.edged .filled");
    assert.match(await page.innerText(".summary"), /not open for applications yet/);
  });
});

test("a city that is its own district is called a city once", () =>
  visit("/en/apply", town(having(unopened(1, { type: "city", okrug: undefined, district: "Lake city" }), ...VILLAGES)), async (page) => {
    await search(page, "Village 1.");
    assert.equal((await page.locator(".matches small").first().innerText()).trim(), "Lake city, Hill region");
  }));

test("the choice of wishes does not complete the task of checking the settings", () => {
  const settings = { ...CITY.settings, register_closed: false, by_wishes: true, halted: false, transfers: false, protect_deadlines: true };
  return work("/en/staff", office(CHIEF, having({ ...unopened(1), settings })), async (page) => {
    assert.match(await page.locator("#tasks li", { hasText: "Check the settings" }).innerText(), /Default values/);
  });
});
