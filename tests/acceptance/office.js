// SPDX-License-Identifier: Apache-2.0
/* A clerk's device becomes known, and a family without a phone joins at the desk. Everybody sees the town's queues. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";

import { fill, goTo, onPhone, openPhone, reloadUntil, settle, town, WORDS } from "./story.js";

const { staff, allow, role, desk, category, order } = WORDS.kk;
const IIN = "229999500411";
const PAPER = "Көп балалы отбасы куәлігі № 12";

let clerk;
let application;

test("an administrator allows the device whose digits both see", async () => {
  clerk = await openPhone({ permissions: ["clipboard-read", "clipboard-write"] });
  await goTo(clerk, "/kk/staff");
  await clerk.locator("form .filled:enabled").waitFor();
  await clerk.locator("#role label", { hasText: new RegExp(role.clerk, "i") }).click();
  await clerk.getByRole("button", { name: staff.introduce }).click();
  await clerk.getByRole("button", { name: staff.share }).click();
  await clerk.getByRole("button", { name: staff.copied }).waitFor();
  const link = new URL(await clerk.evaluate(() => navigator.clipboard.readText()));
  const digits = await clerk.innerText(".sixteen");

  await onPhone(async (page) => {
    await goTo(page, "/kk/staff");
    await page.getByRole("button", { name: staff.as_administrator }).click();
    await page.locator(".ways a").first().waitFor();
    await goTo(page, link.pathname + link.hash);
    assert.equal(await page.innerText(".sixteen"), digits);
    await page.getByRole("button", { name: allow.allow }).click();
    await page.getByText(allow.allowed).waitFor();
  });
  await clerk.locator(".ways a", { hasText: staff.desk }).click(); // It opens by itself.
});

test("a clerk enters an application, and the printed slip proves the paper's mark", async () => {
  const before = await town.index();
  await clerk.fill("#find", IIN);
  await clerk.keyboard.press("Enter");
  await clerk.getByRole("button", { name: desk.new }).click();
  await clerk.locator("#category label", { hasText: new RegExp(category.first_priority, "i") }).click();
  await clerk.fill("#paper", PAPER);
  await settle(clerk); // What the act would do appears above the box.
  await clerk.locator("#seen").check();
  await clerk.getByRole("button", { name: desk.write }).click();
  await clerk.getByText(desk.file_slip).waitFor();

  const [entry, ...others] = await town.entries(before + 1);
  assert.deepEqual(others, []);
  assert.deepEqual([entry.type, entry.category, entry.birth_year], ["application", "first_priority", 2022]);
  application = entry.index;
  const [evidence, salt] = await clerk.locator(".hex").allInnerTexts();
  const text = await clerk.getByText(PAPER).innerText();
  const hash = createHash("sha256").update(Buffer.from(salt, "hex")).update(text).digest("hex");
  assert.deepEqual([entry.evidence, evidence], [hash.slice(0, 32), hash.slice(0, 32)]);
});

test("a clerk corrects the birth year, and everybody finds the child in its new place", async () => {
  await clerk.getByRole("button", { name: desk.correct }).click();
  await clerk.locator("#year label", { hasText: "2021" }).click();
  await clerk.check("#born");
  await clerk.fill("#reason", "Туған жылы қате жазылған.");
  await settle(clerk); // What the act would do appears above the box.
  await clerk.locator("#seen").check();
  await clerk.getByRole("button", { name: desk.write }).click();
  await clerk.locator(".facts", { hasText: "2021" }).waitFor();
  await clerk.context().close();

  await onPhone(async (page) => {
    await goTo(page, "/kk/town/1");
    const line = page.locator(".line", { hasText: "2021" });
    await reloadUntil(line);
    await line.click();
    await page.getByText(fill(order.count, { n: 1 })).waitFor();
    await page.fill("#number", String(application));
    await page.keyboard.press("Enter");
    assert.match(await page.locator(".mine").innerText(), new RegExp(`^1\\s+${application}\\s[^]*\\s${category.first_priority}$`));
  });
});
