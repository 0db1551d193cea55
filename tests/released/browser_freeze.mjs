// SPDX-License-Identifier: Apache-2.0
/* Uses a release's portal as families and staff do, and saves what their browsers keep. browser_open.mjs opens it.
 *
 *   node browser_freeze.mjs INPUT.json OUTPUT.json
 *
 * INPUT has these members:
 *   url         the gateway, which serves the release's pages
 *   territory   the only territory. Its register is open.
 *   birth_year  the queue that the families join
 *   iin         an unused identity number of that year
 *   proven      a waiting application whose position the nodes have signed
 *   kezek       the words that run `kezek` as an administrator. Actor 20 must be unused. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";

import { settle } from "../client/portal/chromium.js";
import { makeIin } from "../client/portal/registers.js";
import { freezeDevices } from "./browser_devices.mjs";

const [inputFile, outputFile] = process.argv.slice(2);
const { url, territory, birth_year, iin, proven, kezek } = JSON.parse(readFileSync(inputFile));
const ACTOR = 20;
const DAY_MS = 86_400_000;

/** Identity numbers that nobody has. */
const unused = Array.from({ length: 10 }, (_, i) => makeIin(birth_year, 9000 + i)).filter(Boolean);

const press = (page, name) => page.getByRole("button", { name }).last().click();
const recall = (page, name) => page.evaluate((key) => JSON.parse(localStorage.getItem(key)), `kezek.${name}`);

/** Calls ACT, whose write gets no response. */
async function withoutNetwork(page, act) {
  await page.route("**/api/v1/applications{,/*/withdraw}", (route) => route.abort());
  await Promise.all([page.waitForEvent("requestfailed", (request) => request.method() === "POST"), act()]);
}

async function fillInApplication(page, iin) {
  await page.show("/en/apply");
  await page.fill("#iin", iin);
  for (const field of ["#iin", "#kind input"]) {
    await page.locator(field).first().press("Enter");
    await settle(page); // The next screen moves the focus.
  }
  await page.locator("#consent").press("Space");
}

const sendApplication = (page) => page.locator(".sending button").press("Enter");

/** Returns the application's number and code. */
async function apply(page, iin) {
  await fillInApplication(page, iin);
  await sendApplication(page);
  await page.waitForURL("**/receipt/*");
  await page.locator(".digits").waitFor();
  const [{ application, code }] = await recall(page, "children");
  await page.show(`/en/n/${application}`);
  return { application, code };
}

/** A family applies, and then asks to leave the queue while it has no network. */
async function family(page) {
  await page.clock.setSystemTime(Date.now() - DAY_MS); // The request is then too old to be sent without a question.
  const child = await apply(page, iin);
  await page.click('a[href="#leave"]');
  await settle(page);
  await withoutNetwork(page, () => page.getByRole("button", { name: "Leave the queue" }).press("Enter"));
  return child;
}

/** A family's application is still on the phone, with the only copy of its code. */
async function unsent(page) {
  await fillInApplication(page, unused[0]);
  await withoutNetwork(page, () => sendApplication(page));
  return {};
}

/** A second application for the same child is refused after the family has left the form. */
async function refused(page) {
  await fillInApplication(page, iin);
  await withoutNetwork(page, () => sendApplication(page));
  await page.goto("/icon.svg");
  await page.unrouteAll();
  await page.show("/en/");
  return { why: await page.locator(".refusal .note").innerText() };
}

/** A visitor checks a position, so the browser knows the nodes' keys and a checkpoint. */
async function checker(page) {
  await page.show(`/en/check/${proven}`);
  await page.locator(".seal:not(.wrong)").waitFor();
  return { application: proven };
}

async function becomeAdministrator(page) {
  await page.show("/en/staff");
  await page.locator("#role label", { hasText: "Administrator" }).click();
  await page.locator("form .filled").click();
  const digits = await page.innerText(".sixteen");
  const { key_hash } = await recall(page, "wanted");
  const words = ["actor", "set", ACTOR, "--role", "administrator", "--territory", territory, "--key-hash", key_hash];
  execFileSync(kezek[0], [...kezek.slice(1), ...words].map(String));
  return digits;
}

/** An administrator imports a register with a privilege that the page must ask about, and prints no letters. */
async function staff(page) {
  const digits = await becomeAdministrator(page);
  const rows = [
    "\ufeff№;Ф.И.О. ребёнка;ИИН;Дата рождения;Дата подачи заявления;Льгота",
    `1;Мысалова Айша;${unused[1]};01.02.${birth_year};14.03.${birth_year + 1};`,
    `2;Мысалова Ұлпан;${unused[2]};01.02.${birth_year};15.03.${birth_year + 1};список Б`,
  ];
  const buffer = Buffer.from(rows.join("\r\n"));
  await page.show("/en/staff/register");
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer });
  await page.selectOption('select[id^="privilege."]', "first_priority");
  await press(page, "Compare with the queue");
  await press(page, "Bring in: 2");
  const [list] = await Promise.all([page.waitForEvent("download"), press(page, "Save for Excel")]);
  const codes = readFileSync(await list.path(), "utf8").match(/\d+(-\d+){7,}/g);
  assert.equal(codes.length, 2);
  rows.push(`3;Мысалов Нұрлан;${unused[3]};01.02.${birth_year};16.03.${birth_year + 1};список Б`);
  return { digits, codes, longerRegister: rows.join("\r\n") };
}

const frozen = await freezeDevices(url, { checker, family, unsent, refused, staff });
writeFileSync(outputFile, `${JSON.stringify(frozen, null, 1)}\n`);
