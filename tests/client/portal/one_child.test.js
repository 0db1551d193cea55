// SPDX-License-Identifier: Apache-2.0
/* A staff page keeps nothing of another child than the one that it shows, and silently drops nothing that exists only
 * on the page, in whatever order the responses arrive. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { refusal } from "./notifier.js";
import { actor, found, IIN, nobody, office, own, work } from "./office.js";
import { inspectScreens } from "./screens.js";
import { accepted, created, NUMBER, town, waiting } from "./town.js";

const read = (folder, language) =>
  JSON.parse(readFileSync(new URL(`../../../client/common/i18n/${folder}/${language}.json`, import.meta.url)));
const wordsOf = (language) => ({ ...read("work", language), ...read("staff", language), ...read("desk", language) });
const { desk, act_step: step, attending, identity, kindergarten, lapses, outcome } = wordsOf("en");
const DESK = "/en/staff/desk";
const TWIN = NUMBER + 1;
const THIRD = NUMBER + 2;
const OTHER_IIN = "229999500602";
const SEARCH = "applications/search";

const child = (application, family, more) => ({
  ...found,
  application,
  ...more,
  family: { ...nobody, twins: [], wishes: [], attends: null, transfer: null, until: null, ...family },
});

/** A town with three applications. The first belongs to IIN once that has been entered. */
function makeTown(first = child(NUMBER), role = "clerk") {
  const answers = office([actor(role)], { max_age: 0 });
  answers["territories/1/joining"] = { index: 211904, date: "2024-03-11", position: 12, back: 33, forward: 0 };
  let applications = [];
  answers[SEARCH] = ({ body }) => ({
    child: "00".repeat(16),
    applications: JSON.parse(body).iin === IIN ? applications : [],
  });
  answers.applications = () => {
    applications = [first];
    return created();
  };
  for (const one of [first, child(TWIN), child(THIRD)]) {
    const path = `applications/${one.application}`;
    answers[path] = one;
    for (const act of ["secret", "twin", "revoke", "wish"]) answers[`${path}/${act}`] = accepted(waiting);
  }
  return answers;
}

/** Delays the responses to PATH until `release` is called. `asked` ends at the first request. */
function delay(answers, path) {
  const usual = answers[path];
  const delayed = { requests: [] };
  const released = new Promise((resolve) => (delayed.release = resolve));
  delayed.asked = new Promise((onAsked) => {
    answers[path] = async (request) => {
      delayed.requests.push(request);
      onAsked();
      await released;
      return typeof usual === "function" ? usual(request) : usual;
    };
  });
  return delayed;
}

const button = (page, name) => page.getByRole("button", { name, exact: true });
const text = (page) => page.innerText("main");
const secrets = (page) => page.locator(".slip .digits, .slip .hex, #consent").allInnerTexts();
/** Whether the browser would ask before it leaves the page. */
const warns = (page) => page.evaluate(() => !dispatchEvent(new Event("beforeunload", { cancelable: true })));

async function type(page, selector, value) {
  await page.fill(selector, String(value));
  await page.keyboard.press("Enter");
}

async function find(page, value) {
  await type(page, "#find", value);
  await settle(page);
}

async function open(page, value, act) {
  await find(page, value);
  await button(page, act).click();
  await page.locator("form.card").waitFor();
  await settle(page);
}

async function submit(page) {
  await page.check("#seen");
  await page.click("form.card .filled");
}

async function write(page) {
  await submit(page);
  await settle(page);
}

/** Fills in a new application that gets a code, a consent and a document's key. */
async function fillNew(page) {
  const language = new URL(page.url()).pathname.slice(1, 3);
  await open(page, IIN, wordsOf(language).desk.new);
  await page.check("#category [value=first_priority]");
  await page.fill("#paper", "№ 17");
}

async function findTwin(page) {
  await open(page, NUMBER, desk.twin);
  await type(page, "#twin", TWIN);
  await page.fill("#paper", "№ 1");
}

