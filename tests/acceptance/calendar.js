// SPDX-License-Identifier: Apache-2.0
/* The calendar page, and a device that serves several villages. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { inspect, press, wordsOf } from "./department.js";
import { appoint, fill, goTo, openPhone, reloadUntil, settle, town, WORDS } from "./story.js";

const { days } = wordsOf("calendar");
const { allow, desk, first_day, staff } = WORDS.en;
const IIN = "229999500411";

let chief;
let villager;

async function calendarEntriesAfter(index) {
  const entries = (await town.entries(index + 1)).filter(({ type }) => type.endsWith("calendar"));
  return entries.map(({ type, territory, date, working }) => `${type === "calendar" ? "all" : territory} ${date} ${working}`);
}

/** Submits the form of the section ID, confirms its plan, and returns the entries that were written. */
async function write(page, id) {
  const before = await town.index();
  const section = page.locator(`#${id}`);
  await press(section, days.go_on);
  await press(section, days.write);
  await section.getByText("Written.").waitFor();
  return calendarEntriesAfter(before);
}

async function enterPeriod(page, first, last, aim) {
  await page.fill("#first", first);
  await page.fill("#last", last);
  await page.check(`#aim [value=${aim}]`);
  return write(page, "period");
}

test("the staff page warns of missing holidays, and one confirmation enters a year of them for all territories", async () => {
  chief = await openPhone();
  const showsHint = (language) => chief.getByText(WORDS[language].staff.former_address).waitFor();
  await inspect(chief, "staff-without-key", "/staff", showsHint);
  await inspect(chief, "calendar-without-key", "/staff/calendar", showsHint);
  await appoint(chief, 40, "--role", "clerk");
  await goTo(chief, "/en/staff");
  await press(chief, staff.as_administrator);
  await chief.locator("#tasks", { hasText: /16\sDecember, 1\sJanuary/ }).waitFor();
  assert.equal(await chief.getByText(staff.former_address).count(), 0);
  await inspect(chief, "staff", "/staff");
  await inspect(chief, "calendar-empty", "/staff/calendar");

  await goTo(chief, "/en/staff");
  await chief.getByRole("link", { name: first_day.holidays }).click();
  await chief.getByLabel("Capital Day").uncheck();
  const written = await write(chief, "holidays");
  assert.equal(written.length, 13);
  assert.deepEqual(written.slice(0, 3), ["all 2026-12-16 false", "all 2027-01-01 false", "all 2027-01-04 false"]);
  assert.equal(await chief.locator("#forgotten").count(), 0);
  assert.equal(await chief.locator("#year td.holiday").count(), 13);
  assert.match(await chief.locator("#holidays .checkbox").innerText(), /Capital Day/);
});

test("a decree moves a day, and wrong dates are refused before anything is written", async () => {
  const decree = chief.locator("#decree");
  for (const [off, working, error] of [["", "", "Enter a day"], ["22.11.2026", "", "Enter a day"], ["31.02.2027", "", "There is no such day"], ["5.7.2027", "05.07.2027", days.same_day]]) {
    await chief.fill("#off", off);
    await chief.fill("#working", working);
    await press(decree, days.go_on);
    await decree.locator(".error", { hasText: error }).waitFor();
  }
  await chief.fill("#working", "3 July 2027");
  // A register's import, which holds this lock, does not delay the calendar.
  await chief.evaluate(() => new Promise((held) => navigator.locks.request("kezek-register", () => new Promise(() => held()))));
  assert.deepEqual(await write(chief, "decree"), ["all 2027-07-03 true", "all 2027-07-05 false"]);
});

