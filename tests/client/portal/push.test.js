// SPDX-License-Identifier: Apache-2.0
/* A browser's push subscription: how the page makes and repairs it, and how the worker renews it and shows news. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, follow, reload, visit } from "./browser.js";
import { launchBrowser } from "./chromium.js";
import { digestOf, MAIL, notifier, PUSH_KEY, refusal, tokenOf } from "./notifier.js";
import { CODE, NUMBER, town } from "./town.js";

const PAGE = `/en/n/${NUMBER}#telling`;
const SIBLING = NUMBER + 1;
const KEYS = { p256dh: PUSH_KEY, auth: Buffer.alloc(16).toString("base64") };
const endpoint = (number) => `https://push.example/${number}`;
const listed = (number, more) => ({ ...MAIL, way: "push", address: "https://push.example", digest: digestOf(endpoint(number)), ...more });
const saved = (application, number) => ({ application, token: tokenOf(1), key: PUSH_KEY, endpoint: endpoint(number) });
const renewal = (number) => ({ action: "/renew", token: tokenOf(1), address: endpoint(number), keys: KEYS, by: undefined });

/** Runs in a page or in the worker, because Chromium without a window has no push service. The number of the present
 * subscription is in `service.present`, and 0 means none. A page keeps it over a reload. With `service.isSlow`, it
 * answers only after the person has pressed a button that asks for the permission. */
function fakePushService(key) {
  const service = (self.service = self.sessionStorage ?? {});
  const bytes = Uint8Array.from(atob(key), (character) => character.charCodeAt(0));
  let wake;
  const awake = service.isSlow && new Promise((resolve) => (wake = resolve));
  const findSubscription = () =>
    Number(service.present) > 0
      ? {
          endpoint: `https://push.example/${service.present}`,
          options: { applicationServerKey: bytes.buffer },
          getKey: (name) => (name === "auth" ? new Uint8Array(16) : bytes).buffer,
          unsubscribe: async () => (service.present = 0),
        }
      : null;
  const getSubscription = async () => {
    await awake;
    return findSubscription();
  };
  const subscribe = async ({ applicationServerKey }) => {
    if (String(applicationServerKey) !== String(bytes)) throw new Error("not the server's key");
    service.present = service.last = Number(service.last ?? 10) + 1;
    return getSubscription();
  };
  if (self.registration) return void Object.assign(PushManager.prototype, { getSubscription, subscribe });
  const ready = Promise.resolve({ pushManager: { getSubscription, subscribe } });
  Object.defineProperty(navigator, "serviceWorker", { value: { ready, getRegistration: () => ready, register: () => ready } });
  self.Notification = { permission: "granted", requestPermission: async () => wake?.() ?? "granted" };
}

/** Adds TOKENS to those that the browser has saved, and returns all. */
const useTokens = (page, ...tokens) =>
  page.evaluate(async (added) => {
    const opening = indexedDB.open("kezek-push", 1);
    opening.onupgradeneeded = () => opening.result.createObjectStore("tokens", { keyPath: "application" });
    await new Promise((resolve) => (opening.onsuccess = resolve));
    const store = opening.result.transaction("tokens", "readwrite").objectStore("tokens");
    for (const token of added) store.put(token);
    const request = store.getAll();
    await new Promise((resolve) => (store.transaction.oncomplete = resolve));
    opening.result.close();
    return request.result;
  }, tokens);

/** Repeats CHECK until it holds. The portal does this work in the background, and shows nothing when it is done. */
async function until(page, check) {
  while (!(await check())) await page.evaluate(() => new Promise((resolve) => requestAnimationFrame(resolve)));
}

