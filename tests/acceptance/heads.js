// SPDX-License-Identifier: Apache-2.0
/* An administrator invites the heads of a city's 420 kindergartens, and approves their devices in one step. A head then
 * works with two sections on one page. */
import assert from "node:assert/strict";
import { createHash, generateKeyPairSync, sign } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { appoint, ask, fill, goTo, onPhone, openPhone, pause, settle, town, WORDS } from "./story.js";

const COUNT = 420;
const LANGUAGES = ["kk", "ru", "en"];
/** The earlier address of the page of devices. */
const PAGE = "/en/staff/invitations";
const DESKTOP = { viewport: { width: 1280, height: 800 } };
const DEPARTMENT = { department: "Білім бөлімі", phone: "+7 7187 00-00-01" };
const NAMES = ["Балапан", "Айгөлек", "Қарлығаш", "Ертөстік", "<b>Балдырған</b>"];
const CATALOGUES = Object.fromEntries(
  LANGUAGES.map((name) => [name, JSON.parse(readFileSync(new URL(`../../client/common/i18n/invitations/${name}.json`, import.meta.url)))]),
);
const { invitations: words, join: joining, awaiting } = CATALOGUES.en;

let administrator;
let head;
/** The secret of each kindergarten's link. */
const secrets = new Map();

const pathOf = (kindergarten, language = "en") => `/${language}/staff/join#invite=${secrets.get(kindergarten)}`;
const button = (page, sentence, n) => page.getByRole("button", { name: fill(sentence, { n }), exact: true });
const shows = (page, sentence, n) => page.getByText(fill(sentence, { n })).first().waitFor();
const rowOf = (page, section, kindergarten) => page.locator(`#${section} li`, { has: page.locator("b", { hasText: `№ ${kindergarten} «` }) });
const headsAfter = async (index) => (await town.entries(index + 1)).filter(({ type, role }) => type === "actor" && role === "kindergarten");

/** Checks that the page is accessible and fits. With KEZEK_PICTURES, it also saves a screenshot in that folder. */
async function inspect(page, name) {
  await settle(page);
  // Axe needs much time for hundreds of equal rows, so they are hidden from it.
  const hideRows = (hidden) => page.locator(".invited:nth-child(n + 30)").evaluateAll((rows, value) => rows.forEach((row) => (row.hidden = value)), hidden);
  await hideRows(true);
  assert.deepEqual(await findBarriers(page), [], name);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize().width, name);
  assert.doesNotMatch(await page.innerText("body"), /[{}]|undefined|NaN/, name);
  const clip = { x: 0, y: 0, width: page.viewportSize().width, height: 2200 };
  if (process.env.KEZEK_PICTURES) await page.screenshot({ path: `${process.env.KEZEK_PICTURES}/${name}.png`, fullPage: true, clip });
  await hideRows(false);
}

/** Returns a device without a browser: the hash of its key, and a function that uses a kindergarten's link. */
function makeDevice() {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const part = (value) => Buffer.from(JSON.stringify(value)).toString("base64url");
  async function use(kindergarten) {
    const path = "/api/v1/invitations/use";
    const body = JSON.stringify({ secret: secrets.get(kindergarten) });
    const payload = { method: "POST", path, iat: Math.floor(Date.now() / 1000), body_sha256: createHash("sha256").update(body).digest("base64url") };
    const text = `${part({ alg: "ES256", jwk: publicKey.export({ format: "jwk" }) })}.${part(payload)}`;
    const signature = sign("sha256", Buffer.from(text), { key: privateKey, dsaEncoding: "ieee-p1363" }).toString("base64url");
    const response = await fetch(town.url + path, { method: "POST", headers: { Authorization: `Staff ${text}.${signature}` }, body });
    return (await response.json()).state;
  }
  return { use, hash: createHash("sha256").update(publicKey.export({ type: "spki", format: "der" })).digest("hex") };
}

async function fillTown() {
  const folder = mkdtempSync(join(tmpdir(), "kezek-heads-"));
  const lineOf = (_, i) => JSON.stringify({ type: "kindergarten", kindergarten: i + 1, territory: 1, name: `№ ${i + 1} «${NAMES[i % 5]}»`, open: true });
  writeFileSync(join(folder, "kindergartens.jsonl"), Array.from({ length: COUNT }, lineOf).join("\n"));
  await town.kezek("load", join(folder, "kindergartens.jsonl"));
  writeFileSync(join(folder, "details.json"), JSON.stringify(DEPARTMENT));
  await town.kezek("details", "set", 1, join(folder, "details.json"));
  rmSync(folder, { recursive: true });
}

