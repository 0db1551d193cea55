// SPDX-License-Identifier: Apache-2.0
/* The department's overview shows and saves the figures that kezek-audit computes from the same ledger, and a family
 * sees the groups and the demand that a real gateway publishes. */
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { CODE } from "../client/portal/town.js";
import { appoint, ask, goTo, inTown, onPhone, reloadUntil, settle, town } from "./story.js";

const { overview: words, area: areaWords, unused } = JSON.parse(readFileSync(new URL("../../client/common/i18n/overview/en.json", import.meta.url)));
const PAGE = "/en/staff/overview";
const YEAR = 2024;

const sum = (values) => values.reduce((total, value) => total + value, 0);
const waitingOf = (one) => [one.count, one.out_of_turn, one.first_priority, one.general, one.without_wishes];
const placesOf = (one) => [one.called, one.free, one.reported, one.capacity, one.attending];
const emptyOf = ({ open, unreported }) => open + unreported;
const districtOf = ({ district }) => district ?? words.no_district;

function referralsOf({ made, enrolled, lapsed, declined, revoked, withdrawn }) {
  const ended = enrolled + lapsed + declined + revoked + withdrawn;
  return [made, enrolled, lapsed, declined, revoked, withdrawn, ended ? Math.round((100 * lapsed) / ended) : null];
}

function demandOf(name, supply, queues) {
  const missing = sum(queues.map((queue) => Math.max(queue.supply.first + queue.supply.called - queue.supply.free, 0)));
  return [name, missing, supply.first, supply.any, ...placesOf(supply)];
}

/** Returns the rows that each question's table must have, in any order and without its total. */
function tablesOf({ date, waiting, categories, queues, districts, kindergartens, months }) {
  const waited = (name, one) => [name, one.count, one.median_days, ...one.waits];
  const names = ["Out of turn", "First priority", "No priority"];
  const [busyQueues, busyDistricts] = [queues, districts].map((rows) => rows.filter((row) => row.waiting.count > 0));
  const waitingIn = (year) => queues.find((row) => row.birth_year === year).waiting.count;
  const weeksSince = (day) => day && Math.floor((Date.parse(date) - Date.parse(day)) / (7 * 86_400_000));
  return {
    waiting: busyQueues.map((row) => [row.birth_year, ...waitingOf(row.waiting)]),
    districts: busyDistricts.map((row) => [districtOf(row), ...waitingOf(row.waiting)]),
    wait: [
      waited("All children", waiting),
      ...categories.map((row, i) => waited(names[i], row.waiting)),
      ...busyQueues.map((row) => waited(row.birth_year, row.waiting)),
      ...busyDistricts.map((row) => waited(districtOf(row), row.waiting)),
    ],
    year: months.map((row) => [`${row.month}-01`, row.waiting, row.applied, row.imported, row.reinstated, row.enrolled, row.placed_outside, row.withdrawn, row.moved_out]),
    missing: queues.map((row) => [row.birth_year, Math.max(row.waiting.count + row.supply.called - row.supply.free, 0), row.waiting.count, ...placesOf(row.supply)]),
    "missing-districts": districts.map((row) => demandOf(districtOf(row), row.supply, row.queues)),
    "missing-kindergartens": kindergartens.map((row) => [...demandOf(row.name, row.supply, row.queues), row.kindergarten]),
    empty: kindergartens.flatMap((row) =>
      row.queues
        .filter(({ supply }) => emptyOf(supply) > 0)
        .map(({ birth_year: year, supply, free_since: since }) => [row.name, row.district, year, supply.open, supply.unreported, waitingIn(year), supply.open > 0 ? since : null, row.kindergarten])),
    silent: kindergartens.map((row) => [row.name, row.district, row.last_report ?? "Never", weeksSince(row.last_report), row.kindergarten]),
    lapsed: months.map((row) => [`${row.month}-01`, ...referralsOf(row.referrals)]),
    "lapsed-kindergartens": kindergartens.filter((row) => row.referrals.made > 0).map((row) => [row.name, ...referralsOf(row.referrals), row.kindergarten]),
  };
}

