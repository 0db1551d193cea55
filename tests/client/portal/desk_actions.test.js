// SPDX-License-Identifier: Apache-2.0
/* The desk's actions, and what clerks and administrators see when one fails. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { findBarriers } from "./browser.js";
import { settle } from "./chromium.js";
import { languagesOf } from "./matrix.js";
import { actor, found, foundCalled, goTo, IIN, nobody, office, work } from "./office.js";
import { created, NUMBER } from "./town.js";

const clerk = [actor("clerk")];
const administrator = [actor("administrator")];

/** Clicks, and waits for the answers that the click asks for: each can move what is clicked next. */
const press = async (target) => {
  await target.click();
  await settle(target.page());
};
const find = async (page, text = IIN) => {
  await page.fill("#find", text);
  await press(page.locator(".asking .button"));
};
/** The forms are a script of their own, which settle() does not wait for. */
const openForm = async (way) => {
  await way.click();
  await way.page().locator("form.card").waitFor();
  await settle(way.page());
};
const openAct = async (page, act) => {
  await find(page);
  await openForm(page.getByRole("button", { name: WORDS[await page.getAttribute("html", "lang")].desk[act], exact: true }));
};
const write = (page) => press(page.locator("form.card .filled"));
const referred = {
  ...foundCalled,
  state: "referred",
  sentence: "referred",
  last_day: null,
  family: { ...nobody, kindergarten: 3, referral: 211904, last_day: "2026-12-01" },
};
const openTwins = async (page, other) => {
  await openAct(page, "twin");
  await page.fill("#twin", other);
  await write(page);
};
const search = (...applications) => ({ "applications/search": { child: "b1946ac92492d2347c6235b4d2611184", applications } });
const openNew = async (page) => {
  await find(page);
  await press(page.locator(".body .button").last());
  await page.locator("#date").waitFor();
};

const chief = (more) => office(administrator, { "territories/1/joining": joining, ...more });
const joining = { index: 211904, date: "2024-03-11", position: 12, back: 33, forward: 0 };
const WORDS = Object.fromEntries(
  ["kk", "ru", "en"].map((language) => [language, JSON.parse(readFileSync(new URL(`../../../client/common/i18n/desk/${language}.json`, import.meta.url)))]),
);
const openRedate = async (page) => {
  await openAct(page, "redate");
  await page.fill("#date", "11.03.2024");
};
/** A child that goes together with these. */
const withTwins = (application, ...twins) => ({ ...found, application, family: { ...nobody, extended: false, twins } });

