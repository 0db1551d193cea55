// SPDX-License-Identifier: Apache-2.0
/* What a family reads about decisions, objections, privileges and its data, against a mock gateway. */
import assert from "node:assert/strict";
import { createHash, generateKeyPairSync, sign } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK, FAMILY, follow, visit } from "./browser.js";
import { openView } from "./chromium.js";
import { actor, office, work } from "./office.js";
import { inspectScreens } from "./screens.js";
import { created, family, NUMBER, town, waiting } from "./town.js";

const OWN = `applications/${NUMBER}`;
const PAGE = `/n/${NUMBER}`;
const DECISION = `/decision/${NUMBER}/1`;
const WITH_CODE = { remembers: FAMILY };
const TIME = "2026-11-23T10:00:00+05:00";
const REASON = `<b>Отбасы басқа қалаға көшті.</b>\n${"№".repeat(40)}`;
const DOWN = { status: 503, body: { type: "busy", title: "Busy", status: 503 } };
const ENTRY_TYPES = { withdraw: 9, reinstate: 10 };
const OBJECTIONS = { where: "Көктал әкімдігі, 12-кабинет", days: 15 };

const { cluster } = town().config;
const node = generateKeyPairSync("ed25519");
const nodeKey = node.publicKey.export({ type: "spki", format: "der" }).subarray(-32);
const sha256 = (prefix, bytes) => createHash("sha256").update(prefix).update(bytes).digest();

/** Returns the response with the proof of a ledger's only entry. */
function proofOf(type = "withdraw", application = NUMBER, key = node.privateKey) {
  const record = Buffer.alloc(40);
  record.set([1, ENTRY_TYPES[type]]);
  record.writeBigUInt64LE(BigInt(application), 32);
  const note = `kezek/${cluster}\n1\n${sha256("\0", record).toString("base64")}\nstate 6 ${"0".repeat(32)} ${"0".repeat(64)}\n`;
  const signature = Buffer.concat([sha256(`kezek/${cluster}\n\x01`, nodeKey).subarray(0, 4), sign(null, Buffer.from(note), key)]);
  const proof = `c2sp.org/tlog-proof@v1\nextra ${record.toString("base64")}\nindex 0\n\n${note}\n— kezek/${cluster} ${signature.toString("base64")}\n`;
  return { application: NUMBER, position: 0, at: 1, time: TIME, proof };
}

/** Returns a town in which AUTHOR's entry had these CAUSES, and left the application with the members in STATE. */
function townAfter(causes, state, { author = "department", type = "withdraw", quiet = false, contacts = { objections: OBJECTIONS } } = {}) {
  const answers = structuredClone(town());
  const moves = causes.map((cause) => ({ cause, author, count: 0, by: 0, before: 0, after: 0, first_index: 1, last_index: 1, time: TIME, rule: "R16", between: false }));
  answers.first.changes.days = [{ date: TIME.slice(0, 10), before: 0, after: 0, moves }];
  Object.assign(answers.first.territory.contacts, contacts);
  return {
    ...answers,
    max_age: 0,
    config: { ...answers.config, notifications: true, reason_days: 400 },
    cluster: { cluster, nodes: [{ id: 1, client: "127.0.0.1:7001", key: nodeKey.toString("hex") }] },
    [OWN]: { ...waiting, family, ...state },
    [`${OWN}/addresses`]: { ways: [], push_key: null, addresses: [], contact: null, contact_erased: null, looks: [] },
    [`${OWN}/decisions`]: { decisions: [{ index: 1, type, time: TIME, reason: REASON, quiet, kept_until: "2027-12-28" }] },
    [`${OWN}/proof?entry=1`]: proofOf(),
  };
}

const ended = (state) => ({ state, sentence: state, position: 0, ahead: null, change: null });
const removed = (options) => townAfter(["own_withdrew"], { ...ended("withdrawn"), ended_by: options?.author ?? "department" }, options);
const left = (options) => townAfter(["own_left"], { ...ended("enrolled"), family: { ...family, attends: null, wishes: [] } }, { type: "leave", ...options });
const corrected = () => townAfter(["own_referral_cancelled", "own_corrected"], {}, { type: "correct", contacts: {} });
const lapsed = (outcome = "referred") =>
  townAfter(["own_lapsed"], { family: { ...family, lapse: { kindergarten: 1, date: "2026-11-23", last_day: "2026-12-07", outcome } } }, { author: "rules" });

const shows = (page, text, within = "main") => page.locator(within).getByText(text).first().waitFor();
const textOf = async (page, within = "main") => (await page.innerText(within)).replaceAll("\u00a0", " ");

