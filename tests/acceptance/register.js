// SPDX-License-Identifier: Apache-2.0
/* An administrator imports a register with children who have places, and corrects it from later files, on a real town. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { answerAboutPlaces, makeIin } from "../client/portal/registers.js";
import { appoint, ask, goTo, onPhone, town } from "./story.js";

const HEADINGS = ["№", "Ф.И.О. ребёнка", "ИИН", "Дата рождения", "Дата подачи заявления", "Льгота", "Группа", "Статус", "Детский сад"];
const [APPLIED, PRIVILEGE, GROUP, STATUS, KINDERGARTEN] = [4, 5, 6, 7, 8];
const NAMES = ["Айша", "Жәнібек", "Ұлпан", "Іңкәр", "Нұрлан", "Қасым"];
const IINS = Array.from({ length: 40 }, (_, i) => makeIin(2022, i)).filter(Boolean);

const read = (folder, language) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}/${language}.json`, import.meta.url)));
const wordsOf = (language) => ({ ...read("register", language), ...read("importing", language), ...read("site", language) });
const words = wordsOf("en");
/** The part of a sentence before its first placeholder. */
const start = (sentence) => sentence.split("{")[0].trim();
const press = (page, sentence) => page.getByRole("button", { name: start(sentence) }).last().click();
const sees = (page, sentence) => page.getByText(start(sentence)).first().waitFor();

/** Child N, which has applied on the Nth of March unless CHANGES, by column, say otherwise. */
const child = (n, changes = {}) =>
  Object.assign([String(n), `Мысалова ${NAMES[n % 6]}`, IINS[n], "01.02.2022", `${String(n).padStart(2, "0")}.03.2023`, "", "обычная", "", ""], changes);
const placed = (n, kindergarten) => child(n, { [STATUS]: "зачислен", [KINDERGARTEN]: kindergarten });

async function compare(page, rows, language = "en") {
  await page.evaluate(() => localStorage.removeItem("kezek.register")); // The page then asks the same about each file.
  await goTo(page, `/${language}/staff/register`);
  const text = [HEADINGS, ...rows].map((row) => row.join(";")).join("\r\n");
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer: Buffer.from(`\ufeff${text}`) });
  await answerAboutPlaces(page);
  await press(page, wordsOf(language).register.compare);
  await page.getByText(start(wordsOf(language).register.compare_how)).waitFor({ state: "detached" });
}

async function correct(page) {
  await press(page, words.corrections.correct);
  await press(page, words.corrections.yes);
  await sees(page, words.register.done);
}

/** Returns the accepted entries that ACT causes, and checks that none is refused. */
async function entriesOf(act) {
  const first = (await town.index()) + 1;
  await act();
  const entries = await town.entries(first);
  assert.deepEqual(entries.filter(({ result }) => result !== "ok"), []);
  return entries;
}

const typesOf = (entries) => entries.map(({ type }) => type).sort();

/** With KEZEK_PICTURES, saves the comparison of ROWS in each language. */
async function photograph(page, name, rows) {
  for (const [language, width] of process.env.KEZEK_PICTURES ? [["kk", 360], ["ru", 1100], ["en", 1100]] : []) {
    await page.setViewportSize({ width, height: 800 });
    await compare(page, rows, language);
    await page.locator("#places").waitFor();
    await page.screenshot({ path: `${process.env.KEZEK_PICTURES}/${name}-${language}.png`, fullPage: true });
  }
  await page.setViewportSize({ width: 360, height: 640 });
}

async function checkLook(page) {
  assert.deepEqual(await findBarriers(page), []);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
}

const FIRST = [...[1, 2, 3, 4, 5, 6, 7].map((n) => child(n)), placed(8, "д/с №2"), placed(9, "Солнышко"), placed(10, "")];

