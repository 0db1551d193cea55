// SPDX-License-Identifier: Apache-2.0
/* The desk in a town that assigns places by wishes. The real rules decide what the desk's entries lead to. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { inspect, press } from "./department.js";
import { appoint, ask, fill, goTo, onPhone, openPhone, pause, reloadUntil, settle, town, WORDS } from "./story.js";

const { staff, desk } = WORDS.en;
const read = (folder) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}/en.json`, import.meta.url)));
const { list, phantom, unavailable, unsuitable, wrong_town: wrongTown } = read("desk");
const { reach } = read("addresses");

/** The applications, by their part in the story. Each group has a queue of its own. */
const children = {};
let clerk;
let administrator;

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
  await settle(page);
  await page.evaluate(() => dispatchEvent(new Event("afterprint"))); // Unprinted slips would hold up the next search.
}

async function apply(name, year, ...wishes) {
  const options = ["--territory", 1, "--birth-year", year, "--kind", name.startsWith("special") ? "correctional" : "ordinary", "--category", "general"];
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
  await apply("specialLast", 2020, 1, 2);
  await apply("specialAmongFree", 2026, 1);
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
  await town.write("vacancy", 1, 2020, "correctional", 1);
  await town.write("vacancy", 1, 2026, "correctional", 3);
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

  administrator = await openDesk("administrator");
  await openForm(administrator, children.misled, desk.revoke);
  await administrator.getByText(phantom.retracted).waitFor();
  await confirm(administrator);
  await administrator.locator(".facts", { hasText: "Waiting" }).waitFor();
  const entries = (await town.entries(first)).filter(({ type }) => type !== "actor");
  assert.deepEqual(entries.map(({ type, places }) => [type, places]), [["retract", 2], ["revoke", undefined]]);
  assert.deepEqual([...clerk.faults, ...administrator.faults], []);
});

