// SPDX-License-Identifier: Apache-2.0
/* Tests how a family chooses by language and profile. moving.test.js runs these tests. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, findBarriers, reload, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import { inspectScreens } from "./screens.js";
import { accepted, called, family, NUMBER, sections, town, waiting } from "./town.js";

const PAGE = `/n/${NUMBER}`;
const PATH = `applications/${NUMBER}`;
const KINDERGARTENS = "territories/1/kindergartens";
const SPECIAL = { kind: "correctional" };
const REFERRED = { ...called, state: "referred", sentence: "referred" };
const REFERRAL = { kindergarten: 1, referral: 5, last_day: "2026-12-01", by_grant: true, wishes: [1, 4] };
const ENROLLED = { ...called, state: "enrolled", sentence: "enrolled", bulletin: null, last_day: null };
const TRANSFER = { destination: 4, last_day: "2026-11-27", confirmed: false, extended: false };

/** Returns the answers of a town with sections, in which every section has free places. */
function townWith(own = {}, changes = {}, reader = "en") {
  const answers = structuredClone(town({ max_age: 0, ...sections(reader) }));
  const application = { ...waiting, ...changes, family: { ...family, wishes: [], attends: null, transfer: null, until: null, ...own } };
  const [list] = answers.bulletins.lists;
  Object.assign(answers.first.territory.settings, { by_wishes: true, transfers: true });
  Object.assign(list, { kind: application.kind, state: "open" });
  if (application.kind === "ordinary") Object.assign(list, { free: 10, places: [...list.places, { kindergarten: 4, free: 4 }] });
  answers[PATH] = application;
  answers[`${PATH}/wish`] = ({ body }) => {
    application.family.wishes = JSON.parse(body).kindergartens;
    return accepted(application, ++application.index);
  };
  return answers;
}

const kindergartensOf = (answers) => answers[KINDERGARTENS].kindergartens;
const press = (page, name) => page.getByRole("button", { name }).last().click();

async function send(page) {
  await press(page, "Check the list");
  await press(page, "Send the list");
}

async function rowsOf(page, selector) {
  await settle(page);
  const rows = await page.locator(selector).allInnerTexts();
  return rows.map((row) => row.replace(/Орталық|·|Бәйтерек көшесі,\s\d/g, "").replace(/\s+/g, " ").trim());
}

async function offered(page) {
  await page.locator(".picker").waitFor();
  return rowsOf(page, "#wishes div.rows > *");
}

test("a family sees each kindergarten once, and its languages filter the choices on this device", () => {
  const answers = townWith();
  const act = async (page) => {
    assert.deepEqual(await offered(page), ["Айгөлек", "Балапан Балапан: Kazakh groups Балапан: Russian groups", "Күншуақ Taught in: Russian."]);
    await page.getByText("Each language of a kindergarten uses one of your five choices.").waitFor();
    await page.getByLabel("Kazakh", { exact: true }).check();
    assert.deepEqual(await offered(page), ["Балапан (Kazakh groups)", "Айгөлек The language is not stated."]);
    await page.getByText("The filter hides 2 choices.").waitFor();
    await press(page, "Балапан");
    await page.getByLabel("Russian", { exact: true }).check();
    await press(page, "Күншуақ");
    await send(page);
    await page.getByText("We have your list.").waitFor();
    assert.deepEqual(answers[PATH].family.wishes, [1, 2]);
    assert.deepEqual(await rowsOf(page, ".wanted .choice"), ["First choice Балапан (Kazakh groups)", "Second choice Күншуақ Taught in: Russian."]);

    // The list of free places and the picker below it share the languages.
    await page.show("/en/places/1");
    await press(page, "Add a kindergarten");
    await page.uncheck("#new-language-kk");
    assert.deepEqual(await rowsOf(page, ".places b"), ["Күншуақ", "Айгөлек", "Балапан (Russian groups)"]);
    assert.deepEqual(await findBarriers(page), []);
    await page.emulateMedia({ media: "print" });
    assert.ok(await page.getByText("The filter hides 1 choice.").first().isVisible());
    await page.emulateMedia({ media: "screen" });

    // Once Russian is no longer offered, its box is gone, and so it must not filter.
    for (const one of kindergartensOf(answers)) one.open = ![2, 4].includes(one.kindergarten);
    await page.show(`/en${PAGE}#wishes`);
    await press(page, "Take off the list: Балапан");
    const closed = "Күншуақ This kindergarten is closed. Please choose another one.";
    await press(page, "Add a kindergarten");
    assert.deepEqual(await offered(page), ["Айгөлек", "Балапан (Kazakh groups)", closed]);
  };
  return visit(`/en${PAGE}#wishes`, answers, act, { remembers: FAMILY });
});

