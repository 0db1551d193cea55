// SPDX-License-Identifier: Apache-2.0
/* A new town gets its first administrator by a one-time link, and that browser still works after a restore. */
import assert from "node:assert/strict";
import { createHash, generateKeyPairSync } from "node:crypto";
import { test } from "node:test";

import { goTo, inTown, onPhone, pause, town, WORDS } from "./story.js";

const { allow, button, invitation, network, persistence, role, staff, task_status } = WORDS.en;
const WRITES = "**/api/v1/actors";
const NEW_LINK = "sudo kezek-setup invite administrator";

let lastNumber = 100;

const setActor = (number, name, hash) =>
  town.kezek("actor", "set", number, "--role", name, "--territory", 0, "--key-hash", hash);

/** Does what `kezek-setup invite administrator` does. */
async function invite() {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const hash = createHash("sha256").update(publicKey.export({ type: "spki", format: "der" })).digest("hex");
  const seed = privateKey.export({ format: "jwk" }).d;
  const number = (lastNumber += 100);
  await setActor(number, "administrator", hash);
  return { number, seed, index: await town.index(), path: `/en/staff#invitation=${seed}` };
}

/** Returns the `actor` entries that have been written since LINK was made. */
const entriesAfter = async (link) => (await town.entries(link.index + 1)).filter(({ type }) => type === "actor");

const offer = (page, words = invitation) => page.getByRole("button", { name: words.accept });
const shows = (page, text) => page.getByText(text, { exact: true }).waitFor();
const hasDevicesPage = (page) => page.locator('.ways a[href*="staff/allow"]').first().waitFor();

async function accept(page, link) {
  await goTo(page, link.path);
  await offer(page).click();
  await shows(page, invitation.accepted);
  await hasDevicesPage(page);
}

/** Fills in the form for a clerk's device, and returns the hash of the device's key. */
async function askToBeClerk(page) {
  await goTo(page, "/en/staff");
  await page.locator("#role label", { hasText: new RegExp(role.clerk, "i") }).click();
  await page.getByRole("button", { name: staff.introduce }).click();
  await page.locator(".sixteen").waitFor();
  return page.evaluate(() => JSON.parse(localStorage.getItem("kezek.wanted")).key_hash);
}

