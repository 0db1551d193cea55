// SPDX-License-Identifier: Apache-2.0
/* An imported village refuses applications until its department has done the first day and opened it. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { makeIin, toCsv, withTitles } from "../client/portal/registers.js";
import { inspect, press, wordsOf } from "./department.js";
import { appoint, ask, goTo, onPhone, QUEUE, reloadUntil, settle, town, WORDS } from "./story.js";

const [VILLAGE, NAMESAKE] = [990000100, 990000101];
const { button, closure, first_day, opening, task_status } = WORDS.en;
const { kindergartens } = wordsOf("kindergartens");
const { move } = wordsOf("reorganising");
const { settings } = wordsOf("settings");
const IINS = [1, 2, 3, 4].map((serial) => makeIin(2022, serial)).filter(Boolean);
const NAMES = ["Мысалкөл", "Мысалкөл", "Үлгітау", ...Array.from({ length: 18 }, (_, i) => `Сынақ ${i}`)];
const detailsOf = (kato) => ({
  kato,
  type: "village",
  okrug: `${kato === VILLAGE ? "Қайың" : "Терек"} ауылдық округі`,
  district: "Көлді ауданы",
  region: "Қырат облысы",
  former_names: [kato === VILLAGE ? "Примерное" : "Пробное"],
});

const sees = (page, text) => page.getByText(text).first().waitFor();
const stored = async (territory) => JSON.parse(await town.kezek("details", "show", territory));
const save = (page) => page.click("form .filled");

async function choose(page, id) {
  await page.fill(id, "Мысалкөл");
  await page.getByRole("button", { name: "Қайың" }).click();
}

async function beRefused(family) {
  await goTo(family, "/en/apply");
  await choose(family, "#town");
  await sees(family, closure.any_department);
  const { status, body } = await ask("applications", { body: { ...QUEUE, territory: VILLAGE, iin: IINS[2], secret_hash: "ab".repeat(32) } });
  assert.deepEqual([status, body.type], [409, "territory_closed"]);
}

/** Loads a register of one child under TITLE, and returns whether the page warns that it is another town's. */
async function isWarned(page, title) {
  await goTo(page, "/en/staff/register");
  const rows = [[title], ...withTitles([[1, "Мысалова Аружан", IINS[1], "01.02.2022", "01.03.2023", "", "обычная"]])];
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer: Buffer.from(toCsv(rows)) });
  await page.getByRole("button", { name: wordsOf("register").register.compare.split("{")[0] }).last().click();
  await sees(page, "Bring in: 1");
  return page.getByText(wordsOf("importing").ledger.other_town.split("{")[0]).isVisible();
}

async function doFirstDay(page) {
  await goTo(page, "/en/staff");
  await choose(page, "#territory");
  await page.getByRole("link", { name: first_day.open }).click();
  await sees(page, opening.needs);
  await page.getByRole("link", { name: first_day.department }).click();
  await page.fill("#department", "Көлді ауданының білім бөлімі");
  await page.fill("#phone", "+7 700 000-00-01");
  await save(page);
  await press(page, kindergartens.add);
  await page.fill("#name", "Балапан");
  await save(page);
  await page.getByRole("button", { name: kindergartens.add }).waitFor();

  await goTo(page, "/en/staff");
  await page.locator("#way-status", { hasText: task_status.todo }).waitFor();
  await page.getByRole("link", { name: first_day.way }).click();
  await press(page, settings.keep_claims);
  await sees(page, settings.claims_kept);
  await goTo(page, "/en/staff");
  await page.locator("#way-status", { hasText: task_status.done }).waitFor();

  assert.equal(await isWarned(page, "Үлгітау ауылы"), true);
  assert.equal(await isWarned(page, "Үлітауы ауылы"), false, "a similar name is not another town");
  await page.getByRole("button", { name: "Bring in: 1" }).click();
  await sees(page, wordsOf("register").register.close_how);
  assert.deepEqual((await stored(VILLAGE)).closed, { unopened: true });
}

async function openWithStaleTab(page) {
  const stale = await page.context().newPage();
  await stale.goto(`${town.url}/en/staff/kindergartens#department`);
  await stale.fill("#former_names", "Примерное, Образцовое");
  await inspect(page, "open", "/staff/open");
  await press(page, opening.act);
  await sees(page, opening.is_open);
  await save(stale);
  await sees(stale, kindergartens.now_open);
  await save(stale);
  await sees(stale, kindergartens.department_saved);
  const details = await stored(VILLAGE);
  assert.deepEqual(details, { ...detailsOf(VILLAGE), department: details.department, phone: details.phone, claims_confirmed: true, former_names: ["Примерное", "Образцовое"] });
}

async function applyThere(family) {
  await family.reload();
  await settle(family);
  if (await family.isVisible("input#town")) await choose(family, "#town");
  await reloadUntil(family.getByRole("button", { name: button.continue }));
  await press(family, button.continue);
  await family.fill("#iin", IINS[2]);
  await press(family, button.continue);
  await family.locator("#kind").waitFor();
  await press(family, button.continue);
  assert.match(await family.innerText(".answers"), /Көлді ауданы/);
  await family.check("#consent");
  await press(family, button.send);
  await family.locator(".slip", { hasText: "Көлді ауданы" }).waitFor();
}

async function directNamesake(page) {
  await goTo(page, `/en/staff/move?territory=${NAMESAKE}`);
  await page.selectOption("#into", String(VILLAGE));
  for (const [act, next, closed] of [[move.direct, move.reset, { merged_into: VILLAGE }], [move.reset, move.direct, { unopened: true }]]) {
    await press(page, act);
    await press(page.locator(".notice"), act);
    await page.getByRole("button", { name: next }).waitFor();
    assert.deepEqual(await stored(NAMESAKE), { ...detailsOf(NAMESAKE), closed });
  }
}

test("an imported village takes applications only after its first day", async () => {
  for (const [i, name] of NAMES.entries()) {
    await town.write("territory", "set", VILLAGE + i, "--name", name, "--utc-offset-minutes", 300);
    await town.describe(VILLAGE + i, { ...detailsOf(VILLAGE + i), closed: { unopened: true } });
  }
  await onPhone((family) =>
    onPhone(async (page) => {
      await appoint(page, 500, "--role", "administrator", "--territory", 0);
      await beRefused(family);
      await goTo(page, "/en/staff/overview?area=country");
      await sees(page, wordsOf("overview").area.unopened);
      await doFirstDay(page);
      await openWithStaleTab(page);
      await applyThere(family);
      await directNamesake(page);
    }, { viewport: { width: 1366, height: 800 } }));
});
