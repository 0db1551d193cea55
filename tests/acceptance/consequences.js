// SPDX-License-Identifier: Apache-2.0
/* A staff page that has been open for a while still says what is true, and a confirmation says what the rules then do. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";

import { inspect, press, wordsOf } from "./department.js";
import { appoint, ask, fill, goTo, openPhone, settle, town, WORDS } from "./story.js";

const { allow, button, cause, desk, first_day: firstDay, identity, kindergarten, staff } = WORDS.en;
const IIN = "229999500411";
const [TOWN, VILLAGE] = [1, 2];

let chief;
let clerk;
let head;
/** The application of the child with IIN. */
let own;

const sees = (scope, text) => scope.getByText(text).first().waitFor();
const linked = (page) => new URL(page.url()).searchParams.get("application");
const show = (number) => town.write("show", number);

async function apply(territory, year, date, category = "general", child = randomBytes(16).toString("hex")) {
  const options = ["--territory", territory, "--birth-year", year, "--kind", "ordinary", "--category", category];
  return (await town.write("apply", ...options, "--child", child, "--applied-at", date)).index;
}

async function enter(page, selector, text) {
  await page.fill(selector, String(text));
  await page.keyboard.press("Enter");
}

async function submit(page) {
  await settle(page);
  await page.check("#seen");
  await page.locator("form:has(#seen) .filled").click();
}

/** Checks a page at a desktop's width and at a phone's. */
async function inspectBoth(page, name, path, act) {
  for (const width of [1280, 390]) {
    await page.setViewportSize({ width, height: 844 });
    await inspect(page, `${name}-${width}`, path, act);
  }
}

test("after a refused duplicate or a cancelled form, the desk searches again", async () => {
  [chief, clerk, head] = [await openPhone(), await openPhone(), await openPhone()];
  await appoint(chief, 40, "--role", "administrator", "--territory", 0);
  await appoint(clerk, 41, "--role", "clerk");
  await appoint(head, 42, "--role", "kindergarten", "--kindergarten", 1);
  for (const page of [chief, clerk]) {
    await goTo(page, "/en/staff/desk");
    await enter(page, "#find", IIN);
    await press(page, desk.new);
  }
  await submit(chief);
  own = Number((await chief.innerText(".found")).match(/\d+/)[0]);
  await press(chief, desk.print);
  await submit(clerk);
  await sees(clerk, staff.duplicate);
  await press(clerk, button.cancel);
  await sees(clerk.locator(".found"), String(own));

  await press(clerk, desk.rest);
  await town.write("rest", own);
  await press(clerk, button.cancel);
  await press(clerk, desk.ready);
  await town.write("ready", own);
});

