// SPDX-License-Identifier: Apache-2.0
/* A head reports places; a clerk gives a family a new code. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { ask, families, fill, goTo, onPhone, openPhone, QUEUE, settle, WORDS } from "./story.js";

const TAPS_MAX = 4;
const { staff, kindergarten, desk } = WORDS.kk;

/** The phone of kindergarten 1. Its key is nowhere else. */
export let head;

/** Makes the phone's device known, and opens the page of its role. */
async function enter(page, role, name) {
  await goTo(page, "/kk/staff");
  await page.getByRole("button", { name: staff[`as_${role}`] }).click();
  await Promise.all([page.waitForURL("**/staff/*"), page.locator(".ways a", { hasText: name }).click()]);
  await settle(page);
}

test("a head reports two places in four taps and takes one back", async () => {
  head = await openPhone();
  await enter(head, "kindergarten", staff.to_kindergarten);
  let taps = 0;
  const tap = async (target) => {
    taps++;
    await target.click();
  };
  await tap(head.locator("#year label", { hasText: String(QUEUE.birth_year) }));
  await tap(head.locator("#count label", { hasText: "2" }));
  await tap(head.getByRole("button", { name: fill(kindergarten.report_count, { n: 2 }) }));
  await head.getByText(fill(kindergarten.own, { n: 2 })).waitFor();
  assert.ok(taps <= TAPS_MAX);

  await head.getByRole("button", { name: kindergarten.take_back }).click();
  await head.getByRole("button", { name: fill(kindergarten.take_back_count, { n: 1 }) }).click();
  await head.getByText(fill(kindergarten.own, { n: 1 })).waitFor();
});

test("after a new code from the desk the old one is dead", async () => {
  const family = families[3];
  await onPhone(async (page) => {
    await enter(page, "clerk", staff.to_desk);
    await page.fill("#find", String(family.application));
    await page.keyboard.press("Enter");
    await page.getByRole("button", { name: desk.secret }).click();
    await page.locator("#seen").check();
    await page.getByRole("button", { name: desk.write }).click();
    const code = (await page.locator(".digits").innerText()).replace(/\D/g, "");
    const path = `applications/${family.application}`;
    assert.equal((await ask(path, { code: family.code })).status, 401);
    assert.equal((await ask(path, { code })).status, 200);
    family.code = code;
  });
});