/** Saves a question's table, and returns its rows. Only unquoted cells become numbers, and empty ones are null. */
async function saveTable(section) {
  const [download] = await Promise.all([section.page().waitForEvent("download"), section.getByRole("button", { name: words.save }).click()]);
  const lines = readFileSync(await download.path(), "utf8").slice(1).split("\r\n");
  const [heading, table] = [lines.slice(0, lines.indexOf("")), lines.slice(lines.indexOf("") + 2)];
  const cellsOf = (line) => JSON.parse(`[${line}]`).map((cell) => (cell === "" ? null : cell));
  return { heading: heading.map(cellsOf), rows: table.slice(0, table.indexOf("")).map(cellsOf).filter(([name]) => name !== words.total) };
}

/** Returns the text in which the English page shows CELL. Months are the dates in the first column. */
function textOf(cell, column) {
  if (!/^\d{4}-\d\d-\d\d$/.test(cell)) return String(cell ?? "—");
  return new Date(cell).toLocaleDateString("en-GB", { ...(column > 0 && { day: "numeric" }), month: "long", year: "numeric", timeZone: "UTC" });
}

async function compare(section, expected) {
  const { heading, rows } = await saveTable(section);
  assert.ok(expected.length > 0, heading[0]);
  assert.deepEqual([...rows].sort(), [...expected].sort(), heading[0]);
  const shown = await section.locator("tbody tr").evaluateAll((all) => all.map((row) => [...row.cells].map((cell) => cell.textContent.replace(/\s/g, " "))));
  const width = await section.locator("thead th").count(); // Only the file has a kindergarten's number.
  assert.deepEqual(shown, rows.slice(0, shown.length).map((row) => row.slice(0, width).map(textOf)), heading[0]);
  return { heading, rows, shown };
}

test("every table is shown and saved with the figures of kezek-audit", () =>
  inTown("districts:600:14", () =>
    onPhone(async (page) => {
      await appoint(page, 3, "--role", "clerk");
      const audited = JSON.parse(await town.audit("overview", "--territory", 1, "-o", "json"));
      await goTo(page, PAGE);
      await reloadUntil(page.locator("#waiting"));

      const weeks = tablesOf(audited).silent.map((row) => row[3]);
      const silent = [weeks.filter((one) => one >= 4).length, weeks.filter((one) => one === null).length];
      const keys = [audited.waiting.count, audited.waiting.median_days, emptyOf(audited.supply), ...silent, audited.referrals.lapsed];
      assert.equal(await page.locator(".areas").count(), 0, "a single town has no wider overview");
      assert.deepEqual(await page.locator(".tiles b").allInnerTexts(), keys.map(String));
      assert.deepEqual(await page.locator("#waiting li text").allTextContents(), tablesOf(audited).waiting.map((row) => String(row[1])));
      assert.deepEqual(await page.locator(".question").evaluateAll((all) => all.map(({ id }) => id)), Object.keys(tablesOf(audited)));
      for (const [id, expected] of Object.entries(tablesOf(audited))) {
        const section = page.locator(`#${id}`);
        await page.reload(); // Chromium drops a page's eleventh download within a second.
        await settle(page);
        await reloadUntil(section);
        const { heading } = await compare(section, expected);
        assert.deepEqual(heading, [[await section.locator("h2").innerText()], ["Town or village", "Ақтау", 1], [words.date, audited.date]]);
      }

      const section = page.locator("#missing-kindergartens");
      assert.equal(await section.locator("tbody tr").count(), 10);
      await section.getByRole("button", { name: words.show_all }).click();
      await section.getByLabel("Year of birth").selectOption(String(YEAR));
      const ofYear = audited.kindergartens.flatMap((row) => row.queues.filter((queue) => queue.birth_year === YEAR).map((queue) => [...demandOf(row.name, queue.supply, [queue]), row.kindergarten]));
      const { heading, rows, shown } = await compare(section, ofYear);
      assert.deepEqual(heading[3], ["Year of birth", YEAR]);
      assert.equal(shown.length, 14);
      assert.deepEqual(rows.map((row) => row[1]), ofYear.map((row) => row[1]).sort((a, b) => b - a));

      for (const language of ["kk", "ru", "en"]) {
        await goTo(page, `/${language}/staff/overview`);
        await reloadUntil(page.locator("#waiting"));
        for (const width of [1366, 1280, 320]) {
          await page.setViewportSize({ width, height: 800 });
          assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), width, language);
          const cut = await page.locator(".figures").evaluateAll((all) =>
            all.filter((table) => table.scrollWidth > table.clientWidth).map((table) => table.closest("section").id));
          if (width > 320) assert.deepEqual(cut, [], `tables that are cut off in ${language} at ${width} px`);
          if (process.env.KEZEK_PICTURES) await page.screenshot({ path: `${process.env.KEZEK_PICTURES}/overview-${language}-${width}.png`, fullPage: true });
        }
        assert.doesNotMatch(await page.innerText("body"), /[{}|]|undefined|NaN|Infinity/, language);
      }
      assert.deepEqual(await findBarriers(page), []);
    })));

