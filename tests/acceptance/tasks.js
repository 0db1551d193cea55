// SPDX-License-Identifier: Apache-2.0
/* Unfinished work and expiring settings stay on the administrator's home page until the ledger shows them as done. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { makeRegister, toCsv, withTitles } from "../client/portal/registers.js";
import { inspect, press, wordsOf } from "./department.js";
import { fill, goTo, openPhone, reloadUntil, settle, town, WORDS } from "./story.js";

const { task_reminder: reminder, staff } = WORDS.en;
const { closing, kindergartens, sheet } = wordsOf("kindergartens");
const { move, years } = wordsOf("reorganising");
const [TOWN, VILLAGE] = [1, 2];
const ALWAYS = ["department", "holidays", "heads"];

/** Two administrators' devices. */
let first;
let second;

const sees = (page, text) => page.getByText(text).first().waitFor();

async function yearsOf() {
  const entries = await town.entries(1);
  const { content } = entries.findLast(({ type, kindergarten }) => type === "details" && !kindergarten);
  return JSON.parse(content).birth_years;
}

/** Inspecting is slow, so it is done only for screenshots. */
const picture = (...parameters) => process.env.KEZEK_PICTURES && inspect(...parameters);

async function apply(territory, year) {
  const queue = ["--territory", territory, "--birth-year", year, "--kind", "ordinary", "--category", "general"];
  return (await town.write("apply", ...queue, "--child", randomBytes(16).toString("hex"))).index;
}

/** Returns the tasks that the home page lists, apart from those that this town never does. */
async function tasksOf(page, territory = TOWN) {
  await goTo(page, `/en/staff?territory=${territory}`);
  await page.locator("#tasks").waitFor();
  await page.getByText(WORDS.en.network.loading).waitFor({ state: "detached" });
  const statuses = page.locator("#tasks span.task-todo, #tasks span.error");
  const ids = await statuses.evaluateAll((all) => all.map(({ id }) => id));
  return ids.map((id) => id.replace("-status", "")).filter((task) => !ALWAYS.includes(task));
}

/** Calls ACT, and closes the page when it attempts one more entry than COUNT. */
async function interrupt(page, count, act) {
  let left = count;
  let cut;
  const isCut = new Promise((resolve) => (cut = resolve));
  await page.route("**/api/v1/**", (route) =>
    route.request().method() !== "POST" || left-- > 0 ? route.continue() : route.abort().then(cut));
  await act();
  await isCut;
  await page.goto(`${town.url}/icon.svg`);
  await page.unrouteAll();
}

async function confirm(page, ...names) {
  for (const name of names) await press(page, name);
}

test("a working town is reminded of its open register, and is led to the setting", async () => {
  [first, second] = [await openPhone(), await openPhone()];
  for (const page of [first, second]) {
    await goTo(page, "/en/staff");
    await press(page, staff.as_administrator);
    await page.locator('.ways a[href*="staff/years"]').waitFor();
  }
  const head = ["--role", "kindergarten", "--territory", TOWN, "--kindergarten", 1];
  await town.kezek("actor", "set", 60, ...head, "--key-hash", "ab".repeat(32));
  await apply(TOWN, 2022);
  assert.deepEqual(await tasksOf(first), ["close_register"]);
  await first.getByRole("link", { name: reminder.close_register }).click();
  await first.locator("[aria-expanded=true]").waitFor();
});

test("an interrupted import of a register is listed and counted until a device finishes it", async () => {
  const { register, unfinished_import: unfinished } = wordsOf("register");
  const rows = makeRegister(30).filter(([, , , born]) => Number(born.slice(-4)) >= 2022);
  const file = { name: "queue.csv", mimeType: "text/csv", buffer: Buffer.from(toCsv(withTitles(rows))) };
  const bring = async (page, n) => {
    await goTo(page, `/en/staff/register?territory=${TOWN}`);
    await page.setInputFiles("#file", file);
    await press(page, register.compare);
    await page.getByRole("button", { name: fill(register.bring, { n }) }).click();
  };
  let cut;
  const isCut = new Promise((resolve) => (cut = resolve));
  await first.route("**/api/v1/batch", (route) => route.abort().then(cut));
  await bring(first, rows.length);
  await isCut;
  await first.goto(`${town.url}/icon.svg`);
  await first.unrouteAll();

  const missing = fill(unfinished.children, { n: rows.length });
  assert.deepEqual(await tasksOf(first), ["register"]);
  await sees(first, `${missing} ${fill(unfinished.resume, { names: file.name })}`);
  for (const [page, text] of [[first, missing], [second, unfinished.elsewhere]]) {
    await goTo(page, `/en/staff/settings?territory=${TOWN}#register_closed`);
    await page.check('#register_closed [value="true"]');
    await sees(page, text);
  }
  await bring(second, rows.length);
  await sees(second, fill(register.done, { n: rows.length }));
  assert.deepEqual(await tasksOf(first), ["close_register"]);
  await town.write("policy", "set", TOWN, "--register-closed", "true");
  assert.deepEqual(await tasksOf(first), []);
});

