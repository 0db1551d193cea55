// SPDX-License-Identifier: Apache-2.0
/* The desk's lists of wishes, twins, revocations and contacts, with the failures that a real gateway rarely shows. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { findBarriers } from "./browser.js";
import { settle } from "./chromium.js";
import { languagesOf } from "./matrix.js";
import { CONTACT, notifier, refusal, TOLD } from "./notifier.js";
import { actor, found, goTo, IIN, nobody, office, own, work } from "./office.js";
import { importedFrom, makeRegister, toCsv, withTitles } from "./registers.js";
import { accepted, created, NUMBER, sections, town, waiting } from "./town.js";

const read = (folder, language) => JSON.parse(readFileSync(new URL(`../../../client/common/i18n/${folder}/${language}.json`, import.meta.url)));
const wordsOf = (language) => Object.assign({}, ...["staff", "desk", "register", "settings"].map((folder) => read(folder, language)));
const { desk, list, act_step: step, phantom, unsuitable, contact, lost, outcome, deciding, contacts, settings } = wordsOf("en");
const { network } = read(".", "en");
const PATH = "/en/staff/desk";
const TWIN = NUMBER + 1;
const THIRD = NUMBER + 2;
const [territory] = town().territories.territories;

const child = (application, family = {}, more = {}) => ({ ...found, application, ...more, family: { ...nobody, twins: [], wishes: [], ...family } });
const referred = (application, family) =>
  child(application, { kindergarten: 3, referral: 211630, last_day: "2026-12-01", ...family }, { state: "referred", position: 0 });

const recordOf = ({ record }) => Buffer.from(record, "base64");
const wishesIn = (record) => [40, 44, 48, 52, 56].map((at) => record.readUInt32LE(at)).filter(Boolean);

/** A town that assigns places by wishes and has these applications. Kindergarten 2 is closed. `written` lists the accepted
 * entries, and `refusals` has, by path, the answer that the next request gets instead. */
function makeTown(children, { role = "clerk", byWishes = true, first } = {}) {
  const written = [];
  const refusals = {};
  const { state, answers: addresses } = notifier(first);
  const gardens = town()["territories/1/kindergartens"];
  const answers = office([actor(role)], {
    ...addresses,
    max_age: 0,
    territories: { index: 1, territories: [{ ...territory, settings: { ...territory.settings, by_wishes: byWishes } }] },
    "territories/1/kindergartens": { ...gardens, kindergartens: gardens.kindergartens.map((one) => ({ ...one, open: one.kindergarten !== 2 })) },
    "applications/search": { child: "00".repeat(16), applications: [] },
    "kindergartens/3": {
      ...own,
      places: [...own.places, ...["reported", "published", "priority", "open"].map((stage) => ({ birth_year: 2022, kind: "ordinary", state: stage, free: 1, last_day: null }))],
      referred: [{ application: NUMBER, birth_year: 2022, kind: "ordinary", referral: 211630, last_day: "2026-12-01" }],
    },
  });
  const accept = (path, apply, response = accepted(waiting)) => {
    answers[path] = ({ body }) => {
      const refused = refusals[path];
      delete refusals[path];
      if (refused) return refused;
      written.push([path.replace("applications/", ""), ...apply(recordOf(JSON.parse(body)), JSON.parse(body))]);
      return response;
    };
  };
  for (const one of children) {
    const path = `applications/${one.application}`;
    answers[path] = one;
    accept(`${path}/wish`, (record) => (one.family.wishes = wishesIn(record)));
    accept(`${path}/wish/twins`, (record, { twins }) => [record, ...twins.map(recordOf)].flatMap(wishesIn));
    accept(`${path}/twin`, (record) => (one.family.twins = [record.readUInt32LE(40)]));
    accept(`${path}/secret`, () => []);
    accept(`${path}/revoke`, (_, { wish }) => (wish ? wishesIn(recordOf(wish)) : []));
  }
  accept("retractions", (record) => [record.readInt32LE(record.length - 4)], answers["kindergartens/3"]);
  accept("applications", () => {
    answers["applications/search"].applications = [children[0]];
    return [];
  }, created());
  return { answers, written, refusals, state };
}

const button = (page, name) => page.getByRole("button", { name, exact: true });
const sees = (scope, text) => scope.getByText(text).first().waitFor();
const countPages = async (page) => (await page.pdf({ format: "A4" })).toString("latin1").match(/\/Type \/Page\b/g).length;

async function find(page, text = NUMBER) {
  await page.fill("#find", String(text));
  await page.keyboard.press("Enter");
  await settle(page);
}

