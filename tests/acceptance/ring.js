// SPDX-License-Identifier: Apache-2.0
/* Three families exchange places in a ring, each in its own language, with a real node, gateway and notifier. The heads
 * confirm on their own page. A second ring is cancelled by a family that declines. The families then see every other
 * way in which a transfer or an attendance ends.
 *
 * With KEZEK_PICTURES, screenshots are saved in that folder. */
import assert from "node:assert/strict";
import { after, test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { appoint, ask, childrenOf, goTo, onPhone, openView, openPhone, pause, QUEUE, settle, town, WORDS } from "./story.js";

const EVIDENCE = "5b".repeat(16);
const NAMES = { 1: "Айгөлек", 2: "Қарлығаш", 3: "Ертөстік", 4: "Балдырған" };

/** Each gets its `page`, `application`, `code` and `responses` when it joins. */
const families = [
  { language: "kk", iin: "229999500015", attends: 1 },
  { language: "ru", iin: "229999500602", attends: 2 },
  { language: "en", iin: "229999500114", attends: 3 },
];
const [kazakh, russian, english] = families;
const nextOf = (kindergarten) => (kindergarten % 3) + 1;

after(() => families.forEach(({ page }) => assert.deepEqual(page.faults, [])));

let hasFailed = false;
/** A test that builds on the earlier ones. After a failure it is skipped, because it would only wait for its timeout. */
const step = (name, act) =>
  test(name, async (context) => {
    if (hasFailed) return context.skip();
    hasFailed = true;
    await act();
    hasFailed = false;
  });

const press = (page, name) => page.getByRole("button", { name }).last().click();

/** Brings a page to the front, which makes it ask the gateway again, until it shows TEXT. */
async function lookFor(page, text) {
  const target = page.locator("main").getByText(text).first();
  const found = target.waitFor().then(() => true);
  do {
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
    await settle(page);
  } while (!(await Promise.race([found, pause()])));
}

/** Waits for a sentence of the group `moving`, and checks the page as it is then. */
async function expectState({ page, language }, sentence, picture = sentence) {
  await lookFor(page, WORDS[language].moving[sentence]);
  assert.deepEqual(await findBarriers(page), [], `${sentence} in ${language}`);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360);
  const { KEZEK_PICTURES } = process.env;
  if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/ring-${picture}-${language}.png`, fullPage: true });
}

async function apply(page, language, iin) {
  await goTo(page, `/${language}/apply`);
  await page.fill("#iin", iin);
  await page.keyboard.press("Enter");
  await page.locator("#kind").waitFor();
  await page.locator(".filled").click();
  await page.check("#consent");
  await page.locator(".sending button").click();
}

async function sendList(family, kindergartens) {
  const { page, language } = family;
  const { moving, wishes } = WORDS[language];
  await page.getByRole("link", { name: moving.another }).click();
  await page.locator(".picker").waitFor();
  assert.ok(!(await page.innerText("#wishes")).includes(NAMES[family.attends]));
  for (const kindergarten of kindergartens) await press(page, NAMES[kindergarten]);
  await expectState(family, "twins", "list");
  await press(page, wishes.review);
  await press(page, wishes.send);
  await settle(page);
  await openView(page);
}

/** Each family wishes for the next kindergarten, so that only a ring of three is possible. */
async function beginRing() {
  for (const family of families) {
    await sendList(family, [nextOf(family.attends)]);
    if (family !== english) await expectState(family, "looking");
  }
  for (const family of families) {
    await expectState(family, "papers");
    assert.ok((await family.page.innerText(".next .where")).includes(NAMES[nextOf(family.attends)]));
    assert.ok((await family.page.innerText(".present")).includes(NAMES[family.attends]));
  }
}

const heads = {};

/** The head of the family's destination finds the child by its identity number, and confirms it. */
async function confirm({ language, iin, attends, application }) {
  const destination = nextOf(attends);
  if (!heads[destination]) {
    heads[destination] = await openPhone();
    await appoint(heads[destination], 10 + destination, "--role", "kindergarten", "--kindergarten", destination);
  }
  const head = heads[destination];
  const { arrival } = WORDS[language];
  await goTo(head, `/${language}/staff/kindergarten`);
  await head.fill("#find", iin);
  await head.keyboard.press("Enter");
  await head.getByText(arrival.found).waitFor();
  await head.getByRole("button", { name: arrival.confirm, exact: true }).last().click();
  const outcomes = [arrival.confirmed, arrival.completed].map((text) => head.getByText(text.replace("{application}", application)));
  await outcomes[0].or(outcomes[1]).first().waitFor();
  assert.deepEqual(await findBarriers(head), []);
  assert.deepEqual(head.faults, []);
}

async function attendance() {
  const answers = await Promise.all(families.map(({ application, code }) => ask(`applications/${application}`, { code })));
  return answers.map(({ body: { family } }) => [family.attends, family.wishes, family.transfer]);
}

step("a family sets a start date, and a clerk then records the places that three children already have", async () => {
  await town.write("policy", "set", QUEUE.territory, "--by-wishes", "true", "--transfers", "true");
  for (const family of families) {
    const page = (family.page = await openPhone());
    await apply(page, family.language, family.iin);
    await page.locator(".digits").waitFor();
    const [{ application, code }] = await childrenOf(page);
    Object.assign(family, { application, code, responses: [] });
    await goTo(page, `/${family.language}/n/${application}`);
    page.on("response", (response) => {
      if (response.url().includes("/api/v1/applications/")) response.text().then((text) => family.responses.push(text), () => {});
    });
  }
  const { page, application, code } = russian;
  const { button, not_before } = WORDS.ru;
  await openView(page, "break");
  await page.check("#has-date");
  await page.fill("#start-day", "1");
  await page.selectOption("#start-month", "8");
  await page.selectOption("#start-year", "2027");
  await press(page, button.rest);
  await page.getByText(not_before.until_how).waitFor();
  assert.equal((await ask(`applications/${application}`, { code })).body.family.until, "2027-09-01");

  for (const family of families) {
    await town.write("attend", family.application, family.attends, "--evidence", EVIDENCE);
    await expectState(family, "another");
  }
});

step("a second application on a phone without the code leads to the transfer", () =>
  onPhone(async (page) => {
    const { apply: words, moving } = WORDS.en;
    await apply(page, "en", english.iin);
    await page.getByRole("link", { name: words.attends_code }).click();
    await page.locator("#code").waitFor();
    await settle(page);
    await page.fill("#code", english.code);
    await page.keyboard.press("Enter");
    await page.getByRole("link", { name: moving.another }).waitFor();
  }));

step("a ring of three is complete only with the last confirmation", async () => {
  await beginRing();
  for (const family of [kazakh, russian]) {
    await confirm(family);
    await expectState(family, "confirmed");
  }
  await expectState(english, "papers");
  assert.deepEqual((await attendance()).map(([attends]) => attends), [1, 2, 3]);

  await confirm(english);
  for (const family of families) {
    await expectState(family, "completed_how", "completed");
    family.attends = nextOf(family.attends);
    assert.ok((await family.page.innerText(".present")).includes(NAMES[family.attends]));
  }
  assert.deepEqual(await attendance(), [[2, [], null], [3, [], null], [1, [], null]]);
});

step("a family that declines cancels the ring, and the others keep their places and their lists", async () => {
  await beginRing();
  const { telling, message } = WORDS.en;
  await openView(english.page, "telling");
  await english.page.check("#contact-program");
  await english.page.fill("#contact-phone", "8 701 000 00 67");
  await english.page.keyboard.press("Enter");
  const [{ text }] = await town.texts(1);
  await english.page.evaluate((fragment) => (location.hash = fragment), text.match(/#confirm=\w+/)[0]);
  await english.page.getByRole("button", { name: telling.confirm, exact: true }).click();
  await english.page.getByText(telling.confirmed).waitFor();
  await openView(english.page);

  await confirm(kazakh);
  await openView(russian.page, "place");
  await press(russian.page, WORDS.ru.moving.decline);
  await press(russian.page, WORDS.ru.moving.decline_act);
  await expectState(russian, "declined_how", "declined");
  for (const family of [kazakh, english]) {
    await expectState(family, "cancelled_how", "cancelled");
    await family.page.getByText(WORDS[family.language].moving.goes_on).waitFor();
  }
  assert.deepEqual(await attendance(), [[2, [3], null], [3, [], null], [1, [2], null]]);
  await openView(english.page, "telling");
  await lookFor(english.page, message.transfer_cancelled_title);
  await openView(english.page);
});

step("a family that stops altogether is not matched again, although its other wish would make a ring", async () => {
  // The Russian family can exchange with the Kazakh one at once, or else in a ring.
  await sendList(russian, [kazakh.attends, english.attends]);
  await expectState(russian, "papers", "pair");
  await openView(russian.page, "place");
  await press(russian.page, WORDS.ru.moving.stop);
  await press(russian.page, WORDS.ru.moving.stop_act);
  await expectState(russian, "ask_again", "stopped");

  await expectState(kazakh, "goes_on", "cancelled");
  await openView(kazakh.page, "wishes");
  await press(kazakh.page, WORDS.kk.moving.remove);
  await press(kazakh.page, WORDS.kk.moving.remove);
  await openView(kazakh.page);
  await expectState(kazakh, "another", "removed");
  assert.deepEqual(await attendance(), [[2, [], null], [3, [], null], [1, [2], null]]);
});

step("a ring that nobody confirms lapses, and the families keep their places but not their lists", async () => {
  await town.write("kindergarten", "set", 4, "--territory", QUEUE.territory, "--name", NAMES[4], "--open", "true");
  for (const family of [kazakh, russian]) await sendList(family, [nextOf(family.attends)]);
  for (const family of families) await expectState(family, "papers");
  await town.pass_days("2026-12-01T07:00:01+05:00");
  for (const family of families) {
    await expectState(family, "lapsed_how", "lapsed");
    await family.page.getByText(WORDS[family.language].moving.ask_again).waitFor();
    assert.ok((await family.page.innerText(".present")).includes(NAMES[family.attends]));
  }
  assert.deepEqual(await attendance(), [[2, [], null], [3, [], null], [1, [], null]]);
});

/** Reports a place for each family in kindergarten 4 on that day of December, and waits for their transfers. */
async function beginSingles(day) {
  await town.write("vacancy", "--kindergarten", 4, "--birth-year", QUEUE.birth_year, "--kind", QUEUE.kind, "--places", families.length);
  await town.pass_night(`2026-12-0${day}T18:00:01+05:00`, `2026-12-0${day + 1}T07:00:01+05:00`);
  for (const family of families) await expectState(family, "papers", "single");
}

step("after a revocation the families keep their lists", async () => {
  for (const family of families) {
    await sendList(family, [4]);
    await expectState(family, "looking");
  }
  await beginSingles(1);
  for (const family of families) {
    await town.write("revoke", family.application);
    await expectState(family, "revoked_how", "revoked");
    await family.page.getByText(WORDS[family.language].moving.goes_on).waitFor();
  }
  assert.deepEqual(await attendance(), [[2, [4], null], [3, [4], null], [1, [4], null]]);
});

step("when the destination closes, the families are asked to replace it in their lists", async () => {
  await beginSingles(2);
  await town.write("kindergarten", "set", 4, "--open", "false");
  for (const family of families) {
    // A page that stays in front must notice the closure by its own polling.
    await family.page.locator(".next").getByText(WORDS[family.language].moving.all_closed).waitFor();
    await expectState(family, "destination_closed_how", "destination-closed");
  }
});

step("a child that has left has no kindergarten and no list, and its family may apply again", async () => {
  for (const family of families) {
    const { page, language, application } = family;
    await town.write("leave", application);
    await expectState(family, "left_how", "left");
    assert.equal(await page.innerText("h1"), WORDS[language].moving.left);
    assert.equal(await page.locator(".present, #wishes").count(), 0);
    await page.locator(`.next a[href="/${language}/apply"]`).waitFor();
  }
  assert.deepEqual(await attendance(), families.map(() => [null, [], null]));
});

step("no response to a family named another application, or an entry that could lead to one", async () => {
  const indexes = (await town.entries(1)).filter(({ type }) => ["transfer", "enrol", "decline", "revoke"].includes(type)).map(({ index }) => index);
  assert.ok(indexes.length >= 9, `${indexes}`);
  for (const { application, responses } of families) {
    const numbersOf = (names) => [...responses.join().matchAll(new RegExp(`"(?:${names})": ?(\\d+)`, "g"))].map(([, number]) => Number(number));
    assert.deepEqual([...new Set(numbersOf("application|partner|second_partner"))], [application]);
    assert.deepEqual(numbersOf("first_index|last_index|referral").filter((index) => indexes.includes(index)), []);
    assert.doesNotMatch(responses.join(), /"single"/);
  }
});