/** Saves the list for Excel, and notes its secrets. */
async function saveList(page) {
  const [download] = await Promise.all([page.waitForEvent("download"), button(page, words.save).click()]);
  const text = readFileSync(await download.path(), "utf8");
  const rows = [...text.matchAll(/^(\d+),.*"https:\/\/kezek\.example\.kz\/kk\/staff\/join#invite=(\w{32})","07\.12\.2026"/gm)];
  for (const [, kindergarten, secret] of rows) secrets.set(Number(kindergarten), secret);
  return rows.length;
}

test("links for all kindergartens are printed and saved, although a response is lost", async () => {
  await fillTown();
  const page = (administrator = await openPhone(DESKTOP));
  await appoint(page, 10, "--role", "administrator");
  await page.evaluate(() => localStorage.setItem("kezek.site", '"kezek.example.kz"'));
  await goTo(page, PAGE);
  await button(page, words.create_needed, COUNT).waitFor();
  await inspect(page, "start-en");
  await page.route("**/invitations", (route) => route.fetch().then(() => route.abort()), { times: 1 });
  await button(page, words.create_needed, COUNT).click();
  await shows(page, words.new_links, COUNT);
  await inspect(page, "created-en");
  assert.equal(await saveList(page), COUNT);
  assert.equal(new Set(secrets.values()).size, COUNT);

  await page.evaluate(() => (window.print = () => {}));
  await button(page, words.print).click();
  const slip = page.locator(".cutout").nth(COUNT - 1);
  assert.match(await slip.textContent(), new RegExp(`^№ 420 «<b>Балдырған</b>».*меңгеруші.*заведующая.*#invite=${secrets.get(COUNT)}`));
  if (process.env.KEZEK_PICTURES) await page.pdf({ path: `${process.env.KEZEK_PICTURES}/slips.pdf`, format: "A4", pageRanges: "1-2" });
});

test("a head uses the link with one button, and a second phone is told whom to call", async () => {
  // Chromium imitates Safari, which refuses persistence. The link goes from there to a Home Screen app.
  const asSafari = (page, isApp) =>
    page.addInitScript((standalone) => {
      Object.assign(navigator, { standalone });
      StorageManager.prototype.persist = async () => false;
    }, isApp);
  const { persistence, pasting } = WORDS.en;
  let copied;
  await onPhone(async (page) => {
    await asSafari(page, false);
    for (const language of LANGUAGES) {
      await goTo(page, pathOf(1, language));
      await shows(page, WORDS[language].persistence.safari_first);
      await inspect(page, `offer-${language}`);
    }
    assert.ok(await button(page, WORDS.en.staff.introduce).isEnabled());
    await button(page, persistence.copy).click();
    await shows(page, persistence.copied);
    copied = await page.evaluate(() => navigator.clipboard.readText());
    const manifest = await fetch(town.url + (await page.getAttribute("[rel=manifest]", "href")));
    head = await openPhone();
    await asSafari(head, true);
    await goTo(head, (await manifest.json()).start_url);
  }, { permissions: ["clipboard-read", "clipboard-write"] });
  await head.fill("#link", "https://example.kz/");
  await button(head, pasting.open).click();
  await shows(head, pasting.wrong);
  await inspect(head, "paste-en");
  await head.fill("#link", `Your link: ${copied}.`);
  await button(head, pasting.open).click();
  await shows(head, joining.offer);
  await settle(head);
  assert.equal(await head.locator(".notice").count(), 0);
  assert.equal(head.url(), `${town.url}/en/staff/join`);
  await button(head, WORDS.en.staff.introduce).dblclick();
  await shows(head, awaiting.waiting);
  for (const [language, path] of [["kk", pathOf(1, "kk")], ["ru", "/ru/staff"], ["en", "/en/staff/join"]]) {
    await goTo(head, path);
    await shows(head, CATALOGUES[language].awaiting.waiting);
    await inspect(head, `awaiting-${language}`);
  }

  assert.equal(await makeDevice().use(2), "waiting");
  await onPhone(async (page) => {
    await goTo(page, pathOf(2));
    await shows(page, joining.used);
    await page.locator(".card", { hasText: DEPARTMENT.phone }).waitFor();
    await inspect(page, "used-en");
    await goTo(page, pathOf(2).slice(0, -3));
    await shows(page, joining.malformed);
    await goTo(page, `${pathOf(2).slice(0, -8)}00000000`);
    await shows(page, joining.unknown);
  });
});