async function open(page, act, text) {
  await find(page, text);
  await button(page, act).click();
  await page.locator("form.card").waitFor();
  await settle(page);
}

async function submit(page) {
  if (await page.isVisible("#reason")) await page.fill("#reason", "The family asked for it.");
  await page.check("#seen");
  await page.click("form.card .filled");
  await settle(page);
}

async function add(page, name, words = list) {
  await button(page, words.add).click();
  await page.locator("form.card .way", { hasText: name }).click();
}

async function enterNew(page, words = wordsOf("en")) {
  await open(page, words.desk.new, IIN);
  await add(page, "Айгөлек", words.list);
  assert.equal(await page.locator("#contact-name").evaluate((input) => getComputedStyle(input).opacity), "1");
  await page.fill("#contact-name", CONTACT.name);
  await page.fill("#contact-phone", "8 701 000 00 67");
}

async function findTwins(page, words = desk) {
  await open(page, words.twin);
  await page.fill("#twin", String(TWIN));
  await page.fill("#third", String(THIRD));
  await page.keyboard.press("Enter");
  await page.fill("#paper", "№ 1");
}

const passedOver = () => [child(NUMBER, { wishes: [2], passed_over: { date: "2026-11-20", kindergartens: [1, 3] } })];
const twins = () => [child(NUMBER, { twins: [TWIN] }), child(TWIN, { twins: [NUMBER] }, { state: "resting" })];
const triplets = () => [child(NUMBER, { wishes: [1] }), child(TWIN, { wishes: [2, 1] }), referred(THIRD)];

test("the card marks closed kindergartens, says that the family was passed over, and shows what was delivered", async () => {
  await work(PATH, makeTown(passedOver(), { first: { addresses: [TOLD], contact: CONTACT } }).answers, async (page) => {
    await find(page);
    for (const text of ["Күншуақ", read("families", "en").choice.closed, desk.all_closed, "had places: Балапан, Айгөлек"]) await sees(page.locator("#list"), text);
    await page.locator(".reach li").waitFor();
  });
});

/** The children are an ordinary one whose wish has changed, a special one, and one that attends the Russian section. */
function withLanguages(language) {
  const made = makeTown([
    child(NUMBER, { wishes: [1, 2], changed_wishes: [1] }),
    child(TWIN, { wishes: [4] }, { kind: "correctional" }),
    child(THIRD, { attends: 4, transfer: { destination: 1, last_day: "2026-12-01", confirmed: false, extended: false } }, { state: "enrolled", position: 0 }),
  ]);
  Object.assign(made.answers, sections(language));
  return made;
}

test("the desk and the work list name a place's language, and give a special queue the parent with its profiles", async () => {
  const { answers, written } = withLanguages();
  const item = (application, kind, kindergarten) => ({ application, birth_year: 2022, kind, state: "referred", reason: "deadline", kindergarten, last_day: "2026-11-25" });
  const items = [item(1, "ordinary", 1), item(2, "correctional", 1), item(3, "ordinary", 2)];
  answers["territories/1/work"] = { applications: items, next: null, due_by: "2026-11-25", live: [] };
  await work(PATH, answers, async (page) => {
    const choices = async (number) => {
      await open(page, desk.attend, number);
      return (await page.locator("#garden option").allTextContents()).filter(Boolean).map((text) => text.split(" · ")[0]).slice(-4);
    };
    assert.deepEqual(await choices(NUMBER), ["Айгөлек", "Балапан (Kazakh groups)", "Балапан (Russian groups)", "Күншуақ (Russian)"]);
    await sees(page.locator("#list"), "one language only: Балапан (Kazakh groups).");
    assert.deepEqual((await choices(TWIN)).slice(-3), ["Айгөлек", "Балапан (speech, Kazakh; sight, Russian)", "Күншуақ (speech, Russian)"]);
    await sees(page.locator("#list"), "no place: Балапан (Russian groups).");

    await open(page, desk.wish);
    await submit(page);
    assert.deepEqual(written, [[`${NUMBER}/wish`, 1, 2]]);

    await find(page, THIRD);
    assert.equal(await page.innerText(".slip h2 >> nth=0"), "Балапан (Kazakh groups)");
    assert.equal(await page.locator("a[href*=reassign]").count(), 0);
    answers[`applications/${THIRD}`].family.transfer = null;
    await find(page, THIRD);
    assert.equal(await page.getAttribute("a[href*=reassign]", "href"), "/en/staff/reassign?territory=1#4");

    await goTo(page, "/en/staff/work");
    assert.match(await page.innerText("#deadline"), /· Балапан \(Kazakh groups\) ·[^]*· Балапан ·[^]*· Күншуақ \(Russian\) ·/);
  });
});