test("editing the search field removes the earlier child's button, form, card, late answer and refusal", async () => {
  const answers = makeTown();
  await work(DESK, answers, async (page) => {
    const states = [() => find(page, IIN), () => fillNew(page), () => open(page, NUMBER, desk.secret)];
    for (const reach of states) {
      await reach();
      await page.fill("#find", OTHER_IIN);
      assert.equal(await page.innerText(".body"), "");
    }

    const search = delay(answers, SEARCH);
    await type(page, "#find", IIN);
    await page.fill("#find", OTHER_IIN);
    search.release();
    await settle(page);
    assert.equal(await page.innerText(".body"), "");

    answers[`applications/${NUMBER}/secret`] = refusal(409, "wrong_state");
    await open(page, NUMBER, desk.secret);
    await write(page);
    assert.match(await text(page), /wrong_state/);
    await open(page, TWIN, desk.secret);
    assert.doesNotMatch(await text(page), /wrong_state/);
  });
});

test("the search field takes digits again after a child without an identity number", () =>
  work(DESK, makeTown(), async (page) => {
    await page.check("#find-document");
    await page.uncheck("#find-document");
    await page.locator("#find").pressSequentially(IIN);
    assert.equal(await page.inputValue("#find"), IIN);
  }));

test("unprinted slips outlast a failed search and a language link, and another child needs a confirmation", async () => {
  const answers = makeTown();
  await work(DESK, answers, async (page) => {
    await fillNew(page);
    const search = answers[SEARCH];
    answers[SEARCH] = refusal(503, "busy");
    await write(page);
    await button(page, desk.print).click(); // The consent is still missing.
    answers[SEARCH] = search;
    await button(page, desk.search).click();
    await page.locator(".found").waitFor();
    const slips = await secrets(page);
    assert.equal(slips.length, 4);

    const dialog = page.waitForEvent("dialog").then((warning) => warning.dismiss());
    await page.click(".languages [lang=kk]", { noWaitAfter: true });
    await dialog;

    await find(page, TWIN);
    assert.equal(await page.locator(".found").count(), 0);
    assert.ok(!(await text(page)).includes(desk.written));
    await page.click("#discarding button >> nth=1");
    await find(page, NUMBER);
    await button(page, desk.secret).waitFor();
    assert.deepEqual(await secrets(page), slips);

    await button(page, desk.print).click();
    assert.ok(!(await warns(page)));
    await button(page, desk.secret).click();
    await write(page);
    assert.ok(await warns(page));
    await find(page, OTHER_IIN);
    await button(page, desk.discard).click();
    await button(page, desk.new).waitFor();
    assert.deepEqual([await secrets(page), await warns(page)], [[], false]);
  });
});

test("a twin's number opens only after the slip is printed, and never while an act is half written", async () => {
  const answers = makeTown(child(NUMBER, { twins: [TWIN] }));
  answers[`applications/${TWIN}/twin`] = refusal(429, "too_many");
  await work(DESK, answers, async (page) => {
    await open(page, NUMBER, desk.twin);
    await page.fill("#third", String(THIRD));
    await type(page, "#twin", TWIN);
    await page.fill("#paper", "№ 1");
    await write(page);
    assert.deepEqual([await page.isEditable("#find"), await page.isEnabled(".twin"), await warns(page)], [false, false, true]);
    await button(page, step.close).click();
    await settle(page);
    await page.click(".twin");
    await page.locator("#discarding").waitFor();
    assert.equal((await secrets(page)).length, 2);

    await page.evaluate(() => dispatchEvent(new Event("afterprint")));
    await button(page, desk.search).click();
    await page.locator(".found", { hasText: String(TWIN) }).waitFor();
    assert.deepEqual(await secrets(page), []);
  });
});

test("the twins' form forgets the child, the document and the statement when a number is edited", async () => {
  const answers = makeTown();
  await work(DESK, answers, async (page) => {
    await findTwin(page);
    await page.check("#seen");
    const search = delay(answers, `applications/${THIRD}`);
    await type(page, "#twin", THIRD);
    await search.asked;
    await page.fill("#twin", String(TWIN));
    search.release();
    await settle(page);
    assert.equal(await page.locator("#paper").count(), 0);
    await page.keyboard.press("Enter");
    assert.deepEqual([await page.inputValue("#paper"), await page.isChecked("#seen")], ["", false]);
  });
});

