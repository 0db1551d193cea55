// SPDX-License-Identifier: Apache-2.0
/* What a family is told when something does not go as it should. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { FAMILY, follow, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import "./codes.js";
import "./pending.js";
import "./wishes.js";
import { accepted, called, claimed, CODE, created, family, NUMBER, openPlaces, town, waiting } from "./town.js";

/** All that the browser keeps for the portal. */
const remembered = () => JSON.stringify({ ...sessionStorage, ...localStorage });

test("a child that is in the queue already is told on top, with the way to help", async () => {
  const problem = { type: "duplicate", title: "Бұл бала кезекте тұр.", status: 409 };
  await visit("/kk/apply", town({ applications: { status: 409, body: problem } }), async (page) => {
    await page.fill("#iin", "229999500015");
    await page.click("form .filled");
    await page.locator("#kind").waitFor();
    await page.click("form .filled");
    await page.check("#consent");
    await page.click(".sending button");
    await page.locator(".summary:focus").getByText(problem.title).waitFor();
    assert.equal(await page.getAttribute(".summary a", "href"), "/kk/help");
  });
});

test("the back button leads through the questions, and a number is forgotten once it is sent", async () => {
  const answers = town({ applications: created() });
  await visit("/kk/", answers, async (page) => {
    await follow(page.locator(".band .filled"));
    await page.fill("#iin", "229999500015");
    await page.click("form .filled");
    await page.locator("#kind").waitFor();
    await page.click("form .filled");
    await page.locator(".answers").waitFor();
    await page.goBack();
    await page.locator("#kind").waitFor();
    await page.goBack();
    assert.equal(await page.inputValue("#iin"), "229999500015");
    await page.goForward();
    await page.goForward();
    await page.reload();
    await page.check("#consent");
    await page.click(".sending button");
    await page.waitForURL("**/receipt/*");
    assert.doesNotMatch(await page.evaluate(remembered), /229999500015/);
    await page.goBack();
    await page.waitForURL("**/kk/");
  });
});

test("a form that nobody goes on with is emptied after ten minutes", async () => {
  await visit("/kk/apply", town(), async (page) => {
    await page.clock.install();
    await page.fill("#iin", "229999500015");
    await page.click("form .filled");
    await page.clock.fastForward("09:00");
    await page.show("/kk/help");
    await page.goBack();
    await page.locator("#kind").waitFor();
    await settle(page); // An effect sets the timer.
    await page.clock.fastForward("10:00");
    assert.equal(await page.inputValue("#iin"), "");
    assert.doesNotMatch(await page.evaluate(remembered), /229999500015/);

    await page.fill("#iin", "229999500015");
    await page.getByText("Туған жылы").waitFor(); // Still this question, and not yet the next.
    await page.show("/kk/help");
    await page.clock.fastForward("10:00");
    await page.goBack();
    assert.equal(await page.inputValue("#iin"), "");
  });
});

test("an error goes as soon as it is corrected", async () => {
  await visit("/kk/apply", town(), async (page) => {
    await page.fill("#iin", "22999950001");
    await page.click("form .filled");
    await page.locator(".summary").waitFor();
    await page.fill("#iin", "229999500015");
    await page.locator("#year").waitFor();
    assert.equal(await page.locator(".error, .summary").count(), 0);
  });
});

/** Runs in the page: presses the form's button, and returns the element that has the focus as soon as the page has changed. */
function findFocusAfterPress() {
  return new Promise((resolve) => {
    const look = () => resolve(document.activeElement.className || document.activeElement.localName);
    new MutationObserver(look).observe(document.body, { childList: true, subtree: true });
    document.querySelector("form .filled").click();
  });
}

test("the focus moves together with the page, so that it interrupts nothing that is typed or pressed next", async () => {
  await visit("/kk/apply", town(), async (page) => {
    assert.equal(await page.evaluate(findFocusAfterPress), "summary");
    await page.fill("#iin", "229999500015");
    assert.equal(await page.evaluate(findFocusAfterPress), "h1");
  });
});

