// SPDX-License-Identifier: Apache-2.0
/* Imports a city's register in a browser, with a real node and gateway, and prints the time of each stage. Every tenth child has a
 * place. KEZEK_CHILDREN sets the number of children, up to 50,000. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { answerAboutPlaces, makeRegister } from "../client/portal/registers.js";
import { appoint, ask, goTo, onPhone } from "./story.js";

const COUNT = Number(process.env.KEZEK_CHILDREN ?? 30_000);
const HOUR_MS = 3_600_000;
const HEADINGS = ["№", "Ф.И.О. ребёнка", "ИИН", "Дата рождения", "Дата подачи заявления", "Льгота", "Группа", "Статус", "Детский сад"];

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
    const buffer = Buffer.from(`\ufeff${[HEADINGS, ...rows].map((row) => row.join(";")).join("\r\n")}`);
    const button = (name) => page.getByRole("button", { name });
    context.setDefaultTimeout(HOUR_MS);
    await appoint(page, 13, "--role", "administrator");
    await goTo(page, "/en/staff/register");
    page.removeAllListeners("request"); // Reporting each request to the test costs more than the request.

    await timed("read the file", async () => {
      await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer });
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
    const { queues } = (await ask("territories/1/queues")).body;
    assert.equal(queues.reduce((sum, { count }) => sum + count, 0), COUNT - Math.ceil(COUNT / 10));

    // A file with one child reports all others as missing, which takes every page of the territory's applications.
    await timed("compare a file that lacks all but one child", async () => {
      await goTo(page, "/en/staff/register");
      await page.setInputFiles("#file", { name: "one.csv", mimeType: "text/csv", buffer: Buffer.from(`\ufeff${HEADINGS.join(";")}\r\n${rows[1].join(";")}`) });
      await button("Compare with the queue").click();
      await page.getByText(`Not in this file: 0 of ${(COUNT - 1).toLocaleString("en")} selected`).waitFor();
    });
  }));