test("an interrupted import is a task until any device has written the rest", async () => {
  const rows = ["Наименование;Язык обучения", "Ақбота;казахский", "Шұғыла;смешанный", "Жұлдыз;казахский"];
  const buffer = Buffer.from(rows.join("\r\n"));
  async function write(page) {
    await goTo(page, "/en/staff/kindergartens");
    await page.getByRole("button", { name: kindergartens.import }).click();
    await page.setInputFiles("#file", { name: "list.csv", mimeType: "text/csv", buffer });
    await press(page, sheet.write);
  }
  await interrupt(first, 2, () => write(first));
  assert.deepEqual(await tasksOf(first), ["kindergartens"]);
  await interrupt(first, 4, () => write(first));
  assert.deepEqual(await tasksOf(second), ["kindergartens"]);
  await sees(second, "Шұғыла");
  await picture(first, "import", "/staff");
  await write(second);
  await sees(second, sheet.done.split(".")[0]);
  assert.deepEqual(await tasksOf(first), []);
});

test("a kindergarten whose closing stopped between its sections is a task", async () => {
  async function open(language = "en") {
    await first.locator("#list li", { hasText: "Шұғыла" }).locator(".button").click();
    await press(first, wordsOf("kindergartens", language).kindergartens.close);
    await first.locator("#effects").waitFor();
  }
  await picture(first, "closing", "/staff/kindergartens", open);
  await goTo(first, "/en/staff/kindergartens");
  await open();
  await sees(first, closing.notifies);
  await interrupt(first, 1, () => press(first, closing.do_close));
  assert.deepEqual(await tasksOf(first), ["closure"]);
  await goTo(first, "/en/staff/kindergartens");
  await open();
  await press(first, closing.do_close);
  await sees(first, fill(closing.closed, { name: "Шұғыла" }));
  assert.deepEqual(await tasksOf(first), []);
});

test("a last birth year is a task in the autumn, and closing a year removes it as its preview says", async () => {
  async function setYears(from, to) {
    await goTo(first, "/en/staff");
    await goTo(first, "/en/staff/kindergartens#department");
    await first.fill("#birth_years", from);
    await first.fill("#birth_years-to", to);
    await press(first, kindergartens.save);
    await sees(first, kindergartens.department_saved);
  }
  await setYears("2019", "");
  assert.deepEqual(await yearsOf(), { from: 2019, to: 2199 });
  await setYears("2020", "2026");
  const [kept] = [await apply(TOWN, 2020), await apply(TOWN, 2020), await apply(TOWN, 2020)];
  assert.deepEqual(await tasksOf(first), ["newborns", "years"]);
  await picture(first, "autumn", "/staff");
  await picture(first, "department", "/staff/kindergartens#department", () => first.locator("#birth_years").waitFor());
  await picture(first, "years", "/staff/years");

  const close = (page) => confirm(page, fill(years.close, { year: 2020 }), years.yes);
  await goTo(second, "/en/staff/years");
  await sees(second, fill(years.end_removed, { year: 2026 }));
  await sees(second, years.erases);
  await setYears("2020", "2025");
  await close(second);
  await sees(second, years.changed);
  await sees(second, fill(years.refuses_both, { from: 2021, to: 2025 }));
  await setYears("2020", "2026");

  await goTo(first, "/en/staff/years");
  await first.fill("#kept", String(kept));
  await interrupt(first, 2, () => close(first));
  assert.deepEqual(await yearsOf(), { from: 2021, to: 2199 });
  assert.deepEqual(await tasksOf(second), ["years"]);
  await goTo(first, "/en/staff/years");
  await close(first);
  await sees(first, fill(years.nothing, { year: 2020 }));
  assert.deepEqual(await tasksOf(first), []);
});

test("an interrupted move is a task of both territories, and a failed check is not silence", async () => {
  await town.kezek("territory", "set", VILLAGE, "--name", "Көктал", "--utc-offset-minutes", 300);
  await town.kezek("kindergarten", "set", 201, "--territory", VILLAGE, "--name", "Бөбек", "--open", "true");
  await apply(VILLAGE, 2022);
  // The gateway caches the list of territories for a second.
  await goTo(second, `/en/staff/move?territory=${VILLAGE}`);
  await reloadUntil(second.locator("#into"));
  await picture(second, "move", `/staff/move?territory=${VILLAGE}`, () => second.selectOption("#into", String(TOWN)));
  await goTo(second, `/en/staff/move?territory=${VILLAGE}`);
  await second.selectOption("#into", String(TOWN));
  await interrupt(second, 5, () => confirm(second, move.start, move.start));
  assert.deepEqual(await tasksOf(first, VILLAGE), ["move"]);
  await goTo(first, `/en/staff?territory=${TOWN}`);
  await reloadUntil(first.locator("#move-status"));
  assert.deepEqual(await tasksOf(first, TOWN), ["move"]);
  await picture(first, "moving", `/staff?territory=${TOWN}`);

  await first.route(`**/territories/${VILLAGE}/kindergartens/details`, (route) => route.abort());
  assert.deepEqual(await tasksOf(first), []);
  await sees(first, WORDS.en.first_day.incomplete);
  await first.unrouteAll();
  await press(first, WORDS.en.button.again);
  await first.getByRole("link", { name: reminder.move }).click();
  await settle(first);
  await confirm(first, move.resume, move.resume);
  await sees(first, move.done);
  assert.deepEqual(await tasksOf(first), []);
});
