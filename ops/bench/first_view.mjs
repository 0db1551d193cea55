// SPDX-License-Identifier: Apache-2.0
/* Opens each URL on an emulated phone with empty caches, and prints as a JSON array how many bytes each page loaded.
 * The bytes are counted after decompression, which is what the phone must parse. country.py runs this script.
 *
 *   node ops/bench/first_view.mjs URL… */
import { launchBrowser, openPhone, settle } from "../../tests/client/portal/chromium.js";

async function countBytes(browser, url) {
  const page = await openPhone(browser);
  const session = await page.context().newCDPSession(page);
  const streams = new Set();
  let size = 0;
  session.on("Network.responseReceived", ({ requestId, type, response }) => {
    if (type === "EventSource") streams.add(requestId);
    if (response.status >= 400) page.faults.push(`${response.url} has the status ${response.status}`);
  });
  // Whether a stream's first event arrives before the page has settled is chance, so streams are not counted.
  session.on("Network.dataReceived", ({ requestId, dataLength }) => (size += streams.has(requestId) ? 0 : dataLength));
  await session.send("Network.enable");
  await page.goto(url);
  await settle(page);
  await page.context().close();
  if (page.faults.length > 0) throw new Error(`${url}: ${page.faults.join("; ")}`);
  return size;
}

const browser = await launchBrowser();
try {
  const sizes = [];
  for (const url of process.argv.slice(2)) sizes.push(await countBytes(browser, url));
  console.log(JSON.stringify(sizes));
} finally {
  await browser.close();
}
