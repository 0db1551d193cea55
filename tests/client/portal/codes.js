// SPDX-License-Identifier: Apache-2.0
/* A family's code is never lost, whatever tabs, networks and browsers do. */
import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK, FAMILY, findBarriers, follow, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { called, claimed, CODE, created, NUMBER, town, waiting } from "./town.js";

const [FIRST, SECOND] = ["229999500015", "229999500602"];
const UNSENT = "Жауап әлі жоқ";

/** What the ledger has of a code. */
const hashOf = (code) =>
  createHash("sha256").update(BigInt(code.slice(0, -1)).toString(16).padStart(32, "0"), "hex").digest("hex");

const childrenOf = (page) => page.evaluate(() => JSON.parse(localStorage.getItem("kezek.children") ?? "[]"));
const isKept = (count) => JSON.parse(localStorage.getItem("kezek.children") ?? "[]").length === count;

/** A town that enters children, each once for a key. `entered` has their numbers and the hashes of their codes. */
function enteringTown() {
  const entered = new Map();
  const answers = town({
    applications({ headers, body }) {
      const key = headers["idempotency-key"];
      const { secret_hash: hash } = JSON.parse(body);
      if (!entered.has(key)) entered.set(key, { application: NUMBER + 1 + entered.size, hash });
      const { application } = entered.get(key);
      answers[`applications/${application}`] = { ...waiting, application };
      return created(application);
    },
    "applications/find"({ body }) {
      const found = [...entered.values()].find(({ hash }) => hash === JSON.parse(body).secret_hash);
      return found ? { application: found.application } : { status: 404, body: { type: "unknown_application", title: "?", status: 404 } };
    },
  });
  return { answers, entered };
}

/** Answers all questions, up to "Send". */
async function fillIn(page, iin) {
  await settle(page);
  await page.fill("#iin", iin);
  await page.click("form .filled");
  await page.locator("#kind").waitFor();
  await page.click("form .filled");
  await page.check("#consent");
}

/** Each child that was entered is on the phone, with the code whose hash was sent. */
async function checkCodes(page, entered, count) {
  await page.waitForFunction(isKept, count);
  const kept = (await childrenOf(page)).map(({ application, code }) => ({ application, hash: hashOf(code) }));
  assert.deepEqual(kept.sort((a, b) => a.application - b.application), [...entered.values()]);
  assert.equal(entered.size, count);
}

test("the form is empty again once another page has completed its application", async () => {
  const { answers, entered } = enteringTown();
  const enter = answers.applications;
  answers.applications = (request) => enter(request) && { status: 504, body: { type: "unknown", title: "?", status: 504 } };
  await visit("/kk/apply", answers, async (page) => {
    await fillIn(page, FIRST);
    await page.click(".sending button");
    await page.getByText(UNSENT).waitFor();
    await page.show("/kk/");
    answers.applications = enter;
    await page.waitForURL("**/receipt/**");
    await checkCodes(page, entered, 1);
    await page.show("/kk/apply");
    assert.equal(await page.inputValue("#iin"), "");
  });
});

test("two tabs that send the same application show the same receipt", async () => {
  const { answers, entered } = enteringTown();
  const enter = answers.applications;
  const waiting = [];
  answers.applications = async (request) => {
    await new Promise((go) => waiting.push(go) >= 2 && waiting.forEach((each) => each()));
    return enter(request);
  };
  await visit("/kk/apply", answers, async (page, context) => {
    await fillIn(page, FIRST);
    await Promise.all([page.waitForRequest("**/api/v1/applications"), page.click(".sending button")]);
    const second = await context.newPage();
    await second.goto(page.url());
    for (const tab of [page, second]) {
      await tab.waitForURL(`**/receipt/${NUMBER + 1}?*`);
      await tab.locator(".digits").waitFor();
    }
    await checkCodes(page, entered, 1);
  });
});

test("twins who are sent from two tabs at once have a code each", async () => {
  const { answers, entered } = enteringTown();
  await visit("/kk/apply", answers, async (page, context) => {
    const second = await context.newPage();
    await second.goto(page.url());
    await fillIn(page, FIRST);
    await fillIn(second, SECOND);
    await context.setOffline(true);
    for (const tab of [page, second]) {
      await tab.click(".sending button");
      await tab.getByText(UNSENT).waitFor();
    }
    await context.setOffline(false);
    for (const tab of [page, second]) await tab.locator(".digits").waitFor();
    await checkCodes(page, entered, 2);
  });
});

test("an application whose page was closed is sent by the next one, and resumes at its receipt", async () => {
  const { answers, entered } = enteringTown();
  await visit("/kk/apply", answers, async (page, context) => {
    await fillIn(page, FIRST);
    answers.busy = answers.applications;
    answers.applications = { status: 503, body: { type: "busy", title: "?", status: 503 } };
    await page.click(".sending button");
    await page.getByText(UNSENT).waitFor();
    const home = await context.newPage();
    await home.goto(new URL("/kk/", page.url()).href);
    await page.close();
    await home.locator(".card").getByText(UNSENT).waitFor();
    answers.applications = answers.busy;
    await home.waitForURL(`**/receipt/${NUMBER + 1}?after=3`);
    await home.locator(".digits").waitFor();
    await checkCodes(home, entered, 1);
  });
});

