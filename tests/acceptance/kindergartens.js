// SPDX-License-Identifier: Apache-2.0
/* A city's kindergartens come in from a workbook, and are edited and closed, by administrators who work at the same time. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { findBarriers, require } from "../client/portal/chromium.js";
import { makeIin, toXlsx } from "../client/portal/registers.js";
import { press, wordsOf } from "./department.js";
import { appoint, ask, fill, goTo, openPhone, settle, town } from "./story.js";

const { kindergartens, sheet, closing, fault, answer, grounds } = wordsOf("kindergartens");
const COUNT = Number(process.env.KEZEK_KINDERGARTENS ?? 420);
const MIXED_EVERY = 30;
const SECTION_COUNT = Math.ceil(COUNT / MIXED_EVERY);
const DISTRICTS = ["Алматинский район", "Есильский район", "Сарыаркинский район"];
const TITLES = ["Балдәурен", "Ақбота", "Еркетай", "Нұрбөбек", "Шұғыла", "Жұлдыз", "Балбөбек"];

/** A list as a department keeps it: a title, a section for each district, legal names, and a column that is of no use. */
function workbookOf(count, first = 101) {
  const rows = [["Дошкольные организации города"], [], ["№ п/п", "Наименование", "Адрес", "Телефон", "Заведующая", "Язык обучения", "2022", "2023"]];
  for (let i = 0; i < count; i++) {
    if (i % Math.ceil(count / 3) === 0) rows.push([DISTRICTS[i / Math.ceil(count / 3)]]);
    const name = `Государственное коммунальное казённое предприятие «Ясли-сад № ${first + i} «${TITLES[i % 7]}» акимата города`;
    rows.push([`${i + 1}`, name, `улица Абая, ${first + i}`, `+7 7172 00-${1000 + i}`, "Үлгі А.", i % MIXED_EVERY ? "казахский" : "смешанный", "2", `${i % 2}`]);
  }
  rows.push(["", "Частные сады"], ["", "Итого", `${count}`]);
  return Buffer.from(toXlsx(rows, require("fflate").zipSync));
}

async function openPage(page, language = "en", territory = 1) {
  await goTo(page, `/${language}/staff/kindergartens?territory=${territory}`);
  await page.locator("main .rows").first().waitFor();
}

async function choose(page, buffer, language = "en") {
  await page.getByRole("button", { name: wordsOf("kindergartens", language).kindergartens.import }).click();
  await page.setInputFiles("#file", { name: "list", mimeType: "application/octet-stream", buffer });
  await page.locator("#totals").waitFor();
}

async function edit(page, text) {
  await page.fill("#search", text);
  await page.locator("#list li button").first().click();
}

const answerLast = (page) => page.locator("#questions select").last().selectOption({ label: answer.heading });
const totalsOf = async (page) => (await page.locator("#totals dd").allInnerTexts()).map((text) => Number(text.replace(/\D/g, "")));
const entriesAfter = async (index, wanted) => (await town.entries(index + 1)).filter(({ type }) => type === wanted);
const lastDetails = async () => JSON.parse((await entriesAfter((await town.index()) - 20, "details")).at(-1).content);

