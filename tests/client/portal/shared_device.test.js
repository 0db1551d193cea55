// SPDX-License-Identifier: Apache-2.0
/* A device that several families use acts for no stranger, and keeps nothing of a deleted child. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK, findBarriers, follow, reload, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import { notifier, PUSH_KEY, refusal, tokenOf } from "./notifier.js";
import { accepted, called, CODE, created, family, NUMBER, town, waiting } from "./town.js";

const [OTHER, NEW] = [NUMBER + 1, NUMBER + 2];
const OTHER_CODE = "0454882373280009291048482372031524919431";
const [NAME, IIN, PARENT] = ["Айша", "229999500015", "229999500602"];
const STARS = "kezek.stars.1.2022.ordinary";
const FOOTER = "Public computer or borrowed phone? Delete your data";
/** What identifies the child NUMBER, and the name of its starred kindergarten. */
const TRACES = new RegExp([NUMBER, CODE, NAME, IIN, "Айгөлек", "kezek.stars"].join("|"));

const own = (application = NUMBER, more = {}) => ({ ...waiting, application, family: { ...family, wishes: [] }, ...more });
const child = { application: NUMBER, code: CODE, name: NAME, seen: own() };
const other = { application: OTHER, code: OTHER_CODE, seen: own(OTHER) };

/** Returns a town by wishes with both children. `lists` has the applications for which a list was sent. */
function makeTown(changed = {}) {
  const answers = town({ max_age: 0, ...notifier({}, NUMBER).answers });
  const territory = structuredClone(answers.first.territory);
  territory.settings.by_wishes = true;
  const lists = [];
  for (const number of [NUMBER, OTHER, NEW]) {
    const application = own(number);
    answers[`applications/${number}`] = () => application;
    answers[`applications/${number}/wish`] = ({ body }) => {
      lists.push(number);
      application.family.wishes = JSON.parse(body).kindergartens;
      return accepted(application, ++application.index);
    };
  }
  Object.assign(answers, { first: { ...answers.first, territory }, territories: { index: 1, territories: [territory] } });
  return { answers: Object.assign(answers, changed), lists };
}

/** Fills the storage once, unlike `remembers`, which would bring a deleted value back. */
const store = (page, values) =>
  page.evaluate((all) => Object.entries(all).forEach(([name, value]) => localStorage.setItem(name, JSON.stringify(value))), values);

/** Returns everything that the browser stores for the portal, except its scripts and styles. */
const dump = (page) =>
  page.evaluate(async () => {
    const resultOf = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
    const found = [{ ...localStorage }, { ...sessionStorage }, document.cookie];
    for (const { name } of await indexedDB.databases()) {
      const database = await resultOf(indexedDB.open(name));
      for (const one of database.objectStoreNames) found.push(await resultOf(database.transaction(one).objectStore(one).getAll()));
      database.close();
    }
    for (const name of await caches.keys()) {
      const cache = await caches.open(name);
      for (const request of await cache.keys()) {
        const path = request.url.slice(location.origin.length);
        if (!path.startsWith("/assets/")) found.push(path, await (await cache.match(request)).text());
      }
    }
    return JSON.stringify(found);
  });

const press = (page, name) => page.getByRole("button", { name }).click();

/** Presses the control LABEL, and confirms. */
async function deleteBy(page, label) {
  await press(page, label);
  await follow(page.locator(".notice .button").first());
}

async function deleteThroughFooter(page, label) {
  await follow(page.getByRole("link", { name: FOOTER }));
  await deleteBy(page, label);
  await page.getByText("The data has been deleted.").waitFor();
}

const isCached = (page, path) => page.evaluate(async (url) => !!(await caches.match(url)), path);

async function untilCached(page, path) {
  while (!(await isCached(page, path))) await settle(page);
}

test("a list is sent for another child of the device only if the family says that the child is its own", async () => {
  const { answers, lists } = makeTown();
  await visit(BLANK, answers, async (page) => {
    await store(page, { "kezek.children": [child, other], [STARS]: [3] });
    await page.show(`/en/n/${OTHER}#wishes`);
    assert.equal(await page.locator(".wanted b").count(), 0, "the first child's stars are not offered");
    await press(page, "Күншуақ");
    await press(page, "Check the list");
    assert.equal(await page.getByLabel("This is my child too").isChecked(), false);
    assert.doesNotMatch(await page.innerText(".twin"), /your child/i);
    await press(page, "Send the list");
    await page.getByText("We have your list.").waitFor();
    await openView(page);
    assert.doesNotMatch(await page.innerText(".next"), /other child/);
    assert.deepEqual(lists, [OTHER]);

    await openView(page, "wishes");
    await press(page, "This is my child too");
    await page.getByText("Both children have the same list.").waitFor();
    assert.deepEqual(lists, [OTHER, NUMBER]);
  });
});