test("a list that ends a twin's break is written for both in one request", async () => {
  const { answers, written } = makeTown(twins());
  await work(PATH, answers, async (page) => {
    await open(page, desk.wish);
    await add(page, "Айгөлек");
    await sees(page, `ends the break of this application: ${TWIN}`);
    await submit(page);
    await page.locator(".slip").waitFor();
  });
  assert.deepEqual(written, [[`${NUMBER}/wish/twins`, 3, 3]]);
});

test("a list is written for both waiting twins, and a failure after the first can be finished", async () => {
  const { answers, written, refusals } = makeTown([child(NUMBER, { twins: [TWIN] }), child(TWIN, { twins: [NUMBER] })]);
  refusals[`applications/${TWIN}/wish`] = refusal(429, "too_many");
  await work(PATH, answers, async (page) => {
    await open(page, desk.wish);
    await add(page, "Айгөлек");
    await page.locator(".coming[aria-busy=false]").waitFor();
    await submit(page);
    assert.match(await page.innerText("#unfinished dl"), new RegExp(`${NUMBER}\\s+Written[^]*${TWIN}\\s+Not written`));
    await button(page, step.finish).click();
    await sees(page.locator(".slip"), "Айгөлек");
    await sees(page.locator(".slip"), wordsOf("en").slip_next.by_list);
  });
  assert.deepEqual(written, [[`${NUMBER}/wish`, 3], [`${TWIN}/wish`, 3]]);
});

test("the card says that twins have different lists, and no list is offered while a twin cannot be read", async () => {
  const children = twins();
  children[0].family.wishes = [1];
  const { answers } = makeTown(children);
  await work(PATH, answers, async (page) => {
    await find(page);
    await sees(page, desk.twins_differ);
    answers[`applications/${TWIN}`] = refusal(503, "busy");
    await button(page, desk.wish).click();
    await sees(page, "(busy)");
    assert.equal(await page.locator("form.card").count(), 0);
  });
});

test("the clerk chooses among the lists of triplets, and is told which child takes none", async () => {
  const { answers, written } = makeTown(triplets());
  await work(PATH, answers, async (page) => {
    await findTwins(page);
    await submit(page);
    await sees(page.locator(".summary"), list.choose);
    assert.deepEqual(written, []);
    await page.locator("#whose label").last().click();
    await sees(page, `cannot take a list now: ${THIRD} (has a referral)`);
    await sees(page, "not on the list: Айгөлек");
    await submit(page);
    await sees(page, desk.written);
  });
  assert.deepEqual(written, [[`${NUMBER}/twin`, TWIN], [`${TWIN}/twin`, THIRD], [`${THIRD}/twin`, NUMBER], [`${NUMBER}/wish`, 2, 1]]);
});

test("the clerk is told that a list lacks the kindergarten which a twin attends", async () => {
  const enrolled = child(TWIN, { twins: [NUMBER], attends: 3 }, { state: "enrolled", position: 0 });
  await work(PATH, makeTown([child(NUMBER, { twins: [TWIN], wishes: [1] }), enrolled]).answers, async (page) => {
    await open(page, desk.wish);
    await sees(page, `The twin (${TWIN}) has a place in a kindergarten that is not on the list`);
  });
});

test("a revocation waits until the free places are known, and withdraws those of all stages that the form named", async () => {
  const { answers, written } = makeTown([referred(NUMBER, { wishes: [3] })], { role: "administrator" });
  const kindergarten = answers["kindergartens/3"];
  answers["kindergartens/3"] = refusal(503, "busy");
  await work(PATH, answers, async (page) => {
    await open(page, desk.revoke);
    assert.ok(await button(page, desk.write).isDisabled());
    answers["kindergartens/3"] = kindergarten;
    await page.locator("form.card [role=alert] button").click();
    await sees(page, /for this queue:\s4\./);
    kindergarten.places.at(-1).free = 2;
    await submit(page);
    await sees(page, phantom.changed);
    assert.deepEqual(written, []);
    await submit(page);
    await sees(page, desk.written);
  });
  assert.deepEqual(written, [["retractions", 5], [`${NUMBER}/revoke`]]);
});

