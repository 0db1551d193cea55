// SPDX-License-Identifier: Apache-2.0
/* How the head of a kindergarten finds, reaches and enrols children, and how an administrator reviews the looks. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK } from "./browser.js";
import { CONTACT, MAIL, notifier, refusal, TOLD } from "./notifier.js";
import { actor, devices, IIN, listing, office, OTHER_HASH, own, work } from "./office.js";
import { inspectScreens } from "./screens.js";
import { accepted, NUMBER, town } from "./town.js";

const PAGE = "/en/staff/kindergarten";
const head = [actor("kindergarten", { kindergarten: 3 })];
const referral = (application, last_day = "2026-11-24") => ({ application, birth_year: 2022, kind: "ordinary", referral: 7, last_day });
const ENROLLED = accepted({ application: NUMBER, state: "enrolled", position: 0 }, own.index);
const ENDED = ["lapsed", "declined", "revoked", "withdrawn"].map((how, i) => ({ application: 50 + i, birth_year: 2022, kind: "ordinary", how, date: "2026-11-20" }));
/** The numbers rise while the last days fall. */
const MANY = Array.from({ length: 300 }, (_, i) => referral(1000 + i, `2026-11-${29 - Math.floor(i / 50)}`));

/** Returns the identity number that begins with these seven digits. */
function iinOf(beginning) {
  for (let serial = 1000; ; serial++) {
    const digits = `${beginning}${serial}`;
    const check = [...digits].reduce((sum, digit, i) => sum + (i + 1) * digit, 0) % 11;
    if (check < 10) return digits + check;
  }
}

const garden = (referred, more) => office(head, { "kindergartens/3": { ...own, referred, ended: ENDED }, ...more });
const press = (page, name) => page.getByRole("button", { name }).last().click();
async function enter(page, selector, text) {
  await page.fill(selector, text);
  await page.keyboard.press("Enter");
}

test("the page asks before it enrols a child whose identity number points to another year", () => {
  const enrolled = [];
  const enrol = ({ body }) => enrolled.push(JSON.parse(body).iin) && ENROLLED;
  return work(PAGE, garden([referral(NUMBER)], { [`applications/${NUMBER}/enrol`]: enrol }), async (page) => {
    await press(page, "Enrol");
    for (const [beginning, question] of [
      ["2403155", "The identity number says 2024, and the place is for 2022."],
      ["2103156", "The identity number says 2021, and the place is for 2022."],
      ["2203154", "The identity number says 1922, and the place is for 2022."],
      ["9999995", "This identity number has no date of birth, and the place is for 2022."],
    ]) {
      await enter(page, "#iin", iinOf(beginning));
      await page.getByText(question).waitFor();
    }
    assert.deepEqual(enrolled, []);
    await press(page, "The certificate says 2022: enrol");
    await page.getByText("The child is enrolled").waitFor();
    await press(page, "Enrol");
    await enter(page, "#iin", iinOf("2203155"));
    await page.getByText("The child is enrolled").waitFor();
    assert.deepEqual(enrolled, [iinOf("9999995"), iinOf("2203155")]);
  });
});

test("a report of more places than the group has room for needs a confirmation, whatever the public list says", () => {
  const attending = Array.from({ length: 20 }, (_, i) => ({ application: 100 + i, birth_year: 2021, kind: "ordinary", leaving: null }));
  const state = { ...own, attending, arriving: [], wishing: [], groups: [{ birth_year: 2021, capacity: 26 }] };
  let reports = 0;
  const answers = office(head, { "kindergartens/3": state, vacancies: () => ++reports && state });
  return work(PAGE, answers, async (page) => {
    const form = page.locator("form.report");
    async function report(places) {
      await form.getByLabel("2021", { exact: true }).check();
      await form.getByLabel(String(places), { exact: true }).check();
      await form.getByRole("button").click();
    }
    await report(3); // One child is referred, and two places are free already.
    await form.getByRole("status").getByText("2021").waitFor();
    await form.getByRole("button").click(); // A late second tap leaves the confirmation in place.
    assert.match(await form.getByRole("status").innerText(), /2021/);
    await report(4);
    await form.getByText(/room for only\s3\smore/).waitFor();
    if (process.env.KEZEK_PICTURES) await form.screenshot({ path: `${process.env.KEZEK_PICTURES}/report-room.png` });
    assert.equal(reports, 1);
    await form.getByRole("button").first().click();
    await form.getByRole("status").getByText("2021").waitFor();
    assert.equal(reports, 2);

    // Enter follows the last digit before the browser has painted it.
    await form.getByLabel("2021", { exact: true }).check();
    await form.getByLabel("5+").check();
    await page.locator("#exactly").evaluate(async (field) => {
      field.value = "22";
      field.dispatchEvent(new Event("input"));
      await Promise.resolve();
      field.form.requestSubmit();
    });
    await form.getByText("Free places: 22.").waitFor();
  });
});

