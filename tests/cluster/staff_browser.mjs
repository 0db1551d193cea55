// SPDX-License-Identifier: Apache-2.0
/* The browser of a member of staff, for tests of a whole installation.
 *
 *   node staff_browser.mjs PROFILE_DIR DOMAIN ADDRESS accept LINK   accepts a one-time link
 *   node staff_browser.mjs PROFILE_DIR DOMAIN ADDRESS write         changes a setting as that administrator
 *   node staff_browser.mjs PROFILE_DIR DOMAIN ADDRESS register      prints the link that asks for access
 *   node staff_browser.mjs PROFILE_DIR DOMAIN ADDRESS enrol N IIN   enrols application N, as a head
 *   node staff_browser.mjs PROFILE_DIR DOMAIN ADDRESS open PATH     opens a waiting child's position
 *
 * PROFILE_DIR is Chromium's profile, which keeps the device's key between runs. DOMAIN stands for https://DOMAIN; an
 * origin such as http://127.0.0.1:8080 is accepted too. Its host name resolves to the IP address ADDRESS, and
 * certificate errors are ignored. `write` switches the first town's "Time to bring the documents" between 5 and 6 days.
 *
 * The script exits with 0 only on success, with 1 and the page's text on failure, and with 2 on wrong arguments. It
 * saves a phone-sized screenshot as PROFILE_DIR/ACTION.png. It needs `npm ci` in
 * client/portal, and the Chromium that the environment variable CHROMIUM names, by default /usr/bin/chromium. */
import { readFileSync } from "node:fs";
import { join } from "node:path";

import { require, TIMEOUT_MS } from "../client/portal/chromium.js";

const wordsOf = (folder, language) =>
  JSON.parse(readFileSync(new URL(`../../client/common/i18n/${folder}/${language}.json`, import.meta.url)));

/** Waits for TARGET, and fails as soon as the page shows an error or the sentence REFUSAL instead. */
async function expect(target, refusal) {
  const page = target.page();
  await target.or(page.getByRole("alert")).or(page.getByText(refusal)).first().waitFor();
  if (!(await target.isVisible())) throw new Error(`the page does not show ${target}`);
  return target;
}

async function accept(page, link) {
  const { invitation } = wordsOf("staff", new URL(link).pathname.split("/")[1]);
  await page.goto(link);
  await (await expect(page.getByRole("button", { name: invitation.accept }), invitation.needless)).click();
  await expect(page.getByText(invitation.accepted), invitation.needless);
  await page.locator(".ways").waitFor();
}

async function write(page) {
  const { staff } = wordsOf("staff", "en");
  const { setting, settings } = wordsOf("settings", "en");
  await page.goto(`${origin}/en/staff/settings`);
  const change = page.getByRole("button", { name: `${settings.change}: ${setting.referral}` });
  await expect(change.or(page.locator("#town")).first(), staff.introduce);
  if (await page.locator("#town").isVisible()) await page.selectOption("#town", { index: 1 });
  await change.click();
  await page.fill("#referral_days", (await page.inputValue("#referral_days")) === "5" ? "6" : "5");
  await page.getByRole("button", { name: settings.write }).click();
  await expect(page.getByText(settings.written), staff.introduce);
}

async function register(page) {
  await page.addInitScript(() => (globalThis.navigator.share = async ({ url }) => (globalThis.shared = url)));
  await page.goto(`${origin}/en/staff`);
  await page.getByRole("radio", { name: /administrator/i }).check();
  await page.waitForLoadState("networkidle");
  if (await page.locator("#town").isVisible()) await page.selectOption("#town", { index: 1 });
  await page.locator("form .filled").click();
  await page.locator(".numbered .filled").click();
  console.log(await page.evaluate(() => globalThis.shared));
}

async function enrol(page, application, iin) {
  const { kindergarten, staff } = wordsOf("staff", "en");
  await page.goto(`${origin}/en/staff/kindergarten`);
  const row = page.locator("#coming .screen li", { has: page.getByText(application, { exact: true }) });
  await (await expect(row.getByRole("button", { name: kindergarten.enrol }), staff.introduce)).click();
  await page.fill("#iin", iin);
  await page.keyboard.press("Enter");
  await expect(page.getByText(kindergarten.enrolled.replace("{application}", application)), staff.introduce);
}

async function open(page, path) {
  await page.goto(origin + path);
  await page.locator(".place h1").waitFor();
}

const ACTIONS = { accept, write, register, enrol, open };
const [profile, domain, address, action, ...rest] = process.argv.slice(2);
if (rest.length + 1 !== ACTIONS[action]?.length) {
  console.error("usage: staff_browser.mjs PROFILE_DIR DOMAIN ADDRESS (accept LINK | write | register | enrol N IIN | open PATH)");
  process.exit(2);
}
const { origin, hostname } = new URL(domain.includes("://") ? domain : `https://${domain}`);
const context = await require("playwright-core").chromium.launchPersistentContext(profile, {
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  // Unlike Playwright's own option, the flag also lets the service worker be installed.
  args: [`--host-resolver-rules=MAP ${hostname} ${address}`, "--ignore-certificate-errors", "--no-proxy-server"],
  viewport: { width: 360, height: 740 },
  reducedMotion: "reduce",
  timeout: TIMEOUT_MS,
});
context.setDefaultTimeout(TIMEOUT_MS);
const [page] = context.pages();
try {
  await ACTIONS[action](page, ...rest);
} catch (error) {
  console.error(`${action} failed: ${error.message}\n${await page.innerText("body").catch(() => "")}`);
  process.exitCode = 1;
} finally {
  await page.screenshot({ path: join(profile, `${action}.png`) }).finally(() => context.close());
}
