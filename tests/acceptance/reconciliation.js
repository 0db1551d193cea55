// SPDX-License-Identifier: Apache-2.0
/* An administrator answers the questions about an untidy register, and the ledger gets what the reconciliation showed. */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { makeIin } from "../client/portal/registers.js";
import { inspect, press, wordsOf } from "./department.js";
import { appoint, fill, goTo, onPhone, town } from "./story.js";

const { asking, chooser } = wordsOf("layout");
const { register } = wordsOf("register");
const IINS = Array.from({ length: 20 }, (_, i) => makeIin(2022, 700 + i)).filter(Boolean);

const HEADINGS = "№ п/п;ФИО ребёнка;ИИН;Дата рождения;Дата подачи;Белгі;Место жительства";
const child = (n, name, applied, mark = "", iin = IINS[n]) => `${n};${name};${iin};01.01.2022;${applied};${mark};ул. Абая, ${n}`;
const ROWS = [
  "Очередь в детские сады",
  HEADINGS,
  "Общая очередь",
  child(1, "Байқауов Жәнібек", "01.03.2023 17:40"),
  child(2, "Мысалова Айша", "01.03.2023 07:01"),
  child(3, "Сынақова Іңкәр", "01.02.2023", "выбыла"),
  child(4, "Тестов Қасым", "05.03.2023", "Алтын алқа № 12"),
  child(5, "Үлгібаев Нұрлан", "06.03.2023", "", "220709000000"),
  child(6, "Образцов Әли", "07.03.2023", "", ""),
  "Гарнизон",
  child(7, "Примерова Ұлпан", "08.03.2023"),
  "Исполнитель: Тестова А.",
];
const FILE = { name: "очередь.csv", mimeType: "text/csv", buffer: Buffer.from(ROWS.join("\r\n")) };

const answer = (page, label, option) => page.getByLabel(label).selectOption(option);
const textOf = async (page, selector) => (await page.innerText(selector)).replace(/\s+/g, " ");

test("an untidy register is imported in the order that the reconciliation shows", () =>
  onPhone(async (page) => {
    const choose = () => page.setInputFiles("#file", FILE).then(() => page.locator(".stages + .plain").waitFor());
    async function compare(language) {
      await choose();
      await press(page, wordsOf("register", language).register.compare);
      for (const id of ["first", "unused"]) await page.click(`#${id} summary`);
    }
    await appoint(page, 60, "--role", "administrator");
    await inspect(page, "questions", "/staff/register", choose);
    await page.getByText(fill(chooser.chosen, FILE)).waitFor();
    await press(page, register.compare);
    await page.locator(".error", { hasText: register.answer_all }).waitFor();

    await press(page, fill(asking.accept, { n: 2 }));
    await answer(page, "“выбыла” in column", "left");
    await answer(page, "“Алтын алқа № 12” in column", "first_priority");
    await answer(page, "below “Гарнизон”", "out_of_turn");
    assert.equal(await page.getByText(register.unclear).count(), 0);

    // The answers outlive the page.
    await inspect(page, "reconciliation", "/staff/register", compare);
    assert.match(await textOf(page, "#reconciliation"), /in the file: 6 .* 4 Children who are waiting .* Left out: 2 .* Row 6 .* original workbook Row 8 .* Row 9/);
    assert.match(await textOf(page, "#totals"), /2022 1 1 2 Total 1 1 2/);
    assert.match(await textOf(page, "#first"), /1\. Примерова .* 2\. Тестов .* 3\. Мысалова .* 4\. Байқауов/);
    assert.match(await textOf(page, "#unused"), /Место жительства.*Исполнитель/);
    const [list] = await Promise.all([page.waitForEvent("download"), press(page, register.save_wrong)]);
    assert.equal(readFileSync(await list.path(), "utf8").trim().split("\r\n").length, 4);
    await page.setViewportSize({ width: 1280, height: 800 });
    await inspect(page, "reconciliation-wide", "/staff/register", compare);

    const before = await town.index();
    await press(page, `${fill(register.bring, { n: 4 })} (Екібастұз)`);
    await page.getByText(fill(register.done, { n: 4 })).waitFor();
    const entries = (await town.entries(before + 1)).filter(({ type }) => type === "application");
    const at = (time) => Date.parse(`${time}+05:00`);
    assert.deepEqual(entries.map(({ applied_at, category }) => [applied_at, category]).sort(), [
      [at("2023-03-01T07:01"), "general"],
      [at("2023-03-01T17:40"), "general"],
      [at("2023-03-05T00:00") + 4, "first_priority"],
      [at("2023-03-08T00:00") + 7, "out_of_turn"],
    ]);

    const folder = mkdtempSync(join(tmpdir(), "kezek-"));
    try {
      const large = join(folder, "large.xlsx");
      writeFileSync(large, "");
      truncateSync(large, 50 * 1024 * 1024 + 1);
      await goTo(page, "/en/staff/register");
      await page.setInputFiles("#file", large);
      await page.getByText(fill(chooser.too_large, { megabytes: 50 })).waitFor();
    } finally {
      rmSync(folder, { recursive: true });
    }
  }));
