// SPDX-License-Identifier: Apache-2.0
/* The desk in a town that assigns places by wishes. The real rules decide what the desk's entries lead to. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { goTo, openPhone, settle, town, WORDS } from "./story.js";

const { staff, desk } = WORDS.en;
const read = (folder) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}/en.json`, import.meta.url)));
const { list, phantom } = read("desk");
const { reach } = read("addresses");

/** The applications, by their part in the story. Each group has a queue of its own. */
const children = {};
let clerk;

async function openDesk(role) {
  const page = await openPhone();
  await goTo(page, "/en/staff");
  await page.getByRole("button", { name: staff[`as_${role}`] }).click();
  await page.locator('.ways a[href*="staff/desk"]').click();
  return page;
}

async function openForm(page, application, act) {
  await page.fill("#find", String(application));
  await page.keyboard.press("Enter");
  await page.locator(".found", { hasText: String(application) }).waitFor();
  await settle(page);
  await page.getByRole("button", { name: act, exact: true }).click();
  await page.locator("form.card").waitFor();
  await settle(page);
}

async function confirm(page) {
  if (await page.isVisible("#reason")) await page.fill("#reason", "The family asked for it.");
  await page.check("#seen");
  await page.locator("form.card .filled").click();
  await page.getByText(desk.written).waitFor();
}

async function apply(name, year, ...wishes) {
  const options = ["--territory", 1, "--birth-year", year, "--kind", "ordinary", "--category", "general"];
  children[name] = (await town.write("apply", ...options, "--child", randomBytes(16).toString("hex"))).index;
  if (wishes.length > 0) await town.write("wish", children[name], ...wishes);
}

const show = (name) => town.write("show", children[name]);

test("a clerk enters a list for a family without a phone, and joins twins of whom one has a list", async () => {
  await town.write("policy", "set", 1, "--by-wishes", "true");
  await apply("withoutPhone", 2022);
  await apply("withPhone", 2022, 1);
  await apply("twin", 2021, 1);
  await apply("otherTwin", 2021);
  await apply("afterTwins", 2021, 1);
  await apply("misled", 2023, 1);
  clerk = await openDesk("clerk");

  await openForm(clerk, children.withoutPhone, desk.wish);
  await clerk.getByRole("button", { name: list.add }).click();
  await clerk.locator("form.card .way", { hasText: "№ 1" }).click();
  await confirm(clerk);
  await clerk.locator("#list li", { hasText: "№ 1" }).waitFor();

  await openForm(clerk, children.twin, desk.twin);
  await clerk.fill("#twin", String(children.otherTwin));
  await clerk.keyboard.press("Enter");
  await clerk.fill("#paper", "№ 1, № 2");
  await confirm(clerk);
});

test("in the morning, both families get their kindergarten before the later ones", async () => {
  for (const [kindergarten, year, places] of [[1, 2022, 1], [2, 2022, 1], [1, 2021, 2], [2, 2021, 1], [1, 2023, 3]]) {
    await town.write("vacancy", kindergarten, year, "ordinary", places);
  }
  await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T07:00:01+05:00");
  const names = ["withoutPhone", "withPhone", "twin", "otherTwin", "afterTwins", "misled"];
  const states = [];
  for (const name of names) {
    const { state, kindergarten } = await show(name);
    states.push(state === "referred" ? kindergarten : state);
  }
  assert.deepEqual(states, [1, "waiting", 1, 1, "waiting", 1]);
});

test("a clerk is told to have the kindergarten's other places withdrawn, and an administrator withdraws them", async () => {
  const first = (await town.index()) + 1;
  await openForm(clerk, children.misled, desk.revoke);
  for (const sentence of [phantom.must_retract, phantom.same_again]) await clerk.getByText(sentence).waitFor();

  const administrator = await openDesk("administrator");
  await openForm(administrator, children.misled, desk.revoke);
  await administrator.getByText(phantom.retracted).waitFor();
  await confirm(administrator);
  await administrator.locator(".facts", { hasText: "Waiting" }).waitFor();
  const entries = (await town.entries(first)).filter(({ type }) => type !== "actor");
  assert.deepEqual(entries.map(({ type, places }) => [type, places]), [["retract", 2], ["revoke", undefined]]);
  assert.deepEqual([...clerk.faults, ...administrator.faults], []);
});

test("the contact that comes with a new application reaches the notifier, and a new code erases it", async () => {
  await clerk.fill("#find", "229999500411");
  await clerk.keyboard.press("Enter");
  await clerk.getByRole("button", { name: desk.new }).click();
  await clerk.fill("#contact-name", "Ата-ана");
  await clerk.fill("#contact-phone", "8 701 000 00 67");
  await confirm(clerk);
  await clerk.locator(".slip").getByText(desk.contact_who).waitFor();
  await settle(clerk);
  await clerk.getByRole("button", { name: reach.show }).click();
  await clerk.locator('a[href="tel:+77010000067"]').waitFor();

  await clerk.getByRole("button", { name: desk.secret }).click();
  await confirm(clerk);
  await clerk.getByText(reach.no_contact).waitFor();
});