test("the desk's address names the child that is shown", async () => {
  const other = await apply(TOWN, 2021, "2024-01-01");
  await goTo(clerk, `/en/staff/desk?application=${other}#41`);
  await sees(clerk.locator(".found"), String(other));
  await enter(clerk, "#find", IIN);
  await sees(clerk.locator(".found"), String(own));
  await clerk.click(".languages [lang=ru]");
  await clerk.waitForURL(/\/ru\//);
  await clerk.locator(".found").waitFor();
  assert.deepEqual([await clerk.inputValue("#find"), linked(clerk)], [String(own), String(own)]);
  await enter(clerk, "#find", 999999);
  await sees(clerk, WORDS.ru.desk.unknown);
  assert.equal(linked(clerk), null);
});

test("a corrected birth year that contradicts the identity number has to be confirmed", async () => {
  await inspectBoth(clerk, "other-year", "/staff/desk", async (language) => {
    await enter(clerk, "#find", IIN);
    await press(clerk, WORDS[language].desk.correct);
    await clerk.locator("#year label", { hasText: "2023" }).click();
  });
  await clerk.fill("#reason", "The certificate says so.");
  await submit(clerk);
  await sees(clerk, identity.check_year);
  assert.equal((await show(own)).birth_year, 2022);
  await press(clerk, button.cancel);
});

test("closing a kindergarten names the called families that then lose their turn", async () => {
  const called = [];
  for (const day of [1, 2, 3]) called.push(await apply(TOWN, 2023, `2024-02-0${day}`));
  for (const place of [[1, 2022, 1], [1, 2023, 1], [2, 2023, 2]]) {
    await town.write("vacancy", place[0], place[1], "ordinary", place[2]);
  }
  await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T10:00:00+05:00");
  await inspectBoth(chief, "closing", "/staff/kindergartens", async (language) => {
    await chief.locator("#list li").nth(1).getByRole("button").first().click();
    await press(chief, wordsOf("kindergartens", language).kindergartens.close);
    await chief.locator("#effects").waitFor();
  });
  const { closing } = wordsOf("kindergartens");
  await sees(chief.locator("#effects li", { hasText: closing.called }), called.slice(1).join(", "));
  await press(chief, closing.do_close);
  await chief.locator("#list").waitFor();
  const states = [];
  for (const number of called) states.push((await show(number)).state);
  assert.deepEqual(states, ["called", "waiting", "waiting"]);
});

test("a head reads that a referral has ended, and the reason's title says what the entry did", async () => {
  await town.write("claim", own, 1);
  await goTo(head, "/en/staff/kindergarten");
  await goTo(clerk, `/en/staff/desk?application=${own}`);
  await press(clerk, desk.unsuitable);
  await clerk.fill("#reason", "The group has no nurse.");
  // The head's page must not learn of the change before the head acts.
  const isHeld = Promise.withResolvers();
  await head.route("**/api/v1/kindergartens/1", (route) => isHeld.promise.then(() => route.continue()));
  await submit(clerk);
  await sees(clerk.locator("#reasons h3"), cause.own_revoked);

  await head.click("#coming .entry .way");
  await sees(head, WORDS.en.reach.not_referred);
  await press(head, kindergarten.enrol);
  await head.fill("#iin", IIN);
  await Promise.all([head.waitForResponse("**/enrol"), head.keyboard.press("Enter")]);
  isHeld.resolve();
  await sees(head, kindergarten.found_ended);
  assert.equal(await head.getByText(staff.not_allowed).count(), 0);
  await inspectBoth(clerk, "reasons", `/staff/desk?application=${own}`);
});

test("a working day for all territories says that it interrupts a quarantine", async () => {
  await goTo(chief, "/en/staff/calendar");
  const { days } = wordsOf("calendar");
  await chief.fill("#first", "1.2.2027");
  await enter(chief, "#last", "12.2.2027");
  await press(chief, days.write);
  await sees(chief, fill(days.written, { n: 10 }));
  const warnings = () => chief.locator("#decree p", { hasText: "has a quarantine or a local holiday" }).count();
  await enter(chief, "#working", "20.2.2027");
  await sees(chief, days.overrides);
  assert.equal(await warnings(), 0);
  await inspectBoth(chief, "quarantine", "/staff/calendar", () => enter(chief, "#working", "6.2.2027"));
  assert.equal(await warnings(), 1);
});

test("the preview of a join has the setbacks that the join then causes, and the children of closed years", async () => {
  await town.kezek("territory", "set", VILLAGE, "--name", "Көктал", "--utc-offset-minutes", 300);
  const file = join(mkdtempSync(join(tmpdir(), "kezek-details-")), "details.json");
  writeFileSync(file, JSON.stringify({ birth_years: { from: 2021, to: 2199 } }));
  await town.kezek("details", "set", TOWN, file).finally(() => rmSync(dirname(file), { recursive: true }));
  const inBoth = randomBytes(16).toString("hex");
  const waiting = [await apply(TOWN, 2024, "2024-06-10", "general", inBoth)];
  for (const day of [1, 2, 3]) waiting.push(await apply(TOWN, 2024, `2024-06-0${day}`, "first_priority"));
  for (const day of [1, 2, 3, 4, 5]) waiting.push(await apply(TOWN, 2024, `2024-07-0${day}`));
  await apply(VILLAGE, 2024, "2024-06-20", "first_priority", inBoth);
  await apply(VILLAGE, 2024, "2024-07-03");
  await town.write("rest", await apply(VILLAGE, 2024, "2024-05-01"));
  const old = await apply(VILLAGE, 2020, "2021-01-01");
  async function positions() {
    const all = [];
    for (const number of waiting) all.push((await show(number)).position);
    return all;
  }
  const before = await positions();

  await inspectBoth(chief, "join", `/staff/move?territory=${VILLAGE}`, async () => {
    await chief.selectOption("#into", String(TOWN));
    await chief.locator("tbody").first().waitFor();
  });
  const promised = await chief.locator("tbody tr", { hasText: "2024" }).locator("td").allInnerTexts();
  const warned = await chief.locator("#closed-years a").allInnerTexts();
  const { move } = wordsOf("reorganising");
  for (const name of [move.start, move.start]) await press(chief, name);
  await sees(chief, move.done);
  const losses = (await positions()).map((position, i) => position - before[i]);
  assert.ok(losses[0] > 0, "the child that is in both queues moves back");
  assert.deepEqual(promised.map(Number), [1, losses.filter((loss) => loss > 0).length, Math.max(...losses)]);
  assert.deepEqual(warned, [String(old)]);
});

test("a removal says what it costs, and the open pages of removed devices say that they were removed", async () => {
  const rowOf = (text) => chief.locator("#devices li", { hasText: text });
  const name = (await ask("territories/1/kindergartens")).body.kindergartens[0].name;
  await inspectBoth(chief, "removal", `/staff/allow?territory=${TOWN}`, async (language) => {
    const { this_device: thisDevice, remove } = WORDS[language].allow;
    for (const text of [thisDevice, name]) await press(rowOf(text), remove);
  });
  await sees(rowOf(name), allow.sure_only);
  await sees(rowOf(allow.this_device), allow.sure_own);
  await press(rowOf(name), allow.remove);
  await sees(chief, allow.removed);
  await head.evaluate(() => dispatchEvent(new Event("online")));
  await sees(head, staff.removed);
  await goTo(chief, `/en/staff?territory=${TOWN}`);
  await sees(chief.locator("#tasks h2"), firstDay.attention);

  await goTo(chief, `/en/staff/allow?territory=${TOWN}`);
  const clerkRow = rowOf(new RegExp(WORDS.en.role.clerk, "i"));
  await press(clerkRow, allow.remove);
  await clerkRow.locator(".opened button").click();
  await sees(chief, allow.removed);
  await enter(clerk, "#find", own);
  await sees(clerk.getByRole("status"), staff.removed);
  assert.equal(await clerk.locator(".found").count(), 0);

  const ownRow = rowOf(allow.this_device);
  await press(ownRow, allow.remove);
  await ownRow.locator(".opened button").click();
  await sees(chief, staff.removed);
  assert.deepEqual([chief, clerk, head].flatMap(({ faults }) => faults), []);
});
