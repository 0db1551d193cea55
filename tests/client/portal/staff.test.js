// SPDX-License-Identifier: Apache-2.0
/* What clerks, kindergartens and administrators do, and what they are told when it does not go as they expect. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, findBarriers, follow, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { languagesOf } from "./matrix.js";
import { actor, devices, goTo, IIN, listing, office, OTHER_HASH, own, work } from "./office.js";
import { town } from "./town.js";

const clerk = [actor("clerk")];
const garden = [actor("kindergarten", { kindergarten: 3 })];
const administrator = [actor("administrator")];
const ASKED = `${OTHER_HASH}-kindergarten-1-3`;
const BUSY = { status: 503, body: { type: "busy", title: "Too busy.", status: 503 } };
const CALENDAR = { index: 1, territory: 1, from: "2026-11-24", to: "2027-11-24", days_off: [], general_days_off: [] };
const emptyTown = () =>
  office(administrator, {
    "territories/1/calendar": CALENDAR,
    "territories/1/invitations": { index: 1, kindergartens: [] },
    "territories/1/queues": { index: 1, territory: 1, queues: [] },
  });

/** Clicks, and waits for the answers that the click asks for: each can move what is clicked next. */
const press = async (target) => {
  await target.click();
  await settle(target.page());
};
const find = async (page, text = IIN) => {
  await page.fill("#find", text);
  await press(page.locator(".asking .button"));
};
const reportMany = async (page) => {
  await page.click("#year label:last-child");
  await page.click("#count label:last-child");
  await page.fill("#exactly", "555");
  await page.click(".report .filled");
};

/** Every state of every page: its path, its answers, what leads there, and what is there then. */
const STATES = [
  ["/staff", office(clerk), null, ".ways"],
  ["/staff", emptyTown(), null, ".tasks"],
  ["/staff", office([]), null, "#role"],
  ["/staff", office([], { config: { ...town().config, demo: true } }), null, ".notice"],
  ["/staff/allow", office(clerk), null, ".band .filled"],
  ["/staff/allow", office(administrator), (page) => page.locator(".entry .plain").last().click(), ".opened"],
  [`/staff/allow#${ASKED}`, office(administrator), null, ".sixteen"],
  ["/staff/kindergarten", office(garden), (page) => page.click(".report .filled"), ".report .error"],
  ["/staff/kindergarten", office(garden), (page) => page.click(".entry .button"), "#iin"],
  ["/staff/kindergarten", office(garden), (page) => page.locator(".entry .plain").first().click(), "#back"],
  ["/staff/kindergarten", office(garden, { "kindergartens/3": { ...own, places: [], referred: [] } }), null, "#year"],
  ["/staff/kindergarten", office(garden, { "kindergartens/3": { status: 503, body: { type: "busy", title: "…", status: 503 } } }), null, "[role=alert]"],
  ["/staff/kindergarten", office(garden), reportMany, ".report .notice"],
];

async function lookAt(page, [path, , act, place], languages) {
  page.faults.length = 0;
  for (const language of languages) {
    const where = `/${language}${path} ${place}`;
    await page.emulateMedia({ colorScheme: language === "ru" ? "dark" : "light" });
    await goTo(page, `/${language}${path}`);
    await act?.(page);
    await page.locator(place).first().waitFor();
    if (language === "kk") assert.deepEqual(await findBarriers(page), [], where);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, where);
    assert.doesNotMatch(await page.innerText("body"), /[{}]|undefined|NaN/, where);
  }
  assert.deepEqual(page.faults, []);
}

test("each state of staff's pages is for everybody (matrix)", async (t) => {
  const answers = office([], { max_age: 0 });
  const act = async (page) => {
    for (const [row, state] of STATES.entries()) {
      const [path, itsAnswers, , place] = state;
      const languages = languagesOf(row, 9);
      if (languages.length === 0) continue;
      for (const name in answers) delete answers[name];
      Object.assign(answers, itsAnswers, { max_age: 0 }); // One device sees them all, and keeps no answer for the next.
      await t.test(`${path.split("#")[0]} with ${place} (matrix)`, () => lookAt(page, state, languages));
    }
  };
  await work("/kk/staff", answers, act, { width: 320 });
});

test("the task list follows the town, claims nothing that it could not read, and gives way to the daily pages", async () => {
  const answers = emptyTown();
  await work("/en/staff", answers, async (page) => {
    const statuses = async () => (await page.locator(".tasks span").allInnerTexts()).join(", ");
    const firstHeading = () => page.locator(".ways h2").first().innerText();
    await page.locator(".tasks").waitFor();
    assert.match(await firstHeading(), /^The first day/);
    assert.match(await statuses(), /^Done, To do, To do, .*, Add kindergartens first, Optional, Add kindergartens first$/);
    await follow(page.getByRole("link", { name: "Invite the heads" }));
    Object.assign(answers, office(administrator), { "territories/1/calendar": { ...CALENDAR, days_off: ["2026-12-16", "2027-01-01", "2027-01-04", "2027-01-07"] } });
    await follow(page.locator(".home"));
    await page.locator(".tasks").waitFor();
    assert.deepEqual([await firstHeading(), await statuses()], ["Daily work", "To do"]);
    assert.equal(await page.locator(".tasks a").innerText(), "Close the old register");

    answers["territories/1/calendar"] = BUSY;
    await page.evaluate(() => dispatchEvent(new Event("online")));
    await page.getByText("Too busy.").waitFor();
    assert.equal(await statuses(), "To do, Could not be checked");

    await follow(page.locator(`.ways a[href*="staff/desk"]`));
    await find(page);
    await page.locator(".found").waitFor();
  });
});