test("doubtful devices are not ticked, and an interrupted approval continues without duplicates", async () => {
  const page = administrator;
  const twice = makeDevice();
  for (let kindergarten = 3; kindergarten < COUNT; kindergarten++) {
    assert.equal(await (kindergarten <= 4 ? twice : makeDevice()).use(kindergarten), "waiting");
  }
  await town.kill_gateway();
  await town.start_gateway();
  await page.setViewportSize({ width: 360, height: 640 });
  for (const language of LANGUAGES) {
    await goTo(page, `/${language}/staff/allow`);
    await button(page, CATALOGUES[language].invitations.approve, COUNT - 4).waitFor();
    await inspect(page, `waiting-${language}`);
  }
  await page.setViewportSize(DESKTOP.viewport);
  assert.match(await rowOf(page, "waiting", 2).innerText(), /Another device opened this link/);
  assert.match(await rowOf(page, "waiting", 3).innerText(), /other kindergartens:\s1 \(№ 4 /);
  assert.ok((await rowOf(page, "waiting", 1).innerText()).includes((await head.locator(".sixteen span").allInnerTexts()).join(" ")));
  await rowOf(page, "waiting", 3).getByRole("button").click();
  await button(page, words.reject).click();
  await shows(page, words.rejected, 1);

  await rowOf(page, "waiting", 5).getByRole("checkbox").uncheck();

  const index = await town.index();
  let sent = 0;
  await page.route("**/api/v1/actors", (route) => (++sent <= 100 ? route.continue() : route.abort()));
  await button(page, words.approve, COUNT - 5).click();
  await page.locator("[data-write=unknown]").waitFor();
  await inspect(page, "interrupted-en");
  await page.goto(`${town.url}/icon.svg`);
  await page.unroute("**/api/v1/actors");
  const written = (await headsAfter(index)).length;
  assert.ok(written > 0 && written <= 100, String(written));

  // A colleague registers a clerk under a reserved number, and then approves the same devices at the same time.
  await onPhone(async (colleague) => {
    await appoint(colleague, 5, "--role", "administrator");
    const pages = [page, colleague];
    const approve = (one) => one.locator("#waiting .filled");
    for (const one of pages) await goTo(one, PAGE);
    await rowOf(colleague, "waiting", 5).getByRole("checkbox").uncheck(); // The first browser remembers this.
    let clerk;
    for (const one of pages) {
      await one.route("**/api/v1/actors", async (route) => {
        await (clerk ??= town.kezek("actor", "add", "--role", "clerk", "--territory", 1, "--key-hash", makeDevice().hash));
        await route.continue();
      });
      await approve(one).waitFor();
    }
    await Promise.all(pages.map((one) => approve(one).click()));
    for (const one of pages) await shows(one, words.waiting_title, 3);
    for (const one of pages) await one.locator("#outcome .forward").waitFor();
  }, DESKTOP);
  await page.unroute("**/api/v1/actors");
  const actors = JSON.parse(await town.kezek("actor", "list", "-o", "json"));
  const heads = actors.filter(({ role }) => role === "kindergarten").map(({ kindergarten }) => kindergarten);
  assert.deepEqual(heads.sort((a, b) => a - b), [1, ...Array.from({ length: COUNT - 6 }, (_, i) => i + 6)]);
  assert.equal(actors.filter(({ role }) => role === "clerk").length, 1);
  assert.deepEqual([...new Set((await headsAfter(index)).map(({ actor }) => actor))].filter((actor) => actor !== 5), [10]);
});

test("the head's open page notices the approval, and no secret is stored anywhere", async () => {
  await head.getByRole("link", { name: awaiting.open }).waitFor();
  await inspect(head, "approved-en");
  await head.getByRole("link", { name: awaiting.open }).click();
  await head.locator("#year").waitFor();
  for (const page of [head, administrator]) {
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify([{ ...localStorage }, { ...sessionStorage }, history.state])), new RegExp(secrets.get(1)));
  }
  assert.deepEqual(await town.files_with(secrets.get(1)), []);
});

