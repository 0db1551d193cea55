// SPDX-License-Identifier: Apache-2.0
/* The family's side of a transfer, a start date, and the town's details. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, reload, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import "./languages.js";
import "./losses.js";
import { inspectScreens } from "./screens.js";
import { accepted, called, CODE, family, NUMBER, town, waiting } from "./town.js";

const PAGE = `/n/${NUMBER}`;
const PATH = `applications/${NUMBER}`;
const IIN = "229999500015";
const TRANSFER = { destination: 2, last_day: "2026-11-27", confirmed: false, extended: false };
const DETAILS = {
  legal_name: "«Күншуақ» <b>бөбекжайы</b> КМҚК",
  groups: [{ name: "Гүлдер", birth_year: 2022, taught_in: { language: "kk", name: "Kazakh" }, capacity: 25 }, { name: "Жұлдыз", birth_year: 2021 }],
};
const enrolled = { ...called, state: "enrolled", sentence: "enrolled", bulletin: null, last_day: null };
const resting = { ...enrolled, state: "resting", sentence: "resting" };

const historyOf = (causes) => {
  const moves = causes.map((cause) => ({ cause, count: 1, by: 0, before: 0, after: 0, first_index: null, last_index: null, time: null, rule: "R50", between: false }));
  return { application: NUMBER, index: waiting.index, from: "2026-08-26", more: false, days: [{ date: "2026-11-24", before: 0, after: 0, moves }] };
};

/** Returns the answers of a town where the child attends kindergarten 1 unless OWN says otherwise. */
function townWith(own = {}, { causes = ["own_enrolled"], settings, closed, application = enrolled } = {}) {
  const answers = structuredClone(town({ max_age: 0 }));
  Object.assign(answers.first.territory.settings, { by_wishes: true, transfers: true }, settings);
  answers.first.territory.contacts.birth_years = { from: 2021, to: 2023 };
  answers.first.changes = answers[`${PATH}/changes`] = historyOf(causes);
  const attends = application === enrolled ? 1 : null;
  answers[PATH] = { ...application, family: { ...family, wishes: [], attends, transfer: null, until: null, ...own } };
  const { kindergartens } = answers["territories/1/kindergartens"];
  Object.assign(kindergartens[1], DETAILS);
  if (closed) kindergartens[closed - 1].open = false;
  return answers;
}

/** Lets the gateway accept COMMAND, whose effect on the family's details is EFFECT. Returns the bodies that arrive. */
function accept(answers, command, effect) {
  const bodies = [];
  answers[`${PATH}/${command}`] = ({ body, headers }) => {
    assert.equal(headers.authorization, `Receipt ${CODE}`);
    bodies.push(JSON.parse(body));
    Object.assign(answers[PATH].family, effect(JSON.parse(body)));
    return accepted(answers[PATH], ++answers[PATH].index);
  };
  return bodies;
}

const press = (page, name) => page.getByRole("button", { name }).last().click();
const shows = (page, text) => page.getByText(text).first().waitFor();

/** Lets the test move the page's clock. The gateway's heartbeat follows that clock, because after a silence the page
 * would read everything again, whether it polls or not. */
async function installClock(page) {
  await page.clock.install();
  await page.addInitScript(() => {
    window.EventSource = class extends EventSource {
      heartbeat = setInterval(() => this.dispatchEvent(new Event("alive")), 15_000);
    };
  });
}

