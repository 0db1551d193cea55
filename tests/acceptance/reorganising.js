// SPDX-License-Identifier: Apache-2.0
/* An administrator closes a birth year, and moves a village's children into the town. The network fails again and again,
 * and another device continues. With KEZEK_PICTURES, screenshots are saved in that folder. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { ask, childrenOf, fill, goTo, onPhone, openPhone, reloadUntil, settle, town, WORDS } from "./story.js";

const read = (language) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/reorganising/${language}.json`, import.meta.url)));
const { move, obstacle, years } = read("en");
const { closure, ended, ending, staff, telling } = WORDS.en;
const [TOWN, VILLAGE, GARDEN, SECTION] = [1, 2, 201, 202];
const EVIDENCE = ["--evidence", "ab".repeat(16)];
const MOVE_PAGE = `/staff/move?territory=${VILLAGE}`;

/** Two administrators' devices. */
let devices;
/** The village's applications, by what is special about them. */
const old = {};

const press = (page, name) => page.getByRole("button", { name, exact: true }).last().click();
const sees = (page, text) => page.getByText(text).first().waitFor();
const stateOf = async ({ application }) => (await ask(`applications/${application}`)).body.state;
const lookUp = (number) => town.write("show", number);

async function apply(territory, year, date, { kind = "ordinary", category = "general", child = randomBytes(16).toString("hex") } = {}) {
  const options = ["--territory", territory, "--birth-year", year, "--kind", kind, "--category", category, "--child", child];
  const { index, code } = await town.write("apply", ...options, "--applied-at", date);
  return { application: index, code: code.replace(/\D/g, ""), child };
}