test("a leak after the approval is reported, and the device is found and removed", async () => {
  const page = administrator;
  assert.equal(await makeDevice().use(1), "used");
  await button(page, words.refresh).click();
  await shows(page, words.review_title, 1);
  await inspect(page, "review-en");
  await rowOf(page, "kindergartens", 1).getByRole("checkbox").check();
  await page.getByText(fill(words.review_first, { name: "№ 1 «Балапан»" })).waitFor();
  await rowOf(page, "kindergartens", 1).getByRole("checkbox").uncheck();
  const digits = await rowOf(page, "review", 1).locator(".whole").innerText();
  await page.getByRole("link", { name: words.to_devices }).click();
  await page.fill("#devices-search", digits);
  await shows(page, "Shown: 1–1 of 1");
  await shows(page, "№ 1 «Балапан»");
  await inspect(page, "devices-en");
  await button(page, WORDS.en.allow.remove).click();
  await page.locator(".opened .button").click();
  await shows(page, WORDS.en.allow.removed);
  await button(page, words.create_needed, 2).waitFor();
  await shows(page, words.waiting_title, 3);
  await goTo(head, "/en/staff");
  await shows(head, awaiting.ended);
});

test("replacing a link asks first, and ends the old one", async () => {
  const page = administrator;
  const old = pathOf(COUNT);
  await page.fill("#search", `${COUNT}`);
  await rowOf(page, "kindergartens", COUNT).getByRole("checkbox").check();
  await inspect(page, "chosen-en");
  await button(page, words.create_chosen, 1).click();
  await shows(page, words.end_sure, 1);
  await button(page, words.create_chosen, 1).click();
  assert.equal(await saveList(page), 1);
  await goTo(head, old);
  await shows(head, joining.unknown);

  await rowOf(page, "kindergartens", COUNT).getByRole("checkbox").check();
  await button(page, words.cancel_chosen, 1).click();
  await shows(page, words.end_sure, 1);
  await button(page, words.cancel_chosen, 1).click();
  await shows(page, words.cancelled, 1);
  assert.equal(await page.locator("#new-links").count(), 0);
  assert.deepEqual([...page.faults, ...head.faults], []);
});

const [KAZAKH, RUSSIAN] = [COUNT + 1, COUNT + 2];
/** The actors of the head's key, by section. */
const ACTORS = { [KAZAKH]: 2001, [RUSSIAN]: 2002 };
const SECTIONED = "Гүлдер";
const { kindergarten: headWords, arrival, attendance } = WORDS.en;

const setOpen = (number, isOpen) =>
  town.write("kindergarten", "set", number, "--territory", 1, "--name", number === KAZAKH ? SECTIONED : `${SECTIONED} (орысша)`, "--open", String(isOpen));

/** Adds a kindergarten whose Kazakh group has room for 25 children, and whose Russian one for 3. */
async function addSections() {
  const folder = mkdtempSync(join(tmpdir(), "kezek-heads-"));
  const groups = [{ name: "Күн", birth_year: 2022, language: "kk", capacity: 25 }, { name: "Луна", birth_year: 2022, language: "ru", capacity: 3 }];
  for (const [number, language, facts] of [[KAZAKH, "kk", { groups, languages: ["kk", "ru"] }], [RUSSIAN, "ru", {}]]) {
    await setOpen(number, true);
    writeFileSync(join(folder, "details.json"), JSON.stringify({ ...facts, section: { parent: KAZAKH, language } }));
    await town.kezek("details", "set", 1, join(folder, "details.json"), "--kindergarten", number);
  }
  rmSync(folder, { recursive: true });
  await town.write("policy", "set", 1, "--by-wishes", "true", "--transfers", "true");
}

async function addAttending(iin, kindergarten) {
  const body = { territory: 1, birth_year: 2022, kind: "ordinary", iin, secret_hash: createHash("sha256").update(iin).digest("hex") };
  const { application } = (await ask("applications", { body })).body;
  await town.write("attend", application, kindergarten, "--evidence", "5b".repeat(16));
  return application;
}

/** Returns the type and the actor of each entry after INDEX that the head has signed. */
const signedAfter = async (index) =>
  (await town.entries(index + 1)).filter(({ actor }) => Object.values(ACTORS).includes(actor)).map(({ type, actor }) => [type, actor]);

/** Inspects the head's page in every language, on a desktop and on a phone, if screenshots are wanted. */
async function inspectHead(page, name) {
  if (!process.env.KEZEK_PICTURES) return inspect(page, name);
  for (const language of LANGUAGES) {
    await goTo(page, `/${language}/staff/kindergarten`);
    for (const width of [1366, 360, 320]) {
      await page.setViewportSize({ width, height: 800 });
      await inspect(page, `${name}-${language}-${width}`);
    }
  }
}