test("a family asks for another kindergarten, declines one, stops, and removes its list after transfers are switched off", () => {
  const answers = townWith();
  const lists = accept(answers, "wish", ({ kindergartens }) => ({ wishes: kindergartens }));
  const declines = accept(answers, "decline", ({ stop }) => {
    answers[`${PATH}/changes`] = historyOf(["own_wished", "own_transfer_began", "own_transfer_declined"]);
    return { transfer: null, wishes: stop ? [] : [3] };
  });
  // What the phone kept while the child was in the queue names the kindergarten that it attends now.
  const earlier = { "kezek.stars.1.2022.ordinary": [1, 2], [`kezek.wishes.${NUMBER}`]: { list: [1, 3], from: [] } };
  const act = async (page) => {
    await installClock(page);
    await page.show(`/en${PAGE}`);
    await page.locator(".present").getByText("Балапан").waitFor();
    await page.getByRole("link", { name: "We would like another one" }).click();
    await page.locator("h1:focus").waitFor();
    assert.match(await page.innerText("#wishes"), /^Your present place is safe[^]*any kindergarten[^]*Twins move separately/);
    await page.locator(".picker").waitFor();
    assert.doesNotMatch(await page.innerText("#wishes"), /Балапан|has not been sent/);
    await press(page, "Күншуақ");
    await press(page, "Айгөлек");
    await press(page, "Check the list");
    await press(page, "Send the list");
    await shows(page, "We have your list.");
    await settle(page);

    answers[PATH].family.transfer = TRANSFER; // No event reports it, so the page must ask.
    await page.clock.runFor(30_000);
    await page.locator(".next .days").waitFor();
    assert.match(await page.innerText(".next"), /Бәйтерек көшесі,\s2[^]*Friday\s27\sNovember[^]*certain only when all/);
    assert.deepEqual(await page.evaluate(() => [scrollY, location.hash]), [0, ""]);
    await openView(page, "place");
    const details = await page.innerText("main");
    assert.match(details, /<b>бөбекжайы<\/b>[^]*Гүлдер[^]*birth certificate[^]*has not confirmed yet[^]*do not give up your place/);
    assert.doesNotMatch(details, /Жұлдыз/);
    await press(page, "We do not want this place");
    await press(page, "Decline the place");
    await shows(page, "You declined the place");
    await shows(page, "We go on looking");

    answers[PATH].family.transfer = { ...TRANSFER, destination: 3, confirmed: true };
    await reload(page);
    await shows(page, "The kindergarten has confirmed");
    await openView(page, "place");
    await press(page, "We no longer want to move");
    await press(page, "Stop the transfer");
    await shows(page, "please send a new list");
    assert.deepEqual(declines.map(({ stop, seen }) => [stop, seen.transfer.destination]), [[undefined, TRANSFER.destination], [true, 3]]);

    answers[PATH].family.wishes = [2];
    answers.first.territory.settings.transfers = false;
    await reload(page);
    await shows(page, "Transfers are suspended");
    await openView(page, "wishes");
    assert.equal(await page.getByRole("button", { name: "Add a kindergarten" }).count(), 0);
    await press(page, "Remove the list");
    await press(page, "Remove the list");
    await page.locator("#wishes").waitFor({ state: "detached" });
    assert.equal(await page.getByText("We would like another one").count(), 0);
    assert.deepEqual(lists.map(({ kindergartens, seen }) => [kindergartens, seen.wishes]), [[[2, 3], []], [[], [2]]]);
    assert.equal(await page.evaluate(() => JSON.parse(localStorage["kezek.children"])[0].code), CODE);
    assert.deepEqual(page.faults, []);
  };
  return visit(BLANK, answers, act, { remembers: { ...FAMILY, ...earlier } });
});

test("a refusal is shown only while it is true, and the end of a transfer is explained after a failed read", () => {
  const answers = townWith({ wishes: [2, 3] }, { causes: ["own_wished"] });
  const refuse = (command, status, type, reason, own) => {
    answers[`${PATH}/${command}`] = () => {
      Object.assign(answers[PATH].family, own);
      return { status, body: { type, reason, title: `Refused: ${reason ?? type}`, status } };
    };
  };
  const act = async (page) => {
    const poll = async (own, changes) => {
      Object.assign(answers[PATH].family, own);
      answers[`${PATH}/changes`] = changes;
      await page.clock.runFor(30_000);
      await settle(page);
      return page.innerText("main");
    };
    await installClock(page);
    await page.show(`/en${PAGE}`);
    await openView(page, "wishes");
    refuse("wish", 409, "wrong_state", "in_transfer", { transfer: TRANSFER });
    await press(page, "Remove the list");
    await press(page, "Remove the list");
    await shows(page, "this transfer had already begun");

    // Another phone declines first.
    refuse("decline", 412, "changed", undefined, { transfer: null, wishes: [3] });
    await openView(page, "place");
    await press(page, "We do not want this place");
    await press(page, "Decline the place");
    await shows(page, "The application changed before your request arrived");
    await press(page, "Show the whole page");
    await openView(page, "wishes");
    await page.locator("#wishes .notice").waitFor();
    await settle(page);
    assert.doesNotMatch(await page.innerText("#wishes"), /Refused/, "the list's refusal outlasts the transfer");
    assert.match(await page.innerText("#wishes .notice"), /you chose to remove the whole list/);

    const next = await poll({ transfer: { ...TRANSFER, destination: 3 } }, historyOf(["own_transfer_began"]));
    assert.doesNotMatch(next, /Refused|had already begun/, "the next transfer shows an earlier refusal");
    await poll({ transfer: null, wishes: [] }, { status: 503, body: { type: "busy", title: "?", status: 503 } });
    assert.match(await poll({}, historyOf(["own_transfer_lapsed"])), /did not confirm your documents/);
  };
  return visit(BLANK, answers, act, { remembers: FAMILY });
});