/** Checks PATH in each language. PREPARE brings the page into the state that is to be seen. */
async function inspect(page, name, path, prepare = async () => {}) {
  for (const [language, width] of [["kk", 360], ["ru", 1280], ["ru", 360], ["en", 360]]) {
    await page.setViewportSize({ width, height: 640 });
    await goTo(page, `/${language}${path}`);
    await prepare();
    await settle(page);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, `${language}${path} is too wide`);
    if (language === "kk") assert.deepEqual(await findBarriers(page), []);
    const { KEZEK_PICTURES } = process.env;
    if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/${name}-${language}-${width}.png`, fullPage: true });
  }
}

/** Presses the buttons NAMES, and cuts the network after COUNT entries. Returns false if the work ended before that. */
async function interrupt(page, count, ...names) {
  let left = count;
  let isCut = false;
  await page.route("**/api/v1/**", (route) => {
    if (route.request().method() !== "POST" || left-- > 0) return route.continue();
    isCut = true;
    return route.abort();
  });
  for (const name of names) await press(page, name);
  await page.locator("[data-write=unknown], .edged [role=alert], .notice[role=status]").first().waitFor();
  await settle(page);
  if (isCut) await page.goto(`${town.url}/icon.svg`);
  await page.unrouteAll();
  return isCut;
}

test("a birth year is closed in two runs, and the returned place goes to no child that is closed", async () => {
  devices = [await openPhone(), await openPhone()];
  for (const page of devices) {
    await goTo(page, "/en/staff");
    await press(page, staff.as_administrator);
    await page.locator('.ways a[href*="staff/years"]').waitFor();
  }
  const children = [];
  for (const day of [1, 2, 3, 4, 5, 6]) children.push(await apply(TOWN, day === 6 ? 2018 : 2020, `2021-03-0${day}`));
  const [referred, called, attending, kept, waiting, oldest] = children;
  const [special, young] = [await apply(TOWN, 2020, "2021-03-01", { kind: "correctional" }), await apply(TOWN, 2021, "2021-03-01")];
  await town.write("attend", attending.application, 1, ...EVIDENCE);
  await town.write("vacancy", 1, 2020, "ordinary", 2);
  await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T10:00:00+05:00");
  await town.write("claim", referred.application, 1);

  const [first, second] = devices;
  await inspect(first, "years", "/staff/years");
  assert.deepEqual(await first.locator("#year label").allInnerTexts(), ["2018", "2020"]);
  await first.fill("#kept", `${kept.application} ${young.application}`);
  await sees(first, fill(years.kept_wrong, { numbers: young.application }));
  await press(first, fill(years.close, { year: 2020 }));
  assert.equal(await first.getByRole("button", { name: years.yes }).count(), 0);
  await first.fill("#kept", String(kept.application));
  const before = await town.index();
  assert.ok(await interrupt(first, 2, fill(years.close, { year: 2020 }), years.yes));

  await goTo(second, "/en/staff/years");
  await sees(second, years.resumed);
  await second.fill("#kept", String(kept.application));
  await second.uncheck("#attending");
  assert.ok(!(await interrupt(second, Infinity, fill(years.close, { year: 2020 }), years.yes)));
  await sees(second, fill(years.nothing, { year: 2020 }));
  const entries = await town.entries(before + 1);
  assert.deepEqual(entries.map(({ type }) => type), ["details", "withdraw", "withdraw", "leave", "withdraw", "withdraw"]);
  assert.deepEqual(entries.slice(3).map(({ application }) => application), [attending, called, referred].map(({ application }) => application));
  assert.deepEqual(await Promise.all([waiting, oldest, kept, special, young].map(stateOf)), ["withdrawn", "withdrawn", "waiting", "waiting", "waiting"]);

  await onPhone(async (family) => {
    await inspect(family, "school-age", `/n/${waiting.application}`);
    assert.equal(await family.innerText("h1"), ending.school_age);
  });
});

test("the effect of a move is shown before anything is written", async () => {
  await town.kezek("territory", "set", VILLAGE, "--name", "Көктал", "--utc-offset-minutes", 300);
  await town.kezek("kindergarten", "set", GARDEN, "--territory", VILLAGE, "--name", "№ 1 «Бөбек»", "--open", "true");
  const file = join(mkdtempSync(join(tmpdir(), "kezek-details-")), "details.json");
  await town.kezek("kindergarten", "set", SECTION, "--territory", VILLAGE, "--name", "№ 1 «Бөбек» (орысша)", "--open", "true");
  writeFileSync(file, JSON.stringify({ phone: "+7 718 700 00 01", languages: ["kk", "ru"], section: { parent: GARDEN, language: "kk" } }));
  await town.kezek("details", "set", VILLAGE, file, "--kindergarten", GARDEN);
  writeFileSync(file, JSON.stringify({ section: { parent: GARDEN, language: "ru" } }));
  await town.kezek("details", "set", VILLAGE, file, "--kindergarten", SECTION).finally(() => rmSync(dirname(file), { recursive: true }));
  old.referred = await apply(VILLAGE, 2023, "2023-02-01");
  for (const name of ["plain", "twin", "otherTwin", "resting", "postponed", "attending"]) old[name] = await apply(VILLAGE, 2022, "2023-03-01");
  old.privileged = await apply(VILLAGE, 2022, "2023-05-01", { category: "first_priority" });
  old.inBoth = await apply(VILLAGE, 2022, "2023-04-01");
  old.inBoth.there = (await apply(TOWN, 2022, "2024-04-01", { child: old.inBoth.child })).application;
  for (const date of ["2022-12-01", "2023-06-01", "2025-01-01"]) await apply(TOWN, 2022, date);
  await town.write("twin", old.twin.application, old.otherTwin.application, ...EVIDENCE);
  await town.write("twin", old.otherTwin.application, old.twin.application, ...EVIDENCE);
  await town.write("wish", old.resting.application, SECTION, GARDEN);
  await town.write("rest", old.resting.application);
  await town.write("postpone", old.postponed.application, "2027-09-01");
  await town.write("attend", old.attending.application, SECTION, ...EVIDENCE);
  await town.write("policy", "set", TOWN, "--register-closed", "true");
  await town.write("vacancy", GARDEN, 2023, "ordinary", 1);
  await town.pass_night("2026-11-24T18:00:01+05:00", "2026-11-25T10:00:00+05:00");
  await town.write("claim", old.referred.application, GARDEN);

  await onPhone(async (family) => {
    await goTo(family, `/en/n/${old.plain.application}#c=${old.plain.code}`);
    await family.click(".menu [href='#telling']");
    await family.check("#contact-program");
    await family.fill("#contact-phone", "8 701 000 00 67");
    await family.keyboard.press("Enter");
    const [{ text }] = await town.texts(1);
    await family.evaluate((fragment) => (location.hash = fragment), text.match(/#confirm=\w+/)[0]);
    await family.getByRole("button", { name: telling.confirm, exact: true }).click();
    await sees(family, telling.confirmed);
  });
  const [page] = devices;
  const before = await town.index();
  await inspect(page, "move", MOVE_PAGE, () => page.selectOption("#into", String(TOWN)));
  await sees(page, obstacle.turn);
  assert.deepEqual(await page.locator("tbody tr").first().locator("td").allInnerTexts(), ["4", "4", "5"]);
  assert.deepEqual(await town.entries(before + 1), []);
});

