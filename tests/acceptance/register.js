// SPDX-License-Identifier: Apache-2.0
/* An administrator imports a register with places and wishes, corrects it from later files, and undoes it, on a real town. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { answerAboutPlaces, makeIin } from "../client/portal/registers.js";
import { inspect } from "./department.js";
import { appoint, ask, fill, goTo, onPhone, pause, town } from "./story.js";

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

async function compare(page, rows) {
  await page.evaluate(() => localStorage.removeItem("kezek.register.answers.1")); // The page then asks the same about each file.
  await goTo(page, "/en/staff/register");
  const text = [HEADINGS, ...rows].map((row) => row.join(";")).join("\r\n");
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer: Buffer.from(`\ufeff${text}`) });
  await answerAboutPlaces(page);
  await press(page, words.register.compare);
  await page.locator("#place").waitFor();
}

const proceed = (page) => page.getByRole("button", { name: "Continue" }).click();

async function correct(page) {
  await press(page, words.corrections.correct);
  await press(page, words.corrections.yes);
  await page.getByText(words.corrections.recorded).waitFor({ state: "detached" });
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

const BATCH = "**/api/v1/batch";
const FORBIDDEN = { status: 403, retry_after: 0, body: { type: "not_allowed", title: "…" } };

/** Lets ACT handle each batch that has an entry of this TYPE. It gets the route and the batch's requests. */
const onBatch = (page, type, act) =>
  page.route(BATCH, (route) => {
    const { requests } = route.request().postDataJSON();
    return requests.some(({ path }) => path.endsWith(`/${type}`)) ? act(route, requests) : route.continue();
  });

/** Sends the REQUESTS of a batch for which IS_SENT holds, and returns a response in which the others are forbidden. */
async function sendOnly(requests, isSent) {
  const responses = [];
  for (const [i, { path, request, body }] of requests.entries()) {
    const options = { method: "POST", headers: { "Idempotency-Key": request }, body: JSON.stringify(body) };
    const response = isSent(path, i) && (await fetch(town.url + path, options));
    responses.push(response ? { status: response.status, retry_after: 0, body: await response.json() } : FORBIDDEN);
  }
  return { json: { responses } };
}

const typesOf = (entries) => entries.map(({ type }) => type).sort();

/** Returns the causes of the moves that the family sees in its history. */
const causesOf = async (number) => (await ask(`applications/${number}/changes?causes=3`)).body.days.flatMap(({ moves }) => moves.map(({ cause }) => cause));

async function checkLook(page) {
  assert.deepEqual(await findBarriers(page), []);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
}

const FIRST = [...[1, 2, 3, 4, 5, 6, 7].map((n) => child(n)), placed(8, "д/с №2"), placed(9, "Солнышко"), placed(10, "")];