const ADDITIONS = {
  async wish(page) {
    await button(page, wordsOf("en").list.add).click();
    await page.locator("form.card .way", { hasText: "Айгөлек" }).click();
  },
  async "addresses/contact"(page) {
    await page.fill("#contact-name", "Айгүл");
    await page.fill("#contact-phone", "+7 701 000 00 00");
  },
};

for (const [path, fill] of Object.entries(ADDITIONS)) {
  test(`the desk offers no action and no other child while a new application's ${path} is pending`, async () => {
    const answers = makeTown();
    answers.config.notifications = true;
    answers[`applications/${NUMBER}/addresses/contact`] = { ways: [], push_key: null, addresses: [] };
    const addition = delay(answers, `applications/${NUMBER}/${path}`);
    await work(DESK, answers, async (page) => {
      const offered = async () => [await page.isEditable("#find"), await page.isEnabled(".band form .button")];
      await fillNew(page);
      await fill(page);
      await submit(page);
      await addition.asked;
      await page.locator(".found").waitFor();
      assert.deepEqual([...(await offered()), await page.locator("#acts").count()], [false, false, 0]);
      addition.release();
      await page.locator("#acts").waitFor();
      assert.deepEqual(await offered(), [true, true]);
    });
  });
}

test("printed slips stay until another child is found", () =>
  work(DESK, makeTown(), async (page) => {
    await fillNew(page);
    await write(page);
    await button(page, desk.print).click();
    await page.fill("#find", "1");
    assert.equal((await secrets(page)).length, 4);
    await find(page, TWIN);
    assert.deepEqual(await secrets(page), []);
  }));

test("a failed search takes nothing from the slips", async () => {
  const answers = makeTown();
  answers["applications/99999"] = refusal(404, "not_found");
  await work(DESK, answers, async (page) => {
    await fillNew(page);
    await write(page);
    const complete = await page.locator(".slip").allInnerTexts();
    await find(page, 99999);
    assert.deepEqual(await page.locator(".slip").allInnerTexts(), complete);
  });
});

test("a silent write is repeated after 20 seconds with the same bytes, and its late answer counts", async () => {
  const answers = makeTown();
  const first = delay(answers, "applications");
  await work(DESK, answers, async (page) => {
    await page.clock.install();
    await fillNew(page);
    await submit(page);
    await first.asked;
    assert.deepEqual([await page.isEditable("#find"), await warns(page)], [false, true]);
    const second = delay(answers, "applications");
    await page.clock.fastForward(20_000);
    await second.asked;
    await page.locator("[data-write=unknown]").waitFor();
    const sent = ({ requests: [{ headers, body }] }) => [headers["idempotency-key"], body];
    assert.deepEqual(sent(second), sent(first));
    first.release();
    await page.locator(".slip .digits").waitFor();
  });
});

test("a search that hangs ends with an error, and so does the read before a write, which then writes nothing", async () => {
  const answers = makeTown();
  const search = delay(answers, SEARCH);
  await work(DESK, answers, async (page) => {
    await page.clock.install();
    await type(page, "#find", IIN);
    await search.asked;
    await page.clock.fastForward(20_000);
    await page.getByText("No connection.").waitFor();
  });
  const garden = office([actor("kindergarten", { kindergarten: 3 })]);
  await work("/en/staff/kindergarten", garden, async (page) => {
    const form = page.locator("form.report");
    await page.clock.install();
    for (const label of ["2021", "3"]) await form.getByLabel(label, { exact: true }).check();
    const reading = delay(garden, "kindergartens/3");
    await form.getByRole("button").click();
    await page.locator("[data-write=sending]").waitFor();
    await reading.asked;
    await page.clock.fastForward(20_000);
    await form.locator("[data-write=refused]").waitFor();
    assert.ok(await form.getByRole("button").isEnabled());
    assert.deepEqual(page.requests.filter((request) => request.method() === "POST"), []);
    await form.getByLabel("4", { exact: true }).check();
    await page.locator("[data-write]").waitFor({ state: "detached" });
  });
});

