// SPDX-License-Identifier: Apache-2.0
/* Tests that a family reads what an action ends before it is sent. moving.test.js runs these tests. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, reload, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import { inspectScreens } from "./screens.js";
import { accepted, called, family, NUMBER, town, waiting } from "./town.js";

const PAGE = `/n/${NUMBER}`;
const PATH = `applications/${NUMBER}`;
const WITH_CODE = { remembers: FAMILY };
const REFERRAL = { kindergarten: 1, referral: 5, last_day: "2026-12-01", by_grant: true, wishes: [1, 3] };
const LAPSE = { kindergarten: 2, date: "2026-11-23", last_day: "2026-12-07", outcome: "called" };
const TRANSFER = { destination: 2, last_day: "2026-11-27", confirmed: false, extended: false };

const inState = (state) => ({ ...called, state, sentence: state, bulletin: null, last_day: null });

/** Returns the answers of a town with a notifier, which accepts every action. */
function townWith(application, own) {
  const answers = structuredClone(town({ max_age: 0 }));
  Object.assign(answers.first.territory.settings, { by_wishes: true, transfers: true });
  Object.assign(answers.config, { notifications: true });
  answers[PATH] = { ...application, family: { ...family, wishes: [], attends: null, transfer: null, until: null, ...own } };
  answers[`${PATH}/addresses`] = { ways: [], push_key: null, addresses: [], contact: null, contact_erased: null, looks: [] };
  for (const action of ["withdraw", "decline", "ready", "claim", "wish"]) answers[`${PATH}/${action}`] = accepted(waiting);
  return answers;
}

const press = (page, name) => page.getByRole("button", { name }).last().click();
const lists = (page, text) => page.locator(".losses").getByText(text).waitFor();

async function writesOf(page) {
  await settle(page);
  const posts = page.requests.filter((request) => request.method() === "POST");
  return posts.map((request) => request.url().split("/").pop()).filter((name) => name !== "outlook");
}

test("a referred family is offered declining, and leaving names the place and the list that do not come back", () =>
  visit(`/en${PAGE}`, townWith(inState("referred"), REFERRAL), async (page) => {
    await page.locator(".menu [href='#decline']").waitFor();
    assert.equal(await page.getByText("Leave the queue").count(), 0);
    await openView(page, "decline");
    for (const text of [/lose your referral.*Балапан/, "unused turn", "off your list: Балапан"]) await lists(page, text);
    await page.getByRole("link", { name: "We do not need any kindergarten" }).click();
    for (const text of ["whole list is erased", /lose your referral.*Балапан/, "addresses", "Nothing else"]) await lists(page, text);
    assert.deepEqual(await writesOf(page), []);
    await press(page, "Leave the queue");
    assert.deepEqual(await writesOf(page), ["withdraw"]);
  }, WITH_CODE));

test("an early end of a break, an empty list and a claim that makes a lapse final are confirmed first", () => {
  const answers = townWith(inState("resting"), { until: "2027-09-01", wishes: [1] });
  return visit(`/en${PAGE}`, answers, async (page) => {
    await page.getByText("You return to the queue on").waitFor();
    await press(page, "We are ready");
    await lists(page, /no longer applies:\s1\sSeptember/);
    assert.deepEqual(await writesOf(page), []);
    await press(page, "We are ready");

    await openView(page, "wishes");
    await press(page, "Take off the list");
    await press(page, "Send the list");
    await lists(page, "whole list is erased: Балапан");
    assert.deepEqual(await writesOf(page), ["ready"]);
    await press(page, "Erase the list");
    assert.deepEqual(await writesOf(page), ["ready", "wish"]);

    Object.assign(answers, townWith(called, { wishes: [1, 3], lapse: LAPSE }));
    await page.show(BLANK);
    await page.show(`/en${PAGE}`);
    await page.locator(".next a.filled").click();
    await press(page, "Choose Балапан");
    await lists(page, "undo the lapse of your referral: Күншуақ");
    assert.deepEqual(await writesOf(page), ["ready", "wish"]);
  }, WITH_CODE);
});

const stopTransfer = (page) => page.locator(".body button:visible").last().click();

/** The phone keeps a changed list, so the draft is set instead of being made by taps. */
async function sendEmptyList(page) {
  await page.evaluate((name) => localStorage.setItem(name, '{"list":[],"from":[1]}'), `kezek.wishes.${NUMBER}`);
  await reload(page);
  await page.click(".unsent .filled");
}

/** Each has a name, a view, the arguments of townWith(), and what leads to the confirmation. */
const SCREENS = [
  ["leaving", "leave", [inState("referred"), REFERRAL]],
  ["declining", "decline", [inState("referred"), { ...REFERRAL, unused: 2 }]],
  ["break", "break", [called, { lapse: LAPSE }]],
  ["ready", "ready", [inState("resting"), { until: "2027-09-01" }]],
  ["stopping", "place", [inState("enrolled"), { attends: 1, wishes: [2, 3], transfer: TRANSFER }], stopTransfer],
  ["emptying", "wishes", [waiting, { wishes: [1] }], sendEmptyList],
];

test("each list of losses is accessible and fits a phone (matrix)", () => {
  const answers = town();
  const screens = SCREENS.map(([name, view, parameters, act]) => {
    const open = async (page) => {
      await act?.(page);
      await page.locator(".losses").waitFor();
      await settle(page);
    };
    return [`losses-${name}`, `${PAGE}#${view}`, () => townWith(...parameters), open, ".losses"];
  });
  return visit(BLANK, answers, (page) => inspectScreens(page, answers, screens, screens.length), WITH_CODE);
});
