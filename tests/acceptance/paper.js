// SPDX-License-Identifier: Apache-2.0
/* What a family without a phone holds in its hands: the desk's slip, and a referral. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { fill, goTo, onPhone, settle, town, WORDS } from "./story.js";

const { staff, desk } = WORDS.kk;
const IIN = "229999504905";

test("a clerk sees what an old date does before it is written, and the slip says it again", async () => {
  const before = await town.index();
  await onPhone(async (page) => {
    await goTo(page, "/kk/staff");
    await page.getByRole("button", { name: staff.as_clerk }).click();
    await page.locator(".ways a", { hasText: staff.to_desk }).click();
    await page.fill("#find", IIN);
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: desk.new }).click();
    await page.fill("#date", "5 мая 2022");
    await page.getByText(fill(desk.date, { date: "2022 ж. 5 мамыр" })).waitFor();
    await page.getByText(fill(desk.will_be, { n: 1 })).waitFor();
    await page.locator("#seen").check();
    await page.getByRole("button", { name: desk.write }).click();
    await page.locator(".slip", { hasText: fill(desk.on_day.split("{date}")[0], { n: 1 }) }).waitFor();
  });
  const entries = await town.entries(before + 1);
  const dates = entries.filter(({ type }) => type === "application").map(({ applied_at }) => applied_at);
  assert.deepEqual(dates, [Date.parse("2022-05-05T00:00:00+05:00")]);
});

test("an administrator gives the child the date that a paper proves, and reads what came of it", async () => {
  const before = await town.index();
  await onPhone(async (page) => {
    await goTo(page, "/kk/staff");
    await page.getByRole("button", { name: staff.as_administrator }).click();
    await page.locator(".ways a", { hasText: staff.to_dates }).click();
    await page.fill("#find", IIN);
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: desk.redate }).click();
    await page.fill("#date", "20.09.2023");
    await page.fill("#paper", "№ 77");
    await page.fill("#reason", "Құжатта кейінгі күн көрсетілген.");
    await settle(page); // What the act would do appears above the box.
    await page.locator("#seen").check();
    const told = (await page.locator("#then .bold").innerText()).replace(/\s/g, " ");
    await page.getByRole("button", { name: desk.write }).click();
    await page.locator(".slip").waitFor();
    await page.getByText(told).waitFor();
    await page.locator(".facts", { hasText: "2023 ж. 20 қыркүйек" }).waitFor();
    await page.getByRole("heading", { name: WORDS.kk.standing.date_down }).waitFor();
  });
  const entries = await town.entries(before + 1);
  const dates = entries.filter(({ type }) => type === "redate").map(({ applied_at }) => applied_at);
  assert.deepEqual(dates, [Date.parse("2023-09-21T00:00:00+05:00") - 1]);
});