test("a year of birth that no kindergarten takes is asked about", async () => {
  await visit("/kk/apply", town(), async (page) => {
    await page.fill("#iin", "300715500121");
    await page.getByText("туған балаларға ғана қабылданады").waitFor();
    await page.click("form .filled");
    await page.locator(".summary").getByText("Туған жылын таңдаңыз").waitFor();
  });
});

test("a parent's own number and a year that is not the number's are asked about", async () => {
  await visit("/kk/apply", town(), async (page) => {
    await page.fill("#iin", "859999400018");
    await page.locator(".error").getByText("Баланікін жазыңыз").waitFor();
    await page.click("form .filled");
    await page.locator(".summary").getByText("Баланікін жазыңыз").waitFor();

    await page.fill("#iin", "ЖСН: 229999 500015."); // As it is copied from a message.
    await page.getByLabel("2024").check();
    await page.click("form .filled");
    await page.locator(".summary").getByText("Туған жылын тексеріңіз").waitFor();
    await page.getByLabel("Туу туралы куәлікте жазылған жыл: 2024").check();
    await page.click("form .filled");
    await page.locator("#kind").waitFor();
  });
});

test("an application's number is taken as people write it, and an identity number never goes into an address", async () => {
  await visit("/kk/", town(), async (page) => {
    await page.fill("#find", "229999 500015");
    await page.keyboard.press("Enter");
    await page.locator(".error").getByText("Бұл — ЖСН").waitFor();
    assert.ok(page.requests.every((request) => !request.url().includes("229999")));
    assert.equal(await page.getByRole("link", { name: "Нөмірді ұмыттыңыз ба?" }).getAttribute("href"), "/kk/receipt");
    await page.fill("#find", `№${NUMBER}.`);
    await page.keyboard.press("Enter");
    await page.waitForURL(`**/kk/n/${NUMBER}`);
  });
});

test("a change of language keeps the question, and the back button leads through all of them", async () => {
  const answers = town({ applications: created() });
  await visit("/kk/", answers, async (page) => {
    await follow(page.locator(".band .filled"));
    await page.fill("#iin", "229999500015");
    await page.click("form .filled");
    await page.locator("#kind").waitFor();
    await page.getByRole("link", { name: "РУС" }).click();
    await page.getByText("Какая нужна группа?").waitFor();
    await page.goBack();
    await page.getByText("Какой ИИН у ребёнка?").waitFor();
    assert.equal(await page.inputValue("#iin"), "229999500015");
    await page.click("form .filled");
    await page.locator("#kind").waitFor();
    await page.click("form .filled");
    await page.check("#consent");
    await page.click(".sending button");
    await page.waitForURL("**/ru/receipt/*");
    await page.getByRole("link", { name: "ҚАЗ" }).click();
    await page.waitForURL("**/kk/receipt/*");
    await page.goBack();
    await page.waitForURL("**/kk/");
  });
});

test("children of one phone are told apart by their numbers, or by names that stay there", async () => {
  const [child] = FAMILY["kezek.children"];
  const remembers = { "kezek.children": [child, { ...child, application: NUMBER + 1 }] };
  const act = async (page) => {
    await page.getByText(`Өтініш нөмірі: ${NUMBER + 1}`).waitFor();
    await page.show(`/kk/receipt/${NUMBER}`);
    await page.getByLabel("Баланың аты").fill("Айша");
    await page.show("/kk/");
    await page.locator(".child").getByText("Айша").waitFor();
    assert.ok(page.requests.every((request) => !request.postData()));
  };
  await visit("/kk/", town({ [`applications/${NUMBER + 1}`]: { ...waiting, application: NUMBER + 1 } }), act, { remembers });
});

/** A town with 1 place for this family's call, 9 for others', and 1 that is open to all. */
function callFamily() {
  const answers = town({ [`applications/${NUMBER}`]: { ...called, family: { ...family, ...openPlaces(1) } } });
  const [own] = answers.bulletins.lists;
  const list = (fields, free) => ({ ...own, ...fields, free, places: [{ kindergarten: 1, free }] });
  const lists = [list({ state: "open", bulletin: null }, 1), list({ bulletin: 211300 }, 9), list({}, 1)];
  return { ...answers, bulletins: { ...answers.bulletins, lists } };
}