const silentOf = ({ count, weeks, never }) => [sum(weeks.slice(2)), never, count];

/** Returns the rows that the tables of an area must have which compare its parts, or which add up its missing places. */
function areaTablesOf({ parts, queues }) {
  const rowsOf = (cellsOf, some = parts) => some.map((part) => [part.name ?? areaWords.no_region, ...cellsOf(part)]);
  return {
    parts: rowsOf((part) => [...waitingOf(part.waiting), part.territories, part.last_reports.count]),
    missing: queues.map((row) => [row.birth_year, row.missing, row.waiting.count, ...placesOf(row.supply)]),
    "missing-parts": rowsOf((part) => [part.missing, part.waiting.count, ...placesOf(part.supply)]),
    empty: rowsOf((part) => [part.supply.open, part.supply.unreported, part.waiting.count], parts.filter((part) => emptyOf(part.supply) > 0)),
    silent: rowsOf((part) => silentOf(part.last_reports)),
    "lapsed-parts": rowsOf((part) => referralsOf(part.referrals), parts.filter((part) => part.referrals.made > 0)),
  };
}

async function follow(page, within, name) {
  await page.locator(within).getByRole("link", { name, exact: true }).click();
  await settle(page);
  await reloadUntil(page.locator("#waiting"));
}

test("the country's overview has the figures of kezek-audit, and leads down to a village and up again", () =>
  inTown("regions", () =>
    onPhone(async (page) => {
      await appoint(page, 3, "--role", "clerk", "--territory", 0);
      const audited = JSON.parse(await town.audit("overview", "--area", "country", "-o", "json"));
      await goTo(page, PAGE);
      await follow(page, ".areas", areaWords.country);
      for (const [id, expected] of Object.entries(areaTablesOf(audited))) {
        const { heading } = await compare(page.locator(`#${id}`), expected);
        assert.deepEqual(heading[1], [areaWords.area, areaWords.country]);
      }
      const { waiting, supply, last_reports: reports, referrals, parts } = audited;
      const keys = [waiting.count, waiting.median_days, emptyOf(supply), ...silentOf(reports).slice(0, 2), referrals.lapsed];
      assert.deepEqual(await page.locator(".tiles b").allInnerTexts(), keys.map(String));
      assert.deepEqual(await page.locator("#parts tfoot td").allInnerTexts(), [...waitingOf(waiting), audited.territories, reports.count].map(String));
      assert.deepEqual(await findBarriers(page), []);

      await page.selectOption("#missing-parts-queue", String(YEAR));
      const inYear = (part) => part.queues.filter(({ birth_year: year }) => year === YEAR);
      const rows = parts.flatMap((part) => inYear(part).map((one) => [part.name ?? areaWords.no_region, one.missing, one.waiting, ...placesOf(one.supply)]));
      await compare(page.locator("#missing-parts"), rows);

      await goTo(page, `${PAGE}?area=country&first=2`);
      await reloadUntil(page.locator("#waiting"));
      await compare(page.locator("#parts"), areaTablesOf(audited).parts.slice(1));
      await follow(page, ".notice .areas", areaWords.first_parts);

      await follow(page, "#parts", "Маңғыстау облысы");
      const region = new URL(page.url()).search;
      await follow(page, "#parts", "Абай ауданы");
      assert.deepEqual(await page.locator("#parts tbody th").allInnerTexts(), ["Ақтау", "Ауыл 4", "Ақсу (№\u00a03)", "Ақсу (№\u00a02)"]);
      const district = new URL(page.url()).search;
      await follow(page, "#parts", "Ақсу (№\u00a03)");
      assert.equal(await page.locator(".tiles b").first().innerText(), "3");
      assert.deepEqual(await page.locator(".areas a").allInnerTexts(), [areaWords.country, "Маңғыстау облысы", "Абай ауданы"]);

      await page.setViewportSize({ width: 360, height: 800 });
      const pages = { country: "?area=country", region, district, village: "?territory=3" };
      for (const [language, name] of [["kk", "Абай ауданы"], ["ru", "Абайский район"], ["en", "Абай ауданы"]]) {
        for (const [level, search] of Object.entries(pages)) {
          await goTo(page, `/${language}/staff/overview${search}`);
          await reloadUntil(page.locator("#waiting"));
          const text = await page.innerText("body");
          assert.equal(text.includes(name), level !== "country", `${level} in ${language}`);
          assert.doesNotMatch(text, /[{}|]|undefined|null|NaN|Infinity/, language);
          assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 360, language);
          if (process.env.KEZEK_PICTURES) await page.screenshot({ path: `${process.env.KEZEK_PICTURES}/overview-${level}-${language}.png`, fullPage: true });
        }
      }
    })));