async function fillIn(page) {
  await page.fill("#iin", "229999500015");
  await page.click("form .filled");
  await page.locator("#kind").waitFor();
  await page.click("form .filled");
}

test("a family that a clerk removed reads who, why and how to object, and prints the decision with its proof", () =>
  visit(`/en${PAGE}`, removed(), async (page) => {
    await shows(page, "Decision of the education department", ".next");
    assert.equal((await textOf(page)).match(/removed from the queue|Decision of/g).length, 2);
    assert.equal(await page.innerText(".next p.verbatim"), REASON);
    assert.match(await textOf(page, ".next"), /last day to object is 8 December 2026/);
    await follow(page.locator(".next a"));
    await shows(page, "This device has checked");
    await shows(page, "12-кабинет");
    const [download] = await Promise.all([page.waitForEvent("download"), page.click("#proof button")]);
    assert.equal(readFileSync(await download.path(), "utf8"), proofOf().proof);
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify({ ...localStorage })), /көшті/);
    await page.emulateMedia({ media: "print" });
    assert.match(await textOf(page), /көшті.*8 December 2026.*c2sp.org\/tlog-proof@v1/s);
    await page.emulateMedia({ media: null });
  }, WITH_CODE));

test("an ending at school age gives its reason and its author once, and the printed decision has that reason", () => {
  const answers = { ...removed(), [`${OWN}/decisions`]: { decisions: [] } };
  answers[OWN].ending = { reason: "school_age" };
  return visit(`/en${PAGE}`, answers, async (page) => {
    await shows(page, "last day to object");
    assert.deepEqual((await textOf(page)).match(/school age|Decision of|[Rr]eason|removed/g), ["school age", "Decision of"]);
    await follow(page.locator(".next a"));
    await shows(page, "has reached school age", ".decision");
  }, WITH_CODE);
});

test("a proof of another application or action, or with a false signature, is not called right", () => {
  const answers = removed();
  return visit(BLANK, answers, async (page) => {
    for (const proof of [proofOf("withdraw", 5), proofOf("reinstate"), proofOf("withdraw", NUMBER, generateKeyPairSync("ed25519").privateKey)]) {
      answers[`${OWN}/proof?entry=1`] = proof;
      await page.evaluate(() => localStorage.removeItem("kezek.checkpoint"));
      await page.show(`/en${DECISION}`);
      await shows(page, "does not match");
    }
  }, WITH_CODE);
});

test("a decision is shown while its reason and its proof are unavailable, and no deadline is invented", () => {
  const answers = { ...removed({ contacts: {} }), [`${OWN}/decisions`]: DOWN, [`${OWN}/proof?entry=1`]: DOWN };
  return visit(`/en${DECISION}`, answers, async (page) => {
    await shows(page, "could not be loaded");
    await shows(page, "not available yet");
    assert.match(await textOf(page), /ask about the deadline.*Бейбітшілік/s);
    Object.assign(answers, removed());
    await page.click("#proof button");
    await shows(page, "This device has checked");
    answers.config.notifications = false;
    await page.show(`/en${PAGE}`);
    await shows(page, "No reason is stored");
  }, WITH_CODE);
});

test("an ending that is quiet, or may be, gets no advice, but still leads to the decision", () => {
  const answers = left();
  return visit(`/en${PAGE}`, answers, async (page) => {
    await shows(page, "Do you need a place again?");
    const cases = [[left({ quiet: true }), "personally"], [removed({ quiet: true }), "personally"], [{ ...left(), [`${OWN}/decisions`]: DOWN }, "could not be loaded"]];
    for (const [changed, text] of cases) {
      Object.assign(answers, changed);
      await page.show(`/en${PAGE}`);
      await shows(page, text, ".next");
      assert.doesNotMatch(await textOf(page), /again|mistake|restore|object|Join|көшті/);
      assert.equal(await page.getAttribute(".next a", "href"), `/en${DECISION}`);
    }
    await page.show(`/en/receipt/${NUMBER}`);
    assert.doesNotMatch(await textOf(page), /priority|reminder/);
  }, WITH_CODE);
});

test("a decision needs the family's code or a clerk's key", () =>
  work(`/en${DECISION}`, office([actor("clerk")], removed()), async (page) => {
    const reads = () => page.requests.filter((request) => /decisions$|entry=/.test(request.url()));
    await shows(page, "Only the family");
    assert.deepEqual(reads(), []);
    await page.show(`/en${DECISION}?staff`);
    await shows(page, "This device has checked");
    await shows(page, "көшті");
    assert.deepEqual(reads().map((request) => request.headers().authorization.split(" ")[0]), ["Staff", "Staff"]);
  }));

