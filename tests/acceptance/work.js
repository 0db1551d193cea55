// SPDX-License-Identifier: Apache-2.0
/* The clerks' work list in a browser, with a real gateway and notifier. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { readFile } from "node:fs/promises";
import { test } from "node:test";

import { inspect, press, wordsOf } from "./department.js";
import { appoint, goTo, onPhone, reloadUntil, town, WORDS } from "./story.js";

const { work } = wordsOf("work");

async function apply(year) {
  const options = ["--territory", 1, "--birth-year", year, "--kind", "ordinary", "--category", "general"];
  return (await town.write("apply", ...options, "--child", randomBytes(16).toString("hex"))).index;
}

test("each list names its families, leads to the desk, and survives the loss of the notifier", async () => {
  const [referred, stranded] = [await apply(2022), await apply(2023), await apply(2020), await apply(2021)];
  await town.write("kindergarten", "set", 1, "--name", "=Балапан <b>");
  await town.write("vacancy", 1, 2022, "ordinary", 1);
  await town.write("vacancy", 1, 2024, "ordinary", 3);
  await town.pass_night("2026-11-23T18:00:30+05:00", "2026-11-24T07:00:30+05:00");
  await town.write("claim", referred, 1);
  const declining = await apply(2024);
  for (let i = 0; i < 3; i++) {
    await town.write("claim", declining, 1);
    await town.write("decline", declining);
  }
  await town.write("wish", stranded, 2);
  await town.write("kindergarten", "set", 2, "--open", "false");
  await town.pass_days("2026-11-30T10:00:00+05:00");

  await onPhone(async (page) => {
    await appoint(page, 40, "--role", "administrator");
    await goTo(page, "/en/staff/work");
    while ((await page.locator("#deadline a").count()) === 0) await goTo(page, "/en/staff/work");
    await inspect(page, "work", "/staff/work");
    assert.match(await page.innerText("#deadline a"), new RegExp(`${referred}\\s+2022 · =Балапан <b> · last day 1\\sDecember`));
    assert.match(await page.innerText("#unreached a"), new RegExp(`${referred}\\s+No address`));
    assert.match(await page.innerText("#closed a"), new RegExp(`${stranded}\\s+The whole list is closed`));
    assert.match(await page.innerText("#declining a"), new RegExp(`${declining}\\s+2024 · .*3, .*24\\sNovember`));
    assert.match(await page.innerText("#school dl"), /^Born in 2020\s+1$/);

    const [download] = await Promise.all([page.waitForEvent("download"), press(page.locator("#deadline"), work.save)]);
    assert.match(await readFile(await download.path(), "utf8"), new RegExp(`\r\n${referred},2022,.*"'=Балапан <b>","2026-12-01",1\r\n$`));
    await page.click("#closed a");
    await page.locator(".found", { hasText: String(stranded) }).waitFor();

    await town.stop("messages");
    await goTo(page, "/en/staff/work");
    await page.locator("#unreached [role=alert]").waitFor();
    assert.equal(await page.locator("#deadline a").count(), 1);
    page.faults.length = 0; // The browser has logged the failed request.
  });
});

test("a clerk keeps or withdraws the applications that a partner entered regardless", async () => {
  const enter = (year) => town.slip_in(1, year);
  const ancient = await enter(2001);
  await town.describe(1, { birth_years: { from: 2021, to: 2023 } });
  const early = await enter(2024);
  await town.describe(1, { closed: {}, birth_years: { from: 2021, to: 2024 } });
  const late = await enter(2022);

  await onPhone(async (page) => {
    const rowOf = (number) => page.locator(`#irregular a[href$="=${number}"]`);
    await appoint(page, 41, "--role", "clerk");
    await goTo(page, "/en/staff/work");
    await reloadUntil(rowOf(late));
    await inspect(page, "work-irregular", "/staff/work");
    assert.match(await rowOf(ancient).innerText(), /Born in 2001\. This birth year is not accepted here\. Check the birth certificate/);
    assert.match(await rowOf(early).innerText(), /Arrived before such applications were accepted/);
    assert.match(await rowOf(late).innerText(), /took no applications\. .*“Remove from the queue”/);

    const { desk } = WORDS.en;
    for (const [number, action] of [
      [ancient, desk.correct],
      [late, desk.withdraw],
    ]) {
      await rowOf(number).click();
      await press(page, action);
      if (action === desk.withdraw) await page.fill("#reason", "The town took no applications.");
      await page.check("#seen");
      await press(page, desk.write);
      await page.getByText(desk.written).waitFor();
      await goTo(page, "/en/staff/work");
    }
    await reloadUntil(page.locator("#irregular h2", { hasText: /:\s1$/ }));
    assert.ok(await rowOf(early).isVisible());
  });
});