async function setDetails(kindergarten, content) {
  const folder = mkdtempSync(join(tmpdir(), "kezek-details-"));
  try {
    writeFileSync(join(folder, "details.json"), JSON.stringify(content));
    await town.kezek("details", "set", 1, join(folder, "details.json"), ...(kindergarten ? ["--kindergarten", kindergarten] : []));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Checks the page as it is now. With KEZEK_PICTURES, saves it in that folder. */
async function look(page, name) {
  await settle(page);
  assert.deepEqual([await findBarriers(page), page.faults], [[], []], name);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize().width, name);
  if (process.env.KEZEK_PICTURES) await page.screenshot({ path: `${process.env.KEZEK_PICTURES}/kindergartens-${name}.png`, fullPage: true });
}

let first;
let second;

test("a city's list comes in, although a response is lost and the page is closed in the middle", async (context) => {
  [first, second] = [await openPhone(), await openPhone()];
  await appoint(first, 40, "--role", "administrator");
  await appoint(second, 41, "--role", "administrator");
  const [before, workbook] = [await town.index(), workbookOf(COUNT)];
  await openPage(first);
  await choose(first, workbook);
  assert.deepEqual(await totalsOf(first), [COUNT, 0, 0, 7]);
  assert.match(await first.innerText("#columns"), /Not used: A · № п\/п; E · Заведующая/);
  await press(first, sheet.write);
  await first.locator(".error", { hasText: sheet.unsettled }).waitFor();
  await answerLast(first);
  await first.locator("#added input").nth(2).fill("Third");

  let count = 0;
  const interrupted = new Promise((resolve) =>
    first.route("**/api/v1/kindergartens", async (route) => {
      const response = await route.fetch();
      if (++count === 4) return resolve(undefined);
      return count === 1 ? route.abort() : route.fulfill({ response });
    }),
  );
  await press(first, sheet.write);
  await interrupted;
  await openPage(first);
  await first.unrouteAll({ behavior: "ignoreErrors" });
  await choose(first, workbook);
  assert.deepEqual(await totalsOf(first), [COUNT - 3, 2, 1, 7]);
  const began = performance.now();
  await press(first, sheet.write);
  await first.getByText(/The import is complete/).waitFor({ timeout: 0 });
  context.diagnostic(`${COUNT} kindergartens were written in ${Math.round(performance.now() - began)} ms`);

  const [created, details] = [await entriesAfter(before, "kindergarten"), await entriesAfter(before, "details")];
  assert.deepEqual([created.length, details.length], [COUNT + 2 * SECTION_COUNT, COUNT + SECTION_COUNT]);
  assert.deepEqual(created.slice(0, 3).map(({ kindergarten, name }) => `${kindergarten} ${name}`), ["4 № 101 «Балдәурен»", "5 № 102 «Ақбота»", "6 Third"]);
  assert.deepEqual(JSON.parse(details[0].content), {
    legal_name: "Государственное коммунальное казённое предприятие «Ясли-сад № 101 «Балдәурен» акимата города",
    ...{ address: "улица Абая, 101", phone: "+7 7172 00-1000", district: DISTRICTS[0], languages: ["kk", "ru"], groups: [{ name: "2022", birth_year: 2022 }] },
    section: { parent: 4, language: "kk" },
  });
});

test("the saved list is imported without changes", async () => {
  const [download] = await Promise.all([first.waitForEvent("download"), press(first, kindergartens.download)]);
  await openPage(second, "ru");
  await choose(second, readFileSync(await download.path()), "ru");
  assert.deepEqual(await totalsOf(second), [0, 0, COUNT + 3, 1]);
});

test("two administrators with one file, and another town with its own, import at the same time", async () => {
  await town.kezek("territory", "set", 2, "--name", "Көктал", "--utc-offset-minutes", 300);
  const villager = await openPhone();
  await appoint(villager, 42, "--role", "administrator", "--territory", 2);
  const pages = [first, second, villager];
  for (const page of pages) {
    await openPage(page, "en", page === villager ? 2 : 1);
    await choose(page, workbookOf(12, page === villager ? 9501 : 9001));
    await answerLast(page);
  }
  const before = await town.index();
  await Promise.all(pages.map((page) => press(page, sheet.write)));
  for (const page of pages) await page.getByText(/The import is complete/).or(page.getByText(sheet.nothing)).waitFor();
  const rows = await Promise.all([1, 2].map((territory) => town.write("kindergarten", "list", territory)));
  assert.deepEqual(rows.map((some) => new Set(some.map(({ name }) => name)).size), [COUNT + SECTION_COUNT + 16, 13]);
  assert.deepEqual(rows.map((some) => some.length), [COUNT + SECTION_COUNT + 16, 13], `after entry ${before}`);
  await villager.context().close();
});

test("an edit keeps unknown keys, and is laid over a concurrent one only after the user has seen it", async () => {
  await setDetails(1, { later: [1], address: { kk: "Абай, 1", ru: "Абая, 1" } });
  for (const page of [first, second]) {
    await openPage(page);
    await edit(page, "Абая, 1 Абай");
  }
  await second.fill("#phone", "22-22-22");
  await press(second, kindergartens.save);
  await second.getByText(/^Saved/).waitFor();

  await first.fill("#name", "ә".repeat(62));
  await first.fill("#address-ru", "улица Абая, 2");
  await press(first, kindergartens.save);
  await first.locator(".summary", { hasText: "at least 2 characters" }).waitFor();
  await first.fill("#name", "third");
  await press(first, kindergartens.save);
  await first.locator(".summary", { hasText: fault.name_taken }).waitFor();
  await first.fill("#name", "Renamed");
  await press(first, kindergartens.save);
  await first.locator(".notice", { hasText: "22-22-22" }).waitFor();
  await look(first, "conflict-en");
  await press(first, kindergartens.save);
  await first.getByText(fill(kindergartens.saved, { name: "Renamed" })).waitFor();
  assert.deepEqual(await lastDetails(), { later: [1], address: { kk: "Абай, 1", ru: "улица Абая, 2" }, phone: "22-22-22" });
});

test("a kindergarten is added while the gateway is down in between", async () => {
  await press(first, kindergartens.add);
  await first.fill("#name", "Жаңа");
  await press(first, kindergartens.add_group);
  await first.fill("[id='groups.0']", "Күншуақ");
  await first.fill("[id='groups.0-year']", "2023");
  const before = await town.index();
  await first.route("**/api/v1/details", (route) => route.abort(), { times: 1 });
  await press(first, kindergartens.save);
  await first.getByText(fill(kindergartens.added, { name: "Жаңа" })).waitFor();
  const [created, details, ...others] = await town.entries(before + 1);
  assert.deepEqual([details.kindergarten, details.content, others], [created.kindergarten, '{"groups":[{"name":"Күншуақ","birth_year":2023}]}', []]);
});

test("closing shows whom it affects, and asks again if more would be lost", async () => {
  const queue = ["--territory", 1, "--birth-year", 2022, "--kind", "ordinary", "--category", "general"];
  const apply = async (child) => (await town.write("apply", ...queue, "--child", `${child}`.repeat(32))).index;
  const report = (places) => town.kezek("vacancy", 1, 2020, "ordinary", places);
  const [stranded, wishing, attending] = [await apply(1), await apply(2), await apply(3)];
  await town.kezek("wish", stranded, 1);
  await town.kezek("wish", wishing, 2, 1);
  await town.kezek("attend", attending, 1, "--evidence", "5b".repeat(16));
  await report(2);
  await edit(first, "Renamed");
  await press(first, kindergartens.close);
  await first.locator("#effects").waitFor();
  assert.deepEqual(await first.locator("#effects b").allInnerTexts(), ["2", "0", "0", "1", "0", "2", "1", "0"]);
  await report(1);
  await press(first, closing.do_close);
  await first.getByText(closing.changed).waitFor();
  await press(first, closing.do_close);
  await first.locator("#list li", { hasText: "Renamed · closed" }).waitFor();

  await edit(first, "Renamed");
  await press(first, kindergartens.reopen);
  await press(first, closing.do_reopen);
  await first.getByText(fill(closing.reopened, { name: "Renamed" })).waitFor();
});

test("the department's details keep the keys that the form does not have", async () => {
  await setDetails(0, { name: { ru: "Экибастуз" }, later: 1 });
  await press(first, kindergartens.change_department);
  await first.fill("#phone", "abc12");
  await first.fill("#birth_years-to", "2026");
  await press(first, kindergartens.save);
  await first.locator(".summary", { hasText: fault.years }).filter({ hasText: fault.phone }).waitFor();
  await first.fill("#phone", "+7 7187 00-00-00");
  await first.fill("#birth_years", "2021");
  await press(first, kindergartens.save);
  await first.locator(".foot", { hasText: /7187/ }).waitFor();
  assert.deepEqual(await lastDetails(), { name: { ru: "Экибастуз" }, later: 1, phone: "+7 7187 00-00-00", birth_years: { from: 2021, to: 2026 } });
});

test("the department edits its grounds and objections, up to the size of an entry", async () => {
  await press(first, kindergartens.change_department);
  await first.fill("#objections_where", "Әкімдік, 12");
  await first.fill("#objections_days", "30");
  await press(first, grounds.edit);
  await first.getByRole("button", { name: grounds.remove }).last().click();
  await press(first, grounds.add);
  await press(first, kindergartens.save);
  await first.locator(".summary", { hasText: fault.ground }).waitFor();
  await first.fill('[id="grounds.6-name"]', "Пожарный");
  await first.getByRole("button", { name: `${kindergartens.translate} : ${grounds.name}` }).click();
  await first.fill('[id="grounds.6-name-en"]', "Firefighter");
  await first.selectOption('[id="grounds.6-category"]', "out_of_turn");
  const fillOthers = async (text) => {
    for (const id of ["department", "address", "hours", "district", "region"]) await first.fill(`#${id}`, text);
    await press(first, kindergartens.save);
  };
  await fillOthers("ә".repeat(300));
  await first.locator(".summary", { hasText: fault.size }).waitFor();
  await fillOthers("");
  await first.getByText(kindergartens.department_saved).waitFor();
  const stored = await lastDetails();
  assert.deepEqual(stored.objections, { where: "Әкімдік, 12", days: 30 });
  assert.deepEqual(stored.grounds.slice(-2), [{ id: "teacher", category: "first_priority" }, { category: "out_of_turn", name: { ru: "Пожарный", en: "Firefighter" } }]);
});

test("an import knows these grounds and names a child without a number, and closing it changes no other setting", async () => {
  const { register } = wordsOf("register");
  const rows = [[makeIin(2022, 901), "пожарный"], ["229999100016", "педагог"], ["000000000000", ""], ["909999100012", ""]];
  const lines = rows.map(([iin, ground], i) => `${i + 1};Үлгі Бала;${iin};01.01.2022;0${i + 1}.03.2023;${ground}`);
  const buffer = Buffer.from(["№;ФИО;ИИН;Дата рождения;Дата подачи;Льгота", ...lines].join("\n"));
  for (const language of ["kk", "ru", "en"]) {
    await goTo(first, `/${language}/staff/register?territory=1`);
    await first.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer });
    if (language === "kk") await first.selectOption("[id^=whose]", "child"); // The browser remembers the answer.
    await press(first, wordsOf("register", language).register.compare);
    await first.getByText(fill(wordsOf("layout", language).reconciled.unidentified, { n: 1 })).waitFor();
    await look(first, `register-${language}`);
  }
  const index = await town.index();
  await first.getByRole("button", { name: fill(register.bring, { n: 3 }) }).click();
  await press(first, register.close);
  await press(first, register.close_yes);
  await first.getByText("the register is closed").waitFor();
  assert.deepEqual((await entriesAfter(index, "application")).map(({ category }) => category).sort(), ["first_priority", "general", "out_of_turn"]);
  assert.equal((await entriesAfter(index, "policy"))[0].protect_deadlines, undefined);
});