test("the page of free places chooses for none of several children until the family names one", async () => {
  const calledChild = own(NUMBER, called);
  const { answers } = makeTown({ [`applications/${NUMBER}`]: calledChild });
  await visit(BLANK, answers, async (page) => {
    await store(page, { "kezek.children": [{ ...child, seen: calledChild }, { ...other, seen: own(OTHER, { birth_year: 2023 }) }], [STARS]: [3] });
    await page.show("/en/places/1#2022-ordinary");
    assert.equal(await page.locator("#child :checked, .places button:enabled, [aria-pressed=true].star-button").count(), 0);
    await page.getByLabel(NAME).check();
    await page.getByRole("button", { name: "Choose" }).first().click();
    await page.locator(".notice").getByText(NAME).waitFor();
  });
});

test("the last step of applying offers the deletion", () =>
  visit(BLANK, makeTown().answers, async (page) => {
    await store(page, { "kezek.children": [child] });
    await page.show(`/en/receipt/${NUMBER}?after=3#step-telling`);
    await page.getByText("Step 6 of 6").waitFor();
    await deleteBy(page, "Public computer or borrowed phone?");
    assert.doesNotMatch(await dump(page), TRACES);
  }));

const REPLACED = ({ headers }) => (headers.authorization ? refusal(401, "unauthorized") : waiting);
const inState = (state, more) => own(NUMBER, { state, sentence: state, position: 0, ahead: null, change: null, ...more });
const STATES = {
  "that waits": own(),
  "that is called": own(NUMBER, called),
  "that is referred": inState("referred", { family: { ...family, kindergarten: 3, referral: 5, last_day: "2026-12-02" } }),
  "on a break": inState("resting"),
  "that is enrolled": inState("enrolled", { family: { ...family, attends: 3, wishes: [] } }),
  "that was withdrawn": inState("withdrawn"),
  "of school age": inState("withdrawn", { ending: { reason: "school_age" } }),
  "that was moved": inState("withdrawn", { ending: { reason: "moved", territory: 1, application: NEW } }),
  "whose code was replaced": REPLACED,
  "that the server does not know": () => refusal(404, "unknown_application"),
  "whose server fails": () => refusal(503, "busy"),
};

for (const [state, answer] of Object.entries(STATES)) {
  test(`the page of a child ${state} leads to its deletion`, () =>
    visit(BLANK, makeTown({ [`applications/${NUMBER}`]: answer }).answers, async (page) => {
      await store(page, { "kezek.children": [child], [STARS]: [3], [`kezek.wishes.${NUMBER}`]: { list: [3], from: [] } });
      await page.show(`/en/n/${NUMBER}`);
      await deleteThroughFooter(page, NAME);
      assert.doesNotMatch(await dump(page), TRACES);
    }));
}

for (const [state, code] of [["replaced", CODE], ["lost", ""]]) {
  test(`the page that asks for a ${state} code offers the deletion`, () =>
    visit(BLANK, makeTown({ [`applications/${NUMBER}`]: REPLACED }).answers, async (page) => {
      await store(page, { "kezek.children": [{ ...child, code }, { ...other, code: "" }] });
      await page.show(`/en/receipt/${NUMBER}`);
      await deleteBy(page, "Public computer or borrowed phone?");
      assert.doesNotMatch(await dump(page), TRACES);
      assert.match(await dump(page), new RegExp(OTHER));
    }));
}