const CASES = {
  async "a link survives a reload and a change of language, writes only when pressed, and works once"() {
    const link = await invite();
    await onPhone(async (page) => {
      await goTo(page, link.path);
      await offer(page).waitFor();
      await page.getByText(persistence.bookmark).waitFor();
      assert.equal(page.url(), `${town.url}/en/staff`);
      await page.reload();
      await shows(page, invitation.reopen);
      await goTo(page, link.path); // Only the fragment differs, so it arrives in the open page.
      await offer(page).waitFor();
      await page.locator(".languages [lang=kk]").click();
      await offer(page, WORDS.kk.invitation).waitFor();
      assert.equal(page.url(), `${town.url}/kk/staff`);
      assert.deepEqual(await entriesAfter(link), []);

      await offer(page, WORDS.kk.invitation).dblclick();
      await shows(page, WORDS.kk.invitation.accepted);
      const written = (await entriesAfter(link)).map((entry) => [entry.number, entry.role, entry.territory]);
      assert.deepEqual(written, [[link.number, "administrator", 0]]);

      const session = await page.context().newCDPSession(page);
      const kept = await page.evaluate(() => [{ ...localStorage }, { ...sessionStorage }, history.state]);
      const sent = page.requests.map((request) => [request.url().split("#")[0], request.headers(), request.postData()]);
      const visited = (await session.send("Page.getNavigationHistory")).entries.map(({ url }) => url);
      assert.ok(!JSON.stringify([kept, sent, visited]).includes(link.seed));

      await goTo(page, link.path);
      await shows(page, invitation.needless);
    });
    await onPhone(async (page) => {
      await goTo(page, link.path);
      await shows(page, invitation.spent);
      await shows(page, NEW_LINK);
    });
  },

  async "a truncated, mistyped or expired link says how to get a new one"() {
    const link = await invite();
    const mistyped = link.path.replace(/=./, link.seed[0] === "A" ? "=B" : "=A");
    await onPhone(async (page) => {
      for (const [path, sentence] of [
        [link.path.slice(0, -1), invitation.malformed],
        [mistyped, invitation.spent],
        [`${link.path}.`, invitation.malformed],
        [link.path, invitation.offer],
        ["/en/staff#invitation", invitation.malformed],
      ]) {
        await goTo(page, path);
        await shows(page, sentence);
        assert.equal(page.url(), `${town.url}/en/staff`);
      }
      await goTo(page, link.path);
      await offer(page).waitFor();
      await setActor(link.number, "none", "0".repeat(64));
      await offer(page).click();
      await shows(page, invitation.spent);
      await shows(page, NEW_LINK);
    });
  },

  async "of two browsers that press at once, one becomes the administrator and the other is told"() {
    const link = await invite();
    const held = [];
    const press = async (page) => {
      await page.route(WRITES, (route) => held.push(route) === 2 && held.forEach((each) => each.continue()));
      await goTo(page, link.path);
      await offer(page).click();
      return page.getByText(invitation.accepted).or(page.getByText(invitation.spent)).innerText();
    };
    await onPhone((first) =>
      onPhone(async (second) => {
        const told = await Promise.all([press(first), press(second)]);
        assert.deepEqual(told.sort(), [invitation.accepted, invitation.spent].sort());
      }),
    );
    assert.equal((await entriesAfter(link)).length, 1);
  },

  async "two tabs that press at once keep the key that the ledger has"() {
    const link = await invite();
    await onPhone(async (page, context) => {
      const tabs = [page, await context.newPage()];
      for (const tab of tabs) {
        await goTo(tab, link.path);
        await offer(tab).waitFor();
        await tab.evaluate(() => {
          const generate = crypto.subtle.generateKey.bind(crypto.subtle);
          crypto.subtle.generateKey = (...parameters) =>
            new Promise((resolve) => (window.proceed = () => resolve(generate(...parameters))));
        });
        await offer(tab).click();
        await tab.waitForFunction(() => window.proceed);
      }
      for (const tab of tabs) {
        await tab.evaluate(() => window.proceed());
        await hasDevicesPage(tab);
      }
    });
  },

  async "a clerk's browser keeps its key and its role, also when the response is lost"() {
    await onPhone(async (page) => {
      const hash = await askToBeClerk(page);
      await setActor(50, "clerk", hash);
      const link = await invite();
      await page.route(WRITES, (route) => route.fetch().then(() => route.abort()), { times: 1 });
      await accept(page, link);
      const written = (await entriesAfter(link)).map(({ number, key_hash }) => [number, key_hash]);
      assert.deepEqual(written, [[link.number, hash]], "the key is the same, and the clerk's actor is not replaced");

      const other = await invite();
      await goTo(page, other.path);
      await shows(page, invitation.needless);
      assert.deepEqual(await entriesAfter(other), []);
    });
  },

  async "a browser that cannot store its key does not spend the link"() {
    const link = await invite();
    const forbid = () => (IDBFactory.prototype.open = () => { throw new DOMException("forbidden", "SecurityError"); });
    const failAtCommit = () => {
      const { add } = IDBObjectStore.prototype;
      IDBObjectStore.prototype.add = function (...parameters) {
        const request = add.apply(this, parameters);
        request.addEventListener("success", () => this.transaction.abort());
        return request;
      };
    };
    for (const fault of [forbid, failAtCommit]) {
      await onPhone(async (page) => {
        await page.addInitScript(fault);
        await page.goto(town.url + link.path);
        if (fault === failAtCommit) await offer(page).click();
        await shows(page, invitation.no_storage);
      });
    }
    assert.deepEqual(await entriesAfter(link), []);
  },

  async "a link waits while its code cannot be loaded or the gateway is down"() {
    const link = await invite();
    await onPhone(async (page) => {
      const again = page.getByRole("button", { name: button.again });
      await goTo(page, "/en/staff");
      await page.route("**/assets/**", (route) => route.abort(), { times: 1 });
      await goTo(page, link.path);
      await again.click();
      await offer(page).waitFor();

      await town.kill_gateway();
      await goTo(page, link.path);
      await shows(page, network.offline);
      await town.start_gateway();
      await again.click();
      await offer(page).click();
      await shows(page, invitation.accepted);
    });
  },

  async "a town without kindergartens says who adds them, and its programs are not mistaken for devices"() {
    await onPhone(async (page) => {
      await goTo(page, "/en/staff");
      await shows(page, staff.no_kindergartens);
      assert.ok(await page.getByRole("button", { name: staff.introduce }).isDisabled());
      await accept(page, await invite());
      await page.locator("#kindergartens-status", { hasText: task_status.todo }).waitFor();
      await page.getByText(persistence.if_lost).waitFor(); // A fresh Chromium refuses persistence.

      await goTo(page, "/en/staff/allow");
      await page.locator("li", { hasText: new RegExp(role.portal, "i") }).getByRole("button").click();
      await shows(page, allow.sure_program);
      await page.locator(".rows li").first().getByRole("button").first().click();
      await shows(page, allow.sure_server);
    });
  },

  async "allowing a device does not replace an actor that was added while the page was open"() {
    await onPhone(async (page) => {
      const link = await invite();
      await accept(page, link);
      const listed = page.waitForResponse(/api\/v1\/actors\?key_hash=/); // The staff page lists the clerks too.
      await goTo(page, `/en/staff/allow#${"a".repeat(64)}-clerk-1-0`);
      const taken = (await (await listed).json()).next_number;
      await setActor(taken, "auditor", "b".repeat(64));
      await page.getByRole("button", { name: allow.allow }).click();
      await shows(page, allow.allowed);
      assert.notEqual((await entriesAfter(link)).at(-1).number, taken);
    });
  },

  async "the service worker does not store a link"() {
    const link = await invite();
    const useBrowser = async (page) => {
      await goTo(page, "/en/help");
      await page.waitForFunction(() => navigator.serviceWorker.controller);
      await goTo(page, link.path);
      const addresses = () =>
        page.evaluate(async () => (await (await caches.open((await caches.keys())[0])).keys()).map(({ url }) => url));
      while (!(await addresses()).join().includes("/en/staff")) await pause();
      assert.ok(!(await addresses()).join().includes(link.seed));
    };
    await onPhone(useBrowser, { serviceWorkers: "allow" });
  },

  async "an open tab and a fresh visit still write after a restore"() {
    const allowClerk = async (page, digit) => {
      await goTo(page, `/en/staff/allow#${digit.repeat(64)}-clerk-1-0`);
      await page.getByRole("button", { name: allow.allow }).click();
      assert.equal(await page.locator(".forward:not(:empty), .error").innerText(), allow.allowed);
    };
    const useBrowser = async (page, context) => {
      await setActor(60, "administrator", await askToBeClerk(page));
      await page.waitForFunction(() => navigator.serviceWorker.controller);
      await goTo(page, "/en/staff/allow");
      await page.locator("#devices").getByText(allow.this_device).waitFor(); // The tab must have its list before the gateway stops.
      await town.restore();
      await allowClerk(page, "c");
      await allowClerk(await context.newPage(), "d");
    };
    await onPhone(useBrowser, { serviceWorkers: "allow" });
  },
};

test("the first administrator of a new town", (t) =>
  inTown("empty", async () => {
    for (const [name, act] of Object.entries(CASES)) await t.test(name, act);
  }));