test("the success of an act is not shown above the form of the next", () =>
  work(DESK, makeTown(), async (page) => {
    await open(page, NUMBER, desk.secret);
    await write(page);
    await page.getByText(desk.written).waitFor();
    await button(page, desk.secret).click();
    await page.getByText(desk.written).waitFor({ state: "detached" });
    assert.equal(await page.locator(".slip .digits").count(), 1);
  }));

test("an administrator's revocation locks the search too", async () => {
  const referral = { kindergarten: 3, referral: 211630, last_day: "2026-12-01" };
  const answers = makeTown(child(NUMBER, referral, { state: "referred", position: 0 }), "administrator");
  const revoke = delay(answers, `applications/${NUMBER}/revoke`);
  await work(DESK, answers, async (page) => {
    await open(page, NUMBER, desk.revoke);
    if (await page.isVisible("#reason")) await page.fill("#reason", "The group has closed.");
    await submit(page);
    await revoke.asked;
    assert.ok(await button(page, desk.search).isDisabled());
    revoke.release();
    await page.getByText(desk.written).waitFor();
  });
});

test("a head stays with the child whose enrolment is pending, and a refusal ends with its number", async () => {
  const referred = [NUMBER, TWIN].map((application) => ({ ...own.referred[0], application, birth_year: 2022 }));
  const answers = office([actor("kindergarten", { kindergarten: 3 })], {
    "kindergartens/3": { ...own, referred },
    "kindergartens/3/search": { applications: [TWIN] },
    [`applications/${NUMBER}/enrol`]: refusal(409, "other_child"),
  });
  const search = delay(answers, "kindergartens/3/search");
  const enrol = delay(answers, `applications/${NUMBER}/enrol`);
  await work("/en/staff/kindergarten", answers, async (page) => {
    await type(page, "#find", OTHER_IIN);
    await button(page, kindergarten.enrol).first().click();
    await type(page, "#iin", IIN);
    await enrol.asked;
    assert.equal(await page.locator("#coming :is(.entry, form) :is(button, input):enabled:not([readonly])").count(), 0);
    assert.ok(await warns(page));
    search.release();
    enrol.release();
    await settle(page);
    assert.ok((await page.innerText(`#coming li:has-text("${NUMBER}")`)).includes(kindergarten.other_child));
    await page.fill("#iin", OTHER_IIN);
    assert.equal(await page.locator("#iin-error").count(), 0);
  });
});

test("a link within the head's page does not open the device's other kindergarten", async () => {
  const heads = [2, 3].map((number) => actor("kindergarten", { number: 40 + number, kindergarten: number }));
  const answers = office(heads, { "kindergartens/2": { ...own, kindergarten: 2, name: "Күншуақ" } });
  await work("/en/staff/kindergarten#43", answers, async (page) => {
    await page.click('a[href="#coming"]');
    await settle(page);
    assert.equal(await page.innerText("h1"), own.name);
  });
});

test("going back to the same actor's address does not reload a page with unprinted slips", () =>
  work(`${DESK}#41`, makeTown(), async (page) => {
    await fillNew(page);
    await write(page);
    const dialogs = [];
    const refuse = (dialog) => (dialogs.push(dialog.type()), dialog.dismiss());
    page.on("dialog", refuse);
    await page.evaluate(() => void (location.hash = "find"));
    await page.goBack();
    await settle(page);
    page.off("dialog", refuse);
    assert.deepEqual([dialogs, (await secrets(page)).length], [[], 4]);
  }));

/** The work list of a clerk of two towns, with one lapse. */
function withLapse() {
  const lapse = { kindergarten: 3, date: "2026-11-23", last_day: "2026-12-07", outcome: "waiting" };
  const [first] = town().territories.territories;
  return office([actor("clerk"), actor("clerk", { number: 42, territory: 2 })], {
    territories: { index: 1, territories: [first, { ...first, territory: 2, name: "Ақкөл" }] },
    "territories/1/work": { applications: [], next: null, due_by: "2026-11-25", live: [] },
    "territories/1/work/lapses": { applications: [{ application: NUMBER, birth_year: 2022, kind: "ordinary", state: "waiting", lapse }], next: null },
    [`applications/${NUMBER}/renew`]: accepted(waiting),
  });
}