test("a deletion without a network removes all of one child, and nothing of a sibling or of staff", async () => {
  const busy = refusal(503, "busy");
  const { answers } = makeTown({ [`applications/${NUMBER}/wish`]: busy, applications: busy });
  const staying = {
    [`kezek.wishes.${OTHER}`]: { list: [2], from: [] },
    [`kezek.accepted.${OTHER}`]: ["2.1"],
    "kezek.sending.apply.b": { path: "applications", body: {}, key: "b", drawn: "0".repeat(40) },
    "kezek.languages": ["kk"],
    "kezek.register.answers.1": { files: [] },
    "kezek.staffTerritory": 1,
  };
  await visit(BLANK, answers, async (page, context) => {
    await store(page, {
      ...staying,
      "kezek.children": [child, { ...child, application: NEW }, other],
      [STARS]: [3],
      [`kezek.wishes.${NUMBER}.from.3`]: { list: [1], from: [] },
      [`kezek.accepted.${NUMBER}`]: ["3.1"],
      [`kezek.unknown_so_far.${NUMBER}`]: true,
      [`kezek.notice.next.${NUMBER}`]: { type: "done", change: { application: NUMBER, action: "ready" } },
      "kezek.sending.apply.a": { path: "applications", body: { iin: IIN }, key: "a", drawn: "1", code: CODE },
    });
    await page.show("/en/help");
    await page.waitForFunction(() => navigator.serviceWorker.controller);
    await page.evaluate(async (token) => {
      const opening = indexedDB.open("kezek-push", 1);
      opening.onupgradeneeded = () => opening.result.createObjectStore("tokens", { keyPath: "application" });
      await new Promise((resolve) => (opening.onsuccess = resolve));
      opening.result.transaction("tokens", "readwrite").objectStore("tokens").put(token);
      opening.result.close();
    }, { application: NUMBER, token: tokenOf(1), key: PUSH_KEY, endpoint: "https://push.example/1" });
    const paths = [`/n/${OTHER}`, `/receipt/${NUMBER}?after=3`, `/queue/1/2022/ordinary?application=${NUMBER}`, `/n/${NUMBER}`];
    for (const path of paths) {
      await page.show(`/en${path}`);
      await untilCached(page, `/en${path}`);
    }
    await page.evaluate((iin) => sessionStorage.setItem("kezek.typed/apply", iin), IIN);
    await page.evaluate(() => (location.hash = "wishes"));
    await press(page, "Send the list");
    await page.getByRole("button", { name: "Do not send" }).waitFor();
    await untilCached(page, "/en/delete");

    await context.setOffline(true);
    await follow(page.getByRole("link", { name: FOOTER }));
    assert.deepEqual(await findBarriers(page), []);
    await deleteBy(page, `application ${NUMBER}`);
    assert.doesNotMatch(await dump(page), new RegExp(`${TRACES.source}|${NEW}`));
    const local = await page.evaluate(() => ({ ...localStorage }));
    for (const [name, value] of Object.entries(staying)) assert.deepEqual(JSON.parse(local[name]), value, name);
    assert.deepEqual(JSON.parse(local["kezek.children"]).map(({ code }) => code), [OTHER_CODE]);
    assert.ok(await isCached(page, `/en/n/${OTHER}`));
  }, { serviceWorkers: "allow" });
});

test("a deletion cancels a sibling's unsent request that contains the child's code, and says so", () => {
  const path = `applications/${OTHER}/ready/twins`;
  const key = "a".repeat(32);
  const { answers } = makeTown({ [path]: refusal(503, "busy"), [`requests/${key}`]: refusal(404, "not_found") });
  const body = { twins: [{ application: NUMBER, code: CODE }] };
  const change = { application: OTHER, action: "ready" };
  const written = { path, body, code: OTHER_CODE, key, change, confirmedAt: Date.now() };
  return visit(BLANK, answers, async (page) => {
    await store(page, { "kezek.children": [child, other], [`kezek.sending.next.${OTHER}`]: written });
    await page.show("/en/delete");
    await deleteBy(page, NAME);
    assert.doesNotMatch(await dump(page), TRACES);
    await page.getByText("This phone will not send the request any more").waitFor();

    // An earlier attempt had arrived.
    answers[`requests/${key}`] = { request: key, result: "ok", index: 6, type: "ready", application: OTHER };
    await page.show(`/en/n/${OTHER}`);
    await page.getByText("It was too late to cancel").waitFor();
  });
});

test("a sibling keeps the stars of its queue, and does not inherit those of a deleted child", () =>
  visit(BLANK, makeTown().answers, async (page) => {
    const third = { application: NEW, code: "0".repeat(40), seen: own(NEW, { birth_year: 2023 }) };
    await store(page, { "kezek.children": [child, other, third], [STARS]: [3], "kezek.stars.1.2023.ordinary": [1] });
    await page.show("/en/delete");
    await deleteBy(page, NAME);
    assert.deepEqual((await dump(page)).match(/stars[.\w]+/g), ["stars.1.2023.ordinary"]);
  }));

test("a sibling in the same queue keeps its own stars", () =>
  visit(BLANK, makeTown().answers, async (page) => {
    await store(page, { "kezek.children": [child, other], [STARS]: [3], [`kezek.own_stars.${OTHER}`]: [1] });
    await page.show("/en/delete");
    await deleteBy(page, NAME);
    await page.show(`/en/n/${OTHER}#wishes`);
    await page.getByText("First choice").waitFor();
  }));