test("a quarantine keeps a referral from lapsing, and can be ended and entered again", async () => {
  const options = ["--territory", 1, "--birth-year", 2022, "--kind", "ordinary", "--category", "general"];
  const { index: application } = await town.write("apply", ...options, "--child", randomBytes(16).toString("hex"));
  await town.write("vacancy", 1, 2022, "ordinary", 1);
  await town.pass_night("2026-11-23T18:00:30+05:00", "2026-11-24T07:00:30+05:00");
  await town.write("claim", application, 1);
  assert.equal((await town.write("show", application)).last_day, "2026-12-01");

  await chief.reload();
  assert.equal((await enterPeriod(chief, "25.11.2026", "8.12.2026", "off")).length, 10);
  assert.equal((await town.write("show", application)).last_day, "2026-12-15");
  assert.deepEqual(await enterPeriod(chief, "8.12.2026", "17.12.2026", "usual"), ["1 2026-12-08 true"]);
  assert.deepEqual(await enterPeriod(chief, "8.12.2026", "", "off"), ["1 2026-12-08 false"]);
  await inspect(chief, "calendar", "/staff/calendar", async () => {
    await chief.fill("#first", "10.2.2027");
    await chief.fill("#last", "12.2.2027");
    await chief.keyboard.press("Enter");
    await chief.locator("#period .notice").waitFor();
  });
});

test("a refusal in the middle shows what was written, and the same form writes the rest", async () => {
  let posts = 0;
  const refuse = (route) => (route.request().method() === "POST" && ++posts === 2 ? route.fulfill({ status: 403, json: { type: "not_allowed", title: "Refused." } }) : route.continue());
  await goTo(chief, "/en/staff/calendar");
  await chief.route("**/territories/1/calendar", refuse);
  await chief.fill("#first", "10.2.2027");
  await chief.fill("#last", "12.2.2027");
  await press(chief.locator("#period"), days.go_on);
  await press(chief, days.write);
  await chief.locator("#period [role=alert]").waitFor();
  assert.deepEqual(await write(chief, "period"), ["1 2027-02-11 false", "1 2027-02-12 false"]);
});

test("a device asks for a second village, and then chooses the territory on the page", async () => {
  await town.write("territory", "set", 2, "--name", "Ақкөл", "--utc-offset-minutes", 300);
  await town.write("territory", "set", 3, "--name", "Бозтал", "--utc-offset-minutes", 300);
  // The gateway caches the list of territories for a second.
  await goTo(chief, "/en/staff/calendar");
  await reloadUntil(chief.locator("#town"));
  villager = await openPhone({ permissions: ["clipboard-read", "clipboard-write"] });
  await appoint(villager, 60, "--role", "administrator");
  await goTo(villager, "/en/staff");
  await press(villager, staff.more_access);
  await villager.check("#role [value=administrator]");
  await villager.selectOption("#town", "2");
  await press(villager, staff.introduce);
  await villager.evaluate(() => (navigator.share = async ({ url }) => void (window.shared = url)));
  await villager.locator(".numbered .button").first().click();
  const link = new URL(await villager.evaluate(() => window.shared));
  await goTo(chief, link.pathname + link.hash);
  await press(chief, allow.allow);
  await chief.getByText(allow.allowed).waitFor();

  await goTo(villager, "/en/staff");
  await villager.locator('.ways a[href*="staff/calendar"]').click();
  await villager.locator("#town").waitFor();
  assert.deepEqual((await villager.locator("#town option").allInnerTexts()).slice(2), ["Ақкөл"]);
  await villager.selectOption("#town", "2");
  await villager.fill("#first", "1.2.2027");
  await press(villager.locator("#period"), days.go_on);
  await villager.getByText(fill(days.only_here, { town: "Ақкөл" })).waitFor();
  await villager.reload();
  assert.deepEqual(await enterPeriod(villager, "1.2.2027", "", "off"), ["2 2027-02-01 false"]);
  await goTo(villager, "/en/staff/settings");
  assert.equal(await villager.inputValue("#town"), "2");
});

test("the desk of that device enters and changes an application in its second village", async () => {
  await goTo(villager, "/en/staff/desk");
  await villager.fill("#find", IIN);
  await villager.keyboard.press("Enter");
  await press(villager, desk.new);
  await villager.selectOption("#town", "2");
  const before = await town.index();
  for (const next of [desk.secret, undefined]) {
    await villager.check("#seen");
    await villager.locator("form.card .filled").click();
    await villager.locator("form.card").waitFor({ state: "detached" });
    await settle(villager);
    if (next) await press(villager, next);
  }
  const entries = (await town.entries(before + 1)).filter(({ type }) => type !== "checkpoint");
  assert.deepEqual(entries.map(({ type, result }) => `${type} ${result}`), ["application ok", "secret ok"]);
  assert.equal(entries[0].territory, 2);
});