test("a clerk of one village is told why its district's overview is refused", () =>
  inTown("regions", () =>
    onPhone(async (page) => {
      await appoint(page, 3, "--role", "clerk", "--territory", 3);
      await goTo(page, `${PAGE}?area=district&territory=3`);
      await reloadUntil(page.getByText(areaWords.not_allowed));
      await follow(page, "[role=alert]", areaWords.back);
      assert.equal(await page.locator(".areas").count(), 0);
    })));

test("a family sees first the kindergartens whose details name a group for its child, each with its demand", () =>
  inTown("districts:600:7", () =>
    onPhone(async (page) => {
      const secret = Buffer.from(BigInt(CODE.slice(0, -1)).toString(16).padStart(32, "0"), "hex");
      const body = { territory: 1, birth_year: YEAR, kind: "ordinary", iin: "249999500019", secret_hash: createHash("sha256").update(secret).digest("hex") };
      const { application } = (await ask("applications", { body })).body;
      for (const language of ["kk", "ru", "en"]) {
        await goTo(page, `/${language}/n/${application}#c=${CODE}`);
        await page.click(".menu [href='#wishes']");
        await page.locator("#wishes .forward").first().waitFor();
        await settle(page);
        if (process.env.KEZEK_PICTURES) await page.locator("#wishes").screenshot({ path: `${process.env.KEZEK_PICTURES}/demand-${language}.png` });
      }
      // Kindergarten 4 has no group of that year, and kindergarten 7 has no details.
      const rows = await page.locator("#wishes .rows .way").allInnerTexts();
      const seen = rows.map((row) => [row.match(/\d/)[0], row.match(/has (a|no) group/)?.[1]].join(" ").trim());
      assert.deepEqual(seen, ["1 a", "2 a", "3 a", "5 a", "6 a", "7", "4 no"]);
      for (const row of rows) assert.match(row, /Demand\b.*about\s\d+/);
      await page.locator("#wishes .rows .way").last().click();
      await page.locator(".chosen button").click();
      await page.locator(".wanted .back").waitFor();
      if (process.env.KEZEK_PICTURES) await page.locator("#wishes").screenshot({ path: `${process.env.KEZEK_PICTURES}/demand-listed.png` });
      assert.deepEqual(await findBarriers(page), []);
    })));