test("a kindergarten's refusal costs no turn, and one request takes it off the list in spite of its open places", async () => {
  const { answers, written } = makeTown([referred(NUMBER, { wishes: [3, 1], by_grant: true })]);
  await work(PATH, answers, async (page) => {
    await open(page, desk.unsuitable);
    for (const text of [outcome.unsuitable_first, outcome.choose_another, unsuitable.seen]) await sees(page, text);
    await submit(page);
    await sees(page, desk.written);
    await sees(page, unsuitable.report_again);
  });
  assert.deepEqual(written, [[`${NUMBER}/revoke`, 1]]);
});

test("a clerk gets no slip if another has given the family a new code meanwhile", async () => {
  const [shown, now] = ["1", "2"].map((digit) => child(NUMBER, { code_tag: digit.repeat(16) }));
  const { answers } = makeTown([shown]);
  let seen;
  answers[`applications/${NUMBER}/secret`] = ({ body }) => {
    seen = JSON.parse(body).seen;
    return { status: 412, body: { ...refusal(412, "changed").body, now } };
  };
  await work(PATH, answers, async (page) => {
    await open(page, desk.secret);
    await submit(page);
    await sees(page, desk.code_replaced);
    assert.equal(await page.locator(".slip").count(), 0);
  });
  assert.equal(seen.code_tag, shown.family.code_tag);
});

test("a form whose act would be a duplicate names the other application and promises nothing", async () => {
  const duplicates = { duplicate_ordinary: TWIN, duplicate_correctional: THIRD };
  const children = [child(NUMBER, duplicates, { state: "withdrawn", position: 0 }), child(TWIN, duplicates)];
  const { answers } = makeTown(children);
  answers["applications/search"].applications = [children[1]];
  await work(PATH, answers, async (page) => {
    const names = async (number) => {
      const notice = (await page.innerText("#then")).replace(/\s/g, " ");
      assert.equal(notice, desk.duplicate.replace("{number}", number));
      assert.ok(await page.isDisabled("form.card .filled"));
    };
    await open(page, desk.reinstate);
    await names(TWIN);
    await open(page, desk.correct, TWIN);
    assert.ok(await page.isEnabled("form.card .filled"));
    await page.locator("form.card label", { hasText: /special/i }).click();
    await names(THIRD);
    await open(page, desk.new, IIN);
    await names(TWIN);
  });
});

test("the work list leaves out its empty sections, but not one that could not be read", async () => {
  const { answers } = makeTown([]);
  const { work: words } = read("work", "en");
  const empty = { applications: [], next: null };
  answers["territories/1/work"] = { ...empty, due_by: "2026-11-25", live: [], two_places: [] };
  answers["territories/1/work/irregular"] = empty;
  answers["territories/1/contacts/unreached"] = empty;
  await work("/en/staff/work", answers, async (page) => {
    const sections = () => page.locator(".work > section").evaluateAll((all) => all.map(({ id }) => id));
    const refresh = async (expected) => {
      await button(page, words.refresh).click();
      await page.locator(expected).waitFor();
      await settle(page);
      assert.ok(await page.getByText(words.none).isHidden());
    };
    await page.setViewportSize({ width: 1366, height: 768 });
    await sees(page, words.none);
    assert.deepEqual(await sections(), []);
    assert.ok((await page.locator(".body").boundingBox()).y < 768 / 3);

    answers["territories/1/work/irregular"] = refusal(403, "not_allowed");
    await refresh("#irregular [role=alert]");
    assert.deepEqual(await sections(), ["irregular"]);

    answers["territories/1/work/irregular"] = empty;
    answers["territories/1/work"].two_places = [{ application: NUMBER, ordinary: TWIN }];
    await refresh("#two-places");
    assert.deepEqual(await sections(), ["two-places"]);
    assert.match(await page.innerText("#two-places a"), new RegExp(`${NUMBER}[^]*${TWIN}`));

    const row = { birth_year: 2022, kind: "ordinary", state: "waiting", kindergarten: null, last_day: null };
    answers["territories/1/work"].voided = [{ ...row, application: THIRD, reason: "code_voided" }];
    await refresh("#voided");
    await sees(page.locator("#voided"), `choose “${desk.secret}”`);
    assert.equal(await page.getAttribute("#voided a", "href"), `${PATH}?application=${THIRD}`);
  });
});

