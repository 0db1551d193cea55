// SPDX-License-Identifier: Apache-2.0
/* Where a family wants to be told. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { FAMILY, findBarriers, reload, visit } from "./browser.js";
import { launchBrowser } from "./chromium.js";
import { CODE, NUMBER, town } from "./town.js";

const PATH = `applications/${NUMBER}/addresses`;
const PUSH_KEY = Buffer.from([4, ...Array(64).fill(7)]).toString("base64");
const MAIL = { number: 1, way: "mail", address: "ana@example.kz", language: "kk", confirmed: true, news: null, outcome: null, told_at: null };
const TOLD = { ...MAIL, news: "turn", outcome: "told", told_at: "2026-11-24T07:01:04+05:00" };
const all = (...addresses) => ({ ways: ["mail", "program", "push"], push_key: PUSH_KEY, addresses });

/** A town whose family has ADDRESSES; what is written is in `written`. */
function tellingTown(addresses, answers) {
  const written = [];
  const take = (answer) => ({ body, headers }) => {
    written.push({ ...JSON.parse(body), by: headers.authorization });
    return answer;
  };
  const answer = town({
    [PATH]: (request) => (request.body ? take(answers.add)(request) : all(...addresses)),
    [`${PATH}/erase`]: take(all()),
    [`${PATH}/confirm`]: take(answers?.confirm ?? { confirmed: true }),
  });
  return { written, answer };
}

test("a family gives an address, sees what came of it, and takes it back", async () => {
  const wrong = { status: 400, body: { type: "invalid", title: "?", status: 400 } };
  const answers = { add: wrong };
  const { written, answer } = tellingTown([], answers);
  await visit(`/kk/n/${NUMBER}`, answer, async (page) => {
    await page.getByRole("button", { name: "Электрондық поштаға хабарлау" }).click();
    assert.equal(await page.getAttribute("#address", "inputmode"), "email"); // A phone's keyboard has an @ then.
    await page.fill("#address", " ana@example ");
    await page.keyboard.press("Enter");
    await page.locator(".error").getByText("Мекенжайда қате бар").waitFor();
    answers.add = all({ ...MAIL, confirmed: false });
    await page.fill("#address", "ana@example.kz");
    await page.keyboard.press("Enter");
    await page.getByText("Оған сілтеме жібердік").waitFor();
    await page.getByRole("button", { name: "Өшіру" }).click();
    await page.getByText("Күн сайын қараудың қажеті жоқ").waitFor();
  }, { remembers: FAMILY });
  const by = `Receipt ${CODE}`;
  assert.deepEqual(written, [
    { way: "mail", language: "kk", address: "ana@example", by },
    { way: "mail", language: "kk", address: "ana@example.kz", by },
    { number: 1, by },
  ]);
});

test("the page says when the family was told, and how an iPhone gets messages", async () => {
  await visit(`/en/n/${NUMBER}`, tellingTown([TOLD]).answer, async (page) => {
    await page.getByText("Told: today,\u00a007:01").waitFor();
    await page.getByRole("button", { name: "Tell me by e-mail" }).click();
    assert.deepEqual(await findBarriers(page), []);
    await page.addInitScript(() => delete window.PushManager);
    await reload(page);
    await page.getByText("Add to Home Screen").waitFor();
    assert.equal(await page.getByRole("button", { name: "Tell me on this phone" }).count(), 0);
  }, { remembers: FAMILY, userAgent: "Mozilla/5.0 (iPhone; CPU iPhone OS 17_0 like Mac OS X)" });
});

test("who opens the link of a first message confirms it without the family's code, and the token is gone from the address", async () => {
  const { written, answer } = tellingTown([]);
  await visit(`/ru/n/${NUMBER}#confirm=${"ab".repeat(16)}`, answer, async (page) => {
    const said = page.getByText("Теперь новости будут приходить на этот адрес");
    await said.waitFor();
    const { y, height } = await said.boundingBox();
    assert.ok(y >= 0 && y + height <= 640, `a phone shows it at once, not at ${y}`);
    assert.equal(new URL(page.url()).hash, "");
    assert.equal(await page.locator(".telling").count(), 0);

    const confirmed = page.waitForResponse(`**/${PATH}/confirm`); // The same in a tab that has the page open.
    await page.evaluate(() => (location.hash = `confirm=${"cd".repeat(16)}`));
    await confirmed;
    await said.waitFor();
  });
  assert.deepEqual(written, ["ab", "cd"].map((byte) => ({ token: byte.repeat(16), by: undefined })));
});

test("the question whether an address is the family's is no news that it was told", async () => {
  const { answer } = tellingTown([{ ...TOLD, news: "confirm" }]);
  await visit(`/en/n/${NUMBER}`, answer, async (page) => {
    assert.equal(await page.locator(".telling li .quiet").textContent(), "Switched on");
  }, { remembers: FAMILY });
});

test("a phone subscribes with the server's key, and its worker shows that there is news", async (t) => {
  const browser = await launchBrowser("CHROMIUM_FULL"); // The headless shell shows no notifications.
  t.after(() => browser.close());
  const answers = { add: all({ ...MAIL, way: "push", address: "https://push.example/1" }) };
  const { written, answer } = tellingTown([], answers);
  await visit(`/kk/n/${NUMBER}`, answer, async (page, context) => {
    await context.grantPermissions(["notifications"]);
    // Chromium without a window has no push service of its own.
    await page.evaluate(() => {
      let made = null;
      PushManager.prototype.getSubscription = async () => made;
      PushManager.prototype.subscribe = async ({ applicationServerKey: key }) =>
        (made = { endpoint: "https://push.example/1", options: { applicationServerKey: key.buffer }, getKey: (name) => (name === "auth" ? new Uint8Array(16) : key).buffer });
    });
    await page.getByRole("button", { name: "Осы телефонға хабарлау" }).click();
    await page.getByText("Осы телефон", { exact: true }).waitFor();

    const session = await context.newCDPSession(page);
    const registered = new Promise((resolve) => {
      session.on("ServiceWorker.workerRegistrationUpdated", ({ registrations: [one] }) => one && resolve(one));
    });
    await session.send("ServiceWorker.enable");
    const { registrationId, scopeURL } = await registered;
    const data = JSON.stringify({ text: "Балабақша кезегінде жаңалық бар.", link: `/kk/n/${NUMBER}` });
    let shown;
    while (!shown) { // A message for a worker that is not active yet is lost.
      await session.send("ServiceWorker.deliverPushMessage", { origin: scopeURL.replace(/\/$/, ""), registrationId, data });
      shown = await page.evaluate(async () => {
        const [one] = await (await navigator.serviceWorker.ready).getNotifications();
        return one && { body: one.body, data: one.data };
      });
    }
    assert.deepEqual(shown, { body: "Балабақша кезегінде жаңалық бар.", data: `/kk/n/${NUMBER}` });
  }, { remembers: FAMILY, browser, serviceWorkers: "allow" });
  const auth = Buffer.alloc(16).toString("base64");
  assert.deepEqual(written.map(({ by, ...body }) => body), [
    { way: "push", language: "kk", address: "https://push.example/1", keys: { p256dh: PUSH_KEY, auth } },
  ]);
});
