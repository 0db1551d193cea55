// SPDX-License-Identifier: Apache-2.0
/* Controls Chromium for driver.py. Each line of input is a method of Playwright's Page with its arguments, as a JSON list,
 * and each line of output is the result. The portal's tests disable the optimizing compilers, which the benchmark needs. */
import { createRequire } from "node:module";
import { createInterface } from "node:readline";

const { chromium } = createRequire(new URL("../../../../client/portal/package.json", import.meta.url))("playwright-core");

const [executablePath, ...flags] = process.argv.slice(2);
const browser = await chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-software-rasterizer", ...flags] });
const page = await browser.newPage();
page.setDefaultTimeout(0);
for await (const line of createInterface({ input: process.stdin })) {
  const [method, ...parameters] = JSON.parse(line);
  const result = await page[method](...parameters);
  console.log(JSON.stringify(method === "evaluate" ? (result ?? null) : null));
}
await browser.close();
