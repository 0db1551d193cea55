// SPDX-License-Identifier: Apache-2.0
/* A family says which kindergartens it wants, and gets one. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { FAMILY, findBarriers, reload, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import { CODE, family, NUMBER, town, waiting } from "./town.js";

const STARS = { "kezek.stars.1.2022.ordinary": [1] };

/** The names in the family's list. They come with an answer of their own. */
async function namesOn(page) {
  await settle(page);
  return page.locator(".wanted b").allInnerTexts();
}

/** A town whose nodes take wishes; `told` has the lists that came, each with its key. */
function wishingTown({ byWishes = true, ...changed } = {}) {
  const answers = town({ max_age: 0 });
  const [place] = answers.territories.territories;
  const own = { ...waiting, family: { ...family, wishes: [] }, ...changed };
  const told = [];
  const territory = { ...place, settings: { ...place.settings, by_wishes: byWishes } };
  answers.first = { ...answers.first, territory };
  answers.territories = { ...answers.territories, territories: [territory] };
  answers[`applications/${NUMBER}`] = () => ({ status: 200, body: own });
  answers[`applications/${NUMBER}/wish`] = ({ body, headers }) => {
    assert.equal(headers.authorization, `Receipt ${CODE}`);
    told.push({ ...JSON.parse(body), key: headers["idempotency-key"] });
    if (told[told.length - 1].seen.wishes.join() !== own.family.wishes.join()) {
      return { status: 412, body: { type: "changed", title: "?", status: 412, now: own } };
    }
    if (answers.isAway) return { status: 503, body: { type: "busy", title: "?", status: 503 }, headers: { "Retry-After": "1" } };
    own.family = { ...own.family, wishes: told[told.length - 1].kindergartens };
    own.index++;
    return { application: NUMBER, state: "waiting", position: 42, index: own.index };
  };
  return { answers, own, told };
}

test("a family sends its stars as wishes, in its own order, gets a place, and does not want it", async () => {
  const { answers, own, told } = wishingTown();
  answers[`applications/${NUMBER}/decline`] = () => {
    Object.assign(own, { state: "waiting", sentence: "waiting", position: 42, index: own.index + 1 });
    own.family = { ...family, wishes: own.family.wishes.slice(1) };
    return { application: NUMBER, state: "waiting", position: 42, index: own.index };
  };
  const act = async (page) => {
    await page.getByText("Бұл тізім әлі жіберілген жоқ.").waitFor();
    assert.deepEqual(await namesOn(page), ["Балапан"]); // The star of an earlier visit.
    await page.getByRole("button", { name: "Балабақша қосу" }).click();
    await page.getByRole("button", { name: "Айгөлек" }).click();
    await page.getByRole("button", { name: "Күншуақ" }).click();
    await page.getByRole("button", { name: "Тізімді тексеру" }).click();
    await page.getByRole("button", { name: "Жоғары жылжыту: Күншуақ" }).press("Enter");
    assert.deepEqual(await namesOn(page), ["Балапан", "Күншуақ", "Айгөлек"]);

    const [first, , third] = await page.locator(".grip").all();
    await third.hover();
    await page.mouse.down();
    await first.hover({ position: { x: 5, y: 5 } });
    await page.mouse.up();
    assert.deepEqual(await namesOn(page), ["Айгөлек", "Балапан", "Күншуақ"]);
    assert.deepEqual(await findBarriers(page), []);

    // Without an answer it is sent again, by whatever page is open, and written once.
    answers.isAway = true;
    await page.getByRole("button", { name: "Тізімді жіберу" }).click();
    await page.getByText("Жауап әлі жоқ").first().waitFor();
    answers.isAway = false;
    await reload(page);
    await page.getByText("Тізіміңіз қабылданды.").waitFor();
    assert.deepEqual(new Set(told.map(({ key }) => key)).size, 1);
    assert.deepEqual(told[0].kindergartens, [3, 1, 2]);

    const place = { kindergarten: 3, referral: 5, last_day: "2026-12-02", by_grant: true };
    Object.assign(own, { state: "referred", sentence: "referred", position: 0, ahead: null, index: own.index + 1 });
    own.family = { ...own.family, ...place };
    await reload(page);
    await page.locator(".where").getByText("Бәйтерек көшесі, 3").waitFor();
    await openView(page, "place");
    await page.getByRole("button", { name: "Бұл орын бізге керек емес" }).click();
    await page.getByText("Тізіміңізден шығады: Айгөлек.").waitFor();
    await page.getByText("болып саналады: 1/3").waitFor();
    await page.getByRole("button", { name: "Жолдаманы қайтару" }).click();
    await page.locator(".place .number").waitFor();
    assert.equal(await page.locator(".countdown, .next-hour").count(), 0); // Nobody has to be quick.
    await openView(page, "wishes");
    await page.getByText("Тізіміңіз қабылданды.").waitFor();
    assert.deepEqual(await namesOn(page), ["Балапан", "Күншуақ"]);
  };
  await visit(`/kk/n/${NUMBER}#wishes`, answers, act, { remembers: { ...FAMILY, ...STARS } });
});