test("a family takes a break, with and without an end date, changes the date, and is not told that a list ends the break", () => {
  const answers = townWith({ twins: [NUMBER + 1] }, { application: waiting });
  const breaks = accept(answers, "rest", () => ({}));
  const dates = accept(answers, "postpone", ({ until }) => {
    Object.assign(answers[PATH], { state: "resting", sentence: "resting", position: 0 });
    return { until };
  });
  const act = async (page) => {
    await openView(page, "break");
    await press(page, "Take a break");
    await page.locator(".menu").waitFor();
    await settle(page);
    assert.deepEqual(breaks.map(({ seen }) => seen.state), ["waiting"]);
    await openView(page, "break");
    await page.check("#has-date");
    assert.match(await page.innerText(".start"), /only to this child/);
    await page.fill("#start-day", "31");
    await page.selectOption("#start-month", { label: "September" });
    await page.selectOption("#start-year", "2027");
    await press(page, "Take a break");
    await page.locator(".summary").getByText("This month has only 30 days").waitFor();
    await page.fill("#start-day", "1");
    await press(page, "Take a break");
    await shows(page, /You return to the queue on\s1\sSeptember\s2027/);
    await openView(page, "break");
    await page.selectOption("#start-month", { label: "March" });
    await press(page, "Save the date");
    await shows(page, /1\sMarch\s2027/);
    assert.deepEqual(dates.map(({ until, seen }) => [until, seen.until]), [["2027-09-01", null], ["2027-03-01", "2027-09-01"]]);
    await openView(page, "wishes");
    await press(page, "Күншуақ");
    await shows(page, "Sending the list does not end your break");
  };
  return visit(`/en${PAGE}`, answers, act, { remembers: FAMILY });
});

const HAS_PLACE = { status: 409, body: { type: "duplicate", reason: "has_place", title: "Балада орын бар.", status: 409 } };

async function applyAgain(page) {
  await page.fill("#iin", IIN);
  assert.deepEqual(await page.locator("#year label").allInnerTexts(), ["2021", "2022", "2023"]);
  await page.keyboard.press("Enter");
  await page.locator("#kind").waitFor();
  await page.locator(".filled").click();
  await page.check("#consent");
  await page.locator(".sending button").click();
}

test("the form offers only the town's birth years, and an application for an attending child leads to the transfer", () => {
  const answers = { ...townWith(), applications: HAS_PLACE };
  const act = async (page) => {
    await page.fill("#iin", "249999510006");
    await shows(page, "only for children born in 2021–2023");
    assert.equal(await page.locator("#year :checked").count(), 0);
    await applyAgain(page);
    await page.getByRole("link", { name: `Open application ${NUMBER}` }).click();
    await page.locator("#wishes").getByText("Your present place is safe").waitFor();
  };
  return visit("/en/apply", answers, act, { remembers: { "kezek.children": [{ application: NUMBER, code: CODE, seen: enrolled }] } });
});

const ended = (cause, own, more) => () => townWith(own, { causes: ["own_enrolled", "own_wished", "own_transfer_began", cause], ...more });
const opening = (selector) => async (page) => {
  await page.locator(selector).last().click();
  await settle(page);
};

