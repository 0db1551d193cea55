// SPDX-License-Identifier: Apache-2.0
/* A confirmation says what the rules then do: for twins that return from a break, and for a declined referral. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";

import { launchBrowser, openPhone, openView, settle } from "../client/portal/chromium.js";
import { openTown } from "./town.js";

const browser = await launchBrowser();
after(() => browser.close());

const LANGUAGE = "en";
const read = (name) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/${name}.json`, import.meta.url)));
const { button } = read(LANGUAGE);
const { coming, giving_up: givingUp } = read(`losses/${LANGUAGE}`);
const { desk, list, then } = read(`desk/${LANGUAGE}`);
const { staff } = read(`staff/${LANGUAGE}`);

/** Waits for the part of SENTENCE before its first value. */
const says = (page, sentence) => page.getByText(sentence.split("{")[0]).first().waitFor();
const press = (page, name) => page.getByRole("button", { name }).last().click();

async function inTown(play) {
  const town = await openTown("2026-11-24T10:00:00+05:00", "--demo", "--pages", process.env.KEZEK_PAGES);
  const page = await openPhone(browser, { viewport: { width: 390, height: 844 } });
  const familyOf = ({ application, code }) => town.read_family(application, code);
  async function show({ application, code }, view) {
    await page.goto("about:blank");
    await page.goto(`${town.url}/${LANGUAGE}/n/${application}#c=${code}`);
    await settle(page);
    if (view) await openView(page, view);
  }
  try {
    await play({ town, page, show, familyOf });
  } finally {
    await page.context().close();
    await town.close();
  }
}

async function offer(town, places) {
  for (const [i, count] of places.entries()) {
    await town.write("vacancy", "--kindergarten", i + 1, "--birth-year", 2022, "--kind", "ordinary", "--places", count);
  }
  await town.pass_night("2026-11-24T18:00:10+05:00", "2026-11-25T07:00:10+05:00");
}

test("twins return together, a decline names the next referral, and a parted twin can wait", () =>
  inTown(async ({ town, page, show, familyOf }) => {
    await town.write("policy", "set", 1, "--by-wishes", "true");
    const [a, b] = await town.add_children(2, [1, 2, 3]);
    await offer(town, [1, 2, 2]);

    await show(a);
    await press(page, button.ready);
    await says(page, givingUp.twin_needs_code);
    await says(page, coming.twins_apart);
    await show(b);
    await press(page, button.ready);
    await says(page, coming.twins_together);
    await press(page, button.ready);
    await page.locator("[href='#place']").waitFor();
    await show(a, "decline");
    assert.deepEqual([(await familyOf(a)).kindergarten, (await familyOf(b)).kindergarten], [2, 2]);

    await says(page, coming.referred_anew);
    await says(page, coming.twins_apart);
    await press(page, button.decline);
    await says(page, givingUp.new_referral);
    assert.equal((await familyOf(a)).kindergarten, 1);

    await openView(page, "decline");
    await says(page, coming.referred_anew);
    await page.locator("#only-2").check();
    await says(page, coming.waits_for_list);
    await press(page, button.decline);
    await page.locator("[href='#break']").waitFor();
    const { kindergarten, wishes } = await familyOf(a);
    assert.deepEqual([kindergarten, wishes], [null, [2]]);
  }));

test("a decline warns of the next call for the same place, and takes its star away", () =>
  inTown(async ({ town, page, show, familyOf }) => {
    const [child] = await town.add_children(1, []);
    await offer(town, [1]);
    await show(child);
    await page.evaluate(() => localStorage.setItem("kezek.stars.1.2022.ordinary", "[1]"));
    await show(child);
    await press(page, button.choose);
    await page.locator("[href='#place']").waitFor();
    await openView(page, "decline");
    await says(page, coming.called_again);
    await page.getByText(coming.call_costs_of_limit.replace("{n}", 2).replace("{limit}", 3)).waitFor();
    await press(page, button.decline);
    await page.locator("[href='#break']").waitFor();

    await town.pass_night("2026-11-25T18:00:10+05:00", "2026-11-26T07:00:10+05:00");
    await show(child);
    await says(page, read(LANGUAGE).turn.no_stars);
    assert.equal((await familyOf(child)).unused, 1);
  }));

test("a clerk ends the breaks of twins, shortens a list with a decline, and gives twins one list", () =>
  inTown(async ({ town, page, familyOf }) => {
    await town.write("policy", "set", 1, "--by-wishes", "true");
    const [a, b] = await town.add_children(2, [1, 2]);
    await offer(town, [1, 2, 2]);
    await page.goto(`${town.url}/${LANGUAGE}/staff`);
    await press(page, staff.as_clerk);
    await page.locator('.ways a[href*="staff/desk"]').waitFor();
    const places = async () => [(await familyOf(a)).kindergarten, (await familyOf(b)).kindergarten];

    async function openForm(act) {
      await page.evaluate(() => dispatchEvent(new Event("afterprint"))); // An unprinted slip holds the page.
      await page.goto(`${town.url}/${LANGUAGE}/staff/desk?application=${a.application}`);
      await page.getByRole("button", { name: act, exact: true }).click();
    }
    async function write(route, ...sentences) {
      for (const sentence of sentences) await says(page, sentence);
      await settle(page);
      if (await page.isVisible("#reason")) await page.fill("#reason", "The family asked for it.");
      await page.check("#seen");
      await Promise.all([page.waitForResponse(`**/${a.application}/${route}`), page.click("form.card .filled")]);
      await says(page, desk.written);
    }
    async function waitForReferrals() {
      while ((await places()).includes(null)) await settle(page);
    }

    await openForm(desk.ready);
    await page.locator(`#twin-${b.application}`).uncheck();
    await says(page, coming.twin_rests);
    await page.locator(`#twin-${b.application}`).check();
    await says(page, coming.twins_together);
    await settle(page);
    assert.equal(await page.getByText(then.later.split("{")[0]).count(), 0, "a referred child gets no position");
    await write("ready/twins", coming.referred);
    await waitForReferrals();
    assert.deepEqual(await places(), [2, 2]);

    await town.write("decline", a.application);
    await waitForReferrals();
    await openForm(desk.decline);
    await page.locator("#only-2").check();
    await write("decline/wish", coming.waits_for_list, coming.twins_one_placed);
    assert.deepEqual([await places(), (await familyOf(a)).wishes], [[null, 2], [2]]);

    await town.write("rest", a.application);
    await town.write("decline", b.application);
    await town.write("wish", b.application, 2);
    await openForm(desk.wish);
    await press(page, list.add);
    await page.locator("form.card .way", { hasText: "№ 3" }).click();
    await write("wish/twins", coming.referred, coming.twins_together);
    await waitForReferrals();
    assert.deepEqual(await places(), [3, 3]);
    assert.deepEqual(page.faults, []);
  }));
