// SPDX-License-Identifier: Apache-2.0
/* A family gets a Kazakh group in a bilingual kindergarten, and later exchanges it for the Russian one, with a real node and
 * gateway. The department and the other family act through the command line.
 *
 * With KEZEK_PICTURES, screenshots are saved in that folder. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { ask, childrenOf, goTo, onPhone, openView, QUEUE, reloadUntil, settle, town, WORDS } from "./story.js";

const NAME = "№ 1 «Айгөлек»";
const [KAZAKH, RUSSIAN] = [1, 4];
const { moving, task, wishes } = WORDS.en;

const press = (page, name) => page.getByRole("button", { name }).last().click();

/** Reloads the page until SELECTOR has TEXT, and checks the page as it is then. */
async function expectText(page, selector, text, picture) {
  await reloadUntil(page.locator(selector, { hasText: text }).first());
  assert.deepEqual(await findBarriers(page), [], picture);
  const { KEZEK_PICTURES } = process.env;
  if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/sections-${picture}-en.png`, fullPage: true });
}

async function apply(page) {
  await goTo(page, "/en/apply");
  await page.fill("#iin", "229999500015");
  await page.keyboard.press("Enter");
  await page.locator("#kind").waitFor();
  await page.locator(".filled").click();
  await page.check("#consent");
  await page.locator(".sending button").click();
  await page.locator(".digits").waitFor();
  const [child] = await childrenOf(page);
  await goTo(page, `/en/n/${child.application}`);
  return child;
}

/** Adds the Russian section to the kindergarten, whose own number becomes the Kazakh one. */
async function addSections() {
  const setOpen = (open) => town.write("kindergarten", "set", RUSSIAN, "--territory", QUEUE.territory, "--name", `${NAME} (орысша)`, "--open", open);
  await setOpen("false");
  await town.describe(QUEUE.territory, { languages: ["kk", "ru"], section: { parent: KAZAKH, language: "kk" } }, KAZAKH);
  await town.describe(QUEUE.territory, { section: { parent: KAZAKH, language: "ru" } }, RUSSIAN);
  await setOpen("true");
}

const reportPlace = (kindergarten) =>
  town.write("vacancy", "--kindergarten", kindergarten, "--birth-year", QUEUE.birth_year, "--kind", QUEUE.kind, "--places", 1);

test("a family gets a Kazakh group in a bilingual kindergarten, and exchanges it for the Russian one", () =>
  onPhone(async (page) => {
    await town.write("policy", "set", QUEUE.territory, "--by-wishes", "true", "--transfers", "true");
    const { application, code } = await apply(page);
    const own = async () => (await ask(`applications/${application}`, { code })).body.family;
    const send = async (name) => {
      await press(page, name);
      await press(page, wishes.review);
      await press(page, wishes.send);
      await settle(page);
      await openView(page);
    };

    // The family lists the kindergarten before it has sections, and is told what its wish means afterwards.
    await openView(page, "wishes");
    await send(NAME);
    await addSections();
    await expectText(page, ".next h2", task.changed, "changed");
    await openView(page, "wishes");
    await expectText(page, ".wanted", `${NAME} (Kazakh groups)`, "list");
    await press(page, task.changed_accept);
    await page.locator(".menu").waitFor();
    assert.doesNotMatch(await page.innerText(".next"), new RegExp(task.changed));

    // The family is first in the queue, but the Russian place is not for it.
    await reportPlace(RUSSIAN);
    await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T07:00:01+05:00");
    assert.equal((await own()).kindergarten, null);
    const options = ["--territory", QUEUE.territory, "--birth-year", QUEUE.birth_year, "--kind", QUEUE.kind, "--category", "general"];
    const { index: other } = await town.write("apply", ...options, "--child", randomBytes(16).toString("hex"));
    await town.write("claim", other, RUSSIAN);
    await town.write("enrol", other);

    await reportPlace(KAZAKH);
    await town.pass_night("2026-11-24T18:00:01+05:00", "2026-11-25T07:00:01+05:00");
    await expectText(page, ".next .where", `${NAME} (Kazakh groups)`, "referral");
    await town.write("enrol", application);
    await expectText(page, ".present", `${NAME} (Kazakh groups)`, "attending");

    await page.getByRole("link", { name: moving.another_language }).click();
    await page.getByLabel("Russian", { exact: true }).check();
    await send(`${NAME} (Russian groups)`);
    await town.write("wish", other, KAZAKH);
    await expectText(page, ".next h2", moving.papers_within, "transfer");
    assert.match(await page.innerText(".next .where"), /Russian groups/);
    for (const member of [application, other]) await town.write("enrol", member);
    await expectText(page, ".next h2", moving.completed, "completed");
    assert.match(await page.innerText(".present"), /Russian groups/);
    assert.equal((await own()).attends, RUSSIAN);

    await goTo(page, `/en/town/${QUEUE.territory}`);
    await expectText(page, "h2", /Kindergartens:\s3/, "town");
    assert.equal(await page.locator(".gardens li", { hasText: NAME }).count(), 1);
  }));
