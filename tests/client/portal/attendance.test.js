// SPDX-License-Identifier: Apache-2.0
/* How the head of a kindergarten confirms transfers, sees who attends, and records a departure. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, reload } from "./browser.js";
import { settle } from "./chromium.js";
import { refusal } from "./notifier.js";
import { actor, IIN, office, own, work } from "./office.js";
import { inspectScreens } from "./screens.js";
import { accepted } from "./town.js";

const PAGE = "/en/staff/kindergarten";
const LAST_DAY = "2026-12-01";
const attending = (application, more) => ({ application, birth_year: 2022, kind: "ordinary", leaving: null, ...more });
const arriving = (application, more) => ({ application, birth_year: 2022, kind: "ordinary", last_day: LAST_DAY, confirmed: false, ...more });
const MANY = Array.from({ length: 300 }, (_, i) => attending(91000 + i, { birth_year: 2020 + Math.floor(i / 60), leaving: i === 250 ? { last_day: LAST_DAY } : null }));

/** A kindergarten with these lists. Like the ledger, it takes each request id once. `written` lists the accepted entries,
 * and `faults` has, by path, what the next requests get instead: `before` or `after` the entry is written. */
function makeGarden(lists) {
  const garden = { ...own, attending: [], arriving: [], wishing: [], ...structuredClone(lists) };
  const written = new Map();
  const faults = {};
  const answers = office([actor("kindergarten", { kindergarten: 3 })], { "kindergartens/3": garden });
  const accept = (path, apply, application) => {
    answers[path] = ({ headers, body }) => {
      const { before, after } = faults[path]?.shift() ?? {};
      const key = headers["idempotency-key"];
      if (before) return before;
      if (!written.has(key)) {
        garden.index++;
        written.set(key, apply(Buffer.from(JSON.parse(body).record, "base64")));
      }
      return after ?? (application ? accepted({ application, state: "enrolled", position: 0 }, garden.index) : garden);
    };
  };
  for (const { application } of garden.attending) {
    accept(`applications/${application}/leave`, (record) => {
      garden.attending = garden.attending.filter((child) => child.application !== application);
      return ["leave", record[0], record[1], record.readUInt32LE(32)];
    }, application);
  }
  for (const child of garden.arriving) accept(`applications/${child.application}/enrol`, () => ["enrol", child.application, (child.confirmed = true)], child.application);
  accept("vacancies", (record) => ["vacancy", record.readUInt16LE(36), record[38], record.readInt32LE(39)]);
  return { garden, answers, faults, written: () => [...written.values()] };
}

const rowOf = (page, application) => page.locator(".roll li:visible", { hasText: String(application) });
const sees = (page, text) => page.getByText(text).first().waitFor();
const press = (page, name) => page.getByRole("button", { name, exact: true }).last().click();
async function enter(page, selector, text) {
  await page.fill(selector, text);
  await page.keyboard.press("Enter");
  await settle(page);
}
async function refresh(page) {
  await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
  await settle(page);
}
async function depart(page, application, answer) {
  await rowOf(page, application).getByRole("button").click();
  await page.check(`#place [value=${answer}]`);
}

test("a confirmation promises no move, and the page follows each transfer until it is completed or cancelled", () => {
  const { garden, answers, faults, written } = makeGarden({ arriving: [arriving(501), arriving(502)] });
  answers["kindergartens/3/search"] = { applications: [501] };
  return work(PAGE, answers, async (page) => {
    await enter(page, "#find", IIN);
    await sees(page, "certain only when all kindergartens in the transfer have confirmed");
    await press(page, "Confirm");
    await sees(page, /documents are confirmed.*501/);
    await rowOf(page, 501).getByText("You have confirmed").waitFor();
    assert.equal(await rowOf(page, 501).getByRole("button").count(), 0);
    assert.doesNotMatch(await page.innerText("main"), /is enrolled|is complete/);

    // The second transfer is cancelled while its form is open, and the first one is completed.
    await rowOf(page, 502).getByRole("button").click();
    Object.assign(garden, { arriving: [], attending: [attending(501)] });
    faults["applications/502/enrol"] = [{ before: refusal(409, "wrong_state") }];
    await enter(page, "#iin", IIN);
    assert.match(await page.innerText("#transfers"), /501\. The transfer is complete[^]*502\. The transfer was cancelled/);
    await enter(page, "#find", "501");
    await sees(page, "already attends your kindergarten");

    garden.attending = [];
    await refresh(page);
    assert.match(await page.innerText("#transfers"), /501\. The child no longer attends/);
    assert.deepEqual(written(), [["enrol", 501, true]]);
  });
});

test("transfers that ended since the last visit, seen or not, are reported until the head hides them", () => {
  const leaving = { leaving: { last_day: LAST_DAY } };
  const { garden, answers } = makeGarden({ arriving: [arriving(501, { confirmed: true }), arriving(502)], attending: [attending(600), attending(601, leaving), attending(602, leaving)] });
  return work(PAGE, answers, async (page) => {
    assert.equal(await page.innerText("#transfers"), "");
    Object.assign(garden, { arriving: [arriving(502)], attending: [attending(602)] });
    await reload(page);
    await reload(page);
    assert.match(await page.innerText("#transfers"), /501\..*will not come.*\s+.*600\..*do not report its place.*\s+.*601\..*no longer attends.*\s+.*602\..*stays with you[^\d]*$/);
    await press(page, "Hide these messages");
    await reload(page);
    assert.equal(await page.innerText("#transfers"), "");
  });
});