test("a page that is older than the sections asks for the language before it reports a place", () => {
  const inSection = (kindergarten, language, name) => ({
    ...own,
    kindergarten,
    section: { parent: 3, language, name: own.name, title: `${own.name} (${name} groups)`, since: own.index },
    taught_in: [{ language, name }],
  });
  const russian = inSection(4, "ru", "Russian");
  const other = { kindergarten: 4, open: true, taught_in: russian.taught_in[0], actor: 77, overview: russian };
  let reports = 0;
  const answers = office(head, { vacancies: () => ++reports && russian });
  return work(PAGE, answers, async (page) => {
    const form = page.locator("form.report");
    await form.getByLabel("2021", { exact: true }).check();
    await form.getByLabel("1", { exact: true }).check();
    const outcome = async () => {
      await form.getByRole("button").click();
      return form.locator(".error, [role=status]:not(:empty)").first().innerText();
    };
    await page.route("**/kindergartens/3", (route) => route.abort(), { times: 1 });
    assert.match(await outcome(), /connection/i);
    answers["kindergartens/3"] = { ...inSection(3, "kk", "Kazakh"), other_sections: [other] };
    await form.getByRole("button").click();
    await form.getByText("Choose the group’s language").waitFor();
    assert.equal(reports, 0);
    await form.getByLabel("Russian").check();
    assert.match(await outcome(), /reported places.*Russian/);
  });
});

test("among 300 referrals the nearest last day is first, a search leads to enrolment, and paper has all", () => {
  const enrolled = [];
  const found = { [IIN]: [1007], [iinOf("2201015")]: [50] };
  const answers = garden(MANY, {
    "kindergartens/3/search": ({ body }) => ({ applications: found[JSON.parse(body).iin] ?? [] }),
    "applications/1007/enrol": ({ body }) => enrolled.push(JSON.parse(body).iin) && { ...ENROLLED, application: 1007 },
  });
  return work(PAGE, answers, async (page) => {
    const rows = page.locator(".coming .entry");
    assert.match(await rows.first().innerText(), /^1250/);
    assert.ok((await rows.first().boundingBox()).height < 60);
    assert.match(await page.innerText("main"), /more time.*contact the department’s clerk[^]*referral lapsed: 20\sNovember[^]*referral was given back/);
    await press(page, "Show the whole list");
    await rows.nth(299).waitFor();

    await enter(page, "#find", iinOf("2201015"));
    await page.getByText("referral is no longer valid").waitFor();
    await enter(page, "#find", iinOf("2202025"));
    await page.getByText(/no referral to your kindergarten now.*enrolled already/).waitFor();
    await enter(page, "#find", "229999500016");
    await page.getByText("Check the 12 digits").waitFor();
    await enter(page, "#find", "1123");
    await page.getByText("can be enrolled").waitFor();
    assert.match((await rows.allInnerTexts()).join(), /^1123[^,]*$/);

    await enter(page, "#find", IIN);
    await page.locator("#iin").waitFor();
    await page.emulateMedia({ media: "print" });
    assert.equal(await page.locator("main li:visible").count(), 300);
    assert.equal(await page.locator("main :is(input, button):visible").count(), 0);
    await page.emulateMedia({ media: null });
    await press(page, "Enrol");
    await page.getByText("The child is enrolled").waitFor();
    assert.deepEqual(enrolled, [IIN]);
  });
});