test("a list that another phone sent is not overwritten, and what was chosen here is offered again", async () => {
  const { answers, own, told } = wishingTown({ byWishes: false });
  own.family.wishes = [1];
  await visit(`/en/n/${NUMBER}#wishes`, answers, async (page) => {
    const choose = async () => {
      await page.getByRole("button", { name: "Add a kindergarten" }).click();
      await page.getByRole("button", { name: "Күншуақ" }).click();
      await page.getByRole("button", { name: "Check the list" }).click();
      await page.getByText("This list has not been sent yet.").waitFor();
    };
    const changed = page.getByRole("alert").getByText("The list was changed meanwhile");
    await choose();
    own.family = { ...own.family, wishes: [1, 3] };
    await page.getByRole("button", { name: "Send the list" }).click();
    await changed.waitFor();
    assert.deepEqual(own.family.wishes, [1, 3]);
    assert.deepEqual(await namesOn(page), ["Балапан", "Айгөлек"]);
    assert.equal(await page.getByText("We have your list.").count(), 0);
    assert.deepEqual(await findBarriers(page), []);

    await reload(page);
    await page.getByRole("button", { name: "Add my choice" }).click();
    assert.deepEqual(await namesOn(page), ["Балапан", "Күншуақ", "Айгөлек"]);
    await page.getByRole("button", { name: "Send the list" }).click();
    await page.getByText("We have your list.").waitFor();
    assert.deepEqual(told[1].kindergartens, [1, 2, 3]);

    own.family = { ...own.family, wishes: [3] }; // What was sent is no choice that was lost.
    await reload(page);
    await page.getByText("We have your list.").waitFor();
    assert.deepEqual(await namesOn(page), ["Айгөлек"]);
    assert.equal(await changed.count(), 0);
  }, { remembers: FAMILY });
});

test("a list that another phone sent takes the place of what was not sent here, unless the family wants both", async () => {
  const { answers, own } = wishingTown({ byWishes: false });
  await visit("/en/places/1", answers, async (page) => {
    await page.getByRole("button", { name: "Star: Күншуақ" }).click();
    await page.getByText("This list has not been sent yet.").waitFor();
    own.family = { ...own.family, wishes: [3] };
    await page.show(`/en/n/${NUMBER}#wishes`);
    await page.getByText("it would be: Күншуақ, Айгөлек.").waitFor();
    await page.getByRole("button", { name: "Keep the new list" }).click();
    await page.getByText("We have your list.").waitFor();
    assert.deepEqual(await namesOn(page), ["Айгөлек"]);
  }, { remembers: FAMILY });
});

test("kindergartens with a group for the child come first, with their demand, and one without a group can be chosen", async () => {
  const { answers, told } = wishingTown();
  const kindergartens = [
    { kindergarten: 1, group: "unknown", families: { from: 0, to: 9 } },
    { kindergarten: 2, group: "yes", families: { from: 25, to: null } },
    { kindergarten: 3, group: "no", families: { from: 10, to: 24 } },
  ];
  const path = "territories/1/demand?birth_year=2022&kind=ordinary";
  answers[path] = { territory: 1, birth_year: 2022, kind: "ordinary", as_of: "2026-11-23", kindergartens };
  await visit(`/en/n/${NUMBER}#wishes`, answers, async (page) => {
    const offered = async () => {
      await page.locator(".picker").waitFor();
      await settle(page);
      const rows = await page.locator("#wishes .rows .way").allInnerTexts();
      return rows.map((row) => row.replace(/\n.*көшесі.*/, "").replace(/\s+/g, " ").trim());
    };
    assert.deepEqual(await offered(), [
      "Күншуақ It has a group for the child. Demand: about 25 families or more.",
      "Балапан Demand is low: up to about 10 families.",
      "Айгөлек It has no group for the child at present. Demand is moderate: about 10 to 25 families.",
    ]);
    await page.getByRole("button", { name: "Айгөлек" }).click();
    await page.getByRole("button", { name: "Check the list" }).click();
    await page.locator(".wanted").getByText("You can keep it on the list.").waitFor();
    await page.getByRole("button", { name: "Send the list" }).click();
    await page.getByText("We have your list.").waitFor();
    assert.deepEqual(told[0].kindergartens, [3]);

    answers[path] = { status: 503, body: { type: "busy", title: "?", status: 503 } };
    await reload(page);
    await page.getByRole("button", { name: "Add a kindergarten" }).click();
    assert.deepEqual(await offered(), ["1 First choice: Айгөлек", "Балапан", "Күншуақ"]);
    await page.getByText("could not be loaded. You can still choose.").waitFor();
  }, { remembers: FAMILY });
});
