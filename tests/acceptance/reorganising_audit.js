// SPDX-License-Identifier: Apache-2.0
/* An administrator joins a village of 300 children to the town and closes a birth year, and an auditor reviews that
 * ledger. With KEZEK_PICTURES, screenshots are saved in that folder. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";

import { findBarriers } from "../client/portal/chromium.js";
import { fill, goTo, onPhone, pause, town, WORDS } from "./story.js";

const { KEZEK_AUDIT_PAGE, KEZEK_PICTURES } = process.env;
const [TOWN, VILLAGE, GARDEN] = [1, 2, 201];
const SIZE = 300;
const EVIDENCE = ["--evidence", "ab".repeat(16)];
const folder = mkdtempSync(join(tmpdir(), "kezek-reorganised-"));
after(() => rmSync(folder, { recursive: true }));

const read = (group, language) =>
  JSON.parse(readFileSync(new URL(`../../client/common/i18n/${group}/${language}.json`, import.meta.url)));
const { move, years } = read("reorganising", "en");
const press = (page, name) => page.getByRole("button", { name, exact: true }).last().click();
const findings = async () => JSON.parse(await town.audit("findings", "-o", "json"));

async function apply(territory, year, { category = "general", child = randomBytes(16).toString("hex"), date } = {}) {
  const options = ["--territory", territory, "--birth-year", year, "--category", category, "--child", child];
  if (category !== "general") options.push(...EVIDENCE);
  if (date) options.push("--applied-at", date);
  return (await town.write("apply", "--kind", "ordinary", ...options)).index;
}

/** Returns the numbers of three children that have just been referred, of which two are enrolled. */
async function fillVillage() {
  await town.kezek("territory", "set", VILLAGE, "--name", "Көктал", "--utc-offset-minutes", 300);
  await town.kezek("kindergarten", "set", GARDEN, "--territory", VILLAGE, "--name", "Бөбек", "--open", "true");
  const children = [];
  for (let i = 0; i < SIZE - 4; i++) {
    const category = i % 7 === 0 ? "first_priority" : "general";
    children.push(await apply(VILLAGE, 2020 + (i % 3), { category, date: `2023-0${1 + (i % 9)}-10` }));
    if (i % 6 === 5) await town.write("attend", children[i], GARDEN, ...EVIDENCE);
    if (i % 12 === 1) await town.write("wish", children[i], GARDEN);
  }
  await town.write("twin", children[1], children[4], ...EVIDENCE);
  await town.write("rest", children[7]);
  await town.write("postpone", children[10], "2027-09-01");
  const child = randomBytes(16).toString("hex");
  await apply(VILLAGE, 2022, { child, category: "first_priority", date: "2023-01-01" });
  await apply(TOWN, 2022, { child });

  const placed = [await apply(VILLAGE, 2023), await apply(VILLAGE, 2023), await apply(VILLAGE, 2023)];
  await town.write("vacancy", GARDEN, 2023, "ordinary", 3);
  await town.write("vacancy", 1, 2025, "ordinary", 1); // The night ends when the town has published a place.
  await town.pass_night("2026-11-23T18:00:01+05:00", "2026-11-24T10:00:00+05:00");
  for (const application of placed) await town.write("claim", application, GARDEN);
  for (const application of placed.slice(0, 2)) await town.write("enrol", application);
  return placed;
}

async function reorganise(page, referred) {
  await goTo(page, "/en/staff");
  await press(page, WORDS.en.staff.as_administrator);
  await page.locator('.ways a[href*="staff/years"]').waitFor();
  await goTo(page, `/en/staff/move?territory=${VILLAGE}`);
  await page.selectOption("#into", String(TOWN));
  for (const name of [move.start, move.start]) await press(page, name);
  await page.getByText(move.come_back).first().waitFor();
  await town.write("enrol", referred);
  await town.write("policy", "set", TOWN, "--register-closed", "true");
  await goTo(page, `/en/staff/move?territory=${VILLAGE}`);
  for (const name of [move.resume, move.resume]) await press(page, name);
  await page.getByText(move.done).first().waitFor();
  await goTo(page, `/en/staff/years?territory=${TOWN}`);
  for (const name of [fill(years.close, { year: 2020 }), years.yes]) await press(page, name);
  await page.getByText(fill(years.nothing, { year: 2020 })).first().waitFor();
}

let placed, lastEnding;

test("a join and a closing add two findings and no favour", async () => {
  placed = await fillVillage();
  const before = await town.index();
  await onPhone((page) => reorganise(page, placed[2]));

  const { favours, entries } = await findings();
  assert.deepEqual(favours, []);
  const added = entries.filter(({ index }) => index > before).map(({ kind, applications }) => [kind, applications]);
  assert.deepEqual(added, [["joined", SIZE], ["closed_year", 99]]);
  lastEnding = entries.find(({ kind }) => kind === "closed_year").last.index;
});

test("the audit page shows both operations, and a history leads to the other number", async () => {
  const ledger = join(KEZEK_PICTURES ?? folder, "reorganised.ledger");
  // The audit of a ledger file covers only the entries that the nodes have signed.
  const isSigned = ({ type, at }) => type === "checkpoint" && at >= lastEnding;
  const entries = async () => (await town.audit("export")).trim().split("\n").map((line) => JSON.parse(line));
  while (!(await entries()).some(isSigned)) await pause();
  await town.audit("pack", "--out", ledger);
  const lines = await town.audit("explain", placed[0], "-o", "json");
  const successor = JSON.parse(lines.trim().split("\n").at(-1)).other;

  await onPhone(async (page) => {
    const save = (name) => KEZEK_PICTURES && page.screenshot({ path: join(KEZEK_PICTURES, `${name}.png`) });
    await page.setViewportSize({ width: 800, height: 900 });
    await page.goto(pathToFileURL(KEZEK_AUDIT_PAGE).href);
    await page.setInputFiles("[type=file]", ledger);
    await page.click("button.button");
    for (const language of ["kk", "ru", "en"]) {
      const { audit_section: sections } = read("audit_page", language);
      const { notice } = read("findings", language);
      await page.click(`button[lang=${language}]`);
      await press(page, sections.entries);
      for (const kind of ["joined", "closed_year"]) {
        const summary = page.locator("summary", { hasText: `${notice[kind]}: 1` });
        await summary.evaluate((element) => (element.parentElement.open = true));
      }
      await page.getByText(`${read("auditors", language).field.applications}: ${SIZE},`).scrollIntoViewIfNeeded();
      assert.deepEqual(await findBarriers(page), []);
      await save(`operations-${language}`);

      await press(page, sections.history);
      await page.fill("#application", String(placed[0]));
      await page.keyboard.press("Enter");
      const link = (within, number) => page.locator(within).getByRole("button", { name: `№ ${number}`, exact: true });
      await link("#history", successor).scrollIntoViewIfNeeded();
      await save(`old-number-${language}`);
      await link("#history", successor).click();
      await link("dialog", placed[0]).waitFor();
      await save(`new-number-${language}`);
      await link("dialog", placed[0]).click();
      await link("dialog", successor).waitFor();
      await page.keyboard.press("Escape");
    }
  });
});