test("after every interruption each child is in one territory at least, and in the end it has all that it had", async () => {
  const { referred, inBoth, ...moving } = old;
  const was = new Map();
  for (const one of Object.values(old)) was.set(one, await lookUp(one.application));
  const successorOf = async (one) => one.there ?? (await ask(`applications/${one.application}`)).body.ending?.application;

  let runs = 0;
  for (let isCut = true; isCut; runs++) {
    const page = devices[runs % 2];
    await goTo(page, `/en${MOVE_PAGE}`);
    if (runs === 0) await page.selectOption("#into", String(TOWN));
    const name = await page.locator(".filled").innerText();
    isCut = await interrupt(page, runs < 7 ? 1 : 3, name, name);
    for (const [one, { applied_at, state, attends }] of was) {
      const now = await lookUp(one.application);
      if (now.state !== state || now.attends !== attends) assert.equal((await lookUp(await successorOf(one))).applied_at, applied_at);
    }
  }
  assert.ok(runs > 10);

  const arrived = (await ask(`territories/${TOWN}/kindergartens`)).body.kindergartens.filter(({ name }) => name.includes("Бөбек"));
  const [counterpart, russian] = arrived;
  assert.deepEqual(arrived.map(({ name, open, phone, replaces, section }) => [name, open, phone, replaces, section.parent, section.language]), [
    ["№ 1 «Бөбек» (Көктал)", true, "+7 718 700 00 01", GARDEN, counterpart.kindergarten, "kk"],
    ["№ 1 «Бөбек» (Көктал) (орысша)", true, "+7 718 700 00 01", undefined, counterpart.kindergarten, "ru"],
  ]);
  const now = {};
  for (const [name, one] of Object.entries(moving)) {
    now[name] = (await ask(`applications/${await successorOf(one)}`, { code: one.code })).body;
    assert.deepEqual([now[name].territory, now[name].state, now[name].category], [TOWN, was.get(one).state, was.get(one).category], name);
  }
  assert.deepEqual([now.privileged, now.plain, now.twin, now.otherTwin].map(({ position }) => position), [1, 3, 4, 5]);
  assert.deepEqual([now.twin.family.twins, now.otherTwin.family.twins], [[now.otherTwin.application], [now.twin.application]]);
  assert.deepEqual([now.resting.family.wishes, now.attending.family.attends], [[russian.kindergarten, counterpart.kindergarten], russian.kindergarten]);
  assert.equal(now.postponed.family.until, "2027-09-01");
  assert.deepEqual([await stateOf(inBoth), await stateOf(referred)], ["withdrawn", "referred"]);
  assert.match((await town.texts(2))[1].text, /has a new number/);
});

