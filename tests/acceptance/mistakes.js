// SPDX-License-Identifier: Apache-2.0
/* An office puts its mistakes right and explains its decisions, with a real node, gateway and notifier. */
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { test } from "node:test";

import { CODE } from "../client/portal/town.js";
import { inspect, press, wordsOf } from "./department.js";
import { appoint, ask, fill, goTo, onPhone, openPhone, pause, settle, town, WORDS } from "./story.js";

const { authors, desk, kindergarten, other_document: otherDocument, privileges, telling } = WORDS.en;
const { attending, correction, deciding, identity, renewal } = wordsOf("desk");
const { lapses } = wordsOf("work");
const SECRET_HASH = createHash("sha256").update(Buffer.from(BigInt(CODE.slice(0, -1)).toString(16).padStart(32, "0"), "hex")).digest("hex");
const LATE_IIN = "229999500015";
const ADULT_IIN = "880815300012";
const DOCUMENT = "UZ I-TN 0123456";
const REASON = "Куәлікте <b>2025</b> жыл & «тағы»";
const OUTAGE = ["first", "second", "third"];

/** The applications, by their part in the story. */
const children = {};
let clerk;
let head;

const sees = (scope, text) => scope.getByText(text).first().waitFor();
const deskOf = (name) => `/staff/desk?application=${children[name]}`;
const show = async (name) => (await ask(`applications/${children[name]}`, { code: CODE })).body;
const decisionsOf = async (name) => (await ask(`applications/${children[name]}/decisions`, { code: CODE })).body.decisions;
const chooseYear = (year) => clerk.locator("#year label", { hasText: String(year) }).click();

async function apply(name, year, ...wishes) {
  const options = ["--territory", 1, "--birth-year", year, "--kind", "ordinary", "--category", name === "privileged" ? "first_priority" : "general"];
  children[name] = (await town.write("apply", ...options, "--child", randomBytes(16).toString("hex"), "--secret-hash", SECRET_HASH)).index;
  if (wishes.length > 0) await town.write("wish", children[name], ...wishes);
}

async function enter(page, selector, text) {
  await page.fill(selector, text);
  await page.keyboard.press("Enter");
}

async function openForm(name, act, page = clerk) {
  await goTo(page, `/en${deskOf(name)}`);
  await press(page, desk[act]);
}

/** Checks a form in all languages, and leaves it open in English. */
const inspectForm = (name, act, fillIn) =>
  inspect(clerk, act, deskOf(name), async (language) => {
    await press(clerk, WORDS[language].desk[act]);
    await fillIn?.();
  });

/** Submits the open form, waits for the text OUTCOME, and returns the types of the entries that were written. */
async function submit(outcome = desk.written, page = clerk) {
  const first = (await town.index()) + 1;
  await settle(page);
  await page.check("#seen");
  await page.locator("form:has(#seen) .filled").click();
  await sees(page, outcome);
  await settle(page);
  return (await town.entries(first)).map(({ type }) => type).filter((type) => type !== "digest");
}

test("a clerk enters a child by another document, and neither a placeholder nor a country's name will do", async () => {
  await town.write("policy", "set", 1, "--by-wishes", "true");
  [clerk, head] = [await openPhone(), await openPhone()];
  await appoint(clerk, 10, "--role", "clerk");
  await appoint(head, 11, "--role", "kindergarten", "--kindergarten", 1);
  await goTo(clerk, "/en/staff/desk");
  await enter(clerk, "#find", "000000000000");
  await sees(clerk, otherDocument.placeholder);
  await clerk.check("#find-document");
  await enter(clerk, "#find", "Uzbekistan 0123456");
  await sees(clerk, otherDocument.wrong);

  await inspect(clerk, "document", "/staff/desk", async (language) => {
    await clerk.check("#find-document");
    await enter(clerk, "#find", DOCUMENT);
    await press(clerk, WORDS[language].desk.new);
    await chooseYear(2024);
  });
  assert.deepEqual(await submit(), ["application"]);
  await sees(clerk.locator("#consent"), "/en/privacy/1");
  children.foreign = Number(await clerk.innerText(".slip .application"));

  await enter(clerk, "#find", "uz i-Тn № 0123456"); // The Т is Cyrillic.
  await settle(clerk);
  await sees(clerk.locator(".found"), String(children.foreign));
  assert.deepEqual(await town.files_with("TN 0123456"), []);
});