test("a kindergarten does not work at the desk", async () => {
  await work("/kk/staff/desk", office(garden), async (page) => {
    await page.getByText("Бұл құрылғыға мұнда кіруге рұқсат жоқ.").waitFor();
    assert.equal(await page.locator("#find").count(), 0);
  });
});

test("a kindergarten reports places in four taps, signed by its device", async () => {
  const sent = [];
  const vacancies = ({ headers, body }) => {
    sent.push({ request: headers["idempotency-key"], ...JSON.parse(body) });
    return { ...own, index: 211905, places: [{ birth_year: 2022, kind: "ordinary", state: "reported", free: 2, last_day: null }] };
  };
  await work("/kk/staff/kindergarten", office(garden, { vacancies }), async (page) => {
    await page.click("#year label:nth-child(4)");
    await page.click("#count label:nth-child(2)");
    await page.click(".report .filled");
    await page.getByText("Хабарланды. 2022 · жалпы: 2").waitFor();
    await page.getByText("Өз орындарыңыз: 2").waitFor();
  });
  assert.equal(sent.length, 1);
  const record = Buffer.from(sent[0].record, "base64");
  assert.equal(record.subarray(12, 28).toString("hex"), sent[0].request); // The request id is the Idempotency-Key.
  assert.equal(record.readInt32LE(record.length - 4), 2);
  assert.equal(Buffer.from(sent[0].signature, "base64").length, 64);
});

test("an administrator compares the digits that the new device shows, and allows it", async () => {
  const sent = [];
  const answers = office(administrator);
  const known = [...devices];
  answers.actors = ({ body, url }) => {
    if (!body) return listing(known)({ url });
    known.push({ ...devices[1], number: 42, role: "kindergarten", kindergarten: 3 });
    sent.push(Buffer.from(JSON.parse(body).record, "base64"));
    return actor("kindergarten", { number: 42, kindergarten: 3, key_hash: OTHER_HASH });
  };
  await work(`/kk/staff/allow#${ASKED}`, answers, async (page) => {
    assert.match(await page.innerText(".sixteen"), /^(\d{4}\s*){4}$/);
    await page.click(".band .filled");
    await page.getByText("Рұқсат берілді").waitFor();
    await page.locator(".entry").nth(1).waitFor();
    const [own, other] = (await page.locator(".entry").allInnerTexts()).map((text) => text.replace(/\s+/g, " "));
    assert.match(own, /Тіркелді: 2025 ж. 1 қыркүйек Соңғы жазбасы: 2026 ж. 23 қараша/);
    assert.match(other, /Тіркелді: 2026 ж. 11 наурыз Әлі ештеңе жазбаған/);
  });
  assert.equal(sent.length, 1);
  assert.equal(sent[0].subarray(-32).toString("hex"), OTHER_HASH);
});

test("a device gets the number that is free when it is allowed, and other roles are named when it is removed", async () => {
  const sent = [];
  const answers = office(administrator);
  const known = devices.map((one) => ({ ...one, other_roles: 2 }));
  let free = 42;
  answers.actors = ({ body, url }) => {
    if (!body) return listing(known, free)({ url });
    known.push({ ...devices[1], number: 43, role: "kindergarten", kindergarten: 3 });
    sent.push(Buffer.from(JSON.parse(body).record, "base64"));
    return actor("kindergarten", { number: 43, kindergarten: 3, key_hash: OTHER_HASH });
  };
  await work(`/en/staff/allow#${ASKED}`, answers, async (page) => {
    await page.locator(".entry").nth(1).waitFor();
    free = 43;
    await page.click(".band .filled");
    await page.getByText("Allowed", { exact: true }).waitFor();
    await page.locator(".entry").nth(1).locator("button").click();
    await page.getByText("other permissions and will keep them: 2").waitFor();
    await page.click(".opened button");
    await page.getByText("the device still has access").waitFor();
  });
  assert.equal(sent[0].subarray(12, 28).toString("latin1"), "kezek/actor/\x2b\0\0\0");
});

