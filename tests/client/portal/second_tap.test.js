// SPDX-License-Identifier: Apache-2.0
/* The second half of a double tap does nothing. Each tap carries its own time, so the machine's speed does not matter. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { visit } from "./browser.js";
import { settle } from "./chromium.js";
import { town } from "./town.js";

const TOUCH = { hasTouch: true, isMobile: true };

/** Returns a function that taps a point, the given number of milliseconds after the start. */
async function openFinger(page) {
  const session = await page.context().newCDPSession(page);
  const start = Date.now();
  return async (point, afterMs) => {
    const timestamp = (start + afterMs) / 1000;
    await session.send("Input.dispatchTouchEvent", { type: "touchStart", touchPoints: [point], timestamp });
    await session.send("Input.dispatchTouchEvent", { type: "touchEnd", touchPoints: [], timestamp });
  };
}

async function centreOf(locator) {
  await locator.scrollIntoViewIfNeeded();
  const { x, y, width, height } = await locator.boundingBox();
  return { x: x + width / 2, y: y + height / 2 };
}

/** Covers the page with a button that counts its clicks. */
const addCounter = (page) =>
  page.evaluate(() => {
    const button = document.body.appendChild(document.createElement("button"));
    Object.assign(button.style, { position: "fixed", top: 0, left: 0, width: "100%", height: "100%" });
    window.clicks = 0;
    button.onclick = () => window.clicks++;
    button.focus();
  });

async function countClicks(page) {
  await settle(page);
  return page.evaluate(() => window.clicks);
}

test("a double tap on Continue does not skip the next question", () =>
  visit("/en/apply", town(), async (page) => {
    const tap = await openFinger(page);
    await page.fill("#iin", "229999500015");
    await page.getByLabel("2022").check();
    await settle(page);
    const point = await centreOf(page.locator("form .filled"));
    await tap(point, 1000);
    await page.locator("#iin").waitFor({ state: "detached" });
    const question = await page.locator("h1").innerText();
    // The next button is put exactly under the finger.
    const style = { position: "fixed", top: `${point.y - 20}px`, left: 0, margin: 0 };
    await page.locator("form .filled").evaluate((button, values) => Object.assign(button.style, values), style);
    await tap(point, 1150);
    await settle(page);
    assert.equal(await page.locator("h1").innerText(), question);
    await tap(point, 2000);
    await page.getByRole("heading", { name: question }).waitFor({ state: "detached" });
  }, TOUCH));

test("a second tap is ignored on the page that the first one opened, but a tap elsewhere counts", () =>
  visit("/en/how", town(), async (page) => {
    const tap = await openFinger(page);
    await addCounter(page);
    await tap({ x: 100, y: 100 }, 0);
    assert.equal(await countClicks(page), 1);
    await page.show("/en/staff");
    await addCounter(page);
    await tap({ x: 105, y: 110 }, 300);
    assert.equal(await countClicks(page), 0);
    await tap({ x: 105, y: 170 }, 400);
    assert.equal(await countClicks(page), 1);
  }, TOUCH));

test("a double click acts once, and the keyboard always acts", () =>
  visit("/en/how", town(), async (page) => {
    await addCounter(page);
    await page.mouse.dblclick(100, 100);
    assert.equal(await countClicks(page), 1);
    await page.keyboard.press("Enter");
    await page.keyboard.press("Enter");
    assert.equal(await countClicks(page), 3);
  }));