test("a special queue has no sections, and the profile that a family chooses never leaves the page", () => {
  const answers = townWith({}, SPECIAL);
  kindergartensOf(answers)[2].taught_in = [{ language: "uz", name: "Uzbek" }];
  const both = "Балапан Special groups: speech, Kazakh; sight, Russian. You cannot choose the group here: a place may be in any of them.";
  const act = async (page) => {
    const unlisted = "Айгөлек Taught in: Uzbek. No special group is listed for this age.";
    assert.deepEqual(await offered(page), [both, "Күншуақ Special groups: speech, Russian.", unlisted]);
    await page.selectOption("#new-profile", "autism");
    assert.deepEqual(await offered(page), [unlisted]);
    assert.match(await page.innerText("#wishes"), /There is no certain match\..*hides\s2\schoices/);
    await page.selectOption("#new-profile", "sight");
    assert.deepEqual(await offered(page), [both, unlisted]);
    assert.doesNotMatch(await page.innerText("#wishes"), /no certain match/);
    await press(page, "Балапан");
    await send(page);
    await page.getByText("We have your list.").waitFor();
    assert.deepEqual(answers[PATH].family.wishes, [1]);
    const traces = [];
    const collect = async () => traces.push(await page.evaluate(() => {
      const stored = [localStorage, sessionStorage].flatMap(Object.entries).filter(([name]) => !name.startsWith("kezek.seen."));
      return [location.href, history.state, document.cookie, stored, [...document.links].map(({ href }) => href), window.shared];
    }));
    await openView(page, "more");
    await page.evaluate(() => (navigator.share = async (data) => (window.shared = data)));
    await page.getByRole("button").filter({ has: page.getByRole("status") }).click();
    await page.waitForFunction(() => window.shared);
    await collect();

    await page.show("/en/places/1");
    await page.selectOption("#profile", "sight");
    assert.deepEqual(await rowsOf(page, ".places b"), ["Балапан", "Айгөлек"]);
    await press(page, "Choose Балапан");
    assert.match(await page.locator(".notice", { hasText: "Choose Балапан?" }).innerText(), /speech, Kazakh; sight, Russian/);
    await collect();
    await Promise.all([page.waitForEvent("load"), page.getByRole("link", { name: "РУС" }).click()]);
    await settle(page);
    await collect();
    for (const request of page.requests) traces.push([request.url(), request.headers(), request.postData()]);
    assert.doesNotMatch(JSON.stringify(traces), /sight/i);
  };
  return visit(`/en${PAGE}#wishes`, answers, act, { remembers: { "kezek.children": [{ ...FAMILY["kezek.children"][0], seen: answers[PATH] }] } });
});

test("a special group without a language shows the languages of its whole kindergarten", () => {
  const answers = townWith({}, SPECIAL);
  kindergartensOf(answers)[0].groups = [{ name: "Тілашар", kind: "correctional", profile: "speech" }];
  return visit(`/en${PAGE}#wishes`, answers, async (page) => {
    const [balapan, , aigolek] = await offered(page);
    assert.match(balapan, /speech\. The group’s language is not stated .*Kazakh, Russian/);
    assert.equal(aigolek, "Айгөлек The language is not stated. No special group is listed for this age.");
  }, { remembers: FAMILY });
});

test("a called family is not asked for a year of birth", () =>
  visit("/en/places/1", townWith({}, called), async (page) => {
    await page.getByRole("button", { name: "Choose" }).first().waitFor();
    assert.equal(await page.locator(".queues").count(), 0);
  }, { remembers: FAMILY }));

test("a family accepts a wish that became a section without sending its list, and hears of the next change", () => {
  const answers = townWith({ attends: 2, wishes: [1, 3], changed_wishes: [1] }, ENROLLED);
  const act = async (page) => {
    const heading = async () => {
      await page.locator(".next h2").waitFor(); // A mover's next step is in a later chunk.
      return (await rowsOf(page, ".next h2")).join();
    };
    assert.equal(await heading(), "Please check the languages on your list");
    await page.getByRole("link", { name: "Go to the list" }).click();
    await page.getByText("counts for one language only: Балапан (Kazakh groups).").waitFor();
    await press(page, "Keep the list as it is");
    await page.locator(".menu").waitFor();
    await reload(page);
    assert.equal(await heading(), "We are looking for another place for you");
    assert.deepEqual(page.requests.filter((request) => request.method() === "POST"), []);

    kindergartensOf(answers)[0].section.since++;
    answers[PATH] = townWith({ wishes: [1], changed_wishes: [1] })[PATH];
    await reload(page);
    assert.equal(await heading(), "Please check the languages on your list");
    Object.assign(answers[PATH], { state: "resting", sentence: "resting" });
    await reload(page);
    await page.getByRole("link", { name: "Check your list" }).waitFor();
  };
  return visit(`/en${PAGE}`, answers, act, { remembers: FAMILY });
});

test("a remembered language does not hide the other languages of the child's own kindergarten", () => {
  const answers = townWith({ attends: 1 }, ENROLLED);
  kindergartensOf(answers)[2].taught_in = [{ language: "uz", name: "Uzbek" }];
  const act = async (page) => {
    assert.equal((await offered(page))[0], "Балапан (Russian groups)");
    await page.check("#new-language-kk");
    assert.deepEqual(await offered(page), []);
    assert.match(await page.innerText("#wishes"), /Nothing matches the filter/);
  };
  return visit(`/en${PAGE}#wishes`, answers, act, { remembers: { ...FAMILY, "kezek.languages": ["kk"] } });
});