test("every part is accessible in each language", async () => {
  const text = "Название;Адрес;Район;Язык;Примечание;в т.ч. логопедические группы\n№ 101 «Балдәурен»;ул. Новая, 5;Алматы;узбекский\nТОО «Ясли-сад «Умка»;ул. Мира, 1;;рус;;1\nУмка-2;ул. Мира, 3;;;закрыт\n;ул. Пустая, 1;;каз";
  for (const [language, width] of [["kk", 360], ["ru", 1366], ["en", 360]]) {
    const words = wordsOf("kindergartens", language).kindergartens;
    await first.setViewportSize({ width, height: 640 });
    await openPage(first, language);
    await first.fill("#search", "Shughyla 11");
    await look(first, `list-${language}`);
    await edit(first, "102 Ақбота");
    await look(first, `edit-${language}`);
    await press(first, words.back);
    await edit(first, "Renamed");
    await press(first, words.close);
    await look(first, `closing-${language}`);
    await press(first, words.back);
    await press(first, words.change_department);
    await look(first, `department-${language}`);
    await press(first, words.back);
    await choose(first, Buffer.from(text), language);
    await first.click("#columns summary");
    await look(first, `import-${language}`);
  }
});

test("a sheet gives an existing kindergarten its sections after a decision, and names a language of its own", async () => {
  const text = "Название;Язык обучения;Группы по зрению\n№ 104 «Нұрбөбек»;каз/рус\nДостық;өзбек, туркменский;1";
  const names = { kk: "қазақша", ru: "казахский", en: "Kazakh" };
  for (const [language, width] of [["kk", 360], ["ru", 1366], ["en", 1366]]) {
    const words = wordsOf("kindergartens", language);
    await first.setViewportSize({ width, height: 640 });
    await openPage(first, language);
    await choose(first, Buffer.from(text), language);
    await first.selectOption("#question-0", { label: fill(words.answer.keeper, { language: names[language] }) });
    await first.selectOption("#question-1", { label: words.answer.unlisted });
    await first.fill("#question-2", "TK");
    await look(first, `import-sections-${language}`);
  }
  await press(first, sheet.write);
  await first.getByText(/The import is complete/).waitFor();
  const listed = (await ask("territories/1/kindergartens")).body.kindergartens.filter(({ name }) => /^(№ 104|Достық)/.test(name));
  assert.deepEqual(listed.map(({ name, open, section, groups = [] }) => [name, open, section.language, ...groups.flatMap(({ profile }) => profile ?? [])]).sort(), [
    ["Достық (туркменский)", true, "tk"],
    ["Достық", true, "uz", "sight"],
    ["№ 104 «Нұрбөбек» (орысша)", true, "ru"],
    ["№ 104 «Нұрбөбек»", true, "kk"],
  ]);
});