test("the form and the slip for a new code say what is erased, and the slip outlasts the next act", async () => {
  const { answers, state } = makeTown([child(NUMBER, { wishes: [1, 3] })]);
  await work(PATH, answers, async (page) => {
    await open(page, desk.secret);
    for (const text of [lost.addresses, outcome.add_again]) await sees(page, text);
    await submit(page);
    await sees(page.locator(".slip"), "were erased with the old code");
    const code = await page.innerText(".digits");

    await button(page, desk.contact).click();
    await page.fill("#contact-name", CONTACT.name);
    await page.fill("#contact-phone", "701");
    await submit(page);
    await sees(page, contact.wrong_phone);
    await page.fill("#contact-phone", "8 (701) 000-00-67");
    await submit(page);
    await sees(page.locator(".slip"), desk.contact_who);
    assert.deepEqual([state.contact, await page.innerText(".digits")], [{ ...CONTACT, by: "staff" }, code]);
    assert.equal(await countPages(page), 1);

    await button(page, desk.contact).click();
    await sees(page, contact.replaces);
    await button(page, contact.erase).click();
    await sees(page, contact.erase_sure);
    await button(page, contact.erase).click();
    await sees(page, contact.erased);
    assert.equal(state.contact, null);
  });
});

test("a clerk neither replaces nor erases a contact that changed after the form was opened", async () => {
  const { answers, state } = makeTown([child(NUMBER)]);
  const byFamily = (contact) => Object.assign(state, { contact, contact_revision: state.contact_revision + 1 });
  const other = { name: "Б", phone: "+77010000011" };
  await work(PATH, answers, async (page) => {
    await open(page, desk.contact);
    await settle(page);
    await page.fill("#contact-name", CONTACT.name);
    await page.fill("#contact-phone", CONTACT.phone);
    byFamily(other);
    await page.evaluate(() => dispatchEvent(new Event("online"))); // The page reads its data again.
    await settle(page);
    await submit(page);
    await sees(page, contact.changed);
    assert.deepEqual(state.contact, other);

    byFamily(null);
    await submit(page);
    await sees(page, contact.erased_meanwhile);
    state.failure = refusal(503, "busy");
    await submit(page);
    await sees(page, network.no_notifier);
    state.failure = undefined;
    await submit(page);
    await sees(page, contact.saved);

    await button(page, desk.contact).click();
    await button(page, contact.erase).click();
    byFamily(other);
    await button(page, contact.erase).click();
    await sees(page, contact.changed);
    await settle(page);
    await button(page, read("addresses", "en").reach.show).click();
    await sees(page, "+7 701 000 00 11");
  });
});

test("a new application's contact does not replace one that was left meanwhile", async () => {
  const first = { contact: { name: "Б", phone: "+77010000011" }, contact_revision: 1 };
  const { answers, state } = makeTown([child(NUMBER)], { first });
  await work(PATH, answers, async (page) => {
    await enterNew(page);
    await submit(page);
    await sees(page, contact.kept_other);
  });
  assert.deepEqual(state.contact, first.contact);
});

test("a new application gets its slip and its list while the notifier hangs, and its contact afterwards", async () => {
  const { answers, written, state } = makeTown([child(NUMBER)]);
  let fail;
  state.failure = new Promise((resolve) => (fail = () => resolve(refusal(503, "busy"))));
  await work(PATH, answers, async (page) => {
    await enterNew(page);
    await page.check("#seen");
    await page.click("form.card .filled");
    await page.locator(".slip .digits").waitFor();
    await sees(page.locator(".slip"), "Айгөлек");
    fail();
    await sees(page, network.no_notifier);
    assert.equal(await page.getByText(desk.contact_who).count(), 0);
    state.failure = undefined;
    await settle(page);
    await page.locator(".summary button").click();
    await sees(page.locator(".slip"), desk.contact_who);
  });
  assert.deepEqual([written, state.contact.phone], [[["applications"], [`${NUMBER}/wish`, 3]], CONTACT.phone]);
});

/** Enters a new application with a privilege, whose list and contact are both refused. */
async function failAdditions(page, { refusals, state }) {
  refusals[`applications/${NUMBER}/wish`] = refusal(429, "too_many");
  state.failure = refusal(503, "busy");
  await enterNew(page);
  await page.locator("#category label", { hasText: read(".", "en").category.first_priority }).click();
  await page.fill("#paper", "№ 1");
  await settle(page);
  await submit(page);
  for (const text of [list.not_written, network.no_notifier]) await sees(page, text);
  await settle(page);
  state.failure = undefined;
}