test("a page that sends an interrupted application asks for its code to be saved, until the receipt was opened", async () => {
  const { answers } = enteringTown();
  await visit(BLANK, answers, async (page) => {
    const written = { path: "applications", body: {}, key: "1", drawn: CODE };
    await page.evaluate((text) => localStorage.setItem("kezek.sending.apply.1", text), JSON.stringify(written));
    await page.show("/en/help");
    await page.getByText("save its secret code").waitFor();
    await page.show(`/en/n/${NUMBER + 1}`);
    await follow(page.getByRole("link", { name: "Open the receipt" }));
    await page.locator(".digits").waitFor();
    assert.equal(await page.getByText("save its secret code").count(), 0);
  });
});

test("what waited and is refused is told by every page, until it was read", async () => {
  const refuse = (type, title) => ({ status: 409, body: { type, title, status: 409 } });
  const claim = `applications/${NUMBER}/claim`;
  const answers = town({ applications: refuse("duplicate", "Бұл бала кезекте тұр."), [claim]: refuse("no_place", "Орын жоқ.") });
  await visit(BLANK, answers, async (page) => {
    const sendLater = async (name, written, path) => {
      await page.evaluate(([kept, text]) => localStorage.setItem(kept, text), [`kezek.sending.${name}`, JSON.stringify({ body: {}, key: "1", ...written })]);
      await page.show(path);
    };
    const told = (text) => page.getByRole("alert").getByText(text).waitFor();
    await sendLater("apply.1", { path: "applications", drawn: CODE }, "/kk/help");
    await told("Бұл бала кезекте тұр.");
    await sendLater(`claim.${NUMBER}`, { path: claim, code: CODE, confirmedAt: Date.now() }, "/kk/");
    for (const text of ["Бұл бала кезекте тұр.", "Орын жоқ.", String(NUMBER)]) await told(text);
    assert.deepEqual(await findBarriers(page), []);
    for (let i = 0; i < 2; i++) await page.getByRole("button", { name: "Түсінікті" }).first().click();

    await sendLater("apply.2", { path: "applications", drawn: CODE }, "/kk/apply");
    await told("Бұл бала кезекте тұр.");
    assert.equal(await page.getByRole("alert").count(), 1);
  });
});

test("whoever gives up an application that had arrived gets its receipt", async () => {
  const { answers, entered } = enteringTown();
  const enter = answers.applications;
  answers.applications = (request) => void (enter(request), request.socket.destroy());
  await visit("/kk/apply", answers, async (page) => {
    await fillIn(page, FIRST);
    await page.click(".sending button");
    await page.getByRole("button", { name: "Жібермеу" }).click();
    await page.locator(".digits").waitFor();
    await checkCodes(page, entered, 1);
  });
});

test("an application that is given up without a network is not sent later, and its number is forgotten", async () => {
  const { answers, entered } = enteringTown();
  await visit("/kk/apply", answers, async (page, context) => {
    await fillIn(page, FIRST);
    await context.setOffline(true);
    await page.click(".sending button");
    await page.getByRole("button", { name: "Жібермеу" }).click();
    await page.locator(".answers").waitFor();
    assert.doesNotMatch(await page.evaluate(() => JSON.stringify(localStorage)), new RegExp(FIRST));
    const asked = page.waitForResponse("**/applications/find");
    await context.setOffline(false);
    assert.equal((await asked).status(), 404);
    assert.equal(entered.size, 0);
  });
});

test("where the browser keeps nothing, the code is seen before the application is sent", async () => {
  const { answers, entered } = enteringTown();
  await visit(BLANK, answers, async (page) => {
    await page.addInitScript(() =>
      Object.defineProperty(window, "localStorage", {
        get() {
          throw new DOMException("Access is denied for this document.", "SecurityError");
        },
      }),
    );
    await page.show("/kk/apply");
    await fillIn(page, FIRST);
    await page.click(".sending button");
    const code = (await page.locator(".digits").innerText()).replace(/\D/g, "");
    assert.equal(entered.size, 0);
    await page.getByRole("button", { name: "Жазып алдым" }).click();
    await page.waitForURL("**/receipt/*");
    await page.locator(".slip").waitFor();
    assert.equal((await page.locator(".digits").innerText()).replace(/\D/g, ""), code);
    assert.equal(new URL(page.url()).hash, "");
    assert.deepEqual([...entered.values()].map(({ hash }) => hash), [hashOf(code)]);
  });
});

test("a page over http, whose browser has no cryptography for it, sends all the same", async () => {
  const { answers, entered } = enteringTown();
  await visit(BLANK, answers, async (page) => {
    await page.addInitScript(() => Object.defineProperty(crypto, "subtle", { value: undefined }));
    await page.show("/kk/apply");
    await fillIn(page, FIRST);
    await page.click(".sending button");
    await page.locator(".digits").waitFor();
    await checkCodes(page, entered, 1);
  });
});