test("a search does not turn a child away by an old list, and a lost script is reported", () => {
  const answers = garden([referral(NUMBER)], { "kindergartens/3/search": { applications: [777] }, config: refusal(429, "too_many") });
  return work(PAGE, answers, async (page) => {
    const { "kindergartens/3": state } = answers;
    answers["kindergartens/3"] = refusal(429, "too_many");
    await enter(page, "#find", IIN);
    await page.locator(".coming").getByText("(too_many)").waitFor();
    assert.doesNotMatch(await page.innerText("main"), /no referral to your kindergarten/);
    assert.match(await page.innerText("main"), /a clerk can undo the lapse/);

    answers["kindergartens/3"] = { ...state, referred: [referral(777)] };
    await enter(page, "#find", IIN);
    await page.getByText("can be enrolled").waitFor();

    const first = await page.locator("[rel=modulepreload]").evaluateAll((links) => links.map(({ href }) => href));
    await page.route(({ href }) => href.includes("/later-") && !first.includes(href), (route) => route.abort());
    await page.reload();
    await page.getByRole("alert").waitFor();
    await page.locator("form.report").waitFor();
  });
});

test("the first screen leads to the referred children, if there are any", async () => {
  const link = (page) => page.locator('a[href="#coming"]');
  const isOnScreen = (locator) => locator.evaluate((element) => element.getBoundingClientRect().bottom <= innerHeight);
  const answers = garden([referral(NUMBER)]);
  await work(PAGE, answers, async (page) => {
    await page.setViewportSize({ width: 360, height: 560 });
    assert.ok(await isOnScreen(link(page)));
    await link(page).click();
    await page.waitForFunction(() => document.querySelector(".coming .entry").getBoundingClientRect().bottom <= innerHeight);

    answers["kindergartens/3"].referred = [];
    await page.reload();
    await page.locator(".coming").waitFor();
    assert.equal(await link(page).count(), 0);
  });
});

test("a name and a number appear only on a press, for one family, and are neither stored nor printed", () => {
  const { state, answers } = notifier({ contact: CONTACT, addresses: [TOLD, { ...TOLD, way: "program", outcome: "failed" }] });
  const other = notifier({}, 5).answers;
  return work(PAGE, garden([referral(NUMBER), referral(5)], { ...answers, ...other }), async (page) => {
    await press(page, String(NUMBER));
    await page.getByText("The family will see on its page who looked").waitFor();
    assert.match(await page.innerText(".reach"), /E-mail.*was delivered: today at\s07:01[^]*Text message.*was not delivered/);
    assert.deepEqual(state.posted, []);
    await press(page, "Show name and telephone");
    assert.equal(await page.getAttribute(".reach a", "href"), `tel:${CONTACT.phone}`);
    assert.equal(await page.innerText(".reach a"), "+7 701 000 00 67");
    assert.deepEqual(state.posted.map(({ action }) => action), ["/look"]);
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify([localStorage, sessionStorage])), /Айгүл|0000067/);
    await page.emulateMedia({ media: "print" });
    assert.doesNotMatch(await page.innerText("body"), /Айгүл|000 ?00 ?67/);
    await page.emulateMedia({ media: null });

    await press(page, /^5 /);
    await page.getByText("has not switched notifications on").waitFor();
    await page.getByText("has not left a name").waitFor();
    assert.equal(await page.locator(".reach :is(a, button)").count(), 0);
  });
});