/** Opens the family's page in a browser that has the subscription PRESENT and these TOKENS. */
function open({ addresses = [], present = 0, tokens = [], isSlow = false }, act) {
  const own = notifier({ addresses });
  const sibling = notifier({ addresses: [listed(1)] }, SIBLING);
  return visit(BLANK, town({ ...own.answers, ...sibling.answers }), async (page) => {
    await useTokens(page, ...tokens);
    await page.evaluate((number) => (sessionStorage.present = number), present);
    if (isSlow) await page.evaluate(() => (sessionStorage.isSlow = true));
    await page.addInitScript(fakePushService, PUSH_KEY);
    await page.show(PAGE);
    await act(page, own.state, sibling.state);
    assert.deepEqual(page.faults, []);
  }, { remembers: FAMILY });
}
const thisPhone = (page) => page.getByText("This phone", { exact: true }).waitFor();

test("a phone subscribes, saves its token, and switches itself off with that token", () =>
  open({ addresses: [listed(5)] }, async (page, state) => {
    await page.getByRole("button", { name: "Add or change contacts" }).click();
    await page.check("#contact-push");
    await page.getByRole("button", { name: "Save contacts" }).click();
    await thisPhone(page);
    assert.deepEqual(await page.locator("#telling li b").allInnerTexts(), ["Another phone or computer", "This phone"]);
    assert.deepEqual(await useTokens(page), [{ ...saved(NUMBER, 11), token: tokenOf(2) }]);
    await page.getByRole("button", { name: "Switch off" }).last().click();
    await until(page, async () => (await useTokens(page)).length === 0);
    const by = `Receipt ${CODE}`;
    assert.deepEqual(state.posted, [
      { action: "", way: "push", language: "en", address: endpoint(11), keys: KEYS, by },
      { action: "/erase", number: 2, token: tokenOf(2), by },
    ]);
  }));

test("the page renews a subscription that the browser replaced or lost without an event, for both children", () =>
  open({ addresses: [listed(1)], present: 2, tokens: [saved(NUMBER, 1), saved(SIBLING, 1)] }, async (page, own, sibling) => {
    await thisPhone(page);
    await page.evaluate(() => (sessionStorage.present = 0));
    await reload(page);
    await thisPhone(page);
    assert.deepEqual(own.posted, [renewal(2), renewal(11)]);
    assert.deepEqual(sibling.posted, own.posted);
  }));

test("a browser whose permission was taken back is promised nothing until it is switched on again", () =>
  open({ addresses: [listed(1)], present: 1, tokens: [saved(NUMBER, 1)] }, async (page) => {
    await page.getByText("when you are offered a place in your turn").waitFor();
    await page.evaluate(() => {
      Notification.permission = "denied";
      sessionStorage.present = 0;
      dispatchEvent(new Event("focus"));
    });
    await page.getByText("check your application yourself").waitFor();
    await page.locator("#telling li", { hasText: /This phone.*do not arrive here/ }).waitFor();
    await page.evaluate(() => (Notification.permission = "granted"));
    await page.getByRole("button", { name: "Switch on again on this phone" }).click();
    await page.getByText("when you are offered a place in your turn").waitFor();
  }));

test("a subscription that the other parent switched off stays off", () =>
  open({ present: 1, tokens: [saved(NUMBER, 1)] }, async (page, state) => {
    await until(page, async () => (await useTokens(page)).length === 0);
    assert.deepEqual(state.addresses, []);
  }));

test("a subscription of the released portal gets its token and keeps its language, and a forgotten child is unsubscribed", () =>
  open({ addresses: [listed(1)], present: 1, tokens: [saved(SIBLING, 1)] }, async (page, state) => {
    await until(page, async () => (await useTokens(page)).length === 2);
    assert.deepEqual(state.addresses.map(({ digest, language }) => [digest, language]), [[digestOf(endpoint(1)), "kk"]]);
    const children = [...FAMILY["kezek.children"], { application: SIBLING, code: "0".repeat(40) }];
    await page.evaluate((all) => localStorage.setItem("kezek.children", JSON.stringify(all)), children);
    await page.show(`/en/receipt/${NUMBER}`);
    await page.getByRole("button", { name: "Delete the code" }).click();
    await page.locator(".notice .button").first().click();
    await page.waitForURL("**/en/");
    assert.deepEqual(await useTokens(page), [{ ...saved(SIBLING, 1), hadDeletion: true }]);
    await until(page, () => state.addresses.length === 0);
    assert.deepEqual(state.posted.at(-1), { action: "/unsubscribe", token: tokenOf(2), by: undefined });
    assert.equal(await page.evaluate(() => sessionStorage.present), "1", "the sibling needs the subscription");

    await page.show("/en/delete");
    await page.getByRole("button", { name: String(SIBLING) }).click();
    await follow(page.locator(".notice .button").first());
    assert.deepEqual([await useTokens(page), await page.evaluate(() => sessionStorage.present)], [[], "0"]);
  }));

