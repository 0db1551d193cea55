// SPDX-License-Identifier: Apache-2.0
/* The staff's part in attendance and transfers. A real node decides whether it accepts the records that the pages sign. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { fill, goTo, openPhone, pause, settle, town, WORDS } from "./story.js";

const { staff, desk, arrival, attendance } = WORDS.en;
const read = (folder) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}/en.json`, import.meta.url)));
const { attended, attending, identity, list } = read("desk");
const { setting, settings } = read("settings");
const { days } = read("calendar");
const IIN = "229999500411";

let administrator;
let clerk;
let head;
/** The first child attends kindergarten 2, and the second one attends the head's kindergarten, which is number 1. */
let first;
let second;

async function enter(role, path) {
  const page = await openPhone();
  await goTo(page, "/en/staff");
  await page.getByRole("button", { name: staff[`as_${role}`] }).click();
  await page.locator(`.ways a[href*="staff/${path}"]`).last().click();
  return page;
}

const press = (page, name) => page.getByRole("button", { name, exact: true }).last().click();
const sees = (page, text) => page.getByText(text).first().waitFor();

async function openForm(page, application, act) {
  await goTo(page, "/en/staff/desk");
  await page.fill("#find", String(application));
  await page.keyboard.press("Enter");
  await press(page, act);
  await page.locator("form.card").waitFor();
  await settle(page);
}

async function confirm(page, outcome = desk.written) {
  if (await page.isVisible("#reason")) await page.fill("#reason", "The family asked for it.");
  await page.check("#seen");
  await page.locator("form.card .filled").click();
  await sees(page, outcome);
  await settle(page);
}

async function apply() {
  const options = ["--territory", 1, "--birth-year", 2022, "--kind", "ordinary", "--category", "general"];
  return (await town.write("apply", ...options, "--child", randomBytes(16).toString("hex"))).index;
}

async function typesSince(index) {
  return (await town.entries(index + 1)).map(({ type }) => type).filter((type) => type !== "checkpoint");
}

/** Writes an entry, and waits for the transfer that the clock then begins. */
async function beginTransfer(...words) {
  const { index } = await town.write(...words);
  while (!(await typesSince(index)).includes("transfer")) await pause();
}

test("an administrator switches transfers on, and a clerk records a start date, two places and a list", async () => {
  administrator = await enter("administrator", "settings");
  for (const [title, name] of [[setting.way, "by_wishes"], [setting.transfers, "transfers"]]) {
    await press(administrator, `${settings.change}: ${title}`);
    await administrator.check(`#${name} [value=true]`);
  }
  await press(administrator, settings.write);
  await sees(administrator, settings.written);

  [first, second] = [await apply(), await apply()];
  clerk = await enter("clerk", "desk");
  await openForm(clerk, first, desk.rest);
  await clerk.fill("#date", "1.9.2027");
  await confirm(clerk);
  await clerk.locator(".facts", { hasText: /Waits again from\s*1\sSeptember\s2027/ }).waitFor();
  for (const [application, kindergarten] of [[first, "2"], [second, "1"]]) {
    await openForm(clerk, application, desk.attend);
    await clerk.selectOption("#garden", kindergarten);
    await clerk.fill("#paper", "Contract 7");
    await confirm(clerk);
  }
  await openForm(clerk, first, desk.transfer_wish);
  await press(clerk, list.add);
  for (const name of ["№ 1", "№ 3"]) await clerk.locator("form.card .way", { hasText: name }).click();
  await confirm(clerk);
  await openForm(clerk, first, desk.secret);
  await confirm(clerk);
});

test("an administrator corrects an identity, and neither a second child nor a new application can have it", async () => {
  for (const [application, outcome] of [[first, desk.written], [second, identity.taken]]) {
    await openForm(administrator, application, desk.identify);
    await administrator.fill("#iin", IIN);
    await administrator.fill("#paper", "Certificate 9");
    await confirm(administrator, outcome);
  }
  await openForm(clerk, IIN, desk.new);
  await sees(clerk, fill(desk.duplicate, { number: first }));
  assert.ok(await clerk.locator("form.card .filled").isDisabled());
});

test("pages that were opened before an exchange began write nothing, and a local day off moves its last day", async () => {
  head = await enter("kindergarten", "kindergarten");
  await press(head, attendance.left);
  await head.check("#place [value=report]");
  await openForm(clerk, second, desk.leave);
  await beginTransfer("wish", second, 2);
  await confirm(clerk, desk.changed);
  const before = await town.index();
  await press(head, attendance.write);
  await sees(head, fill(attendance.stale, { application: second }));
  await sees(head, attendance.leaving_how);
  assert.ok(!(await typesSince(before)).includes("vacancy"));

  await goTo(administrator, "/en/staff/calendar");
  await administrator.fill("#first", "25.11.2026");
  await administrator.keyboard.press("Enter");
  await press(administrator, days.write);
  await administrator.locator("#year td.local").waitFor();
  await openForm(clerk, first, desk.extend);
  await clerk.locator(".facts", { hasText: /1\sDecember/ }).waitFor();
  await clerk.fill("#date", "4.12.2026");
  await confirm(clerk);
});

test("the head confirms, the clerk declines for good, and the head learns that the transfer was cancelled", async () => {
  await head.fill("#find", IIN);
  await head.keyboard.press("Enter");
  await sees(head, arrival.how);
  await press(head, arrival.confirm);
  await sees(head, fill(arrival.confirmed, { application: first }));

  await openForm(clerk, first, desk.transfer_decline);
  await sees(clerk, read("families").referral_slip.transfer_confirmed);
  await clerk.getByLabel(attending.stop).check();
  await clerk.check("#quiet");
  const before = await town.index();
  await confirm(clerk);
  assert.deepEqual(await typesSince(before), ["decline", "wish"]);
  await sees(clerk.locator("#reasons"), "Nothing was sent");

  await head.reload();
  await sees(head, fill(arrival.cancelled, { application: first }));
  await sees(head, fill(attendance.stays, { application: second }));
});

test("the head reports the place of a child that has left, and a transfer to that place is revoked", async () => {
  const before = await town.index();
  await press(head, attendance.left);
  await head.check("#place [value=report]");
  await head.locator("#attending form").evaluate((form) => [form.requestSubmit(), form.requestSubmit()]);
  await sees(head, "one place is reported");
  assert.deepEqual(await typesSince(before), ["leave", "vacancy"]);

  await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T07:00:01+05:00");
  await beginTransfer("wish", first, 1);
  await openForm(clerk, first, desk.revoke);
  await confirm(clerk);
  await openForm(clerk, first, desk.leave);
  await confirm(clerk);
  await clerk.locator(".facts", { hasText: attended.none }).waitFor();
  assert.deepEqual([administrator, clerk, head].flatMap(({ faults }) => faults), []);
});