test("the referred child moves after its enrolment, the old kindergarten closes, and the list has every child", async () => {
  const [page] = devices;
  await inspect(page, "move-waiting", MOVE_PAGE);
  await sees(page, move.come_back);
  await town.write("enrol", old.referred.application);
  await goTo(page, `/en${MOVE_PAGE}`);
  assert.ok(!(await interrupt(page, Infinity, move.resume, move.resume)));
  await sees(page, move.done);
  assert.deepEqual((await town.entries((await town.index()) - 3)).slice(-2).map(({ kindergarten, open }) => [kindergarten, open]), [[GARDEN, false], [SECTION, false]]);
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, move.save)]);
  const rows = readFileSync(await download.path(), "utf8").trim().split("\r\n").slice(1).map((row) => row.split(/[,;]/, 2).map(Number));
  assert.deepEqual(rows.map(([number]) => number), Object.values(old).map(({ application }) => application));
  assert.equal(new Map(rows).get(old.inBoth.application), old.inBoth.there);

  await goTo(devices[1], `/en/staff/desk?territory=${VILLAGE}`);
  await devices[1].fill("#find", String(old.plain.application));
  await devices[1].keyboard.press("Enter");
  await devices[1].locator(".facts", { hasText: new RegExp(`${ending.new_number}\\s*${new Map(rows).get(old.plain.application)}`) }).waitFor();
});

test("a family is led from its old number to the new one, and no family is offered the village until it reopens", async () => {
  await onPhone(async (family) => {
    const { application, code } = old.plain;
    await inspect(family, "village", `/town/${VILLAGE}`);
    await sees(family, closure.merged);
    await goTo(family, `/en/n/${application}#c=${code}`);
    await inspect(family, "old-number", `/n/${application}`);
    await sees(family, ended.add_again);
    await family.locator(".next .filled").click();
    await family.locator(".place .number").waitFor();
    const number = Number(family.url().split("/").pop());
    assert.deepEqual((await childrenOf(family)).map((child) => [child.application, child.code]), [[number, code]]);
    await goTo(family, `/en/n/${old.inBoth.application}`);
    await sees(family, ended.merged);

    await goTo(family, "/en/apply");
    await family.locator("#iin").waitFor(); // With one open town, the form does not ask for it.
    const [page] = devices;
    await press(page, move.reopen);
    await press(page, move.reopen);
    await page.getByRole("button", { name: move.only_close }).waitFor();
    await reloadUntil(family.locator("#town label", { hasText: "Көктал" }));
  });
  assert.deepEqual(devices.flatMap(({ faults }) => faults), []);
});

test("a slow second administrator creates no second application, and lost responses are repeated", async () => {
  const [hamlet, garden] = [3, 301];
  await town.kezek("territory", "set", hamlet, "--name", "Шідерті", "--utc-offset-minutes", 300);
  await town.kezek("kindergarten", "set", garden, "--territory", hamlet, "--name", "Балапан", "--open", "true");
  const [attending, waiting] = [await apply(hamlet, 2024, "2024-06-01"), await apply(hamlet, 2024, "2024-07-01")];
  await town.write("attend", attending.application, garden, ...EVIDENCE);
  const before = await town.index();
  const [slow, fast] = devices;

  const held = new Promise((resolve) => slow.route("**/api/v1/applications", resolve, { times: 1 }));
  await goTo(slow, `/en/staff/move?territory=${hamlet}`);
  await slow.selectOption("#into", String(TOWN));
  for (const name of [move.start, move.start]) await press(slow, name);
  const route = await held;
  await fast.route("**/redate", (lost) => lost.fetch().then(() => lost.abort()), { times: 1 });
  await goTo(fast, `/en/staff/move?territory=${hamlet}`);
  for (const name of [move.resume, move.resume]) await press(fast, name);
  await sees(fast, move.done);
  await route.continue();
  await sees(slow, move.done);

  const created = (await town.entries(before + 1)).filter(({ type, result = "ok" }) => type === "application" && result === "ok");
  assert.deepEqual(created.map(({ child }) => child), [attending.child, waiting.child]);
  assert.equal(await slow.locator("[role=alert]").count(), 0);
});