test("a called family is offered the places that it may take, and no others", async () => {
  const act = async (page) => {
    const sections = page.locator("section:has(.places)");
    await sections.getByRole("button", { name: "Таңдау" }).first().waitFor();
    assert.match((await sections.locator("h2").allInnerTexts()).join(), /^Сізге\s1 орын бар,Баршаға ашық\s1 орын бар,9\sорын әлі баршаға ашылған жоқ$/);
    assert.match(await sections.last().innerText(), /ашылады:\s27\sқараша,\s07:00/);
    const offered = await sections.evaluateAll((all) => all.map((section) => section.querySelectorAll("button").length));
    assert.deepEqual(offered, [1, 1, 0]);
    await page.show(`/kk/n/${NUMBER}`);
    await page.getByText("2 бос орын бар.").waitFor();
    await page.getByRole("link", { name: "Басқа балабақшалар" }).waitFor();
  };
  const remembers = { ...FAMILY, "kezek.stars.1.2022.ordinary": [1] };
  await visit("/kk/places/1", callFamily(), act, { remembers });
});

test("whatever a called family presses, the question about it comes into view", async () => {
  const act = async (page) => {
    for (const name of ["Айгөлек", "Күншуақ"]) {
      await page.getByRole("button", { name: `Таңдау ${name}` }).click();
      await page.locator(".notice h2:focus").getByText(name).waitFor();
    }
  };
  await visit("/kk/places/1", town({ [`applications/${NUMBER}`]: { ...called, family } }), act, { remembers: FAMILY });
});

test("each twin chooses for itself, whatever else is on the phone", async () => {
  const [ended, first, second] = [NUMBER - 1, NUMBER, NUMBER + 1];
  const answers = callFamily();
  const claims = [];
  const kept = [ended, first, second].map((application) => {
    const seen = { ...called, family, application, ...(application === ended && { state: "withdrawn", sentence: "withdrawn" }) };
    answers[`applications/${application}`] = seen;
    answers[`applications/${application}/claim`] = () => claims.push(application) && { ...claimed, application };
    return { application, code: CODE, seen, name: application === second ? "Айша" : undefined };
  });
  const act = async (page) => {
    const choose = async (name, application) => {
      await page.getByRole("button", { name: "Таңдау" }).first().click();
      await page.locator(".notice").getByText(name).waitFor();
      await page.locator(".notice").getByRole("button", { name: "Таңдау" }).click();
      await page.waitForURL(`**/kk/n/${application}`);
      await settle(page);
    };
    await follow(page.getByRole("link", { name: "Бос орындар" }));
    await page.locator(".places").first().waitFor();
    assert.deepEqual(await page.locator("#child label").allInnerTexts(), [`Өтініш нөмірі: ${first}`, "Айша"]);
    await choose(String(first), first);

    await follow(page.getByRole("link", { name: "Бос орындар" }));
    await page.getByRole("button", { name: "Таңдау" }).first().click();
    await page.getByLabel("Айша").check();
    assert.equal(await page.locator(".notice").count(), 0); // That question was about the other one.
    await page.evaluate(() => (location.hash = "2022-ordinary-5")); // Its code is not on this phone.
    await page.locator("#child :checked").waitFor({ state: "detached" });
    assert.equal(await page.getByRole("button", { name: "Таңдау" }).count(), 0);
    await page.getByLabel("Айша").check();
    await choose("Айша", second);
    assert.deepEqual(claims, [first, second]);
  };
  await visit(`/kk/n/${first}`, answers, act, { remembers: { "kezek.children": kept } });
});

