// SPDX-License-Identifier: Apache-2.0
/* Shared steps of the tests in which a department works on its own pages. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { findBarriers } from "../client/portal/chromium.js";
import { goTo, settle } from "./story.js";

/** Returns the catalogue in FOLDER. */
export const wordsOf = (folder, language = "en") =>
  JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}/${language}.json`, import.meta.url)));

export const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

/** Opens PATH in each language, calls ACT, and checks that the page is accessible and fits a phone. With
 * KEZEK_PICTURES, it saves screenshots in that folder. */
export async function inspect(page, name, path, act) {
  for (const language of ["kk", "ru", "en"]) {
    const where = `${name} in ${language}`;
    await goTo(page, `/${language}${path}`);
    await act?.(language);
    await settle(page);
    assert.deepEqual(await findBarriers(page), [], where);
    assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize().width, where);
    assert.doesNotMatch(await page.innerText("body"), /[{}]|undefined|NaN/, where);
    const { KEZEK_PICTURES } = process.env;
    if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/${name}-${language}.png`, fullPage: true });
  }
}
