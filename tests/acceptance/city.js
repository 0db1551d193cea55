// SPDX-License-Identifier: Apache-2.0
/* Imports a city's register in a browser, with a real node and gateway, and prints the time of each stage. Every tenth child has a
 * place. KEZEK_CHILDREN sets the number of children, up to 50,000. With KEZEK_ROUND_TRIP_MS, the browser
 * connects through nginx at that distance. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { answerAboutPlaces, makeRegister } from "../client/portal/registers.js";
import { atDistance } from "./distance.js";
import { appoint, goTo, onPhone, town } from "./story.js";

const COUNT = Number(process.env.KEZEK_CHILDREN ?? 30_000);
const ROUND_TRIP_MS = Number(process.env.KEZEK_ROUND_TRIP_MS ?? 0);
const HOUR_MS = 3_600_000;
const HEADINGS = ["№", "Ф.И.О. ребёнка", "ИИН", "Дата рождения", "Дата подачи заявления", "Льгота", "Группа", "Статус", "Детский сад"];

function choose(page, lines) {
  const buffer = Buffer.from(`\ufeff${lines.map((row) => row.join(";")).join("\r\n")}`);
  return page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer });
}

/** Compares another file with places, and leads to the step that writes. */
async function check(page, lines) {
  await page.evaluate(() => localStorage.removeItem("kezek.register.answers.1"));
  await goTo(page, "/en/staff/register");
  await choose(page, lines);
  await answerAboutPlaces(page);
  await page.getByRole("button", { name: "Compare with the queue" }).click();
  await page.getByRole("button", { name: "Continue" }).click();
}

async function timed(stage, act) {
  const began = performance.now();
  await act();
  console.log(`${stage}: ${((performance.now() - began) / 1000).toFixed(1)} s`);
}

test("a city's register comes in whole", () =>
  onPhone(async (page, context) => {
    const rows = makeRegister(COUNT)
      .slice(0, COUNT)
      .map((row, i) => [...row.slice(0, 7), ...(i % 10 === 0 ? ["зачислен", `д/с № ${1 + (i % 3)}`] : ["", ""])]);
    const button = (name) => page.getByRole("button", { name });
    context.setDefaultTimeout(HOUR_MS);
    if (ROUND_TRIP_MS > 0) town.url = await atDistance((await town.start_nginx())[0], ROUND_TRIP_MS);
    await appoint(page, 13, "--role", "administrator");
    await goTo(page, "/en/staff/register");
    page.removeAllListeners("request"); // Reporting each request to the test costs more than the request.

    await page.locator("#file").waitFor({ state: "attached" });
    await timed("read the file", async () => {
      await choose(page, [HEADINGS, ...rows]);
      await answerAboutPlaces(page);
      await button("Compare with the queue").waitFor();
    });
    await timed("compare", async () => {
      await button("Compare with the queue").click();
      await button("Continue").click();
    });
    await timed(`import ${COUNT} children and compare again`, async () => {
      await button("Bring in:").click();
      await page.locator("#letters, #site").first().waitFor();
    });
    await page.getByText("Nothing is left to write.").waitFor();
    const [, { queues }] = await town.get("/api/v1/territories/1/queues");
    assert.equal(queues.reduce((sum, { count }) => sum + count, 0), COUNT - Math.ceil(COUNT / 10));

    // A file with one child reports all others as missing, which takes every page of the territory's applications.
    await timed("compare a file that lacks all but one child", async () => {
      await goTo(page, "/en/staff/register");
      await choose(page, [HEADINGS, rows[1]]);
      await button("Compare with the queue").click();
      await page.getByText(`Not in this file: 0 of ${(COUNT - 1).toLocaleString("en")} selected`).waitFor();
    });

    rows.filter((_, i) => i % 10 === 1).forEach((row) => (row[4] = row[4].replace(/\.\d\d\./, ".06.")));
    await check(page, [HEADINGS, ...rows]);
    await button("Correct the ticked ones:").last().click();
    await timed("correct the date of every tenth child and compare again", async () => {
      await button("Write the corrections").last().click();
      await page.getByText("Nothing is left to write.").waitFor();
    });

    await town.write("policy", "set", 1, "--by-wishes", "true");
    const wishing = rows.map((row, i) => [...row, i % 100 < 10 ? "№2, №1" : ""]);
    await check(page, [[...HEADINGS, "Желаемый д/с"], ...wishing]);
    await timed("write the wishes of every tenth child between two comparisons", async () => {
      await button("Bring in the lists:").click();
      await page.getByText("Nothing is left to write.").waitFor();
    });
  }, { ignoreHTTPSErrors: true }));