test("an unsent list, an unsent contact and the slip of a mark outlast the next acts", async () => {
  const made = makeTown([child(NUMBER), referred(TWIN)]);
  await work(PATH, made.answers, async (page) => {
    await failAdditions(page, made);
    const mark = await page.locator(".hex").allInnerTexts();
    await button(page, desk.secret).click();
    await settle(page);
    await submit(page);
    await sees(page.locator(".slip"), desk.old_code);
    assert.deepEqual([mark.length, await page.locator(".hex").allInnerTexts()], [2, mark]);

    await button(page, desk.twin).click();
    await page.fill("#twin", String(TWIN));
    await page.keyboard.press("Enter");
    await page.fill("#paper", "№ 2");
    await settle(page);
    await submit(page);
    await page.locator(".hex").nth(3).waitFor();
    assert.deepEqual((await page.locator(".hex").allInnerTexts()).slice(2), mark);

    await page.locator(".summary", { hasText: list.not_written }).getByRole("button").click();
    await sees(page.locator(".slip"), "Айгөлек");
    await page.locator(".summary", { hasText: network.no_notifier }).getByRole("button").click();
    await sees(page.locator(".slip"), desk.contact_who);
  });
  assert.deepEqual([made.written.at(-1), made.state.contact.phone], [[`${NUMBER}/wish`, 3], CONTACT.phone]);
});

test("a newer list or contact replaces only the unsent one of its kind", async () => {
  const made = makeTown([child(NUMBER)]);
  await work(PATH, made.answers, async (page) => {
    await failAdditions(page, made);
    await button(page, desk.wish).click();
    await add(page, "Балапан");
    await submit(page);
    await page.getByText(list.not_written).waitFor({ state: "detached" });
    await sees(page, network.no_notifier);

    await button(page, desk.contact).click();
    await page.fill("#contact-name", CONTACT.name);
    await page.fill("#contact-phone", "8 701 000 00 68");
    await submit(page);
    await sees(page, contact.saved);
    assert.equal(await page.locator(".summary").count(), 0);
  });
  assert.deepEqual([made.written.slice(1), made.state.contact.phone], [[[`${NUMBER}/wish`, 1]], "+77010000068"]);
});

test("no notification is promised to an address that does not work, and a last day on a day off is pointed out", async () => {
  const { answers } = makeTown([referred(NUMBER)], { first: { addresses: [{ ...TOLD, outcome: "failed" }] } });
  answers["territories/1/calendar"] = { index: 1, territory: 1, from: "2026-11-24", to: "2027-11-24", days_off: ["2026-12-16"], general_days_off: ["2026-12-16"] };
  await work(PATH, answers, async (page) => {
    await open(page, desk.decline);
    await sees(page, deciding.no_address);
    await page.locator("form.card .button").last().click();
    await button(page, desk.extend).click();
    await page.fill("#date", "16.12.2026");
    await sees(page, desk.day_off);
    await page.fill("#date", "17.12.2026");
    await page.getByText(desk.day_off).waitFor({ state: "detached" });
  });
});

test("the desk promises silence only after the notifier has matched the reason with the entry", async () => {
  const { answers } = makeTown([referred(NUMBER, { wishes: [3, 1] })]);
  const row = { index: waiting.index + 1, type: "withdraw", time: waiting.as_of, reason: "Moved", quiet: true, kept_until: "2027-12-28" };
  let listed = { decisions: [{ ...row, index: waiting.index }] }; // An earlier decision proves nothing.
  answers[`applications/${NUMBER}/decisions`] = ({ method }) => (method === "POST" ? {} : listed);
  answers[`applications/${NUMBER}/withdraw`] = accepted({ ...waiting, state: "withdrawn", position: 0 });
  await work(PATH, answers, async (page) => {
    await open(page, desk.withdraw);
    await sees(page, /loses its referral.*Айгөлек/);
    await page.fill("#reason", row.reason);
    await page.check("#quiet");
    await submit(page);
    await sees(page.locator(".summary"), `${deciding.not_counted} ${deciding.not_quiet}`);
    const later = [
      [refusal(503, "busy"), deciding.unchecked_quiet],
      [{ decisions: [{ ...row, quiet: false }] }, deciding.not_quiet],
      [{ decisions: [row] }, deciding.counted_quiet],
    ];
    for (const [response, sentence] of later) {
      assert.equal(await page.getByText(deciding.counted_quiet).count(), 0);
      listed = response;
      await button(page, deciding.check_again).click();
      await page.getByText(sentence, { exact: true }).waitFor();
    }
  });
});

const referredToClosed = () => ({ ...referred(NUMBER, { kindergarten: 2 }), kind: "correctional" });

