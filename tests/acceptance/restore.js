// SPDX-License-Identifier: Apache-2.0
/* Phones and saved proofs after a town was restored from a backup onto new machines. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { ask, goTo, onPhone, pause, town, WORDS } from "./story.js";

const { check } = WORDS.kk;
let children = 0;

/** Waits until a proof of APPLICATION is signed by the running cluster, and returns it. */
async function proofOf(application) {
  for (; ; await pause()) {
    const [{ body: file }, { body }] = await Promise.all([ask("cluster"), ask(`applications/${application}/proof`)]);
    if (body.proof?.includes(file.cluster)) return body.proof;
  }
}

async function apply() {
  const child = String(++children).padStart(32, "0");
  const queue = ["--territory", 1, "--birth-year", 2022, "--kind", "ordinary", "--category", "general"];
  const { index } = await town.write("apply", ...queue, "--child", child);
  return { application: index, proof: await proofOf(index) };
}

async function expectHeading(page, heading) {
  await page.locator("h1", { hasText: heading }).waitFor();
}

async function checkNumber(page, { application }, heading) {
  await goTo(page, `/kk/check/${application}`);
  await expectHeading(page, heading);
}

async function checkFile(page, { proof }, heading) {
  await goTo(page, "/kk/check");
  await page.setInputFiles("input[type=file]", { name: "proof.txt", mimeType: "text/plain", buffer: Buffer.from(proof) });
  await expectHeading(page, heading);
}

test("a restore that lost nothing is right, and one that lost entries says so", async () => {
  await onPhone(async (page) => {
    // A route turns the browser's cache off, which would still have the old proof after a restore of less than a second.
    await page.route("**/proof", (route) => route.continue());
    const first = await apply();
    await checkNumber(page, first, check.right);
    await page.evaluate(() => {
      const { cluster, nodes } = JSON.parse(localStorage.getItem("kezek.cluster"));
      localStorage.setItem("kezek.cluster", JSON.stringify({ cluster, nodes })); // This is what released pages store.
    });

    await town.back_up("whole");
    await town.restore("whole");
    await proofOf(first.application);
    await checkNumber(page, first, check.right);
    await page.getByText(check.restored).waitFor();
    assert.equal(await page.getByText(check.former_keys).count(), 0);
    await checkFile(page, first, check.unconfirmed);
    await page.getByText(check.former_keys).waitFor();
    await onPhone((other) => checkFile(other, first, check.unconfirmed));

    await town.back_up("older");
    const lost = await apply();
    await checkNumber(page, lost, check.right);
    await town.restore("older");
    await proofOf(first.application);
    assert.equal((await ask(`applications/${lost.application}`)).status, 404);
    await checkNumber(page, lost, check.lost);
    await checkNumber(page, first, check.lost);
    await page.getByRole("button", { name: check.lost_go_on }).click();
    await expectHeading(page, check.right);
    await checkFile(page, lost, check.lost);
    await page.getByText(check.lost_proof).waitFor();
    await checkFile(page, first, check.unconfirmed);
  });
});
