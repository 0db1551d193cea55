// SPDX-License-Identifier: Apache-2.0
/* Follows "Try your own register" in docs/quickstart.md, with its file and the labels that it prints in bold. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import { test } from "node:test";

import { launchBrowser, openPhone } from "../client/portal/chromium.js";

const PAGE = readFileSync(new URL("../../docs/quickstart.md", import.meta.url), "utf8");
const SECTION = PAGE.split("## Try your own register")[1].split("\n## ")[0];

/** Starts the sandbox until the test ends, and returns the address of its staff pages. */
async function startSandbox(context) {
  const program = join(dirname(process.env.KEZEK), SECTION.match(/```sh\n(.*)\n```/)[1]);
  const sandbox = spawn(program, { stdio: ["ignore", "pipe", "inherit"] });
  const exited = once(sandbox, "exit");
  context.after(() => sandbox.kill() && exited);
  for await (const line of createInterface(sandbox.stdout)) {
    const address = line.match(/Staff pages +(\S+)/)?.[1];
    if (address) return address;
  }
  assert.fail("the sandbox printed no address of its staff pages");
}

test("a child of the quickstart's register is imported, called and referred", async (context) => {
  const browser = await launchBrowser();
  context.after(() => browser.close());
  const address = await startSandbox(context);
  const page = await openPhone(browser);
  const labels = [...SECTION.matchAll(/\*\*(.*?)\*\*/g)].map((match) => match[1]);
  const pressNext = () => page.locator("button, a, label", { hasText: labels.shift() }).last().click();

  await page.goto(address);
  await pressNext(); // The role.
  await pressNext(); // The import.
  await page.waitForURL(/register/);
  await page.selectOption("#town", { label: labels.shift() });
  const buffer = Buffer.from(SECTION.match(/```csv\n(.*?)```/s)[1]);
  await page.setInputFiles("#file", { name: "register.csv", mimeType: "text/csv", buffer });
  await pressNext(); // The comparison.
  await pressNext(); // The confirmation.
  const [download] = await Promise.all([page.waitForEvent("download"), pressNext()]);
  const [, number, code] = readFileSync(await download.path(), "utf8").match(/Нұрлан","",(\d+),"([\d-]+)"/);
  const clock = page.getByRole("button", { name: /^Let the (evening|next morning) come/ });
  if ((await clock.textContent()).includes("morning")) await clock.click(); // It is night in the sandbox's town.
  await pressNext(); // The evening.
  await pressNext(); // The morning.
  await page.getByRole("button", { name: "Let the evening come" }).waitFor();

  await page.goto(new URL("/en/", address).href);
  await page.getByLabel("Application number").fill(number);
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Enter the code" }).click();
  await page.locator("#code").fill(code);
  await page.keyboard.press("Enter");
  await page.getByRole("link", { name: "Free places" }).click();
  await page.getByRole("button", { name: /^Choose/ }).click();
  await page.locator(".notice").getByRole("button", { name: "Choose" }).click();
  await page.getByText("Please take your documents to the kindergarten").waitFor();
  assert.deepEqual(page.faults, []);
});
