// SPDX-License-Identifier: Apache-2.0
/* The staff pages on a cluster with many territories, devices and kindergartens. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { findBarriers } from "./browser.js";
import { settle } from "./chromium.js";
import { actor, goTo, IIN, listing, office, OTHER_HASH, work } from "./office.js";
import { town } from "./town.js";

const range = (count) => Array.from({ length: count }, (_, i) => i + 1);
const [CITY] = town().territories.territories;
const NAMESAKES = { 290: "Sairam", 291: "Esil" };
const territories = range(300).map((territory) => ({
  ...CITY,
  territory,
  name: territory in NAMESAKES ? "Aksu" : `Village ${territory}`,
  contacts: { district: NAMESAKES[territory] ?? "Other", region: "Zhetisu" },
}));
const kindergartens = range(1300).map((kindergarten) => ({ kindergarten, name: `№ ${kindergarten} «Айгөлек»`, open: true }));
const heads = range(12_000).map((number) => ({
  ...actor("kindergarten", { number: 100 + number, territory: 1 + (number % 300), kindergarten: number, key_hash: OTHER_HASH }),
  kindergarten_name: `Garden ${number}.`,
  territory_name: "Aksu",
  district: "Esil",
  region: "Zhetisu",
  since: "2026-03-11",
  last_entry: null,
}));
const chief = [actor("administrator", { territory: 0 })];

const country = (actors, more) =>
  office(actors, { territories: { index: 1, territories }, actors: listing(heads), "territories/291/kindergartens": { index: 1, territory: 291, kindergartens }, ...more });
const requestsOf = (page) => page.sent.map(({ path }) => path).filter((path) => path.startsWith("/api/"));

async function chooseEsil(page, id = "#town") {
  await page.fill(id, "Aksu");
  await page.locator(".matches button", { hasText: "Esil, Zhetisu" }).click();
}

test("12,000 devices take one request for each page or search", () =>
  work("/en/staff/allow", country(chief), async (page) => {
    const rows = page.locator(".entry");
    await page.getByText("Registered devices: 12,000").waitFor();
    assert.equal(await rows.count(), 25);
    assert.match(await rows.first().innerText(), /Garden 1\.\s+Aksu, Esil, Zhetisu/);
    assert.ok(requestsOf(page).length <= 6, requestsOf(page).join());
    assert.deepEqual(await findBarriers(page), []);

    await settle(page);
    const before = requestsOf(page).length;
    await page.getByRole("button", { name: "Next page" }).click();
    await page.getByText("Garden 50.").waitFor();
    await page.fill("#devices-search", " Garden\t11999 ");
    await page.getByText("Garden 11999.").waitFor();
    assert.deepEqual(requestsOf(page).slice(before), ["/api/v1/actors?first=26&merge_sections=true&limit=25", "/api/v1/actors?text=Garden%2011999&first=1&merge_sections=true&limit=25"]);
  }));

test("a failed search for devices shows no rows of the previous search, and a failed refresh keeps the rows", () => {
  const answers = country(chief);
  const busy = { status: 503, headers: { "Cache-Control": "no-store" }, body: { type: "busy", title: "Too busy.", status: 503 } };
  return work("/en/staff/allow", answers, async (page) => {
    await page.getByText("Garden 25.").waitFor();
    answers.actors = busy;
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await page.locator("#devices").getByText("Too busy.").waitFor();
    assert.equal(await page.locator("#devices .entry").count(), 25);

    answers.actors = listing(heads);
    await page.locator("#devices").getByRole("button", { name: "Try again" }).click();
    await page.locator("#devices").getByText("Too busy.").waitFor({ state: "detached" });
    answers.actors = busy;
    await page.fill("#devices-search", "Garden 11999");
    await page.locator("#devices").getByText("Too busy.").waitFor();
    assert.doesNotMatch(await page.innerText("#devices"), /Garden 1\.|25|Next page/);

    answers.actors = listing(heads);
    await page.locator("#devices").getByRole("button", { name: "Try again" }).click();
    await page.getByText("Garden 11999.").waitFor();
  });
});

test("the devices of two territories with the same names show the territories' numbers", () => {
  const twins = [10, 11].map((territory, i) => ({ ...heads[i], territory, territory_ambiguous: true }));
  return work("/en/staff/allow", country(chief, { actors: listing(twins) }), async (page) => {
    await page.getByText("Garden 2.").waitFor();
    assert.match((await page.locator(".entry").allInnerTexts()).join(), /Aksu \(№\s10\), Esil[^]*Aksu \(№\s11\), Esil/);
  });
});

test("an administrator of two villages removes the last device of a page with the right actor, and sees the previous page", () => {
  const left = heads.slice(0, 26);
  let author;
  const actors = ({ body, url }) => {
    if (!body) return listing(left)({ url });
    author = Buffer.from(JSON.parse(body).record, "base64").readUInt32LE(28);
    return actor("none", { number: left.pop().number });
  };
  const both = [actor("administrator"), actor("administrator", { number: 77, territory: left.at(-1).territory })];
  return work("/en/staff/allow", country(both, { actors }), async (page) => {
    await page.getByRole("button", { name: "Next page" }).click();
    await page.locator("li", { hasText: "Garden 26." }).getByRole("button").click();
    await page.click(".opened button");
    await page.getByText("Garden 25.").waitFor();
    assert.equal(author, 77);
  });
});

test("the administrator of one territory is offered to remove only its clerks and heads", () => {
  const own = actor("administrator");
  const others = ["administrator", "portal", "clerk", "kindergarten"].map((role, i) => ({ ...heads[i], role, territory: own.territory }));
  const devices = [{ ...own, since: "2026-03-11", last_entry: null }, ...others];
  return work("/en/staff/allow", country([own], { actors: listing(devices) }), async (page) => {
    await page.getByText("Registered devices: 5").waitFor();
    const offered = await page.locator("#devices .entry").evaluateAll((rows) => rows.map((row) => !!row.querySelector("button")));
    assert.deepEqual(offered, [false, false, false, true, true]);
  });
});

test("an administrator of the country reaches one of two namesakes, and no page loads all territories", () =>
  work("/en/staff/settings", country(chief, { "applications/search": { child: "00".repeat(16), applications: [] } }), async (page) => {
    await chooseEsil(page);
    await page.locator(".band p.quiet", { hasText: /^Aksu$/ }).waitFor();
    assert.match(page.url(), /territory=291$/);

    await goTo(page, "/en/staff/desk");
    await page.fill("#find", IIN);
    await page.keyboard.press("Enter");
    await page.locator("section.screen > .button").click();
    await chooseEsil(page);
    await page.locator("form.card .chosen", { hasText: "Esil" }).waitFor();

    for (const path of ["", "/move", "/settings?territory=999"]) {
      await goTo(page, `/en/staff${path}`);
      assert.ok((await page.locator("option, button").count()) < 20, path);
    }
    await page.locator("input#town").waitFor();
    assert.deepEqual(requestsOf(page).filter((path) => /(territories|actors)$/.test(path)), []);
  }));

test("a clerk of two villages with one name chooses between them by district", () =>
  work("/en/staff/work", country([actor("clerk", { territory: 290 }), actor("clerk", { number: 42, territory: 291 })]), async (page) => {
    await page.locator("select#town").waitFor();
    assert.deepEqual(await page.locator("#town option").allInnerTexts(), ["", "Aksu, Sairam, Zhetisu", "Aksu, Esil, Zhetisu"]);
  }));

test("a new head finds a town, and then one of its 1,300 kindergartens", () =>
  work("/en/staff", country([]), async (page) => {
    await chooseEsil(page);
    await page.locator("#kindergarten-search").waitFor();
    assert.equal(await page.locator("#kindergarten option").count(), 51);
    await page.fill("#kindergarten-search", "айголек №1234");
    await page.selectOption("#kindergarten", "1234");
    await page.fill("#kindergarten-search", "no such name");
    await page.getByText("no such kindergarten").waitFor();
    assert.deepEqual(await findBarriers(page), []);
    await page.click("form .filled");
    await page.locator(".numbered").waitFor();
    const { territory, kindergarten } = await page.evaluate(() => JSON.parse(localStorage.getItem("kezek.wanted")));
    assert.deepEqual([territory, kindergarten], [291, 1234]);
  }));