test("what another tab chose is shown to who chooses once more", async () => {
  const answers = callFamily();
  const place = { kindergarten: 3, referral: 5, last_day: "2026-12-02" };
  const referred = { ...called, state: "referred", sentence: "referred", position: 0, index: called.index + 1, family: { ...family, ...place } };
  let own = { ...called, family };
  answers[`applications/${NUMBER}`] = () => own;
  answers[`applications/${NUMBER}/claim`] = () => {
    own = referred;
    return { status: 409, body: { type: "wrong_state", title: "?", status: 409 } };
  };
  const act = async (page) => {
    await page.getByRole("button", { name: "Таңдау", exact: true }).click();
    await page.locator(".where").getByText("Бәйтерек көшесі, 3").waitFor();
    await page.getByText(`Өтініш нөмірі: ${NUMBER}`).waitFor();

    own = { ...called, family };
    await page.show("/kk/places/1");
    await page.getByRole("button", { name: "Таңдау" }).first().click();
    await page.locator(".notice").getByRole("button", { name: "Таңдау" }).click();
    await page.waitForURL(`**/kk/n/${NUMBER}`);
    await page.locator(".where").waitFor();
  };
  await visit(`/kk/n/${NUMBER}`, answers, act, { remembers: { ...FAMILY, "kezek.stars.1.2022.ordinary": [1] } });
});

test("a called family without stars is led to the list, where nothing is said of stars", async () => {
  const act = async (page) => {
    await page.getByText("Бос орны бар балабақшаны таңдаңыз.").waitFor();
    await follow(page.getByRole("link", { name: "Бос орындар" }));
    await page.getByRole("button", { name: "Таңдау" }).first().waitFor();
    assert.doesNotMatch(await page.innerText("body"), /ұлдызша|Менің нөмірім/); // Or it would be led to and fro.
  };
  await visit(`/kk/n/${NUMBER}`, callFamily(), act, { remembers: FAMILY });
});

test("a family that leaves is asked once more", async () => {
  const left = [];
  const answers = town({ [`applications/${NUMBER}/withdraw`]: ({ headers }) => left.push(headers.authorization) && accepted({ ...waiting, state: "withdrawn", position: 0 }) });
  answers[`applications/${NUMBER}`] = { ...waiting, family };
  const act = async (page) => {
    await openView(page, "leave");
    await page.getByRole("link", { name: "Болдырмау" }).click();
    await settle(page);
    assert.deepEqual(left, []);
    await openView(page, "leave");
    await page.getByRole("button", { name: "Кезектен шығу" }).click();
    await page.locator(".menu").waitFor();
    await settle(page);
    assert.deepEqual(left, [`Receipt ${CODE}`]);
  };
  await visit(`/kk/n/${NUMBER}`, answers, act, { remembers: FAMILY });
});

/** Runs in the page, and waits until the worker is active, which it is once it has cached the page and its assets. */
async function waitUntilCached() {
  const { active } = await navigator.serviceWorker.ready;
  while (active.state !== "activated") await new Promise((resolve) => active.addEventListener("statechange", resolve));
}

test("without a network a phone shows the last number, and from when it is", async () => {
  const act = async (page, context) => {
    await page.evaluate(waitUntilCached);
    await context.setOffline(true);
    await page.reload();
    await page.getByText("Байланыс жоқ. Соңғы мәлімет: 24 қараша, 07:02.").waitFor();
    assert.equal(await page.innerText(".number"), "42");
    await openView(page, "why");
    await page.locator(".moves").waitFor();

    for (const path of ["/kk/help", "/kk/how"]) {
      await page.goto(new URL(path, page.url()).href);
      await page.getByRole("heading", { name: "Байланыс жоқ." }).waitFor();
      assert.equal(await page.evaluate(() => document.styleSheets.length), 1);
    }
    await page.goto(new URL("/ru/how", page.url()).href);
    await page.getByRole("heading", { name: "Нет связи." }).waitFor();
    await context.setOffline(false);
    await page.getByRole("link", { name: "Попробовать ещё раз" }).click();
    await page.getByRole("heading", { name: "Как движется очередь" }).waitFor();
  };
  await visit(`/kk/n/${NUMBER}`, town({ [`applications/${NUMBER}`]: { ...waiting, family } }), act, { remembers: FAMILY, serviceWorkers: "allow" });
});