for (const [name, browser] of [
  ["that the browser still has", { present: 1, tokens: [saved(NUMBER, 1)] }],
  ["of the released portal", { present: 1 }],
  ["that the browser has dropped", {}],
]) {
  test(`one quick press renews a dead subscription ${name}`, () =>
    open({ addresses: [listed(1, { notification: "turn", outcome: "failed" })], isSlow: true, ...browser }, async (page, state) => {
      await page.getByText(/was not delivered.*stopped accepting/).waitFor();
      await page.getByRole("button", { name: "Switch on again on this phone" }).click();
      await page.getByText("Notifications are on").waitFor();
      assert.deepEqual(state.addresses.map(({ digest }) => digest), [digestOf(endpoint(11))]);
    }));
}

test("the worker renews a subscription for each child, retries on the next visit, and shows all news but a deleted child's", async (t) => {
  const browser = await launchBrowser("CHROMIUM_FULL"); // The headless shell shows no notifications.
  t.after(() => browser.close());
  const own = notifier({ addresses: [listed(1)] });
  const sibling = notifier({ addresses: [listed(1)], failure: refusal(503, "busy") }, SIBLING);
  const gone = notifier({}, SIBLING + 1);
  await visit(BLANK, town({ ...own.answers, ...sibling.answers, ...gone.answers }), async (page, context) => {
    await context.grantPermissions(["notifications"]);
    await useTokens(page, saved(NUMBER, 1), saved(SIBLING, 1), saved(SIBLING + 1, 1));
    const [worker] = await Promise.all([context.waitForEvent("serviceworker"), page.show("/en/help")]);
    await page.waitForFunction(() => navigator.serviceWorker.controller); // It has cleaned up the caches by now.
    await worker.evaluate(fakePushService, PUSH_KEY);
    const fire = (type, data) =>
      worker.evaluate(([name, value]) => new Promise((waitUntil) => {
        self.dispatchEvent(Object.assign(new Event(name), { waitUntil, data: { json: () => value } }));
      }), [type, data]);

    await fire("pushsubscriptionchange");
    assert.deepEqual(own.state.posted, [renewal(11)]);
    assert.deepEqual(await useTokens(page), [saved(NUMBER, 11), saved(SIBLING, 1)]);
    sibling.state.failure = undefined;
    await page.show("/en/how");
    await until(page, () => sibling.state.addresses[0].digest === digestOf(endpoint(11)));
    assert.equal(own.state.posted.length, 1);

    const texts = ["The kindergarten has closed.", "You have a place."];
    for (const text of texts) await fire("push", { text, link: PAGE });
    const shown = () => worker.evaluate(async () => (await self.registration.getNotifications()).map(({ body, data }) => [body, data]));
    await until(page, async () => (await shown()).some(([body]) => body === texts[1]));
    assert.deepEqual((await shown()).sort(), texts.map((text) => [text, PAGE]));

    await useTokens(page, { ...saved(NUMBER, 11), hadDeletion: true });
    await fire("push", { text: "The deleted child has a place.", link: `/en/n/${SIBLING + 2}` });
    assert.equal((await shown()).length, texts.length);
    assert.deepEqual(await useTokens(page), [saved(NUMBER, 12), saved(SIBLING, 12)]);
  }, { browser, serviceWorkers: "allow" });
});