test("a family reads that its kindergarten is closed only if all its sections are", () => {
  const cases = [
    [[1], PAGE, [{ wishes: [1] }], /All kindergartens or groups on your list are closed/],
    [[1], PAGE, [REFERRAL, REFERRED], /This group is closed/],
    [[1, 4], PAGE, [REFERRAL, REFERRED], /This kindergarten is closed/],
    [[1], PAGE, [{ attends: 1 }, ENROLLED], /Your child’s group is closed/],
    [[1, 4], PAGE, [{ attends: 1 }, ENROLLED], /Your kindergarten is closed/],
    [[1], `${PAGE}#wishes`, [{ wishes: [1] }, SPECIAL], /These groups are closed/],
    [[1, 4], `${PAGE}#wishes`, [{ wishes: [1] }], /This kindergarten is closed/],
  ];
  const answers = town();
  const act = async (page) => {
    for (const [closed, path, parameters, pattern] of cases) {
      Object.assign(answers, townWith(...parameters));
      for (const one of kindergartensOf(answers)) one.open = !closed.includes(one.kindergarten);
      await page.show(BLANK); // A change of the fragment alone would not load the page.
      await page.show(`/en${path}`);
      await page.getByText(/(is|are) closed/).first().waitFor();
      await settle(page);
      assert.match(await page.innerText("main"), pattern);
    }
  };
  return visit(BLANK, answers, act, { remembers: FAMILY });
});

const clicking = (selector) => async (page) => {
  await page.locator(selector).last().click();
  await settle(page);
};

function closeRussianSection(answers) {
  kindergartensOf(answers)[3].open = false;
}

function nameTwoLanguages(answers) {
  const [kazakh, , aigolek, russian] = kindergartensOf(answers);
  aigolek.taught_in = [...kazakh.taught_in, ...russian.taught_in];
}

/** Each has a name, a path, the arguments of townWith(), the pattern of its English page, what to press, and a change of the town. */
const SCREENS = [
  ["picker", `${PAGE}#wishes`, [{ wishes: [2] }], /Taught in: Kazakh, Russian\. You cannot choose the group here/, "#wishes > .button", nameTwoLanguages],
  ["special-picker", `${PAGE}#wishes`, [{ wishes: [2] }, SPECIAL], /The profile is not sent anywhere/, "#wishes > .button"],
  ["places", "/places/1#2022-ordinary", [], /Балапан\s[^]*Kazakh groups\s+2 free places[^]*Russian groups\s+4 free places/],
  ["town", "/town/1", [], /Kindergartens:\s3\s[^]*Балапан\s+Taught in: Kazakh, Russian\.\s+Орталық[^]*special needs, sight, Russian/],
  ["closed-section", `${PAGE}#wishes`, [{ wishes: [4] }], /Балапан \(Russian groups\)\s+These groups are closed/, null, closeRussianSection],
  ["changed", `${PAGE}#wishes`, [{ wishes: [1], changed_wishes: [1] }], /Keep the list as it is/],
  ["passed-over", `${PAGE}#wishes`, [{ wishes: [3], passed_over: { date: "2026-11-24", kindergartens: [2, 4] } }], /had places: Күншуақ \(Russian\), Балапан \(Russian groups\)/],
  ["called", PAGE, [{ wishes: [2] }, called], /Күншуақ\s+Taught in: Russian/],
  ["declining", `${PAGE}#place`, [REFERRAL, REFERRED], /cannot take your child[^]*You lose.*Балапан \(Kazakh groups\)[^]*off your list: Балапан \(Kazakh groups\)/, ".body button"],
  ["special-referral", `${PAGE}#place`, [REFERRAL, { ...REFERRED, ...SPECIAL }], /clerk can revoke the referral[^]*You lose.*Балапан \(speech, Kazakh/, ".body button"],
  ["attending", PAGE, [{ attends: 1 }, ENROLLED], /Балапан \(Kazakh groups\)[^]*another kindergarten or language/],
  ["transfer", PAGE, [{ attends: 1, wishes: [4], transfer: TRANSFER }, ENROLLED], /\(Kazakh groups\)[^]*your own kindergarten[^]*\(Russian groups\)/],
];

test("each choice, referral and transfer shows its language, is accessible and fits a phone (matrix)", () => {
  const answers = town();
  const screens = SCREENS.map(([name, path, parameters, pattern, selector, change]) => {
    const answersIn = (language) => {
      const made = townWith(parameters[0], parameters[1], language);
      change?.(made);
      return made;
    };
    const makeAnswers = () => ({ ...answersIn("en"), [KINDERGARTENS]: ({ headers }) => answersIn(headers["accept-language"])[KINDERGARTENS] });
    const check = async (page) => {
      await page.locator(".menu, .where, .wanted li, .places, .gardens").first().waitFor();
      if (selector) await clicking(selector)(page);
      await settle(page);
      if (page.url().includes("/en/")) assert.match(await page.innerText("main"), pattern, name);
    };
    return [`language-${name}`, path, makeAnswers, check, "main"];
  });
  return visit(BLANK, answers, (page) => inspectScreens(page, answers, screens), { remembers: FAMILY });
});