/** Each has the pattern that its English page must match, before the members of a screen of screens.js. */
const SCREENS = [
  [/certain only when all/, "transfer", PAGE, ended("own_transfer_extended", { wishes: [2, 3], transfer: TRANSFER }), null, ".next .where"],
  [/Your present place is safe/, "list", `${PAGE}#wishes`, townWith, null, "#wishes .rows .way"],
  [/Please enter the day/, "start-date", `${PAGE}#break`, () => townWith({}, { application: resting }), opening(".start .button"), ".start .summary"],
  [/We would like another one/, "attending", PAGE, townWith, null, ".present .where"],
  [/We are looking/, "looking", PAGE, () => townWith({ wishes: [2, 3] }), null, ".next .button"],
  [/only need to wait/, "confirmed", PAGE, ended("own_transfer_confirmed", { wishes: [2], transfer: { ...TRANSFER, confirmed: true } }), null, ".next .where"],
  [/Stop the transfer altogether/, "stopping", `${PAGE}#place`, () => townWith({ wishes: [2], transfer: TRANSFER }), opening(".body button"), ".notice"],
  [/transfer is complete[^]*agree on the first day/, "completed", PAGE, ended("own_transfer_completed", { attends: 2 }), null, ".present .where"],
  [/nothing to do with you[^]*We go on looking/, "cancelled", PAGE, ended("own_transfer_cancelled", { wishes: [2] }), null, ".next .button"],
  [/did not confirm your documents[^]*send a new list/, "lapsed", PAGE, ended("own_transfer_lapsed"), null, ".present .where"],
  [/could not give your child this place/, "revoked", PAGE, ended("own_transfer_revoked", { wishes: [2] }), null, ".next .button"],
  [/new kindergarten or group was closed[^]*replace them/, "destination-closed", PAGE, ended("own_transfer_closed", { wishes: [2] }, { closed: 2 }), null, ".next .button"],
  [/^(?![^]*is safe)[^]*Your kindergarten is closed/, "own-closed", PAGE, () => townWith({ wishes: [2] }, { closed: 1 }), null, ".next .button"],
  [/has left[^]*please apply again/, "left", PAGE, ended("own_left", { attends: null }), null, ".next"],
  [/enrolled with another application/, "elsewhere", PAGE, ended("own_enrolled_elsewhere", { attends: null }), null, ".next"],
  [/clerk of the education department can record/, "unrecorded", PAGE, () => townWith({ attends: null }), null, ".next"],
  [/Transfers are suspended/, "switched-off", PAGE, () => townWith({ wishes: [2] }, { settings: { transfers: false } }), null, ".next .button"],
  [/^(?![^]*another one)/, "not-offered", PAGE, () => townWith({}, { settings: { transfers: false } }), null, ".present .where"],
  [/You need the code/, "no-code", "/n/5", () => ({ ...townWith(), "applications/5": { ...enrolled, application: 5 } }), null, ".next"],
  [/You return to the queue on/, "resting", PAGE, () => townWith({ until: "2027-09-01" }, { application: resting }), null, ".next h2"],
  [/A transfer has begun[^]*27\sNovember/, "home", "/", () => townWith({ wishes: [2], transfer: TRANSFER }), null, ".child.mine"],
  [/Never pay anybody[^]*Nobody chooses a partner/, "help", "/help", townWith, null, "#transfers"],
  [/you can ask for another kindergarten/, "how", "/how", townWith, null, "a[href$='#transfers']"],
  [/бөбекжайы[^]*Гүлдер[^]*Жұлдыз/, "town", "/town/1", townWith, null, ".about"],
];

test("each state of a transfer says what happened, is accessible and fits a phone (matrix)", () => {
  const answers = town();
  const screens = SCREENS.map(([pattern, name, path, makeAnswers, act, selector]) => {
    const check = async (page) => {
      await act?.(page);
      await page.locator(selector).first().waitFor();
      await settle(page);
      if (page.url().includes("/en/")) assert.match(await page.innerText("body"), pattern, name);
    };
    return [name, path, makeAnswers, check, selector];
  });
  return visit(BLANK, answers, (page) => inspectScreens(page, answers, screens, screens.length), { remembers: FAMILY });
});
