// SPDX-License-Identifier: Apache-2.0
/* A family joins both queues, with a real node and gateway. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { ask, goTo, onPhone, openView, settle, WORDS } from "./story.js";

const { apply, kind } = WORDS.en;
const IIN = "229999500015";

/** Answers the form's questions, with the group CHOSEN if it asks for one, and sends it. */
async function send(page, chosen) {
  await settle(page);
  await page.fill("#iin", IIN);
  await page.click("form .filled");
  if (chosen) {
    await page.locator("#kind label", { hasText: new RegExp(`^${kind[chosen]}`, "i") }).click();
    await page.click("form .filled");
  }
  await page.check("#consent");
  await page.click(".sending button");
}

test("the second queue refuses the plain form, and accepts the one that the child's page opens", () =>
  onPhone(async (page) => {
    await goTo(page, "/en/apply");
    await send(page, "ordinary");
    const first = await page.innerText(".slip .application");

    await goTo(page, "/en/apply");
    await send(page, "correctional");
    await page.getByText(apply.both_how).waitFor();

    await goTo(page, `/en/n/${first}`);
    await openView(page, "more");
    await Promise.all([page.waitForEvent("load"), page.getByRole("link", { name: apply.also_correctional }).click()]);
    await send(page);
    const second = await page.innerText(".slip .application");
    const code = (await page.innerText(".digits")).replace(/\D/g, "");
    assert.equal((await ask(`applications/${second}`, { code })).body.kind, "correctional");
  }));