test("a departure and its place are each written once, after a double click and after lost responses", () => {
  const { answers, faults, written } = makeGarden({ attending: [attending(601, { birth_year: 2021, kind: "correctional" }), attending(602), attending(603)] });
  const lost = { after: { ...refusal(504, "unknown"), headers: { "Retry-After": "0.01" } } };
  return work(PAGE, answers, async (page) => {
    await rowOf(page, 601).getByRole("button").click();
    await press(page, "Record the departure");
    await sees(page, "Choose whether to report the place.");
    await page.check("#place [value=report]");
    await page.locator("#attending form").evaluate((form) => [form.requestSubmit(), form.requestSubmit()]);
    await sees(page, /one place is reported \(2021 · special needs\)/);
    await depart(page, 602, "keep");
    await press(page, "Record the departure");
    await sees(page, /No place was reported.*602/);
    assert.deepEqual(written(), [["leave", 4, 33, 601], ["vacancy", 2021, 1, 1], ["leave", 4, 33, 602]]);

    // The departure is written, but its response is lost and one repeat is turned away. So is the first report.
    faults["applications/603/leave"] = [lost, { before: refusal(429, "too_many") }];
    faults.vacancies = [{ before: refusal(429, "too_many") }, lost];
    await depart(page, 603, "report");
    await press(page, "Record the departure");
    await sees(page, "The departure is recorded, but");
    await refresh(page); // The list no longer has the child.
    await press(page, "Report the place");
    await sees(page, /one place is reported.*603/);
    assert.deepEqual(written().slice(3), [["leave", 4, 33, 603], ["vacancy", 2022, 0, 1]]);
    assert.equal(await page.innerText("#transfers"), "");
  });
});

test("no place is reported for a child that has begun a transfer since the page was read", () => {
  const { garden, answers, faults, written } = makeGarden({ attending: [attending(601)] });
  return work(PAGE, answers, async (page) => {
    await depart(page, 601, "report");
    garden.attending[0].leaving = { last_day: LAST_DAY };
    faults["applications/601/leave"] = [{ before: refusal(409, "wrong_state") }];
    await press(page, "Record the departure");
    await sees(page, /Nothing was written.*601/);
    await sees(page, "you cannot record that it has left during a transfer");
    assert.equal(await rowOf(page, 601).getByRole("button").count(), 0);
    assert.deepEqual(written(), []);
  });
});

const WISHING = [{ birth_year: 2021, kind: "ordinary", count: 4 }, { birth_year: 2022, kind: "correctional", count: 1 }];

test("a list of 300 children begins short, and is narrowed by birth year or by a search", () => {
  const { answers } = makeGarden({ attending: MANY, wishing: WISHING });
  answers["kindergartens/3/search"] = { applications: [91299] };
  return work(PAGE, answers, async (page) => {
    const numbers = async () => (await page.locator("#attending li b").allInnerTexts()).map(Number);
    assert.match(await page.innerText("#wishing"), /wish to come:\s5\s+2021 · ordinary\s+4/);
    assert.deepEqual((await numbers()).slice(0, 2), [91250, 91000]);
    assert.ok((await page.locator("#attending").boundingBox()).height < 3 * 640);
    await page.check("#attending-year [value='2022']");
    await press(page, "More");
    assert.deepEqual(await numbers(), MANY.slice(120, 180).map(({ application }) => application));
    await enter(page, "#find-attending", IIN);
    assert.deepEqual(await numbers(), [91299]);
    await enter(page, "#find-attending", "7");
    await sees(page, "not on the list of those who attend");
  });
});

test("each screen of the head's transfers is accessible and fits (matrix)", () => {
  const lists = { attending: MANY, wishing: WISHING, arriving: [arriving(92501), arriving(92502, { confirmed: true })] };
  const full = () => makeGarden(lists).answers;
  const failing = () => ({ ...full(), vacancies: refusal(429, "too_many") });
  const halfWay = async (page) => {
    await depart(page, 91000, "report");
    await page.locator("#attending form .button").first().click();
  };
  const ending = async (page) => {
    answers["kindergartens/3"] = { ...own, attending: [attending(92501)], arriving: [] };
    await refresh(page);
  };
  const screens = [
    ["head-confirm", "/staff/kindergarten", full, (page) => rowOf(page, 92501).getByRole("button").click(), ".coming .notice"],
    ["head-departure", "/staff/kindergarten", full, (page) => depart(page, 91000, "report"), "#place"],
    ["head-half", "/staff/kindergarten", failing, halfWay, "#attending .error"],
    ["head-ended", "/staff/kindergarten", full, ending, "#transfers p"],
  ];
  const answers = office([]);
  return work(BLANK, answers, (page) => inspectScreens(page, answers, screens));
});