test("in the morning, the children are referred", async () => {
  children.late = (await ask("applications", { body: { territory: 1, birth_year: 2022, kind: "ordinary", iin: LATE_IIN, secret_hash: SECRET_HASH } })).body.application;
  for (const name of ["late", "foreign"]) await town.write("wish", children[name], 1);
  await apply("afterLate", 2022, 1);
  await apply("mistyped", 2021, 1, 2, 3);
  await apply("undecided", 2021);
  for (const name of [...OUTAGE, "privileged", "declining"]) await apply(name, 2023, 2);
  for (const [number, year, places] of [[1, 2022, 1], [1, 2024, 1], [1, 2021, 1], [2, 2021, 1], [3, 2021, 1], [2, 2023, 5]]) {
    await town.write("vacancy", number, year, "ordinary", places);
  }
  await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T07:00:01+05:00");
  assert.equal((await show("mistyped")).state, "referred");
});

test("the head enrols the child by its document, and a number that looks like an adult's is added after a confirmation", async () => {
  await goTo(head, "/en/staff/kindergarten");
  await press(head.locator("#coming .screen li", { hasText: "2024" }), kindergarten.enrol);
  await head.check("#iin-document");
  await enter(head, "#iin", "UZ I-TN 0123457");
  await sees(head, otherDocument.other_child);
  await enter(head, "#iin", DOCUMENT);
  await sees(head, fill(kindergarten.enrolled, { application: children.foreign }));

  await onPhone(async (page) => {
    await appoint(page, 12, "--role", "administrator");
    await openForm("foreign", "identify", page);
    await page.fill("#iin", ADULT_IIN);
    await page.fill("#paper", "№ 5");
    assert.deepEqual(await submit(identity.adult, page), []);
    await page.check("#child");
    assert.deepEqual(await submit(desk.written, page), ["identify"]);
  });
  await goTo(clerk, "/en/staff/desk");
  await enter(clerk, "#find", ADULT_IIN);
  await sees(clerk.locator(".found"), String(children.foreign));
});

test("a wrong birth year is corrected in one step, and the family keeps its list", async () => {
  await inspectForm("mistyped", "correct", () => chooseYear(2025));
  await sees(clerk, fill(correction.correct_referred, { name: "№ 1" }).slice(0, -1));
  await sees(clerk, deciding.no_address);
  assert.deepEqual(await submit(deciding.missing), []);
  await clerk.fill("#reason", "ә".repeat(501));
  assert.deepEqual(await submit(fill(deciding.too_long, { n: 500 })), []);
  await clerk.fill("#reason", REASON);
  assert.deepEqual(await submit(), ["correct"]);
  const { state, birth_year, family } = await show("mistyped");
  assert.deepEqual([state, birth_year, family.wishes, family.unused], ["waiting", 2025, [1, 2, 3], 0]);
  await sees(clerk.locator("#reasons"), REASON);
});

test("the family and the clerk read the author and the reason, and open the decision", async () => {
  async function openDecision(page) {
    const notice = page.locator(".decision, #reasons", { hasText: REASON });
    await sees(page, authors.department);
    await notice.locator('a[href*="/decision/"]').click();
    await page.waitForURL("**/decision/**");
    await sees(page, REASON);
  }
  await inspect(clerk, "card", deskOf("mistyped"));
  await openDecision(clerk);
  await onPhone(async (page) => {
    await goTo(page, `/en/n/${children.mistyped}`);
    assert.equal(await page.getByText(REASON).count(), 0);
  });
  await onPhone(async (page) => {
    await goTo(page, `/en/n/${children.mistyped}#c=${CODE}`);
    await page.click("a[href='#decision']");
    await openDecision(page);
  });
});

test("a false privilege is removed in one step, and the form lists the grounds", async () => {
  await inspectForm("privileged", "reclassify");
  await sees(clerk.locator("#grounds"), privileges.teacher_how);
  assert.deepEqual(await submit(correction.not_lower), []);
  await clerk.locator("#category label").first().click();
  await clerk.fill("#reason", REASON);
  assert.deepEqual(await submit(), ["reclassify"]);
  const { state, category } = await show("privileged");
  assert.deepEqual([state, category], ["waiting", "general"]);
});

test("a referral that the clerk was not shown is not cancelled", async () => {
  await openForm("undecided", "correct");
  await sees(clerk, correction.correct_called);
  await chooseYear(2025);
  await clerk.fill("#reason", REASON);
  await town.write("claim", children.undecided, 2);
  while ((await show("undecided")).state !== "referred") await pause();
  assert.deepEqual(await submit(desk.changed), []);
  assert.deepEqual(await decisionsOf("undecided"), []);
});