test("a family is reminded once a day, each refusal is explained, and enrolment needs no notifier", () => {
  const { state, answers } = notifier({ addresses: [MAIL] });
  return work(PAGE, garden([referral(NUMBER)], { ...answers, [`applications/${NUMBER}/enrol`]: ENROLLED }), async (page) => {
    const reopen = async (change) => {
      Object.assign(state, { addresses: [MAIL], reminded_at: null });
      await press(page, "Enrol");
      await press(page, String(NUMBER));
      await page.getByRole("button", { name: "Remind this family" }).waitFor();
      Object.assign(state, change);
      await press(page, "Remind this family");
    };
    await reopen({});
    await page.getByText(/last reminder.*today.*next reminder tomorrow/).waitFor();
    await reopen({ reminded_at: own.now }); // A clerk was faster.
    await page.getByRole("alert").getByText("next reminder tomorrow").waitFor();
    await reopen({ addresses: [] });
    await page.getByRole("alert").getByText("A reminder cannot be sent").waitFor();
    await reopen({ failure: refusal(503, "busy") });
    await page.getByText("The notification service is not answering").waitFor();

    await press(page, "Enrol");
    await enter(page, "#iin", IIN);
    await page.getByText("The child is enrolled").waitFor();
  });
});

test("while a territory is halted no page promises a list, and the town's settings say so", () => {
  const [territory] = town().territories.territories;
  const halted = { ...territory, settings: { ...territory.settings, halted: true, by_wishes: true } };
  const { bulletins } = town();
  const answers = office(head, {
    "kindergartens/3": { ...own, halted: true },
    territories: { index: 1, territories: [halted] },
    bulletins: { ...bulletins, halted: true, lists: [] },
  });
  return work(BLANK, answers, async (page) => {
    for (const path of [PAGE, "/en/", "/en/places/1", "/en/town/1"]) {
      await page.show(path);
      await page.getByText(/The department has (paused|suspended)/).waitFor();
      assert.doesNotMatch(await page.innerText("main"), /18:00/, path);
    }
    assert.match(await page.innerText(".facts"), /By the families’ lists[^]*Suspended/);
  });
});

function administration() {
  const removed = { ...actor("none", { number: 9, key_hash: OTHER_HASH }), since: "2026-11-01", last_entry: null };
  const look = (id) => ({ id, at: "2026-10-30T09:15:00+05:00", application: 700 + id });
  return office([actor("administrator")], {
    ...notifier().answers,
    actors: listing([...devices, removed]),
    "actors/3/looks": { looks: [], more: false },
    "actors/9/looks": { looks: [look(8), look(5)], more: true },
    "actors/9/looks?before=5": { looks: [look(2)], more: false },
    "actors/41/looks": refusal(503, "busy"),
  });
}

test("an administrator lists the looks of a device, also of a removed one", () =>
  work("/en/staff/allow", administration(), async (page) => {
    await page.getByText("Removed devices: 1").waitFor();
    for (const button of await page.locator(".looks .plain").all()) await button.click();
    await page.getByText("The notification service is not answering").waitFor();
    await page.getByText("has not looked at any").waitFor();
    await press(page, "More");
    await page.getByText("Application: 702").waitFor();
    assert.deepEqual(await page.locator(".looks b").allInnerTexts(), [708, 705, 702].map((number) => `Application: ${number}`));
  }));

test("each screen of the head's list and of the looks is accessible and fits (matrix)", () => {
  const referred = [referral(NUMBER), { ...referral(285, "2026-11-26"), kind: "correctional" }, referral(286, "2026-11-26")];
  const reachable = () => garden(referred, notifier({ contact: CONTACT, addresses: [TOLD, { ...MAIL, confirmed: false }] }).answers);
  const look = async (page) => {
    await press(page, String(NUMBER));
    await page.locator(".reach .button").first().click();
  };
  const doubt = async (page) => {
    await page.locator(".entry .button").first().click();
    await enter(page, "#iin", iinOf("2403155"));
  };
  const screens = [
    ["reach", "/staff/kindergarten", reachable, look, ".reach a"],
    ["doubt", "/staff/kindergarten", reachable, doubt, ".coming .notice"],
    ["looks", "/staff/allow", administration, (page) => page.locator(".looks .plain").last().click(), ".looks li"],
    ["ended", "/staff/kindergarten", reachable, (page) => enter(page, "#find", "50"), ".coming .ended"],
  ];
  const answers = office([]);
  return work(BLANK, answers, (page) => inspectScreens(page, answers, screens));
});
