// SPDX-License-Identifier: Apache-2.0
/* Opens today's portal in the browsers that browser_freeze.mjs saved, and checks that they have lost nothing.
 *
 *   node browser_open.mjs INPUT.json FROZEN.json
 *
 * INPUT's `url` is today's gateway on the upgraded town. The checks add two applications to its ledger. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";

import { openDevices } from "./browser_devices.mjs";

const [{ url }, frozen] = process.argv.slice(2).map((file) => JSON.parse(readFileSync(file)));

const shows = async (page, text) => assert.ok(await page.getByText(text).first().isVisible(), `"${text}" is missing`);
const press = (page, name) => page.getByRole("button", { name }).click();

/** Checks that the phone has the code of APPLICATION, and that the gateway accepts it. Returns the code. */
async function checkPrivateView(page, application) {
  await page.show(`/en/n/${application}`);
  assert.equal(await page.locator('a[href="#leave"]').count(), 1, "the page offers the family's actions");
  await page.show(`/en/receipt/${application}`);
  const code = (await page.innerText(".digits")).replace(/\D/g, "");
  const headers = { Authorization: `Receipt ${code}` };
  const { state, family } = await (await fetch(`${url}/api/v1/applications/${application}`, { headers })).json();
  assert.deepEqual([state, Boolean(family)], ["waiting", true]);
  return code;
}

async function family(page, { application, code }) {
  await page.show("/en/");
  assert.ok((await page.locator(`a[href="/en/n/${application}"]`).count()) > 1, "the child and its request are listed");
  await shows(page, "Do you still want to send this request?");
  await shows(page, "Leaving the queue");
  assert.equal(await checkPrivateView(page, application), code);
  const names = await page.evaluate(() => Object.keys(localStorage));
  assert.deepEqual(names.filter((name) => name.startsWith("kezek.towns.")), []);
  await page.show("/en/delete");
  await press(page, `Delete the data of application ${application}`);
  await press(page, "Delete the code");
  await page.getByText("The data has been deleted.").waitFor();
  assert.deepEqual(await page.evaluate(() => ({ ...localStorage })), { "kezek.children": "[]", "kezek.deletions": "1" });
}

async function unsent(page) {
  await page.goto("/en/", { waitUntil: "commit" });
  await page.waitForURL("**/receipt/*");
  await checkPrivateView(page, /receipt\/(\d+)/.exec(page.url())[1]);
}

async function refused(page, { why }) {
  await page.show("/en/");
  await shows(page, why);
}

async function checker(page, { application }) {
  await page.show(`/en/check/${application}`);
  await page.locator(".seal").waitFor();
  await shows(page, "It matches");
  await shows(page, "Last check:");
}

/** The page asks nothing again, recognizes the imported children, signs a further one, and still has all codes. */
async function staff(page, { digits, codes, longerRegister }) {
  await page.show("/en/staff");
  await shows(page, "Import the existing queue");
  assert.equal(await page.innerText(".sixteen"), digits);
  await page.show("/en/staff/register");
  const buffer = Buffer.from(longerRegister);
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer });
  await page.getByRole("button", { name: "Compare with the queue" }).waitFor();
  assert.equal(await page.locator(".unanswered").count(), 0, "an answer about the register was lost");
  await press(page, "Compare with the queue");
  await press(page, "Bring in: 1");
  const [download] = await Promise.all([page.waitForEvent("download"), press(page, "Save for Excel")]);
  await shows(page, `Children of this file who are in the portal: ${codes.length + 1}`);
  const list = readFileSync(await download.path(), "utf8");
  assert.deepEqual(codes.filter((code) => !list.includes(code)), []);
}

await openDevices(url, frozen, { checker, family, unsent, refused, staff });