test("an application without a response shows its code before it is deleted", () =>
  visit(BLANK, makeTown({ applications: refusal(503, "busy") }).answers, async (page) => {
    await store(page, { "kezek.sending.apply.a": { path: "applications", body: { iin: IIN }, key: "a", drawn: CODE } });
    await page.show("/en/delete");
    await press(page, "has no number yet");
    assert.equal((await page.innerText(".digits")).replace(/\D/g, ""), CODE);
    await follow(page.locator(".notice .button").first());
    assert.doesNotMatch(await dump(page), TRACES);
  }));

test("deleting everything also removes what the first release stored, and a child that was only looked at", () =>
  visit(BLANK, makeTown({ applications: refusal(503, "busy") }).answers, async (page) => {
    await store(page, JSON.parse(readFileSync(new URL("released.json", import.meta.url))));
    await page.show(`/en/n/${OTHER}`);
    await untilCached(page, `/en/n/${OTHER}`);
    await deleteThroughFooter(page, "Delete everything");
    assert.deepEqual(await page.evaluate(() => ({ ...localStorage })), { "kezek.children": "[]", "kezek.deletions": "1" });
    assert.doesNotMatch(await dump(page), new RegExp(`${TRACES.source}|${OTHER}`));
  }, { serviceWorkers: "allow" }));

test("another tab leaves the page of a deleted child, and does not store it again", () =>
  visit(BLANK, makeTown().answers, async (page, context) => {
    await store(page, { "kezek.children": [child] });
    await page.show(`/en/n/${NUMBER}`);
    await untilCached(page, `/en/n/${NUMBER}`);
    const second = await context.newPage();
    await second.goto(page.url());
    await second.locator(".menu").waitFor();
    await deleteThroughFooter(page, NAME);
    await second.waitForURL("**/en/");
    assert.doesNotMatch(await dump(second), TRACES);
  }, { serviceWorkers: "allow" }));

/** Returns a town that records each new application's kind and authorization, and responds with `state.response`. */
function recordApplications(response) {
  const state = { response, sent: [] };
  const applications = ({ headers, body }) => {
    state.sent.push([JSON.parse(body).kind, headers.authorization]);
    return state.response;
  };
  return { ...makeTown({ applications }), state };
}

async function answerAll(page, questionCount) {
  await page.fill("#iin", IIN);
  for (let i = 0; i < questionCount; i++) {
    await press(page, "Continue");
    await settle(page);
  }
}

async function send(page) {
  await page.check("#consent");
  await page.click(".sending button");
}

test("the child's page leads to the other queue, and each try carries the first code", async () => {
  const { answers, state } = recordApplications(refusal(503, "busy"));
  await visit(BLANK, answers, async (page) => {
    await store(page, { "kezek.children": [other, child] });
    await page.show(`/en/n/${NUMBER}#more`);
    await follow(page.getByRole("link", { name: "Also join the special needs queue" }));
    await answerAll(page, 1);
    await reload(page);
    await send(page);
    await page.getByRole("button", { name: "Do not send" }).waitFor();
    const triesBefore = state.sent.length;
    state.response = created(NEW);
    await page.reload({ waitUntil: "commit" });
    await page.waitForURL(`**/receipt/${NEW}?after=2`);
    assert.ok(state.sent.length > triesBefore);
    assert.deepEqual([...new Set(state.sent.map(String))], [`correctional,Receipt ${CODE}`]);
  });
});

test("the plain form sends no stored code, and a duplicate explains the way to the other queue", async () => {
  const { answers, state } = recordApplications(refusal(409, "duplicate"));
  await visit(BLANK, answers, async (page) => {
    await store(page, { "kezek.children": [child] });
    await page.show("/en/apply");
    await answerAll(page, 2);
    await send(page);
    await page.locator(".summary").getByText("open the page of your first application").waitFor();
    assert.deepEqual(state.sent, [["ordinary", undefined]]);
  });
});

test("the form cannot be sent before it knows whether the parent's number is needed", async () => {
  const parents = [];
  const applications = ({ body }) => parents.push(JSON.parse(body).parent_iin) && created(NEW);
  const { answers } = makeTown({ applications });
  const config = { ...answers.config, population_check: { parent: true } };
  answers.config = refusal(503, "busy");
  await visit("/en/apply", answers, async (page) => {
    await answerAll(page, 2);
    assert.equal(await page.locator(".sending").count(), 0);
    answers.config = config;
    await press(page, "Try again");
    await page.fill("#parent", PARENT);
    await answerAll(page, 2);
    await send(page);
    await page.waitForURL("**/receipt/*");
    assert.deepEqual(parents, [PARENT]);
  });
});