test("a waiting family reads until when a lapse can be undone, and why its referral was cancelled", () => {
  const answers = lapsed("owed");
  return visit(`/en${PAGE}`, answers, async (page) => {
    await openView(page, "decision");
    assert.match(await textOf(page, "#lapse"), /7 December 2026.*cannot be given back now/s);
    Object.assign(answers, corrected());
    await page.show(`/en${PAGE}`);
    await openView(page, "decision");
    await shows(page, "көшті", ".decision");
    assert.equal(await page.locator("#lapse").count(), 0);
  }, WITH_CODE);
});

test("the help and the rules use the town's grounds, and promise more time after an outage only where it is given", () => {
  const answers = removed();
  answers.first.territory.settings.protect_deadlines = false;
  return visit("/en/help", answers, async (page) => {
    assert.match(await textOf(page), /no identity number.*15 calendar days.*automated processing.*12-кабинет.*teacher.*medical worker/s);
    assert.doesNotMatch(await textOf(page), /was not working/);
    const { contacts, settings } = answers.first.territory;
    contacts.grounds = [{ id: "teacher", category: "out_of_turn" }, { id: "constructor", category: "out_of_turn" }, { name: "Miners", category: "first_priority" }];
    settings.protect_deadlines = true;
    await page.show("/en/how");
    assert.match(await textOf(page), /Tuesday’s new places.*cases\. A parent is a teacher\.\n.*cases\. Miners\.\n.*was not working/s);
  });
});

test("the form refuses a placeholder, lets a family confirm an unusual number, and sends nothing without consent", () => {
  const answers = { ...removed({ contacts: { legal_name: "«Көктал білім бөлімі» ММ" } }), applications: created() };
  answers.config.population_check = { parent: false };
  return visit("/en/apply", answers, async (page) => {
    await page.fill("#iin", "000000000000");
    await page.click("form .filled");
    await shows(page, "not a real identity number", ".summary");
    await shows(page, "foreign birth certificate");
    await page.fill("#iin", "229999400019");
    await page.check("#child");
    await page.click("form .filled");
    await page.locator("#kind").waitFor();
    await page.click("form .filled");
    await page.click(".sending button");
    await shows(page, "please tick the box", ".summary:focus");
    assert.ok(page.requests.every((request) => request.method() === "GET"));
    const [notice] = await Promise.all([page.waitForEvent("popup"), page.click(".sending a[target]")]);
    await shows(notice, "«Көктал білім бөлімі» ММ");
    await shows(notice, "are sent to the population register");
    assert.doesNotMatch(await textOf(notice), /parent’s number/);
    await notice.close();
    await page.check("#consent");
    await page.click(".sending button");
    await page.waitForURL("**/receipt/*");
  });
});

test("every screen about decisions and consent is accessible and fits (matrix)", () => {
  const refuse = async (page) => {
    await fillIn(page);
    await page.click(".disclosure summary");
    await page.click(".sending button");
  };
  const anew = (act) => async (page) => {
    await page.show(new URL(page.url()).pathname.replace("apply", "offline"));
    await page.evaluate(() => sessionStorage.clear());
    await page.show(new URL(page.url()).pathname.replace("offline", "apply"));
    await act(page);
  };
  const screens = [
    ["removed", PAGE, removed, null, ".decision"],
    ["decision", DECISION, removed, null, "#proof .quiet"],
    ["privacy", "/privacy/1", removed, null, ".card b"],
    ["quiet", PAGE, () => removed({ quiet: true }), null, ".next a"],
    ["withdrawn-by-family", `${PAGE}#why`, () => removed({ author: "family" }), null, ".moves small"],
    ["left", PAGE, left, null, ".decision"],
    ["corrected", `${PAGE}#decision`, corrected, null, ".decision .verbatim"],
    ["lapse", `${PAGE}#decision`, lapsed, null, "#lapse"],
    ["objections", "/help", removed, null, "#objections b"],
    ["no-number", "/apply", removed, anew((page) => page.click(".disclosure summary")), ".disclosure p"],
    ["unusual-number", "/apply", removed, anew((page) => page.fill("#iin", "229999400019")), "#child"],
    ["consent", "/apply", removed, anew(refuse), "#consent-error"],
  ];
  const answers = town();
  return visit(BLANK, answers, (page) => inspectScreens(page, answers, screens, screens.length), WITH_CODE);
});
