// SPDX-License-Identifier: Apache-2.0
/* A number is checked by the browser alone, against what the nodes signed. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { ask, families, goTo, onPhone, pause, town, waitForProof, WORDS } from "./story.js";

const { check } = WORDS.kk;

/** Browsers before Chromium 137. */
const forgetEd25519 = () => {
  const { importKey } = SubtleCrypto.prototype;
  SubtleCrypto.prototype.importKey = function (format, key, algorithm, ...others) {
    if (algorithm === "Ed25519") return Promise.reject(new DOMException("unknown", "NotSupportedError"));
    return importKey.call(this, format, key, algorithm, ...others);
  };
};

/** The proof that the page saves is right for kezek-audit too. */
async function checkSaved(page) {
  const folder = mkdtempSync(join(tmpdir(), "kezek-check-"));
  try {
    const [download] = await Promise.all([page.waitForEvent("download"), page.getByRole("link", { name: check.save }).click()]);
    const proof = join(folder, "proof.txt");
    const cluster = join(folder, "cluster.kezek");
    await download.saveAs(proof);
    writeFileSync(cluster, JSON.stringify((await ask("cluster")).body));
    execFileSync(process.env.KEZEK_AUDIT, ["check", proof, "--cluster-file", cluster]);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("a right number is green, one that was changed on the way is red, in old browsers too", async () => {
  const { application, code } = families.at(-1);
  const path = `applications/${application}`;
  await waitForProof(path);
  for (const isOld of [false, true]) {
    await onPhone(async (page) => {
      if (isOld) await page.addInitScript(forgetEd25519);
      await goTo(page, `/kk/n/${application}#c=${code}`);
      await goTo(page, `/kk/check/${application}`);
      await page.locator("h1", { hasText: check.right }).waitFor();
      for (const found of [check.position_right, check.entry_right, check.signed_right]) await page.getByText(found).waitFor();
      if (!isOld) await checkSaved(page);

      await page.route("**/proof", async (route) => {
        const response = await route.fetch();
        const answer = await response.json();
        const proof = answer.proof.replace(/^(\d+) (\d+)$/m, (_, number, position) => `${number} ${Number(position) + 1}`);
        await route.fulfill({ response, json: { ...answer, proof } });
      });
      await page.reload();
      await page.locator("h1", { hasText: check.wrong }).waitFor();
      await page.getByText(check.position_wrong).waitFor();
    });
  }
});

test("a later checkpoint has to grow out of the one that the browser knows", async () => {
  const { application } = families.at(-1);
  await onPhone(async (page) => {
    await goTo(page, `/kk/check/${application}`);
    await page.locator("h1", { hasText: check.right }).waitFor();
    const { at } = (await ask(`applications/${application}/proof`)).body;
    await town.write("vacancy", "--kindergarten", 3, "--birth-year", 2023, "--kind", "ordinary", "--places", 1);
    while ((await ask(`applications/${application}/proof`)).body.at === at) await pause();
    await page.route("**/proof", (route) => route.continue()); // A route turns off the cache, which may still have the old proof.
    await page.reload();
    await page.getByText(check.grown_right).waitFor();
    await page.locator("h1", { hasText: check.right }).waitFor();
  });
});