async function addKindergarten(number, details) {
  const folder = mkdtempSync(join(tmpdir(), "kezek-details-"));
  try {
    writeFileSync(join(folder, "details.json"), JSON.stringify(details));
    await town.kezek("kindergarten", "set", number, "--territory", 1, "--name", "Күншуақ", "--open", "true");
    await town.kezek("details", "set", 1, join(folder, "details.json"), "--kindergarten", number);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

test("an empty town says so, a failed read is not shown as one, and its first group's capacity is compared", () =>
  inTown("empty", () =>
    onPhone(async (page) => {
      await appoint(page, 3, "--role", "clerk");
      await page.route("**/overview?lang=*", (route) => route.abort());
      await goTo(page, PAGE);
      await page.getByText(words.failed).waitFor();
      assert.equal(await page.getByText(words.empty).count(), 0);

      await page.unrouteAll();
      await page.getByRole("button", { name: "Try again" }).click();
      await settle(page);
      await reloadUntil(page.getByText(words.empty));

      const group = { name: "Күн", birth_year: YEAR, capacity: 26 };
      await addKindergarten(1, { groups: [group] });
      await page.reload();
      await reloadUntil(page.getByText(unused.none_known));
      assert.deepEqual((await page.locator(".tiles b").allInnerTexts()).slice(2, 5), ["—", "0", "1"]);
      let waiting;
      for (let i = 0; i < 29; i++) {
        const { index } = await town.write("apply", "--territory", 1, "--birth-year", YEAR, "--kind", "ordinary", "--category", "general", "--child", randomBytes(16).toString("hex"));
        if (i < 20) await town.kezek("attend", index, 1, "--evidence", "5b".repeat(16));
        else waiting = index;
      }
      await page.reload();
      await reloadUntil(page.locator("#empty").getByText(/^6\splaces stand empty/));
      assert.deepEqual(await page.locator("#empty tbody tr > *").allInnerTexts(), ["Күншуақ", "—", String(YEAR), "0", "6", "9", "—"]);

      await onPhone(async (head) => {
        await appoint(head, 4, "--role", "kindergarten", "--kindergarten", 1);
        await head.route("**/territories/1/kindergartens", (route) => route.abort()); // The check must not depend on it.
        await goTo(head, "/en/staff/kindergarten");
        await reloadUntil(head.locator("form.report"));
        await head.locator("form.report").getByLabel(String(YEAR), { exact: true }).check();
        await head.getByLabel("5+").check();
        await head.fill("#exactly", "22");
        await head.keyboard.press("Enter");
        await head.getByText(/room for only\s6\smore/).waitFor();
      });

      await addKindergarten(1, { groups: [group, { ...group, capacity: 4, language: "kk" }], section: { parent: 1, language: "ru" } });
      await addKindergarten(2, { section: { parent: 1, language: "kk" } });
      await town.kezek("vacancy", "--kindergarten", 1, "--birth-year", YEAR, "--kind", "ordinary", "--places", 2);
      await town.kezek("wish", waiting, 2);
      await page.reload();
      await reloadUntil(page.locator("#missing-languages").getByText("in another language"));
      const rowsOf = (id, count) => page.locator(`#${id} tbody tr`).evaluateAll((all, n) => all.map((row) => [...row.cells].slice(0, n).map((cell) => cell.textContent).join()), count);
      assert.deepEqual(await rowsOf("missing-languages", 7), ["Күншуақ,Russian,0,0,0,0,2", "Күншуақ,Kazakh,1,1,1,0,0"]);
      assert.deepEqual(await rowsOf("missing-kindergartens", 2), ["Күншуақ,1"]);
      assert.deepEqual(await rowsOf("empty", 5), ["Күншуақ (Russian groups),—,2024,0,4", "Күншуақ (Kazakh groups),—,2024,0,4"]);
      assert.deepEqual((await page.locator(".tiles b").allInnerTexts()).slice(2, 5), ["8", "0", "0"]);
      assert.deepEqual(await findBarriers(page), []);
    })));