test("a device is not allowed if the last look at the list fails, or shows that it was allowed meanwhile", async () => {
  const known = [...devices];
  let failures = 0;
  let writes = 0;
  const actors = ({ body, url }) => {
    if (body) return { index: ++writes };
    return failures-- > 0 ? { status: 503, body: { type: "busy", title: "Too busy.", status: 503 } } : listing(known)({ url });
  };
  await work(`/en/staff/allow#${ASKED}`, office(administrator, { actors }), async (page) => {
    failures = 1;
    await page.click(".band .filled");
    await settle(page);
    assert.match(await page.innerText(".band"), /Too busy\./);

    known.push({ ...devices[1], number: 42, role: "kindergarten", kindergarten: 3 });
    await page.click(".band .filled");
    await settle(page);
    assert.equal(writes, 0);
    await page.getByText("Allowed", { exact: true }).waitFor();
    await page.locator(".entry").nth(2).waitFor();
  });
});

test("a link that is pasted into the administrator's open page is read", async () => {
  await work("/kk/staff/allow", office(administrator), async (page) => {
    await page.locator("#devices h2").waitFor();
    await page.evaluate((asked) => (location.hash = asked), ASKED);
    await page.locator(".band .sixteen").waitFor();
  });
});

test("a device is registered at the first press, whatever the browser asks its user", async () => {
  await visit(BLANK, town({ staff: { actors: [] } }), async (page) => {
    await page.addInitScript(() => (StorageManager.prototype.persist = () => new Promise(() => {}))); // Firefox waits for an answer.
    await goTo(page, "/kk/staff");
    await page.locator("form .filled:enabled").waitFor();
    await page.click("#role label:nth-child(2)");
    await page.click("form .filled");
    await page.getByText("Рұқсат күтіп тұрмыз").waitFor();
  });
});

test("the demonstration says so if the browser cannot keep a key", async () => {
  await visit(BLANK, office([], { config: { ...town().config, demo: true } }), async (page) => {
    await page.addInitScript(() => (IDBObjectStore.prototype.add = () => {}));
    await goTo(page, "/en/staff");
    await page.getByRole("button", { name: "Enter as a clerk" }).click();
    await page.locator(".notice [role=alert]", { hasText: "keep a key" }).waitFor({ timeout: 10_000 });
  });
});

test("what a browser keeps since the first release goes on working", async () => {
  const wanted = { key_hash: OTHER_HASH, role: "kindergarten", territory: 1, kindergarten: 3 };
  const remembers = { "kezek.wanted": wanted };
  await work("/kk/staff/kindergarten", office(garden), (page) => page.locator(".report").waitFor(), { remembers });
  await work("/kk/staff", office([]), (page) => page.getByText("Рұқсат күтіп тұрмыз").waitFor(), { remembers });
});

test("kindergartens choose among the years that families have, and are asked before very many places", async () => {
  const sent = [];
  const vacancies = ({ body }) => sent.push(JSON.parse(body)) && own;
  await work("/kk/staff/kindergarten", office(garden, { vacancies }), async (page) => {
    await page.locator("#year").waitFor();
    assert.equal((await page.innerText("#year div")).replace(/\s+/g, " "), "2019 2020 2021 2022 2023 2024 2025 2026");
    await reportMany(page);
    await page.getByText("Бос орын саны: 555. Дұрыс па?").waitFor();
    await page.getByRole("button", { name: "Болдырмау" }).click();
    assert.deepEqual(sent, []);
    await page.click(".report .filled");
    await page.getByRole("button", { name: "Бос орынды хабарлау: 555" }).click();
    await page.getByText("Хабарланды. 2026 · жалпы: 555").waitFor();
  });
  assert.equal(sent.length, 1);
});

test("a kindergarten's page that was open overnight tells what became of the places", async () => {
  const reported = { birth_year: 2022, kind: "ordinary", state: "reported", free: 2, last_day: null };
  const answers = office(garden, { vacancies: { ...own, index: 211905, places: [reported] } });
  await work(BLANK, answers, async (page) => {
    await page.clock.install();
    await page.addInitScript(() => {
      window.EventSource = class extends EventTarget { // It lives, and has nothing to tell.
        timer = setInterval(() => this.dispatchEvent(new Event("alive")), 15_000);
        close = () => clearInterval(this.timer);
      };
    });
    await goTo(page, "/kk/staff/kindergarten");
    await page.click("#year label:nth-child(4)");
    await page.click("#count label:nth-child(2)");
    await page.click(".report .filled");
    await page.getByText("Хабарланды. 2022").waitFor();
    const next_evening = "2026-11-25T18:00:00+05:00";
    const now = "2026-11-25T07:30:00+05:00";
    answers["kindergartens/3"] = { ...own, index: 211950, now, next_evening, places: [{ ...reported, state: "priority", last_day: "2026-11-27" }] };
    await page.clock.runFor("02:00");
    await page.getByText(/ашылуы:\s28\sқараша,\s07:00/).waitFor();
    assert.equal(await page.getByText(/хабарлан/i).count(), 0);

    answers["kindergartens/3"] = BUSY; // The page must not pass off its old lists as current.
    await page.clock.runFor("01:00");
    await page.getByText("Too busy.").waitFor();
  });
});
