// SPDX-License-Identifier: Apache-2.0
/* Fills in a form, sends it over a bad connection, and compares the page's words with what the town has stored.
 *
 * A form of the tables has these members:
 * - `name`, and `route`: the path in openapi.json whose requests get the faults.
 * - `isBulk`: it signs a write again whose signature has expired, instead of giving it up.
 * - `isSlow`: it runs only in the long suite.
 * - `readsBack`: it reads between or after its writes, and is also tested with those reads lost.
 * - `open(page)` prepares the town, fills in the form, and returns what the other functions get as SUBJECT.
 * - `button`: what is pressed. It is a label, or a function of the page that returns a locator.
 * - `done`: what shows success. It is a text, or such a function.
 * - `entries`: the types of the ledger entries that it writes, in order.
 * - `count(subject)`: how often the notifier or the gateway has the effect, if it is not in the ledger. */
import assert from "node:assert/strict";

import { onPhone, settle, town, WORDS } from "../story.js";
import { Connection } from "./connection.js";

/** The nodes write these by themselves. */
const AUTOMATIC = ["digest", "morning", "evening", "call", "grant", "transfer"];

const UNFINISHED = "[data-write], [role=alert]:not(:empty), .error:not(:empty)";

/** What a bulk action says while it repeats a read. */
const WAITING = WORDS.en.progress.waiting.replace("{why}", WORDS.en.network.offline);

/** Runs in the page, and reports each visible message about a write, however briefly it is shown. */
function watchMessages() {
  const reported = new Set();
  const look = () => {
    for (const element of document.querySelectorAll("[data-write]")) {
      const message = `${element.dataset.write}: ${element.textContent}`;
      if (reported.has(message) || !element.checkVisibility()) continue;
      reported.add(message);
      window.reportMessage(message);
    }
  };
  const changes = { subtree: true, childList: true, attributes: true, characterData: true };
  new MutationObserver(look).observe(document.body, changes);
}

/** Returns the types of the entries that users have written from FIRST on, with the result of a refused one. */
async function typesSince(first) {
  const entries = (await town.entries(first)).filter(({ type }) => !AUTOMATIC.includes(type));
  return entries.map(({ type, result }) => (result === "ok" ? type : `${type} (${result})`));
}

/** Sends FORM while FAULTS(connection, expectUnknown, expectDoneOrWaiting) decides the fate of its attempts. FAULTS
 * returns "expired" if the signature has expired before any attempt arrived. */
export const drive = (form, faults) =>
  onPhone(async (page) => {
    await page.clock.install();
    const subject = await form.open(page);
    const find = (what, byText) => (what instanceof Function ? what(page) : byText(what)).filter({ visible: true });
    const button = find(form.button, (name) => page.getByRole("button", { name, exact: true }));
    const liveButton = button.and(page.locator(":enabled"));
    const done = find(form.done, (text) => page.getByText(text)).first();
    await liveButton.last().waitFor();
    await settle(page);

    const first = (await town.index()) + 1;
    const messages = [];
    await page.exposeFunction("reportMessage", (message) => messages.push(message));
    await page.evaluate(watchMessages);
    const connection = await Connection.open(page, form.route);

    async function expectUnknown() {
      await page.locator("[data-write=unknown]", { hasText: "do not know whether" }).first().waitFor();
      assert.equal(await liveButton.count(), 0, "the form can be sent a second time");
      if (!connection.hasArrived) assert.equal(await done.count(), 0, "the page says done before anything is written");
    }

    async function expectDoneOrWaiting() {
      const waiting = page.locator("[data-write=unknown]").or(page.getByText(WAITING));
      await done.or(waiting).first().waitFor();
      await liveButton.first().waitFor({ state: "detached" });
    }

    assert.equal(await done.count(), 0, "the page says done before the press");
    await liveButton.last().click();
    const isExpired = (await faults(connection, expectUnknown, expectDoneOrWaiting)) === "expired";
    if (isExpired && form.isBulk) {
      await connection.answer();
    } else if (isExpired) {
      await page.getByText(WORDS.en.staff.not_written).first().waitFor();
      await page.locator("[data-write=unknown]").waitFor({ state: "detached" });
      assert.equal(await done.count(), 0, "the page says done, although nothing has arrived");
      const written = await typesSince(first);
      assert.deepEqual(written, form.entries.slice(0, Math.min(written.length, form.entries.length - 1)));
      return;
    }

    await done.waitFor();
    await page.locator(UNFINISHED).filter({ visible: true }).first().waitFor({ state: "detached" });
    await liveButton.first().waitFor({ state: "detached" });
    assert.match(messages[0], /^sending: .*Sending/);
    assert.deepEqual(messages.filter((message) => message.startsWith("refused")), []);

    assert.deepEqual(await typesSince(first), form.entries ?? []);
    if (form.count) assert.equal(await form.count(subject), 1);
  });