/** Returns the application numbers of FIRST. */
async function importWithInterruption(page) {
  await compare(page, FIRST);
  await checkLook(page);
  await proceed(page);
  await page.getByRole("button", { name: "Bring in: 8 (Екібастұз)" }).waitFor();
  await page.getByText(fill(words.places.place_unanswered, { n: 2 })).waitFor();
  await checkLook(page);
  await press(page, "Back");
  await page.selectOption("#place-0", "1");
  await page.selectOption("#place-1", "3");
  await proceed(page);

  // The browser is closed after the applications were sent, and before any place is recorded.
  let interrupt = () => {};
  const interrupted = new Promise((resolve) => (interrupt = resolve));
  await onBatch(page, "attend", interrupt);
  const entries = await entriesOf(async () => {
    await page.getByRole("button", { name: "Bring in: 10" }).click();
    await interrupted;
    await compare(page, FIRST);
    await page.unroute(BATCH);
    await proceed(page);
    await sees(page, words.ledger.unfinished);
    const { queues } = (await ask("territories/1/queues")).body;
    assert.ok(queues.every(({ count }) => count <= 7), "no child with a place waits");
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
  const viewport = page.viewportSize();
  await page.setViewportSize({ width: 794, height: 1123 });
  await page.emulateMedia({ media: "print" });
  await page.locator(".letter").last().screenshot({ path: `${process.env.KEZEK_PICTURES}/letter.png` });
  await page.emulateMedia({ media: null });
  await page.setViewportSize(viewport);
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
    for (const number of numbers) assert.deepEqual(await causesOf(number), ["own_imported"]);
    await inspect(page, "imported-history", `/n/${numbers[4]}#why`, async (language) => {
      const { cause, position } = read(".", language);
      await page.locator(".moves li", { hasText: cause.own_imported }).getByText(`${position.title}: 5`).waitFor();
    });

    await town.write("reclassify", numbers[4], "out_of_turn", "--evidence", "5b".repeat(16));
    await town.write("withdraw", numbers[5]);
    const correctBy = (rows) =>
      entriesOf(async () => {
        await compare(page, rows);
        await proceed(page);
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
    await press(page, words.register.to_letters);
    await sees(page, words.register.letters_how);
    assert.equal(await page.getByText(start(words.register.no_codes)).count(), 0, "the code follows a corrected kind");

    assert.deepEqual(typesOf(await correctBy(FIRST)), ["attend", "attend", "correct", "leave", "reclassify", "redate", "reinstate", "reinstate"]);
    assert.deepEqual(typesOf(await correctBy(SECOND)), expected);

    // A correction is refused if somebody has changed the application since the comparison.
    await page.check(`#category-${numbers[4]}`);
    await town.write("reclassify", numbers[4], "first_priority", "--evidence", "5b".repeat(16));
    assert.deepEqual(await entriesOf(() => correct(page)), []);
    await sees(page, words.ledger.changed);

    // The gateway may answer a request without a signature from its cache, which is made to last here.
    const cached = (await ask("territories/1")).body;
    await page.route("**/territories/1", (route) => (route.request().headers().authorization ? route.continue() : route.fulfill({ json: cached })));
    await press(page, words.register.to_letters);
    await press(page, words.register.close);
    await press(page, words.register.close_yes);
    await page.getByText("the register is closed").waitFor();
    const added = await entriesOf(async () => {
      await compare(page, [child(11), placed(12, "2")]);
      await proceed(page);
      await press(page, words.register.bring);
      await press(page, words.ledger.closed_yes);
      await sees(page, words.register.done);
    });
    assert.deepEqual(typesOf(added), ["application", "application", "attend", "redate", "redate", "rest"]);
  }));

const [WRONG_TOWN, RIGHT_TOWN] = [2, 3];
const WISHES = ["№2, №1", "Балапан", "Солнышко, №2", "№1, Луна", "№1", "№2", "№1", "№2"];
const TITLED = [
  ["Текелі қаласы бойынша балабақша кезегі"],
  [...HEADINGS, "Желаемый д/с"],
  ...WISHES.map((wishes, i) => [...(i === 7 ? placed(8, "№ 2") : child(i + 1)), wishes]),
];

const fileOf = (name, text) => ({ name, mimeType: "text/csv", buffer: Buffer.from(text) });

async function openTitled(page, territory) {
  await goTo(page, `/en/staff/register?territory=${territory}`);
  await page.setInputFiles("#file", fileOf("register.csv", `\ufeff${TITLED.map((row) => row.join(";")).join("\r\n")}`));
  await sees(page, words.register.compare);
}

/** Leads to the step "Check and confirm" of a file whose questions are answered. */
async function checkTitled(page, territory) {
  await openTitled(page, territory);
  await press(page, words.register.compare);
  await proceed(page);
}

const listsOf = (entries) =>
  entries.filter(({ type }) => type === "wish").map(({ application, first, second }) => [application, ...[first, second].filter(Boolean)]);
const applicationsOf = (entries) => entries.filter(({ type }) => type === "application").sort((a, b) => a.applied_at - b.applied_at);

/** Returns the applications in the order of the file, and the saved list of codes. The first run stops after two lists. */
async function importWishes(page) {
  await openTitled(page, WRONG_TOWN);
  await answerAboutPlaces(page);
  await press(page, words.register.compare);
  await page.selectOption("#wish-0", "13");
  await page.selectOption("#wish-1", "0");
  await checkLook(page);
  await proceed(page);
  await page.getByText(fill(words.ledger.other_town, { other: "Текелі", town: "Үштөбе" })).waitFor();
  await checkLook(page);
  const entries = await entriesOf(async () => {
    await onBatch(page, "wish", async (route, requests) => route.fulfill(await sendOnly(requests, (_, i) => i < 2)));
    await press(page, "Bring in: 8 (Үштөбе)");
    await page.locator(".error[role=alert]").waitFor();
    await page.unroute(BATCH);
    await checkTitled(page, WRONG_TOWN);
    await press(page, "Bring in the lists: 5 (Үштөбе)");
    await sees(page, words.ledger.same);
  });
  const applications = applicationsOf(entries);
  assert.deepEqual(listsOf(entries), [[12, 11], [11], [13, 12], [11], [11], [12], [11]].map((list, i) => [applications[i].index, ...list]));
  const [list] = await Promise.all([page.waitForEvent("download"), press(page, words.register.save)]);
  return { applications, saved: readFileSync(await list.path(), "utf8") };
}

/** Another browser prints from the saved list, and offers to replace only the codes that are not in use. */
async function checkOtherBrowser(page, numbers, saved) {
  await goTo(page, `/en/staff/register?territory=${WRONG_TOWN}`);
  await page.setInputFiles("#file", fileOf("kezek-codes.csv", saved));
  await page.getByText(fill(words.register.void_codes, { town: "Үштөбе", n: 1 })).waitFor();
  await page.evaluate(() => void (window.print = () => {}));
  await press(page, "Print: 7");
  await page.locator(".letter").first().waitFor({ state: "attached" });
  assert.match(await page.locator(".letter").first().textContent(), new RegExp(`Жәнібек.*${numbers[0]}`));

  await openTitled(page, WRONG_TOWN);
  await answerAboutPlaces(page);
  await press(page, words.register.compare);
  await proceed(page);
  await press(page, words.register.to_letters);
  await page.getByText(words.register.lost_codes).click();
  const offered = await page.locator('input[id^="renew-"]:not(#renew-all)').evaluateAll((boxes) => boxes.map(({ id }) => Number(id.slice(6))));
  assert.deepEqual(offered, numbers.slice(2));
}

/** Undoes the import across a lost response and an interruption, while a clerk changes two children after the preview. A COLLEAGUE
 * is faster with the last child. */
async function undoImport(page, colleague, numbers) {
  async function preview(viewer, count) {
    await goTo(viewer, `/en/staff/register?territory=${WRONG_TOWN}`);
    await press(viewer, words.register.past);
    await press(viewer, words.undoing.undo);
    await viewer.getByRole("button", { name: fill(words.undoing.yes, { n: count, town: "Үштөбе" }) }).waitFor();
  }
  await preview(page, 6);
  assert.match(await page.innerText("details"), new RegExp(`${numbers[0]}\\s+${words.since.family}[^]*${numbers[1]}\\s+${words.since.department}`));
  await checkLook(page);
  const statuses = [];
  await onBatch(page, "withdraw", async (route, requests) => {
    if (statuses.length === 0) {
      await town.write("wish", numbers[2], 13);
      await town.write("twin", numbers[3], numbers[2], "--evidence", "5b".repeat(16));
    }
    const response = await sendOnly(requests, (path) => path.endsWith("/withdraw"));
    statuses.push(response.json.responses.map(({ status }) => status).sort());
    await (statuses.length === 1 ? route.abort() : route.fulfill(response));
  });
  await press(page, words.undoing.yes);
  await page.locator(".error[role=alert]").waitFor();
  assert.deepEqual(statuses, Array(2).fill([200, 200, 200, 403, 412, 412]));
  await page.unroute(BATCH);

  await preview(page, 1);
  let hold = () => {};
  const held = new Promise((resolve) => (hold = resolve));
  await onBatch(page, "leave", hold);
  await press(page, words.undoing.yes);
  const route = await held;
  assert.equal(await page.getByRole("button", { name: "Back" }).count(), 0);
  await preview(colleague, 1);
  await press(colleague, words.undoing.yes);
  await sees(colleague, words.undoing.done);
  await route.continue();
  await page.getByText(fill(words.undoing.counts, { n: 4, untouched: 0 })).waitFor();
  await page.getByText(fill(words.undoing.done, { n: 1 })).waitFor();
  await page.getByText(fill(words.undoing.staying, { n: 4 })).waitFor();
}

test("wishes are imported once, and an import into the wrong town is undone and repeated with its dates", () =>
  onPhone(async (page) => {
    for (const [number, name] of [[WRONG_TOWN, "Үштөбе"], [RIGHT_TOWN, "Текелі"]]) await town.kezek("territory", "set", number, "--name", name, "--utc-offset-minutes", 300);
    for (const [number, territory, name] of [[11, WRONG_TOWN, "№ 1 «Балапан»"], [12, WRONG_TOWN, "№ 2"], [13, WRONG_TOWN, "№ 3"], [14, RIGHT_TOWN, "№ 2"]]) {
      await town.kezek("kindergarten", "set", number, "--territory", territory, "--name", name, "--open", "true");
    }
    await town.write("policy", "set", WRONG_TOWN, "--by-wishes", "true");
    await appoint(page, 14, "--role", "administrator", "--territory", 0);
    const { applications, saved } = await importWishes(page);
    const numbers = applications.map(({ index }) => index);
    assert.deepEqual(await causesOf(numbers[2]), ["own_imported"]);

    const code = saved.match(/\d{4}(-\d{4}){9}/)[0].replace(/-/g, "");
    assert.equal((await ask(`applications/${numbers[0]}/wish`, { code, body: { kindergartens: [] } })).status, 200);
    await town.write("secret", numbers[1], "--secret-hash", "5b".repeat(32));
    await checkTitled(page, WRONG_TOWN);
    await page.getByText(fill(words.ledger.own_lists, { n: 1 })).waitFor();
    await sees(page, words.ledger.same);

    await onPhone(async (other) => {
      await appoint(other, 15, "--role", "administrator", "--territory", WRONG_TOWN);
      await checkOtherBrowser(other, numbers, saved);
      const undone = await entriesOf(() => undoImport(other, page, numbers));
      assert.deepEqual(typesOf(undone), ["leave", "twin", "wish", "withdraw", "withdraw", "withdraw"]);
      assert.ok(undone.every(({ type, request }) => type === "wish" || type === "twin" || request.startsWith("6b7a722f")));
    });

    const datesOf = (some) => some.map(({ applied_at }) => applied_at);
    const importAgain = (name) => entriesOf(() => press(page, name).then(() => sees(page, words.ledger.same)));
    await checkTitled(page, WRONG_TOWN);
    const again = await importAgain("Bring in: 4 (Үштөбе)");
    assert.deepEqual([datesOf(applicationsOf(again)), listsOf(again).length], [datesOf(applications.slice(4)), 3]);

    // The other town's answers do not apply here, so the same questions are asked.
    await openTitled(page, RIGHT_TOWN);
    await answerAboutPlaces(page);
    await press(page, words.register.compare);
    await proceed(page);
    await page.getByText(fill(words.ledger.no_wishes, { town: "Текелі", n: 7 })).waitFor();
    assert.equal(await page.getByText(start(words.ledger.other_town)).count(), 0);
    const right = await importAgain("Bring in: 8 (Текелі)");
    assert.deepEqual([datesOf(applicationsOf(right)), listsOf(right)], [datesOf(applications), []]);
  }));

test("a kindergarten's sections are told apart by the language, and a reload keeps the letters", (context) =>
  onPhone(async (page) => {
    const [territory, kazakh, russian] = [4, 41, 42];
    const folder = mkdtempSync(join(tmpdir(), "kezek-"));
    context.after(() => rmSync(folder, { recursive: true }));
    const file = join(folder, "file.csv");
    await town.kezek("territory", "set", territory, "--name", "Сарқан", "--utc-offset-minutes", 300);
    await town.write("policy", "set", territory, "--by-wishes", "true");
    for (const [number, name, language] of [[kazakh, "Балапан", "kk"], [russian, "Балапан (орысша)", "ru"]]) {
      await town.kezek("kindergarten", "set", number, "--territory", territory, "--name", name, "--open", "true");
      writeFileSync(file, JSON.stringify({ section: { parent: kazakh, language } }));
      await town.kezek("details", "set", territory, file, "--kindergarten", number);
    }
    await appoint(page, 16, "--role", "administrator", "--territory", territory);
    const rows = [
      [...HEADINGS, "Желаемый д/с", "Язык обучения"],
      [...placed(21, "Балапан"), "", "русский"],
      [...placed(22, "Балапан (каз.)"), "", ""],
      [...placed(23, "Балапан"), "", ""],
      [...child(24), "Балапан", "рус"],
      [...child(25), "Балапан", ""],
      [...child(26, { [GROUP]: "коррекционная" }), "Балапан", "рус"],
    ];
    writeFileSync(file, rows.map((row) => row.join(";")).join("\r\n"));
    await inspect(page, "sections", "/staff/register", async (language) => {
      await page.setViewportSize({ width: language === "ru" ? 1366 : 360, height: 640 });
      await page.setInputFiles("#file", file);
      if (language === "kk") await answerAboutPlaces(page);
      await press(page, wordsOf(language).register.compare);
      await page.click("#place summary");
    });
    assert.deepEqual(await page.locator("#place-sections option").allInnerTexts(), ["", "Kazakh", "Russian"]);
    await page.selectOption(`#section-${kazakh}-0`, String(russian));
    await proceed(page);
    await page.getByText(fill(words.ledger.spread_lists, { n: 1 })).waitFor();
    const entries = await entriesOf(() => press(page, "Bring in: 6").then(() => sees(page, words.ledger.same)));
    const own = applicationsOf(entries).map(({ index }) => entries.find(({ type, application }) => application === index && (type === "attend" || type === "wish")));
    assert.deepEqual(own.map(({ kindergarten, first, second }) => [kindergarten ?? first, second].filter(Boolean)), [[russian], [kazakh], [russian], [russian], [kazakh, russian], [kazakh]]);

    await page.reload();
    const [list] = await Promise.all([page.waitForEvent("download"), press(page, words.register.save)]);
    assert.match(readFileSync(await list.path(), "utf8").split("\r\n")[1], /Балапан \(Russian groups\)",42$/);
    await page.evaluate(() => void (window.print = () => {}));
    await page.fill("#site", "kezek.example.kz");
    await press(page, words.site.use);
    await press(page, words.register.print);
    assert.match(await page.locator(".letter").first().textContent(), /Балапан \(орысша топтар\).*Балапан \(русский язык\)/s);

    await page.reload();
    await page.getByRole("button", { name: words.register.save }).waitFor();
    await press(page, "Back");
    await press(page, words.register.past);
    await page.getByText(fill(words.undoing.counts, { n: 6, untouched: 6 })).waitFor();
    await page.reload();
    await page.getByText(words.register.intro).waitFor();
    assert.equal(await page.evaluate(() => history.state.letters), undefined);
  }));

test("two administrators who import one file at once and lose responses give the queue the file's order", () =>
  onPhone((one) =>
    onPhone(async (other) => {
      const [territory, pages] = [5, [one, other]];
      const iins = Array.from({ length: 200 }, (_, i) => makeIin(2022, 100 + i)).filter(Boolean);
      const rows = iins.map((iin, i) => Object.assign(i % 10 ? child(1) : placed(1, "№ 1"), { 0: i + 1, 2: iin }));
      await town.kezek("territory", "set", territory, "--name", "Жаркент", "--utc-offset-minutes", 300);
      await town.kezek("kindergarten", "set", 51, "--territory", territory, "--name", "№ 1", "--open", "true");
      for (const [i, page] of pages.entries()) {
        await appoint(page, 17 + i, "--role", "administrator", "--territory", territory);
        await compare(page, rows);
        await proceed(page);
        await page.route(BATCH, (route) => route.fetch().then(() => route.abort()), { times: 1 });
      }
      const first = (await town.index()) + 1;
      await Promise.all(pages.map((page) => press(page, words.register.bring)));
      for (const page of pages) await sees(page, words.register.done);

      const entries = (await town.entries(first)).filter(({ result }) => result === "ok");
      const resting = new Set(entries.filter(({ type }) => type === "rest").map(({ application }) => application));
      const waiting = entries.filter(({ type, index }) => type === "application" && !resting.has(index));
      const expected = rows.filter((row) => !row[STATUS]).map(([number]) => number);
      assert.deepEqual(waiting.map(({ applied_at }) => applied_at % 1000), expected);
      assert.equal(entries.filter(({ type }) => type === "attend").length, rows.length - expected.length);
    })));

/** Saves a screenshot of the present screen, if screenshots are wanted. */
const picture = (page, name) =>
  process.env.KEZEK_PICTURES && page.screenshot({ path: `${process.env.KEZEK_PICTURES}/${name}.png`, fullPage: true });
const seesAll = (page, sentence, values = {}) => page.getByText(fill(sentence, values)).first().waitFor();

test("a shortened list is named by its row, and the browser's back button returns one step", () =>
  onPhone(async (page) => {
    const territory = 6;
    const names = ["Балапан", "Достық", "Бөбек", "Арай"];
    await town.kezek("territory", "set", territory, "--name", "Үшарал", "--utc-offset-minutes", 300);
    await town.write("policy", "set", territory, "--by-wishes", "true");
    for (const [i, name] of names.entries()) {
      const parent = 61 + 2 * i;
      for (const [number, language] of [[parent, "kk"], [parent + 1, "ru"]]) {
        await town.kezek("kindergarten", "set", number, "--territory", territory, "--name", name, "--open", "true");
        await town.describe(territory, { section: { parent, language } }, number);
      }
    }
    await appoint(page, 19, "--role", "administrator", "--territory", territory);
    const rows = [[...HEADINGS, "Желаемый д/с"], [...child(1), names.join(", ")], [...child(2), "Арай, Бөбек"]];
    await inspect(page, "short-lists", "/staff/register", async (language) => {
      const { register, ledger } = wordsOf(language);
      await page.setInputFiles("#file", fileOf("register.csv", rows.map((row) => row.join(";")).join("\r\n")));
      await press(page, register.compare);
      await press(page, read(".", language).button.continue);
      await seesAll(page, ledger.short_lists, { n: 1 });
    });
    const shortened = await page.locator("details", { hasText: start(words.ledger.short_lists) }).innerText();
    assert.match(shortened, /Жәнібек · .*2\s+Left out: Достық \(Russian groups\); Бөбек \(Russian groups\); Арай \(Russian/);

    const isAt = (step) => page.getByRole("heading", { name: words.step[step], exact: true }).waitFor();
    async function returnsTo(...steps) {
      for (const step of steps) await page.goBack().then(() => isAt(step));
    }
    await returnsTo("kindergartens");
    await page.selectOption("#section-wish-3", "68");
    await returnsTo("questions");
    await press(page, words.register.compare);
    await proceed(page);
    await press(page, "Back"); // The page's own button must leave no entry behind.
    await page.waitForFunction(() => history.state.depth === 2);
    await proceed(page);

    // Going back does not stop the work.
    const held = new Promise((resolve) => onBatch(page, "wish", resolve));
    const entries = await entriesOf(async () => {
      await press(page, words.register.bring);
      const route = await held;
      await page.goBack();
      await page.waitForFunction(() => history.state.depth === 3);
      await route.continue();
      await isAt("letters");
    });
    const lists = entries.filter(({ type }) => type === "wish").map(({ first, second, third, fourth, fifth }) => [first, second, third, fourth, fifth]);
    assert.deepEqual(lists.map((list) => list.filter(Boolean)), [[61, 62, 63, 65, 68], [68, 65, 66]]);
    await page.reload();
    await isAt("letters");
    await returnsTo("check", "kindergartens", "questions", "file");
    await page.goBack();
    await page.waitForURL("**/ru/staff/register");
  }));

// This test moves the clock, so it is the last one.
test("neither an undo nor a later file cuts off a family that has subscribed, and an old import is not undone", () =>
  onPhone(async (page) => {
    const [territory, name] = [7, "Көксу"];
    const all = [1, 2, 3, 4, 5, 6].map((n) => [...child(n), "№ 1", `8 701 000 00 7${n}`]);
    await town.kezek("territory", "set", territory, "--name", name, "--utc-offset-minutes", 300);
    await town.kezek("kindergarten", "set", 71, "--territory", territory, "--name", "№ 1", "--open", "true");
    await town.write("policy", "set", territory, "--by-wishes", "true");
    await appoint(page, 20, "--role", "administrator", "--territory", territory);
    async function check(rows, language = "en") {
      await page.evaluate((key) => localStorage.removeItem(key), `kezek.register.answers.${territory}`);
      await goTo(page, `/${language}/staff/register`);
      const text = [[...HEADINGS, "Желаемый д/с", "Телефон"], ...rows].map((row) => row.join(";")).join("\r\n");
      await page.setInputFiles("#file", fileOf("register.csv", text));
      if (rows !== all) await page.locator("#questions + .button").click();
      await press(page, wordsOf(language).register.compare);
      await press(page, read(".", language).button.continue);
    }
    await check(all);
    await press(page, words.register.bring);
    await page.check("#with-contacts");
    await press(page, words.contacts.send);
    await sees(page, words.contacts.done);
    const [list] = await Promise.all([page.waitForEvent("download"), press(page, words.register.save)]);
    const lines = [...readFileSync(await list.path(), "utf8").matchAll(/(\d+)\W+([\d-]{49})/g)];
    const families = lines.map(([, number, code]) => ({ number: Number(number), code: code.replaceAll("-", "") }));
    async function subscribe(i) {
      const [{ number, code }, address] = [families[i], `+7702000000${i}`];
      await ask(`applications/${number}/addresses`, { code, body: { way: "program", address, language: "en" } });
      let message;
      while (!(message = (await town.texts(1)).find(({ to }) => to === address))) await pause();
      const body = { token: message.text.match(/#confirm=(\w+)/)[1] };
      assert.equal((await ask(`applications/${number}/addresses/confirm`, { body })).status, 200);
    }
    const endedBy = async (act) => (await entriesOf(act)).map(({ type, application }) => [type, application]);
    await subscribe(0);

    // A later file says that three children have left. The second family subscribes after the comparison.
    const later = all.map((row, i) => (i < 3 ? Object.assign([...row], { [STATUS]: "выбыл" }) : row));
    await inspect(page, "corrections", "/staff/register", async (language) => {
      await check(later, language);
      await press(page, wordsOf(language).corrections.correct);
    });
    assert.equal(await page.isChecked(`#left-${families[0].number}`), false);
    await sees(page, words.doubt.used);
    await seesAll(page, words.losses.contacts, { n: 2 });
    await page.check(`#left-${families[0].number}`);
    await seesAll(page, words.losses.notified, { n: 1 });
    await page.uncheck(`#left-${families[0].number}`);
    await subscribe(1);
    const corrected = await endedBy(() => press(page, words.corrections.yes).then(() => sees(page, words.losses.subscribed)));
    assert.deepEqual(corrected, [["withdraw", families[2].number]]);

    async function preview(language) {
      await press(page, wordsOf(language).register.past);
      await press(page, wordsOf(language).undoing.undo);
    }
    await inspect(page, "undo", "/staff/register", preview);
    await sees(page, words.since.subscribed);
    for (const what of ["contacts", "lists", "letters"]) await seesAll(page, words.losses[what], { n: 3 });
    await town.stop("messages");
    assert.deepEqual(await endedBy(() => press(page, words.undoing.yes).then(() => sees(page, words.losses.unknown))), []);
    await picture(page, "undo-without-notifier");
    await town.start_notifier();
    while ((await ask(`applications/${families[0].number}/addresses`, families[0])).status !== 200) await pause();
    await press(page, read(".", "en").button.again);
    await press(page, words.undoing.undo);
    await subscribe(3);
    const undone = await endedBy(() => press(page, words.undoing.yes).then(() => seesAll(page, words.undoing.done, { n: 2 })));
    assert.deepEqual(undone, [["withdraw", families[4].number], ["withdraw", families[5].number]]);

    const endingOf = async ({ number, code }) => (await ask(`applications/${number}`, { code })).body.ending?.reason;
    assert.deepEqual([await endingOf(families[2]), await endingOf(families[4])], [undefined, "import_undone"]);

    // The undone children are new to the next import, although others of their import stay.
    await check(all);
    await press(page, `Bring in: 2 (${name})`);
    await sees(page, words.register.done);

    await town.set_clock("2026-12-08T10:00:00+05:00");
    while (!(await ask(`territories/${territory}`)).body.now.startsWith("2026-12-08")) await pause();
    await inspect(page, "old-import", "/staff/register", async (language) => {
      await press(page, wordsOf(language).register.past);
      await sees(page, wordsOf(language).undoing.too_old);
    });
    assert.equal(await page.getByRole("button", { name: words.undoing.undo }).count(), 0);
  }));