test("a phone shows its stored page when the gateway refuses the page", async () => {
  const answers = town();
  await visit(`/kk/n/${NUMBER}`, answers, async (page) => {
    await page.evaluate(waitUntilCached);
    for (const [page_status, position] of [[503, 41], [429, 40]]) {
      Object.assign(answers, { page_status, [`applications/${NUMBER}`]: { ...waiting, position } });
      assert.equal((await page.reload()).status(), 200);
      await page.locator(".band .number", { hasText: String(position) }).waitFor();
    }
  }, { remembers: FAMILY, serviceWorkers: "allow" });
});

test("a real portal loads nothing of the demonstration", async () => {
  for (const path of ["/ru/apply", "/ru/staff"]) {
    await visit(path, town(), async (page) => {
      await settle(page);
      assert.deepEqual(page.requests.map((request) => request.url()).filter((url) => /demo|tour/.test(url)), []);
      assert.equal(await page.locator(".demo, .band .notice").count(), 0);
    });
  }
});

test("a demonstration says so, and lets the evening come", async () => {
  const answers = town({ max_age: 0 });
  answers.config.demo = true;
  answers["demo/clock"] = ({ body }) => {
    assert.deepEqual(JSON.parse(body), { to: "evening", territory: 1 });
    const [place] = answers.territories.territories;
    const later = { ...place, now: "2026-11-24T18:00:01+05:00", next_evening: "2026-11-25T18:00:00+05:00" };
    answers.territories = { ...answers.territories, territories: [later] };
    return { status: 202, body: { wanted: "2026-11-24T17:59:50+05:00" } };
  };
  await visit("/kk/", answers, async (page) => {
    await page.getByText("балалар ойдан шығарылған").waitFor();
    await page.getByRole("button", { name: "Кеш түссін" }).click();
    await page.getByRole("button", { name: "Таң атсын" }).waitFor();
    assert.equal(await page.locator(".demo p").count(), 0, "The guide needs tour.json.");
  });
});

test("the clock's button skips no morning if its page is older than the evening", async () => {
  const answers = town({ max_age: 0 });
  answers.config.demo = true;
  await visit("/kk/", answers, async (page) => {
    await page.locator(".demo button").waitFor();
    await settle(page);
    answers.territories.territories = answers.territories.territories.map((it) => ({ ...it, next_evening: "2026-11-25T18:00:00+05:00" }));
    const [request] = await Promise.all([page.waitForRequest("**/demo/clock"), page.click(".demo button")]);
    assert.equal(request.postDataJSON().to, "morning");
  });
});

test("an open page says that the queue is being checked, and goes on from the end that the ledger has then", async () => {
  const problem = { type: "checking", title: "Кезек тексеріліп жатыр.", status: 503 };
  const seen = [];
  let given = { status: 200, body: { ...waiting, family, position: 41, index: 56 }, headers: { "Kezek-Index": "56" } };
  let listen;
  const listening = new Promise((resolve) => (listen = resolve));
  const answer = ({ headers }) => {
    seen.push(headers["kezek-index"]);
    return given;
  };
  await visit(`/kk/n/${NUMBER}`, { ...town(), [`applications/${NUMBER}`]: answer, listen }, async (page) => {
    const listener = await listening;
    await page.locator(".number", { hasText: "41" }).waitFor(); // The first answer is there, and its index.
    const ask = () => listener.write("event: again\ndata: {}\n\n");
    given = { status: 503, body: problem };
    ask();
    await page.locator(".old").getByText(problem.title).waitFor();
    const later = { as_of: "2026-11-24T23:00:00+05:00", index: 13 };
    given = { status: 200, body: { ...waiting, family, ...later }, headers: { "Kezek-Index": "13" } };
    ask();
    await page.locator(".old").waitFor({ state: "detached" });
    const last = page.waitForResponse(`**/applications/${NUMBER}`);
    ask();
    await last;
    assert.deepEqual(seen.slice(-3), ["56", "56", "13"]);
  }, { remembers: { "kezek.children": [{ application: NUMBER, code: CODE }] } });
});