test("the card and the printed referral name a closure, and the conclusion that a special group needs", async () => {
  await work(PATH, makeTown([referredToClosed(), referred(TWIN)]).answers, async (page) => {
    await find(page);
    await sees(page.locator(".facts"), "(closed)");
    await page.emulateMedia({ media: "print" });
    assert.match(await page.innerText(".slip"), /kindergarten is closed[^]*specialists’ conclusion/);
    assert.equal(await countPages(page), 1);
    await page.emulateMedia({ media: null });
    await find(page, TWIN);
    await sees(page.locator(".slip"), "Айгөлек");
    assert.doesNotMatch(await page.innerText(".facts") + await page.innerText(".slip"), /closed|conclusion/);
  });
});

function makeSettings() {
  const { answers } = makeTown([], { role: "administrator", byWishes: false });
  const listed = answers["territories/1/queues"];
  listed.queues = [1200, 34].map((without_wishes, i) => ({ ...listed.queues[0], birth_year: 2022 + i, without_wishes }));
  return answers;
}

async function chooseWishes(page) {
  await page.locator(".entry .plain").nth(1).click();
  await page.locator("#by_wishes label").last().click();
  await settle(page);
}

test("before the switch to wishes, the settings page counts the applications without a list", async () => {
  const answers = makeSettings();
  await work("/en/staff/settings", answers, async (page) => {
    await chooseWishes(page);
    await sees(page, "without a list of kindergartens: 1,234.");
    answers["territories/1/queues"] = refusal(503, "busy");
    await goTo(page, "/en/staff/settings");
    await chooseWishes(page);
    await sees(page, settings.without_wishes_unknown);
  });
});

const CHILDREN = 45;

/** A town for the register's import. Its notifier keeps `stored`, and refuses a request when it has `limit` contacts. */
function makeImport() {
  const { answers } = makeTown([], { role: "administrator" });
  const known = [];
  const store = { stored: new Map(), limit: Infinity, requests: 0 };
  answers.pseudonyms = ({ body }) => ({ child: JSON.parse(body).iin.map((iin) => iin.padStart(32, "0")) });
  answers["territories/1/known"] = () => ({ applications: known });
  answers.applications = ({ body }) => {
    const record = Buffer.from(JSON.parse(body).record, "base64");
    const [child, secret] = [56, 72].map((at) => record.toString("hex", at, at + 16));
    return created(known.push({ application: known.length + 1, child, secret, ...importedFrom(record) }));
  };
  answers["territories/1/contacts"] = ({ body }) => {
    const answer = { stored: [], kept: [], refused: [] };
    const sent = JSON.parse(body).contacts;
    store.requests++;
    if (sent.length > 20 || store.stored.size >= store.limit) return refusal(429, "too_many");
    for (const { application, ...one } of sent.filter(({ phone }) => phone)) {
      answer[store.stored.has(application) ? "kept" : "stored"].push(application);
      store.stored.set(application, one);
    }
    return answer;
  };
  answers["territories/1/contacts/stored"] = () => ({
    applications: [...store.stored.keys()].map((application) => ({ application, by_family: false, reachable: false, has_contact: true })),
    next: null,
  });
  return { answers, store };
}

async function importRegister(page, { register }, isResumed = false) {
  const phones = ["7.701E+10", "701", "", "2-33-44, 8 701 000 00 67"];
  const rows = withTitles(makeRegister(CHILDREN).map((row, i) => [...row.slice(0, 6), CONTACT.name, phones[i] ?? "87010000067"]));
  rows[2].splice(6, 2, "ФИО родителя", "Телефон родителя");
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer: Buffer.from(toCsv(rows)) });
  await button(page, register.compare).click();
  if (!isResumed) await page.getByRole("button", { name: register.bring.replace("{n}", CHILDREN) }).click();
  await page.locator("#with-contacts").waitFor();
}

/** Returns the number of printed letters, and of those that say that a contact is stored. */
async function printLetters(page, { register }) {
  await page.evaluate(() => (window.print = () => {}));
  await page.getByRole("button", { name: register.print.replace("{n}", CHILDREN) }).click();
  await page.locator(".letter").first().waitFor({ state: "attached" });
  const letters = await page.locator(".letter").allTextContents();
  const { letter } = read("register", "ru");
  return [letter.wishes, letter.contact].map((text) => letters.filter((one) => one.includes(text)).length);
}