test("a head reports, exchanges and records children in two sections on one page", () =>
  onPhone(async (page) => {
    await addSections();
    const iins = ["229999500015", "229999500411"];
    const children = [await addAttending(iins[0], KAZAKH), await addAttending(iins[1], RUSSIAN)];
    await appoint(page, ACTORS[KAZAKH], "--role", "kindergarten", "--kindergarten", KAZAKH);
    await goTo(page, "/en/staff/kindergarten");
    await shows(page, attendance.attending, 1);
    assert.equal(await page.innerText("#withheld"), fill(headWords.withheld, { languages: "Russian" }));
    assert.ok(!(await page.innerText("main")).includes(headWords.nobody));
    await inspectHead(page, "withheld");

    const { key_hash } = JSON.parse(await town.kezek("actor", "list", "-o", "json")).find(({ kindergarten }) => kindergarten === KAZAKH);
    await town.write("actor", "set", ACTORS[RUSSIAN], "--role", "kindergarten", "--territory", 1, "--kindergarten", RUSSIAN, "--key-hash", key_hash);
    await goTo(page, "/en/staff");
    assert.deepEqual((await page.locator(".ways a").allInnerTexts()).map((text) => text.split("\n")[0]), [SECTIONED]);
    await goTo(page, `/en/staff/kindergarten#${ACTORS[RUSSIAN]}`);
    await shows(page, attendance.attending, 2);
    assert.equal(await page.innerText("h1"), SECTIONED);

    const index = await town.index();
    const form = page.locator("form.report");
    async function report(...labels) {
      for (const label of labels) await form.getByLabel(label, { exact: true }).check();
      await form.getByRole("button").first().click();
    }
    await report("2022", "3");
    await shows(page, headWords.choose_language);
    await report("Russian");
    await form.getByText(/room for only\s2\smore/).waitFor();
    await report("Kazakh");
    await form.getByRole("status").getByText("2022 · ordinary · Kazakh: 3").waitFor();
    assert.equal(await form.locator("#section :checked").count(), 0);
    await report("2021", "1", headWords.correctional);
    await form.getByRole("status").getByText("2021 · special needs: 1").waitFor();
    await report("2022", "1", headWords.ordinary, "Russian");
    await page.locator("li", { hasText: "2022 · ordinary · Kazakh" }).getByRole("button", { name: headWords.take_back }).click();
    await button(page, headWords.take_back_count, 1).click();
    await shows(page, headWords.own, 4);

    await town.write("wish", children[0], RUSSIAN);
    const { index: wished } = await town.write("wish", children[1], KAZAKH);
    while (!(await town.entries(wished)).some(({ type }) => type === "transfer")) await pause();
    await town.catch_up();
    await page.reload();
    await shows(page, arrival.coming, 2);
    for (const [i, language] of ["Kazakh", "Russian"].entries()) {
      await page.fill("#find", iins[i]);
      await page.keyboard.press("Enter");
      await page.getByText(fill(arrival.internal, { language })).first().waitFor();
      await shows(page, arrival.how_internal);
      await page.locator("form.opened").getByRole("button", { name: arrival.confirm }).click();
      if (i > 0) break;
      await shows(page, arrival.waits_internal);
      await inspectHead(page, "exchange");
    }
    await shows(page, attendance.moved_internal_how);
    assert.deepEqual((await page.locator("#transfers p").allInnerTexts()).slice(1, -1).sort(), [
      fill(attendance.moved_internal, { language: "Kazakh", applications: children[1] }),
      fill(attendance.moved_internal, { language: "Russian", applications: children[0] }),
    ]);
    await inspectHead(page, "exchanged");

    await page.locator("#staying li", { hasText: "Kazakh" }).getByRole("button").click();
    await page.check("#place [value=report]");
    await button(page, attendance.write).click();
    await page.getByText("one place is reported (2022 · ordinary · Kazakh)").waitFor();
    const [kk, ru] = Object.values(ACTORS);
    const expected = [["vacancy", kk], ["vacancy", kk], ["vacancy", ru], ["retract", kk], ["enrol", ru], ["enrol", kk], ["leave", kk], ["vacancy", kk]];
    assert.deepEqual(await signedAfter(index), expected);

    await setOpen(RUSSIAN, false);
    await page.reload();
    await form.waitFor();
    assert.deepEqual(await form.locator("#section label").allInnerTexts(), ["Kazakh"]);

    await onPhone(async (clerk) => {
      await appoint(clerk, 2003, "--role", "clerk");
      await goTo(clerk, `/en/staff/kindergarten#${ACTORS[RUSSIAN]}`);
      await shows(clerk, WORDS.en.staff.other_device);
    });
  }));
