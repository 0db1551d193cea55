// SPDX-License-Identifier: Apache-2.0
/* A family's browser, for tests in which a machine is lost during an application.
 *
 *   node family_browser.mjs DOMAIN TOWN IIN
 *
 * It fills in the application for TOWN, prints the server's IP address, and sends the application when its standard
 * input ends. It then opens the child's position, and prints the application's number. Chromium itself chooses among
 * the addresses of DOMAIN. Certificate errors are ignored. staff_browser.mjs lists what must be installed. */
import { text } from "node:stream/consumers";

import { require, TIMEOUT_MS } from "../client/portal/chromium.js";

const [domain, town, iin] = process.argv.slice(2);
const browser = await require("playwright-core").chromium.launch({
  executablePath: process.env.CHROMIUM ?? "/usr/bin/chromium",
  args: ["--ignore-certificate-errors", "--no-proxy-server", "--disable-gpu"],
  timeout: TIMEOUT_MS,
});
const page = await browser.newPage({ viewport: { width: 360, height: 740 }, reducedMotion: "reduce" });
page.setDefaultTimeout(2 * TIMEOUT_MS);
try {
  const form = await page.goto(`https://${domain}/en/apply`);
  await page.getByRole("radio", { name: town }).check();
  await page.locator(".filled").click();
  await page.fill("#iin", iin);
  await page.keyboard.press("Enter");
  await page.locator("#kind").waitFor();
  await page.locator(".filled").click();
  await page.check("#consent");
  console.log((await form.serverAddr()).ipAddress);
  await text(process.stdin);
  await page.locator(".sending button").click();
  await page.waitForURL("**/receipt/*");
  const application = new URL(page.url()).pathname.split("/").pop();
  await page.goto(`https://${domain}/en/n/${application}`);
  await page.locator(".place h1").waitFor();
  console.log(application);
} catch (error) {
  console.error(`${error.message}\n${await page.innerText("body").catch(() => "")}`);
  process.exitCode = 1;
} finally {
  await browser.close();
}