test("an unsuitable special group leaves the list, and the child is not referred to its open places meanwhile", async () => {
  const first = (await town.index()) + 1;
  for (const name of ["specialLast", "specialAmongFree"]) {
    await openForm(clerk, children[name], desk.unsuitable);
    await confirm(clerk);
    await clerk.getByText(unsuitable.report_again).waitFor();
  }
  const entries = (await town.entries(first)).map(({ type, places, first: wish }) => [type, places ?? wish]);
  assert.deepEqual(entries, [["revoke", undefined], ["wish", 2], ["revoke", undefined], ["wish", 0]]);
  for (const name of ["specialLast", "specialAmongFree"]) assert.equal((await show(name)).state, "waiting");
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

const EVIDENCE = ["--evidence", "ab".repeat(16)];
const pseudonym = () => randomBytes(16).toString("hex");
const deskOf = (application) => `/en/staff/desk?application=${application}`;
const familyOf = async ({ index, code }) => (await ask(`applications/${index}`, { code: code.replace(/\D/g, "") })).body;

const enter = (year, { territory = 1, kind = "correctional", child = pseudonym() } = {}) =>
  town.write("apply", "--territory", territory, "--birth-year", year, "--kind", kind, "--category", "first_priority", "--child", child);

/** For each action, the arguments with which `kezek` writes it. The rules judge those that the desk does not offer. */
const commandsOf = (number, year, twin) => ({
  claim: ["claim", number, 3],
  renew: ["renew", number, ...EVIDENCE],
  extend: ["extend", number, "2026-12-18"],
  decline: ["decline", number],
  revoke: ["revoke", number],
  attend: ["attend", number, 2, ...EVIDENCE],
  leave: ["leave", number],
  wish: ["wish", number, 1],
  ready: ["ready", number],
  rest: ["postpone", number, "2027-09-01"],
  reclassify: ["reclassify", number, "general", "--cancel"],
  twin: ["twin", number, twin],
  reinstate: ["reinstate", number],
  withdraw: ["withdraw", number],
  correct: ["correct", number, year, "ordinary", "--cancel"],
  redate: ["redate", number, "2026-11-20", ...EVIDENCE],
  identify: ["identify", number, "--child", pseudonym(), ...EVIDENCE],
  secret: ["secret", number],
});
/** These actions write the same entry as another one. */
const SAME_ENTRY = { transfer_decline: "decline", transfer_wish: "wish", postpone: "rest", unsuitable: "revoke" };
/** More than any state has actions, because each action gets an application of its own. */
const COPIES = 12;
let identities = 0;

/** Returns an identity number with a valid check digit that no other application has. */
function nextIdentity() {
  const digits = `2299995${String(++identities + 1000)}`;
  const check = [...digits].reduce((sum, digit, i) => sum + digit * (i + 1), 0) % 11;
  return check === 10 ? nextIdentity() : digits + check;
}

/** Fills in the open form of ACT, and writes it. */
async function complete(page, act, twin) {
  await page.locator("form.card").waitFor();
  await settle(page);
  const dates = { extend: "18.12.2026", postpone: "1.9.2027", redate: "20.11.2026" };
  if (dates[act]) await page.fill("#date", dates[act]);
  if (act === "claim" || act === "attend") await page.selectOption("#garden", act === "claim" ? "3" : "2");
  if (act === "reclassify") await page.check("#category [value=general]");
  if (act === "correct") await page.check("#kind [value=ordinary]");
  if (act === "identify") await page.fill("#iin", nextIdentity());
  if (act === "twin") {
    await page.fill("#twin", String(twin));
    await page.keyboard.press("Enter");
    await page.locator("#paper").waitFor();
  }
  if (act.endsWith("wish")) {
    await press(page, list.add);
    await page.locator("form.card .way", { hasText: "№ 1" }).click();
  }
  await settle(page);
  if (await page.isVisible("#paper")) await page.fill("#paper", "№ 1");
  await confirm(page);
}

test("in every state, the rules accept each action that the desk offers, and refuse each other one", async (t) => {
  await town.write("policy", "set", 1, "--transfers", "true", "--stop-list-days", 10);
  const states = {};
  async function prepare(name, year, ...commands) {
    const copies = [];
    while (copies.length < COPIES) {
      copies.push(await enter(year));
      for (const [type, ...more] of commands) await town.write(type, copies.at(-1).index, ...more);
    }
    states[name] = { year, copies };
  }
  const attends = ["attend", 2, ...EVIDENCE];
  await prepare("paused", 2021, ["wish", 3]);
  await town.write("vacancy", 3, 2021, "correctional", COPIES);
  await town.pass_night("2026-11-24T18:00:01+05:00", "2026-11-25T07:00:01+05:00");
  await town.ignore_outages();
  await town.set_clock("2026-12-03T09:00:00+05:00");
  while ((await familyOf(states.paused.copies[0])).state !== "paused") await pause();
  await prepare("called", 2022);
  await prepare("referred", 2023, ["wish", 3]);
  await prepare("transfer", 2024, attends, ["wish", 3]);
  for (const year of [2022, 2023, 2024]) await town.write("vacancy", 3, year, "correctional", COPIES);
  await town.pass_night("2026-12-03T18:00:01+05:00", "2026-12-04T07:00:01+05:00");
  while (!(await familyOf(states.transfer.copies.at(-1))).family.transfer) await pause();
  await prepare("waiting", 2025);
  await prepare("resting", 2025, ["rest"]);
  await prepare("attending", 2025, attends);
  await prepare("left", 2025, attends, ["leave"]);
  await prepare("withdrawn", 2025, ["withdraw"]);

  await onPhone(async (page) => {
    await appoint(page, 50, "--role", "administrator");
    for (const [name, { year, copies }] of Object.entries(states)) {
      const [{ index: first }, twin] = [copies[0], (await enter(year)).index];
      await goTo(page, deskOf(first));
      await page.locator("#acts").waitFor();
      const labels = await page.locator("#acts button").allInnerTexts();
      const offered = labels.map((label) => Object.keys(desk).find((act) => desk[act] === label)).filter((act) => act !== "contact");
      t.diagnostic(`${name}: ${offered.join(" ")}`);
      const entries = offered.map((act) => SAME_ENTRY[act] ?? act);
      for (const [act, command] of Object.entries(commandsOf(first, year, twin))) {
        if (!entries.includes(act)) await assert.rejects(town.write(...command), /wrong_state|no_place|no_access/, `${name} lacks ${act}`);
      }
      for (const [i, act] of offered.entries()) {
        await goTo(page, deskOf(copies[i].index));
        await press(page, desk[act]);
        await complete(page, act, twin);
      }
    }
  });
});

test("an administrator of both towns corrects the town, also after an interruption, and a clerk is told whom to ask", async () => {
  await town.kezek("territory", "set", 2, "--name", "Ақтөбе", "--utc-offset-minutes", 300);
  const child = pseudonym();
  const [misplaced, twice] = [await enter(2026), await enter(2026, { child })];
  await town.write("wish", misplaced.index, 2);
  const own = await enter(2026, { territory: 2, child });
  await town.write("policy", "set", 2, "--register-closed", "true");
  const before = await familyOf(misplaced);

  await goTo(clerk, deskOf(misplaced.index));
  await reloadUntil(clerk.getByText(unavailable.move));
  assert.equal(await clerk.getByRole("button", { name: desk.move }).count(), 0);

  await onPhone(async (page) => {
    async function move(outcome) {
      await page.check("#seen");
      await page.locator("form.card .filled").click();
      await page.getByText(outcome).waitFor();
    }
    const open = ({ index }) => goTo(page, deskOf(index)).then(() => press(page, desk.move)).then(() => page.selectOption("#town", "2"));
    await appoint(page, 51, "--role", "administrator", "--territory", 0);
    await open(twice);
    await move(fill(wrongTown.has_own, { number: own.index }));
    assert.equal((await familyOf(twice)).state, "waiting");

    await inspect(page, "move", deskOf(misplaced.index).slice(3), async (language) => {
      await press(page, WORDS[language].desk.move);
      await page.selectOption("#town", "2");
    });
    await page.getByText(/will be number\s1 in/).waitFor();
    await page.route("**/redate", (route) => route.abort());
    await move(WORDS.en.network.unsent);
    await page.goto(`${town.url}/icon.svg`);
    await page.unrouteAll();
    await open(misplaced);
    await move(desk.written);
    page.faults.length = 0; // The browser has logged the aborted request.
  });
  const { state, ending } = await familyOf(misplaced);
  const after = await familyOf({ ...misplaced, index: ending.application });
  assert.deepEqual([state, after.territory, after.applied_at, after.category, after.position, after.family.wishes], ["withdrawn", 2, before.applied_at, "first_priority", 1, []]);
  assert.equal((await town.entries(own.index + 1)).filter(({ type }) => type === "application").length, 1);
});