/** Returns the application numbers of FIRST. */
async function importWithInterruption(page) {
  await photograph(page, "places", FIRST);
  await compare(page, FIRST);
  await page.getByRole("button", { name: "Bring in: 8" }).waitFor();
  await checkLook(page);
  await page.selectOption("#place-0", "1");
  await page.selectOption("#place-1", "3");

  // The browser is closed after the applications were sent, and before any place is recorded.
  let lost = 0;
  let interrupt = () => {};
  const interrupted = new Promise((resolve) => (interrupt = resolve));
  await page.route("**/attend", () => ++lost === 3 && interrupt());
  const entries = await entriesOf(async () => {
    await page.getByRole("button", { name: "Bring in: 10" }).click();
    await interrupted;
    await compare(page, FIRST);
    await page.unroute("**/attend");
    await sees(page, words.ledger.unfinished);
    const { queues } = (await ask("territories/1/queues")).body;
    assert.ok(queues.every(({ count }) => count <= 7), "no child with a place waits");
    assert.equal(await page.getByRole("button", { name: words.register.close }).count(), 0);
    await press(page, words.register.bring);
    await sees(page, words.ledger.same);
  });
  const applications = entries.filter(({ type }) => type === "application").sort((a, b) => a.applied_at - b.applied_at).map(({ index }) => index);
  const places = Object.fromEntries(entries.filter(({ type }) => type === "attend").map(({ application, kindergarten }) => [application, kindergarten]));
  assert.deepEqual(applications.map((number) => places[number] ?? 0), [0, 0, 0, 0, 0, 0, 0, 2, 1, 3]);
  return applications;
}

async function checkLetters(page) {
  await page.evaluate(() => void (window.print = () => {}));
  await page.fill("#site", "kezek.example.kz");
  await press(page, words.site.use);
  await press(page, words.register.print);
  await page.locator(".letter").first().waitFor({ state: "attached" });
  const letters = await page.locator(".letter").allTextContents();
  assert.deepEqual(letters.map((text) => text.includes(wordsOf("ru").attending_letter.title)), FIRST.map((row) => row[STATUS] !== ""));
  assert.ok(letters.every((text) => text.includes("kezek.example.kz") && !text.includes("127.0.0.1")));
  if (!process.env.KEZEK_PICTURES) return;
  await page.setViewportSize({ width: 794, height: 1123 });
  await page.emulateMedia({ media: "print" });
  await page.locator(".letter").last().screenshot({ path: `${process.env.KEZEK_PICTURES}/letter.png` });
  await page.emulateMedia({ media: null });
}

const SECOND = [
  child(1, { [APPLIED]: "01.02.2023", [PRIVILEGE]: "многодетная" }),
  child(2, { [GROUP]: "коррекционная" }),
  placed(3, "№ 1"),
  child(4, { [STATUS]: "выбыл" }),
  child(5),
  child(6),
  placed(8, "д/с №3"),
  child(9),
  placed(10, ""),
];

test("a register with places is imported across an interruption, corrected, restored, corrected again, and added to", () =>
  onPhone(async (page) => {
    await appoint(page, 13, "--role", "administrator");
    const numbers = await importWithInterruption(page);
    await checkLetters(page);

    await town.write("reclassify", numbers[4], "out_of_turn", "--evidence", "5b".repeat(16));
    await town.write("withdraw", numbers[5]);
    await photograph(page, "corrections", SECOND);
    const correctBy = (rows) =>
      entriesOf(async () => {
        await compare(page, rows);
        assert.equal(await page.isChecked("#all-returns"), false, "no child returns by default");
        await page.check("#all-returns");
        await correct(page);
      });
    const expected = ["attend", "attend", "correct", "leave", "reclassify", "redate", "reinstate", "withdraw"];
    const corrected = await correctBy(SECOND);
    assert.deepEqual(typesOf(corrected), expected);
    assert.ok(corrected.every(({ application }) => !numbers.slice(4, 7).includes(application)), "a clerk's changes and a missing child stay");
    for (const id of [`category-${numbers[4]}`, `returns-${numbers[5]}`, `missing-${numbers[6]}`]) assert.equal(await page.isChecked(`#${id}`), false);
    await checkLook(page);
    assert.equal(await page.getByText(start(words.register.elsewhere)).count(), 0, "the code follows a corrected kind");

    assert.deepEqual(typesOf(await correctBy(FIRST)), ["attend", "attend", "correct", "leave", "reclassify", "redate", "reinstate", "reinstate"]);
    assert.deepEqual(typesOf(await correctBy(SECOND)), expected);

    // A correction is refused if somebody has changed the application since the comparison.
    await page.check(`#category-${numbers[4]}`);
    await town.write("reclassify", numbers[4], "first_priority", "--evidence", "5b".repeat(16));
    assert.deepEqual(await entriesOf(() => correct(page)), []);
    await sees(page, words.ledger.changed);

    await press(page, words.register.close);
    await press(page, words.register.close_yes);
    await page.getByText("the register is closed").waitFor();
    const added = await entriesOf(async () => {
      await compare(page, [child(11), placed(12, "2")]);
      await press(page, words.register.bring);
      await press(page, words.ledger.closed_yes);
      await sees(page, words.register.done);
    });
    assert.deepEqual(typesOf(added), ["application", "application", "attend", "redate", "redate", "rest"]);
  }));
