// SPDX-License-Identifier: Apache-2.0
/* A family's request applies only to what it saw, however long it waits on the phone. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, findBarriers, follow, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import { accepted, CODE, family, NUMBER, town, waiting } from "./town.js";

const PATH = `applications/${NUMBER}`;
const KEY = "6d21c038cd3eb01a7222e8f9b57e7dfb";
const refusal = (status, type) => ({ status, body: { type, title: "?", status } });

const referredTo = (kindergarten, referral) => ({
  ...waiting,
  state: "referred",
  sentence: "referred",
  position: 0,
  ahead: null,
  index: waiting.index + referral,
  family: { ...family, kindergarten, referral, last_day: "2026-12-02" },
});

/** A town whose child is referred to Балапан. `sent` has the declines that arrived while it was not `isBusy`. */
function referringTown() {
  const answers = town({ [PATH]: referredTo(1, 5), sent: [], streams: [], isBusy: true });
  answers.listen = (stream) => answers.streams.push(stream);
  answers[`${PATH}/decline`] = ({ headers, body }) => {
    answers.key = headers["idempotency-key"];
    if (answers.isBusy) return refusal(503, "busy");
    const { seen } = JSON.parse(body);
    answers.sent.push(seen);
    return seen.referral === answers[PATH].family.referral ? accepted(waiting) : refusal(412, "changed");
  };
  return answers;
}

async function askToDecline(page) {
  await openView(page, "place");
  await page.getByRole("button", { name: "We do not want this place" }).click();
}

async function decline(page) {
  await askToDecline(page);
  await page.getByRole("button", { name: "Give the referral back" }).click();
  await page.getByText("we do not know whether this is recorded").waitFor();
}

const card = (page) => page.locator(".card.refusal");
const arrived = (request) => ({ request, result: "ok", index: 6, type: "decline", application: NUMBER });

test("a delayed decline does not return the next referral, and the home page says so", async () => {
  const answers = referringTown();
  await visit(`/en/n/${NUMBER}`, answers, async (page) => {
    await decline(page);
    assert.match(await card(page).innerText(), /Declining the place: Балапан[^]*only while it is open[^]*2\sDecember/);
    assert.deepEqual(await findBarriers(page), []);
    await page.show("/en/");
    await card(page).getByText("Declining the place: Балапан").waitFor();

    Object.assign(answers, { [PATH]: referredTo(2, 9), isBusy: false });
    await page.show("/en/");
    await card(page).getByText("was not carried out").waitFor();
    assert.deepEqual(answers.sent, [{ index: waiting.index + 5, state: "referred", referral: 5 }]);
    await page.show("/ru/");
    await card(page).getByText("Заявление изменилось раньше").waitFor();
    await page.show("/en/");
    await follow(card(page).getByRole("link"));
    await card(page).getByRole("button", { name: "OK" }).click();
    await card(page).waitFor({ state: "detached" });
    await page.locator(".where").getByText("Күншуақ").waitFor();
  }, { remembers: FAMILY });
});

test("the home page says that it has carried out a delayed decline", async () => {
  const answers = referringTown();
  await visit(`/en/n/${NUMBER}`, answers, async (page) => {
    await decline(page);
    await page.show(BLANK);
    answers.isBusy = false;
    await page.show("/en/");
    assert.match(await card(page).innerText(), /has been carried out[^]*Declining the place/);
  }, { remembers: FAMILY });
});

test("an old request is sent only when it is confirmed again, for what was seen at first", async () => {
  const answers = referringTown();
  await visit(BLANK, answers, async (page) => {
    await page.clock.install();
    await page.show(`/en/n/${NUMBER}`);
    await decline(page);
    await page.clock.fastForward("31:00");
    await card(page).getByText("Do you still want").waitFor();
    Object.assign(answers, { [PATH]: referredTo(1, 9), isBusy: false });
    await page.show(`/en/n/${NUMBER}`);
    assert.deepEqual(answers.sent, []);
    await page.getByRole("button", { name: "Yes, send it" }).click();
    await card(page).getByText("was not carried out").waitFor();
    assert.deepEqual(answers.sent.map(({ referral }) => referral), [5]);
  }, { remembers: FAMILY });
});

test("a cancelled request is sent by no tab, and the family learns if it had arrived", async () => {
  const answers = referringTown();
  await visit(`/en/n/${NUMBER}`, answers, async (page, context) => {
    await decline(page);
    const home = await context.newPage();
    await home.goto(new URL("/en/", page.url()).href);
    await home.getByRole("button", { name: "Do not send" }).click();
    for (const tab of [home, page]) await card(tab).getByText("may have arrived").waitFor();
    Object.assign(answers, { isBusy: false, [`requests/${answers.key}`]: arrived(answers.key) });
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await card(page).getByText("had already arrived").waitFor();
    assert.deepEqual(answers.sent, []);
  }, { remembers: FAMILY });
});

test("a decline whose repetition is refused for its code is done if the first attempt arrived", async () => {
  const answers = referringTown();
  await visit(`/en/n/${NUMBER}`, answers, async (page) => {
    await decline(page);
    answers[`requests/${answers.key}`] = arrived(answers.key);
    answers[PATH] = waiting;
    answers[`${PATH}/decline`] = refusal(401, "unauthorized");
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await page.locator("[data-write=unknown]").waitFor({ state: "detached" });
    assert.equal(await page.locator("[data-write=refused]").count(), 0);
  }, { remembers: FAMILY });
});

test("a decline that an earlier release stored is never sent, and is forgotten once it is found in the ledger", async () => {
  const answers = Object.assign(referringTown(), { isBusy: false });
  await visit(BLANK, answers, async (page) => {
    await page.evaluate(([number, written]) => {
      localStorage.setItem(`kezek.sending.next.${number}`, JSON.stringify(written));
      localStorage.setItem(`kezek.refused.claim.${number}`, '"No place."');
    }, [NUMBER, { path: `${PATH}/decline`, body: {}, code: CODE, key: KEY }]);
    await page.show("/en/");
    await page.getByRole("alert").getByText("No place.").waitFor();
    assert.equal(await page.getByRole("link", { name: "Check and confirm" }).getAttribute("href"), `/en/n/${NUMBER}#place`);
    answers[`requests/${KEY}`] = arrived(KEY);
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await page.getByText("Do you still want").waitFor({ state: "detached" });
    assert.deepEqual(answers.sent, []);
  }, { remembers: FAMILY });
});

test("an open page shows the referral that replaced another, and closes the question about the old one", async () => {
  const answers = referringTown();
  await visit(`/en/n/${NUMBER}`, answers, async (page) => {
    await askToDecline(page);
    while (answers.streams.length === 0) await settle(page);
    answers[PATH] = referredTo(2, 9);
    answers.streams[0].sendEvent("position", { ...answers[PATH], family: undefined });
    await page.locator(".next .where").getByText("Күншуақ").waitFor();
    assert.equal(await page.getByRole("button", { name: "Give the referral back" }).count(), 0);
  }, { remembers: FAMILY });
});