test("while the notifier is down, a quiet ending waits, and another decision gets its reason later", async () => {
  await onPhone(async (family) => {
    for (const [i, name] of ["undecided", "declining"].entries()) {
      await goTo(family, `/en/n/${children[name]}#c=${CODE}`);
      await family.click(".menu [href='#telling']");
      await family.check("#contact-program");
      await enter(family, "#contact-phone", `8 701 000 00 6${i}`);
      let link;
      while (!(link = (await town.texts(1)).find(({ to }) => to === `+7701000006${i}`))) await pause();
      await family.evaluate((fragment) => (location.hash = fragment), link.text.match(/#confirm=\w+/)[0]);
      await family.getByRole("button", { name: telling.confirm, exact: true }).click();
      await sees(family, telling.confirmed);
    }
  });
  await inspectForm("undecided", "withdraw", () => clerk.fill("#reason", REASON));
  await sees(clerk, deciding.sent);
  await clerk.check("#quiet");
  await sees(clerk, deciding.not_sent);
  await town.stop("messages");
  const sent = (await town.texts(1)).length;
  for (let attempt = 0; attempt < 2; attempt++) assert.deepEqual(await submit(deciding.down_quiet), []);

  const colleague = await openPhone();
  await appoint(colleague, 13, "--role", "clerk");
  await openForm("declining", "decline", colleague);
  await colleague.fill("#reason", REASON);
  await sees(colleague, deciding.may_be_sent);
  assert.deepEqual(await submit(deciding.down, colleague), []);
  assert.deepEqual(await submit(deciding.unsent, colleague), ["decline"]);

  await town.start_notifier();
  while (!(await decisionsOf("declining"))) await pause();
  await colleague.locator(".summary button").click();
  await sees(colleague.locator("#reasons"), REASON);
  assert.deepEqual(await submit(desk.must_inform), ["withdraw"]);
  assert.deepEqual((await decisionsOf("undecided")).map(({ quiet, reason }) => [quiet, reason]), [[true, REASON]]);

  await town.write("rest", children.declining); // Its notification would follow that of the withdrawal.
  while (!(await town.texts(sent)).some(({ text }) => text.includes("on a break"))) await pause();
  assert.deepEqual((await town.texts(sent)).slice(sent).filter(({ to }) => to !== "+77010000061"), []);
});

test("recording a place that the child gave back needs the head's word that it is not given twice", async () => {
  await openForm("declining", "attend");
  await clerk.selectOption("#garden", "2");
  await clerk.fill("#paper", "№ 6");
  await clerk.fill("#reason", REASON);
  assert.deepEqual(await submit(attending.room_missing), []);
  await clerk.check("#room");
  assert.deepEqual(await submit(), ["attend"]);
});

test("a late enrolment is put right in one step, and its place is given once", async () => {
  await town.pass_days("2026-12-02T09:00:00+05:00");
  while (!(await show("late")).family?.lapse) await pause();
  await inspect(head, "head", "/staff/kindergarten");
  await sees(head, kindergarten.ask_renewal);

  await inspectForm("late", "attend", () => clerk.selectOption("#garden", "1"));
  await clerk.fill("#paper", "№ 7");
  await clerk.fill("#reason", REASON);
  assert.deepEqual(await submit(fill(attending.renew_instead, desk)), []);

  await inspectForm("late", "renew", () => clerk.fill("#paper", "№ 7"));
  await sees(clerk, fill(renewal.referred, { name: "№ 1" }).slice(0, -1));
  assert.deepEqual(await submit(renewal.done_referred), ["renew"]);

  await enter(head, "#find", LATE_IIN);
  await sees(head, kindergarten.found);
  await press(head.locator("form.opened"), kindergarten.enrol);
  await sees(head, fill(kindergarten.enrolled, { application: children.late }));
  await settle(head);
  assert.equal(await head.getByText(kindergarten.ask_renewal).count(), 0);
});

test("all lapses of a morning are undone once, despite a lost response and a colleague who was faster", async () => {
  await inspect(clerk, "work", "/staff/work");
  await inspect(clerk, "renewals", "/staff/work", () => clerk.locator("#lapses .button").click());
  await clerk.fill("#paper", "№ 8");
  await town.write("renew", children.first, "--evidence", "01".repeat(16));
  await clerk.route("**/renew", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  const first = (await town.index()) + 1;
  await submit(fill(lapses.done, { n: 2, referred: 2 }));
  await sees(clerk, fill(lapses.skipped, { applications: children.first }));
  assert.equal(await clerk.innerText(".slip .bold"), `${children.second}, ${children.third}`);
  const evidence = await clerk.locator(".hex").first().innerText();
  const renewals = (await town.entries(first)).filter(({ type, result }) => type === "renew" && result === "ok");
  assert.deepEqual(renewals.map((entry) => entry.evidence), [evidence, evidence]);
  await press(clerk, desk.print);
  await press(clerk, lapses.back);
  await clerk.locator(".work").waitFor({ state: "attached" });
  await clerk.locator("#lapses").waitFor({ state: "detached" });

  await town.pass_days("2026-12-03T07:00:01+05:00");
  for (const name of OUTAGE) assert.equal((await show(name)).state, "referred");
  assert.equal((await show("afterLate")).state, "waiting");
});