test("the import sends contacts only if chosen, lists wrong numbers, resumes, and tells the families in its letters", async () => {
  const { answers, store } = makeImport();
  const words = wordsOf("en");
  const send = async (page) => {
    assert.ok(!(await page.isChecked("#with-contacts")));
    await page.check("#with-contacts");
    await page.getByRole("button", { name: contacts.send.replace("{n}", CHILDREN - 3) }).click();
  };
  await work("/en/staff/register", answers, async (page) => {
    await importRegister(page, words);
    assert.equal(store.requests, 0);
    store.limit = 20;
    await send(page);
    for (const text of ["(too_many)", "row 5", `7.701E+10: ${contacts.shortened}`, "row 6", `701: ${contacts.wrong_phone}`]) await sees(page, text);
    await settle(page);

    store.limit = Infinity;
    await goTo(page, "/en/staff/register");
    await importRegister(page, words, true);
    await send(page);
    await sees(page, /saved:\s22\. .*unchanged:\s20\./);
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify({ ...localStorage, ...sessionStorage })), /0000067|Айгүл/);

    assert.deepEqual(await printLetters(page, words), [CHILDREN, CHILDREN - 3]);
    assert.equal(await countPages(page), CHILDREN);

    await goTo(page, "/en/staff/register");
    await importRegister(page, words, true);
    const [list] = await Promise.all([page.waitForEvent("download"), button(page, words.register.save).click()]);
    assert.deepEqual(await printLetters(page, words), [CHILDREN, CHILDREN - 3]);

    const reprint = async () => {
      await goTo(page, "/en/staff/register");
      await page.setInputFiles("#file", { name: "codes.csv", mimeType: "text/csv", buffer: readFileSync(await list.path()) });
      return printLetters(page, words);
    };
    assert.deepEqual(await reprint(), [CHILDREN, CHILDREN - 3]);
    answers["territories/1/contacts/stored"] = refusal(503, "busy");
    assert.deepEqual(await reprint(), [CHILDREN, 0]);
    await sees(page, words.register.contacts_unknown);
  });
  assert.deepEqual([...store.stored.values()], Array(CHILDREN - 3).fill(CONTACT));
});

async function failHalfWay(page, words, { refusals }) {
  refusals[`applications/${TWIN}/wish`] = refusal(429, "too_many");
  await open(page, words.desk.wish);
  await add(page, "Айгөлек", words.list);
  await submit(page);
}

/** Each screen: its page, its town, what leads there, and an element that it has. */
const SCREENS = [
  ["desk", () => makeTown(passedOver(), { first: { addresses: [TOLD], contact: CONTACT } }), (page) => find(page), ".reach li"],
  ["desk", () => makeTown(triplets()), (page, words) => findTwins(page, words.desk).then(() => page.locator("#whose label").last().click()), "#wishes"],
  ["desk", () => makeTown([child(NUMBER)]), enterNew, "#contact-name"],
  ["desk", () => makeTown(twins()), failHalfWay, "#unfinished"],
  ["desk", () => makeTown([referred(NUMBER, { wishes: [3] })]), (page, words) => open(page, words.desk.revoke), "#then p"],
  ["desk", () => makeTown([child(NUMBER, { wishes: [1, 2] })]), (page, words) => open(page, words.desk.secret).then(() => submit(page)), ".slip .qr"],
  ["desk", () => makeTown([child(NUMBER)], { first: { contact: CONTACT } }), (page, words) => open(page, words.desk.contact), "#contact-phone"],
  ["desk", () => makeTown([referredToClosed()]), (page) => find(page), ".slip .bold"],
  ["desk", withLanguages, (page, words) => open(page, words.desk.wish).then(() => button(page, words.list.add).click()), "form.card .way"],
  ["settings", () => ({ answers: makeSettings() }), chooseWishes, "#without-wishes .bold"],
  ["register", makeImport, (page, words) => importRegister(page, words).then(() => page.check("#with-contacts")), "#contacts details .note"],
];

test("each of these screens is accessible and fits a narrow phone (matrix)", async () => {
  for (const [row, [name, make, act, element]] of SCREENS.entries()) {
    for (const language of languagesOf(row, SCREENS.length)) {
      const where = `${language}/${name} with ${element}`;
      const made = make(language);
      const look = async (page) => {
        await page.emulateMedia({ colorScheme: language === "ru" ? "dark" : "light" });
        await act(page, wordsOf(language), made);
        await page.locator(element).first().waitFor();
        assert.deepEqual(await findBarriers(page), [], where);
        assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, where);
        assert.doesNotMatch(await page.innerText("body"), /[{}]|undefined|NaN/, where);
        assert.deepEqual(page.faults, [], where);
      };
      await work(`/${language}/staff/${name}`, made.answers, look, { width: 320 });
    }
  }
});