test("what the first release kept on a phone is there: children, stars, and what waits", async () => {
  const released = JSON.parse(readFileSync(new URL("released.json", import.meta.url)));
  const { answers, entered } = enteringTown();
  const claims = [];
  answers[`applications/${NUMBER}/claim`] = ({ headers, body }) => claims.push([headers.authorization, JSON.parse(body)]) && claimed;
  await visit(BLANK, answers, async (page) => {
    await page.evaluate((kept) => {
      for (const [name, value] of Object.entries(kept)) localStorage.setItem(name, JSON.stringify(value));
    }, released);
    await page.goto(new URL("/kk/", page.url()).href, { waitUntil: "commit" });
    await page.waitForURL(`**/receipt/${NUMBER + 1}?*`);
    const [old, entry] = await childrenOf(page);
    assert.deepEqual([old.application, old.code], [NUMBER, CODE]);
    assert.equal(entry.code, released["kezek.drawn"]);
    assert.deepEqual([...entered.keys()], [released["kezek.sending.apply"].key]);

    answers[`applications/${NUMBER}`] = called;
    await follow(page.getByRole("link", { name: "Тексеріп, растау" }));
    await page.locator(".wishes").getByText("Айгөлек").waitFor();
    assert.deepEqual(claims, []); // The claim was stored without `seen`.
    await Promise.all([page.waitForResponse("**/claim"), page.getByRole("button", { name: "Таңдау" }).click()]);
    assert.deepEqual(claims, [[`Receipt ${CODE}`, { kindergartens: [3, 1], seen: { index: called.index, state: "called" } }]]);
  });
});

test("a called family whose code was lost is asked for it, and the code alone is enough", async () => {
  const lost = { "kezek.children": [{ application: NUMBER, code: "", seen: waiting }], "kezek.stars.1.2022.ordinary": [1] };
  const { answers, entered } = enteringTown();
  answers[`applications/${NUMBER}`] = called;
  entered.set("", { application: NUMBER, hash: hashOf(CODE) });
  const act = async (page) => {
    assert.equal(await page.locator(".next").getByRole("link", { name: "Код жоқ па?" }).getAttribute("href"), "/kk/help");
    await follow(page.locator(".next").getByRole("link", { name: "Кодты енгізу" }));
    await page.fill("#code", CODE);
    const isWhole = ({ scrollWidth, clientWidth, scrollHeight, clientHeight }) => scrollWidth <= clientWidth && scrollHeight <= clientHeight;
    assert.ok(await page.locator("#code").evaluate(isWhole)); // Or a wrong digit would not be found.
    await page.fill("#code", `Код: ${CODE.replace(/\d{4}/g, "$& ")}.`);
    await page.press("#code", "Enter");
    await page.waitForURL(`**/kk/n/${NUMBER}`);
    await page.getByRole("button", { name: "Таңдау" }).waitFor();
  };
  await visit(`/kk/n/${NUMBER}`, answers, act, { remembers: lost });
});

test("a called family whose code was replaced by a new one is asked for that", async () => {
  const seen = ({ headers }) => (headers.authorization ? { status: 401, body: { type: "unauthorized", title: "?", status: 401 } } : called);
  const act = async (page) => {
    await page.locator(".next").getByRole("link", { name: "Кодты енгізу" }).click();
    await page.getByRole("heading", { name: "Құпия код жарамайды" }).waitFor();
    await page.locator("#code").waitFor();
  };
  const remembers = { "kezek.children": [{ application: NUMBER, code: CODE, seen: called }] };
  await visit(`/kk/n/${NUMBER}`, town({ [`applications/${NUMBER}`]: seen }), act, { remembers });
});

test("a receipt's link is taken by a tab that shows the page already", async () => {
  await visit(`/kk/n/${NUMBER}`, town(), async (page) => {
    await Promise.all([page.waitForEvent("load"), page.evaluate((code) => void (location.hash = `c=${code}`), CODE)]);
    await page.getByText("Кезектен шығу").waitFor();
    assert.equal(new URL(page.url()).hash, "");
    assert.deepEqual((await childrenOf(page)).map(({ code }) => code), [CODE]);
  });
});

test("a code that is not valid does not take the place of one that is", async () => {
  const other = "0".repeat(40);
  const seen = ({ headers }) =>
    headers.authorization?.includes(other) ? { status: 401, body: { type: "unauthorized", title: "?", status: 401 } } : waiting;
  const act = async (page) => {
    const refused = page.waitForResponse((response) => response.status() === 401);
    await page.show(`/kk/receipt/${NUMBER}#c=${other}`);
    await refused;
    assert.deepEqual((await childrenOf(page)).map(({ code }) => code), [CODE]);
  };
  await visit(BLANK, town({ [`applications/${NUMBER}`]: seen }), act, { remembers: FAMILY });
});