/** Every state of every page: its path, its answers, what leads there, and what is there then. */
const STATES = [
  ["/staff/desk", office(clerk), (page) => find(page, "1234"), ".field .error"],
  ["/staff/desk", office(clerk), find, ".facts"],
  ["/staff/desk", office(clerk, { "applications/search": { child: "00".repeat(16), applications: [] } }), find, ".body h2"],
  ["/staff/desk", office(clerk), (page) => openAct(page, "reclassify").then(() => write(page)), ".summary"],
  ["/staff/desk", office(clerk, search(foundCalled)), (page) => openAct(page, "claim"), "#garden"],
  ["/staff/desk", office(clerk, search(referred)), find, ".slip"],
  ["/staff/desk", office(clerk, search({ ...found, territory: 2, family: undefined })), find, ".notice"],
  ["/staff/desk", office(clerk, search()), openNew, "#date"],
  ["/staff/desk", office(clerk, search(referred)), (page) => openAct(page, "extend").then(() => page.fill("#date", "5.12.2026")), "form.card .bold"],
  ["/staff/desk", office(clerk, search(referred)), (page) => openAct(page, "revoke"), "form.card"],
  ["/staff/desk", office(clerk, { "applications/97189": { ...found, application: 97189 } }), (page) => openTwins(page, "97189"), "#paper"],
  ["/staff/desk", chief(), openRedate, "#then .bold"],
  ["/staff/desk", chief(), (page) => openRedate(page).then(() => write(page)), ".summary"],
  ["/staff/desk", chief(search(withTwins(NUMBER, 97189, 97190))), find, ".twin"],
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

test("each state of the desk is accessible (matrix)", async (t) => {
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

test("a clerk whose application changed meanwhile sees both versions, and writes nothing", async () => {
  const now = { ...found, category: "first_priority", birth_year: 2021 };
  const seen = [];
  const correct = ({ body }) => {
    seen.push(JSON.parse(body).seen);
    return { status: 412, body: { type: "changed", title: "…", status: 412, now } };
  };
  await work("/kk/staff/desk", office(clerk, { [`applications/${NUMBER}/correct`]: correct }), async (page) => {
    await openAct(page, "correct");
    await press(page.locator("#year label:nth-child(4)"));
    await page.click("#seen");
    await write(page);
    const row = page.locator(".summary tr", { hasText: "Санат" });
    assert.match(await row.innerText(), /Жеңілдігі жоқ\s+Бірінші кезектегі/);
  });
  const { applied_at } = found;
  assert.deepEqual(seen, [{ state: "waiting", category: "general", birth_year: 2022, kind: "ordinary", applied_at, last_day: null, referral: null }]);
});

test("a clerk is offered the places that the child may take, and no refusal has holes", async () => {
  const answers = office(clerk, search(foundCalled));
  const [list] = answers.bulletins.lists;
  const other = { ...list, bulletin: list.bulletin - 100, places: [{ kindergarten: 1, free: 9 }, { kindergarten: 3, free: 2 }] };
  answers.bulletins = { ...answers.bulletins, lists: [{ ...list, places: [{ kindergarten: 1, free: 1 }] }, other] };
  const refusal = { type: "no_access", title: "Ашылуы: 27 қараша, 07:00.", status: 409 };
  answers[`applications/${NUMBER}/claim`] = { status: 409, body: refusal };
  await work("/kk/staff/desk", answers, async (page) => {
    await openAct(page, "claim");
    await page.locator("#garden option").nth(1).waitFor({ state: "attached" });
    assert.deepEqual(await page.locator("#garden option").allInnerTexts(), ["", "Балапан: 1"]);
    await page.selectOption("#garden", "1");
    await page.click("#seen");
    await write(page);
    assert.equal(await page.innerText("form .error"), "Көктал. Бұл балабақшада қазір осы балаға орын жоқ. Басқасын таңдаңыз.");
    Object.assign(refusal, { date: "2026-11-27", hour: "07:00" });
    await write(page);
    await page.locator("form .error", { hasText: refusal.title }).waitFor();
  });
});

test("the day of an old application is read back in words, with the number that it gives", async () => {
  const sent = [];
  const applications = ({ body }) => sent.push(Buffer.from(JSON.parse(body).record, "base64")) && created(211960);
  const asked = [];
  const answers = office(clerk, { ...search(), applications });
  answers["territories/1/joining?birth_year=2022&kind=ordinary&category=general&date=2022-05-05"] = () => asked.push(1) && { ...joining, date: "2022-05-05", position: 1 };
  await work("/kk/staff/desk", answers, async (page) => {
    await openNew(page);
    await page.click("#seen");
    const refusals = { 2020: "Мұндай күн жоқ", "05.05.2010": "Бала кейін туған: 2022", "31.02.2026": "Мұндай күн жоқ", "25.11.2026": "Бұл күн әлі келген жоқ." };
    for (const [text, refusal] of Object.entries(refusals)) {
      await page.fill("#date", text);
      await write(page);
      await page.locator("#date-error", { hasText: refusal }).waitFor();
      await page.locator(".summary:focus").waitFor();
    }
    assert.deepEqual(sent, []);
    await page.click("#seen");
    await write(page);
    await page.locator("#seen-error, .error", { hasText: "Тексергеніңізді белгімен растаңыз." }).first().waitFor();
    await page.fill("#date", "5 мая 2022");
    await page.locator("#date-error").waitFor({ state: "detached" }); // One is corrected, and who types is not disturbed.
    await page.locator("#date:focus").waitFor();
    await page.getByText("Бала кезекте № 1 болады.").waitFor(); // It moves what is below it.
    await page.click("#seen");
    await page.getByText("Өтініш күні: 2022 ж. 5 мамыр").waitFor();
    await write(page);
    await page.locator(".slip").waitFor();
  });
  assert.equal(sent[0].readBigInt64LE(sent[0].length - 8), BigInt(Date.parse("2022-05-05T00:00:00+05:00")));
});

test("an identity number that looks like an adult's needs a confirmation", async () => {
  await work("/kk/staff/desk", office(clerk, search()), async (page) => {
    await find(page, "229999100016");
    await page.getByText("Көктал: бұл бала кезекте тұрған жоқ").waitFor();
    await page.getByRole("button", { name: "Жаңа өтініш" }).click();
    await page.check("#seen");
    await page.click("form.card .filled");
    await page.locator("#child-error").waitFor();
    await page.check("#child");
    await page.locator(".summary").waitFor({ state: "detached" });
  });
});

test("an identity number that lacks a digit is not taken for an application's", async () => {
  await work("/kk/staff/desk", office(clerk, search()), async (page) => {
    await find(page, "22999950001");
    await page.locator("#find-error", { hasText: "ЖСН-де 12 цифр бар" }).waitFor();
    await find(page, "№ 5");
    await page.locator("#find-error", { hasText: "Мұндай өтініш жоқ" }).waitFor();
    await find(page, `ЖСН: ${IIN}`); // As it is copied from a message.
    assert.equal(await page.inputValue("#find"), `ЖСН: ${IIN}`);
    await page.getByRole("button", { name: "Жаңа өтініш" }).waitFor();
  });
});

test("a child of another town is shown with its town, and nothing can be done to it", async () => {
  const answers = office(clerk, search({ ...found, territory: 2, family: undefined }));
  const [here] = answers.territories.territories;
  answers.territories.territories.push({ ...here, territory: 2, name: "Екібастұз", contacts: { phone: "8 (7187) 0-00-02" } });
  await work("/kk/staff/desk", answers, async (page) => {
    await find(page);
    await page.getByText("Көктал: бұл бала кезекте тұрған жоқ").waitFor();
    await page.locator(".notice", { hasText: /Екібастұз[^]*8 \(7187\) 0-00-02/ }).waitFor();
    assert.equal(await page.getByRole("button", { name: "Санатын өзгерту" }).count(), 0);
    await page.getByRole("button", { name: "Жаңа өтініш" }).waitFor();
  });
});

test("what was just done is in the history", async () => {
  const answers = office(clerk);
  const path = `applications/${NUMBER}`;
  const { changes } = answers.first;
  const tell = (cause) => ({ ...changes, days: [{ ...changes.days[0], moves: [{ ...changes.days[0].moves[0], cause, by: 0 }] }] });
  answers[`${path}/changes`] = tell("own_joined");
  answers[`${path}/correct`] = () => {
    answers[`${path}/changes`] = tell("own_corrected");
    answers["applications/search"] = { child: "00".repeat(16), applications: [{ ...found, birth_year: 2021, index: 211960 }] };
    return { application: NUMBER, state: "waiting", position: 40, index: 211960 };
  };
  await work("/kk/staff/desk", answers, async (page) => {
    await openAct(page, "correct");
    await page.getByText("Бала кезекке тұрды").waitFor();
    await press(page.locator("#year label:nth-child(3)"));
    await page.check("#born");
    await page.click("#seen");
    await write(page);
    await page.getByText("Туған жылы не тобы түзетілді").waitFor();
  });
});

test("a family without a phone gets paper that says all", async () => {
  const answers = office(clerk, { ...search(found), [`applications/${NUMBER}/secret`]: { application: NUMBER, state: "waiting", position: 42, index: 211960 } });
  await work("/kk/staff/desk", answers, async (page) => {
    await openAct(page, "secret");
    await page.click("#seen");
    await write(page);
    const slip = await page.locator(".slip", { has: page.locator(".qr") }).innerText();
    const { host } = new URL(page.url());
    for (const part of ["Өтініш нөмірі", String(NUMBER), "Көктал · 2022 жылы туған", "Кезектегі нөмірі: 42", host]) {
      assert.ok(slip.replace(/\s+/g, " ").includes(part), `${part}: ${slip}`);
    }
    await page.fill("#site", "kezek.example.kz");
    await page.keyboard.press("Enter");
    await page.locator(".slip", { hasText: "kezek.example.kz" }).waitFor();
    answers["applications/search"] = search(referred)["applications/search"];
    await find(page);
    const paper = await page.locator(".slip", { hasText: "Балабақшаға жолдама" }).innerText();
    for (const part of ["Айгөлек", "Бәйтерек көшесі, 3", "2026 ж. 1 желтоқсан", "туу туралы куәлігі", String(NUMBER)]) {
      assert.ok(paper.replace(/\s+/g, " ").includes(part), `${part}: ${paper}`);
    }
  });
});

test("twins name each other, three in a ring, once the clerk has read what follows", async () => {
  const sent = [];
  const answers = office(clerk, {});
  for (const [i, application] of [NUMBER, 97189, 97190].entries()) {
    answers[`applications/${application}`] = { ...found, application, birth_year: 2022 };
    answers[`applications/${application}/twin`] = ({ body }) => {
      const record = Buffer.from(JSON.parse(body).record, "base64");
      sent.push([record[0], Number(record.readBigUInt64LE(32)), Number(record.readBigUInt64LE(40))]);
      return { application, state: "waiting", position: 40 + i, index: 211960 + i };
    };
  }
  answers["applications/97191"] = { ...found, application: 97191, birth_year: 2021 };
  await work("/kk/staff/desk", answers, async (page) => {
    const refusals = { 97188: "Бұл — сол баланың өзі.", 97191: "Бұл бала мына кезекте тұрған жоқ: 2022", 5: "Мұндай өтініш жоқ" };
    await openTwins(page, "1");
    for (const [other, refusal] of Object.entries(refusals)) {
      await page.fill("#twin", other);
      await write(page);
      await page.locator("#twin-error", { hasText: refusal }).waitFor();
    }
    await page.fill("#twin", "97189");
    await page.fill("#third", "97190");
    await write(page);
    await page.getByText("Біреуінің кезегі келгенде").waitFor();
    assert.deepEqual(sent, []);
    await page.fill("#paper", "№ 1, № 2, № 3");
    await page.click("#seen");
    await write(page);
    await page.locator(".slip").waitFor();
  });
  assert.deepEqual(sent, [[3, NUMBER, 97189], [3, 97189, 97190], [3, 97190, NUMBER]]);
});

test("an administrator sees what a proven date does before it is written, and what came of it", async () => {
  const sent = [];
  const asked = [];
  const answers = chief();
  const busy = { status: 503, headers: { "Retry-After": "1" }, body: { type: "busy", title: "…", status: 503 } };
  answers["territories/1/joining"] = () => (asked.push(1) > 1 ? joining : busy); // It is asked again.
  answers[`applications/${NUMBER}/redate`] = ({ body }) => {
    const { record, seen } = JSON.parse(body);
    sent.push({ record: Buffer.from(record, "base64"), seen });
    answers["applications/search"] = { child: "00".repeat(16), applications: [{ ...found, position: 11 }] };
    return { application: NUMBER, state: "waiting", position: 11, index: 211960 };
  };
  await work("/kk/staff/desk", answers, async (page) => {
    await openAct(page, "redate");
    const refusals = { "31.02.": "Мұндай күн жоқ", "25.11.2026": "Бұл күн әлі келген жоқ.", "1.1.2021": "Бала кейін туған: 2022" };
    for (const [text, refusal] of Object.entries(refusals)) {
      await page.fill("#date", text);
      await write(page);
      await page.locator("#date-error", { hasText: refusal }).waitFor();
      await page.locator(".summary:focus").waitFor();
    }
    await page.fill("#date", "24.11.26"); // Today: two digits of a year do.
    await write(page);
    await page.locator("#hour-error", { hasText: "Бүгінгі күн әлі біткен жоқ." }).waitFor();
    await page.locator(".summary:focus").waitFor();
    for (const [text, refusal] of Object.entries({ "25:00": "Мұндай уақыт жоқ.", "23:00": "Бұл уақыт әлі болған жоқ." })) {
      await page.fill("#hour", text);
      await write(page);
      await page.locator("#hour-error", { hasText: refusal }).waitFor();
      await page.locator(".summary:focus").waitFor();
    }
    assert.deepEqual(asked, []);
    await page.fill("#hour", "");
    await page.fill("#date", "20.09.2024");
    for (const text of ["Өтініш күні: 2024 ж. 20 қыркүйек", "Кезектегі нөмірі: 42 → 12", "Артқа жылжитын басқа балалар: 33"]) {
      await page.locator("#then").getByText(text).waitFor();
    }
    await page.fill("#paper", "Анықтама № 77");
    await page.click("#seen");
    await page.locator("form.card .filled").dblclick();
    await page.getByText("Кезектегі нөмірі: 42 → 11").waitFor();
    await page.locator(".slip", { hasText: "Анықтама № 77 · Өтініш күні: 2024 ж. 20 қыркүйек" }).waitFor();
  });
  assert.equal(sent.length, 1);
  assert.equal(sent[0].record[2], 2); // Signed; the flag of an application's date is not there.
  assert.equal(sent[0].record.readBigInt64LE(40), BigInt(Date.parse("2024-09-21T00:00:00+05:00") - 1));
  assert.equal(sent[0].seen.applied_at, found.applied_at);
});

test("a waiting child is offered a kindergarten only while a place is open to it, and the card has one primary button", async () => {
  const answers = office(clerk, { max_age: 0 });
  const { desk, unavailable } = WORDS.kk;
  await work("/kk/staff/desk", answers, async (page) => {
    await find(page);
    await page.getByText(unavailable.administrator).waitFor();
    assert.deepEqual(await page.locator(".filled").allInnerTexts(), [desk.reclassify]);
    assert.equal(await page.getByRole("button", { name: desk.claim }).count(), 0);
    answers.bulletins = { ...answers.bulletins, lists: [{ ...answers.bulletins.lists[0], state: "open" }] };
    await find(page);
    await page.locator(".filled", { hasText: desk.claim }).waitFor();
  });
});

test("twins are shown, and a wrong one is parted from the two others", async () => {
  const sent = [];
  const children = [withTwins(NUMBER, 97189, 97190), withTwins(97189, 97190, NUMBER), withTwins(97190, NUMBER, 97189)];
  const answers = office(clerk, search(children[0]));
  for (const child of children) {
    answers[`applications/${child.application}`] = child;
    answers[`applications/${child.application}/twin`] = ({ body }) => {
      const { record, seen } = JSON.parse(body);
      const bytes = Buffer.from(record, "base64");
      sent.push([Number(bytes.readBigUInt64LE(32)), Number(bytes.readBigUInt64LE(40)), seen.twins]);
      return { application: child.application, state: "waiting", position: 40, index: 211960 };
    };
  }
  await work("/kk/staff/desk", answers, async (page) => {
    await find(page);
    await page.locator(".twin").first().waitFor();
    assert.deepEqual(await page.locator(".twin").allInnerTexts(), ["97189", "97190"]);
    await page.getByRole("button", { name: "97190" }).click();
    await page.locator(".found", { hasText: "97190" }).waitFor();
    await openAct(page, "part");
    await page.getByText("Қалған екеуі бірге қалады.").waitFor();
    await page.fill("#paper", "№ 1");
    await page.click("#seen");
    await write(page);
    await page.locator(".slip").waitFor();
  });
  assert.deepEqual(sent, [[97190, 97189, [NUMBER, 97189]], [NUMBER, 0, [97189, 97190]]]);
});

test("where nobody answers, a clerk is told that nobody knows, and asks again with the same bytes", async () => {
  const sent = [];
  let isThere = false;
  const answers = office(clerk);
  answers[`applications/${NUMBER}/secret`] = ({ body }) => {
    sent.push(body);
    if (isThere) return { application: NUMBER, state: "waiting", position: 42, index: 211960 };
    return { status: 504, headers: { "Retry-After": "0.01" }, body: { type: "unknown", title: "…", status: 504 } };
  };
  await work("/kk/staff/desk", answers, async (page) => {
    await openAct(page, "secret");
    await page.click("#seen");
    await page.locator("form.card .filled").dblclick();
    await page.getByText("тіркелген-тіркелмегені белгісіз").waitFor();
    assert.ok(await page.getByRole("button", { name: "Болдырмау" }).isDisabled());
    await page.getByRole("button", { name: "Қайталап көру" }).click();
    isThere = true;
    await page.locator(".slip").waitFor();
  });
  assert.deepEqual([sent.length > 1, new Set(sent).size], [true, 1]);
});
