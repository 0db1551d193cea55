// SPDX-License-Identifier: Apache-2.0
/* Walks a matrix of screens and languages on one device, and checks that each screen is accessible and fits. */
import assert from "node:assert/strict";

import { findBarriers } from "./browser.js";
import { languagesOf } from "./matrix.js";
import { goTo } from "./office.js";

/** A screen is [name, path, a function that returns its answers, what leads to it, a selector of what it shows].
 * ANSWERS is the table that the page's server reads. With KEZEK_PICTURES, screenshots are saved in that folder.
 * PERIOD is that of languagesOf(). */
export async function inspectScreens(page, answers, screens, period = 6) {
  await page.setViewportSize({ width: 320, height: 640 });
  for (const [row, [name, path, makeAnswers, act, selector]] of screens.entries()) {
    for (const language of languagesOf(row, period)) {
      const where = `${name} in ${language}`;
      Object.assign(answers, makeAnswers(), { max_age: 0 });
      await page.goto(new URL("/icon.svg", page.url()).href); // A path that differs only in its fragment would not load.
      await goTo(page, `/${language}${path}`);
      await act?.(page);
      await page.locator(selector).first().waitFor();
      assert.deepEqual(await findBarriers(page), [], where);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, where);
      assert.doesNotMatch(await page.innerText("body"), /[{}]|undefined|NaN/, where);
      const { KEZEK_PICTURES } = process.env;
      if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/${name}-${language}.png`, fullPage: true });
    }
  }
  assert.deepEqual(page.faults, []);
}