async function fillLapses(page) {
  await page.click("#lapses .button");
  await page.fill("#paper", "№ 8");
}

async function undoLapses(page) {
  await fillLapses(page);
  await write(page);
  await page.click("#renewals > .button");
}

test("the slip of undone lapses is not lost to the work list, another town or another page", () =>
  work("/en/staff/work?territory=1", withLapse(), async (page) => {
    await undoLapses(page);
    assert.deepEqual([(await secrets(page)).length, await page.isEnabled("#town"), await warns(page)], [2, false, true]);
    await button(page, desk.print).click();
    await button(page, lapses.back).click();
    await page.locator("#lapses").waitFor();
    assert.ok(await page.isEnabled("#town"));
  }));

test("lapses are undone in the order of their queue, also if a renewal must be repeated", () => {
  const answers = withLapse();
  const { applications } = answers["territories/1/work/lapses"];
  const children = [["general", 12], ["general", 11], ["general", 11], ["first_priority", 20], ["out_of_turn", 21]];
  const rows = children.map(([category, day], i) => (
    { ...applications[0], application: i + 1, category, applied_at: `2025-03-${day}T10:00:00+05:00` }
  ));
  answers["territories/1/work/lapses"] = { applications: rows, next: null };
  const asked = [];
  const busy = refusal(503, "busy", { "Retry-After": "0.01" });
  for (const { application } of rows) {
    answers[`applications/${application}/renew`] = () => (asked.push(application) === 1 ? busy : accepted(waiting));
  }
  return work("/en/staff/work?territory=1", answers, async (page) => {
    await page.getByRole("button", { name: "Undo all these lapses" }).click();
    await page.fill("#paper", "№ 8");
    await write(page);
    await page.locator("#renewals [role=status] .bold", { hasText: "5" }).waitFor();
    assert.deepEqual(asked, [5, 5, 4, 2, 3, 1]);
  });
});

const moved = () => child(NUMBER, {}, { state: "withdrawn", position: 0, ending: { reason: "moved", territory: 2, application: 7 } });

test("the forms warn of a place that is still reported, of a second town, and of another birth year", async () => {
  const answers = makeTown(moved());
  answers[`applications/${TWIN}`] = child(TWIN, {}, { state: "enrolled", position: 0 });
  await work(DESK, answers, async (page) => {
    await open(page, TWIN, desk.attend);
    assert.ok((await text(page)).includes(attending.retract));
    await open(page, NUMBER, desk.reinstate);
    assert.ok((await text(page)).includes(outcome.two_towns));

    await fillNew(page);
    await page.check('#year [value="2023"]');
    await page.check("#born");
    await page.check('#year [value="2024"]');
    await write(page);
    assert.equal(await page.innerText("#born-error"), identity.check_year);
    await page.check("#born");
    await write(page);
    assert.ok((await text(page)).includes(desk.written));
  });
});

test("the help page explains the population register only where it is used", async () => {
  for (const population_check of [{ parent: false }, null]) {
    await visit("/en/help", town({ config: { ...town().config, population_check } }), async (page) => {
      assert.equal(/population register/.test(await text(page)), Boolean(population_check));
    });
  }
});

test("the question about unprinted slips and the other warnings are accessible and fit a phone (matrix)", async () => {
  const say = (page) => wordsOf(new URL(page.url()).pathname.slice(1, 3)).desk;
  async function searchAnother(page) {
    await fillNew(page);
    await write(page);
    await find(page, TWIN);
  }
  async function chooseYear(page) {
    await fillNew(page);
    await page.check('#year [value="2023"]');
  }
  const screens = [
    ["unprinted", "/staff/desk", makeTown, searchAnother, "#discarding"],
    ["other-year", "/staff/desk", makeTown, chooseYear, "#born"],
    ["unprinted-lapses", "/staff/work?territory=1", withLapse, undoLapses, "#discarding"],
    ["two-towns", "/staff/desk", () => makeTown(moved()), (page) => open(page, NUMBER, say(page).reinstate), "#then"],
  ];
  const answers = makeTown();
  await work(BLANK, answers, (page) => inspectScreens(page, answers, screens));
});
