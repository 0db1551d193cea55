// SPDX-License-Identifier: Apache-2.0
/* kezek-audit.html as an auditor uses it: opened from a file, with the ledger of tests/client/audit/page_files.py. */
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { mkdtempSync, readdirSync, readFileSync, rmSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, afterEach, before, beforeEach, describe, it } from "node:test";
import { fileURLToPath, pathToFileURL } from "node:url";

import { findBarriers, launchBrowser, openPhone, settle } from "./chromium.js";

const { KEZEK_AUDIT, KEZEK_AUDIT_PAGE, KEZEK_PICTURES } = process.env;
/** The default suite skips these tests. */
const LONG = { skip: Boolean(process.env.KZ_SHORT) };
const ADDRESS = pathToFileURL(KEZEK_AUDIT_PAGE).href;
const wordsOf = (language) => JSON.parse(readFileSync(new URL(`../../../client/common/i18n/audit_page/${language}.json`, import.meta.url)));
const { audit_problem: problems, audit_refusal: refusals, audit_verdict: verdicts, audit_section: sections } = wordsOf("en");
const { audit_files: fileWords } = wordsOf("en");

let directory, children, browser, page;

const bytesOf = (name) => readFileSync(join(directory, name));
const file = (name, content = bytesOf(name)) => ({ name, mimeType: "application/octet-stream", buffer: Buffer.from(content) });
const runProgram = (...args) => spawnSync(KEZEK_AUDIT, args, { cwd: directory, encoding: "utf8" });
const native = (...args) => execFileSync(KEZEK_AUDIT, [...args, "--data", "town.ledger"], { cwd: directory, stdio: "pipe" });
const plain = (text) => text.replace(/\s+/g, " ").trim();
const press = (name) => page.getByRole("button", { name, exact: true }).first().click();
const choose = (...files) => page.setInputFiles("[type=file]", files.map((one) => (typeof one === "string" ? file(one) : one)));
const textsOf = async (selector) => (await page.locator(selector).allInnerTexts()).map(plain);
const start = () => page.click("button.button");

async function assertShows(selector, ...texts) {
  const shown = plain(await page.innerText(selector));
  for (const text of texts) assert.ok(shown.includes(plain(text)), `"${text}" is not in: ${shown}`);
}

/** Adds FILES, verifies all chosen files, and returns the colour of the verdict. */
async function verify(...files) {
  await choose(...files);
  await start();
  return (await page.getAttribute(".good, .turn, .bad", "class")).replace("page ", "");
}

function drop(name) {
  return page.evaluate(([bytes, name]) => {
    const dataTransfer = new DataTransfer();
    dataTransfer.items.add(new File([new Uint8Array(bytes)], name));
    document.querySelector("h1").dispatchEvent(new DragEvent("drop", { dataTransfer, bubbles: true, cancelable: true }));
  }, [[...bytesOf(name)], name]);
}

/** Returns the ledger after EDIT, with a valid checksum of its header. */
function editedLedger(edit) {
  const bytes = bytesOf("town.ledger");
  edit(bytes);
  createHash("sha256").update(bytes.subarray(0, 32)).digest().copy(bytes, 32);
  return file("edited.ledger", bytes);
}

/** Delays the next output that contains TEXT until the test calls release() in the page. */
function holdOutput(text) {
  return page.evaluate((text) => {
    const read = Blob.prototype.text;
    window.release = undefined;
    Blob.prototype.text = async function () {
      const output = await read.call(this);
      if (!output.includes(text)) return output;
      Blob.prototype.text = read;
      return new Promise((resolve) => (window.release = () => resolve(output)));
    };
  }, text);
}

async function waitUntilHeld() {
  while (!(await page.evaluate(() => Boolean(window.release)))) await settle(page);
}

async function release() {
  await page.evaluate(() => window.release());
  await settle(page);
}

async function assertAccessible() {
  assert.deepEqual(await findBarriers(page), []);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth), "the page scrolls sideways");
  assert.ok((await page.locator(".filled:visible").count()) <= 1, "the screen has several primary buttons");
}

describe("the audit page", () => {
  before(async () => {
    directory = mkdtempSync(join(tmpdir(), "kz-audit-page-"));
    execFileSync("python3", [fileURLToPath(new URL("../audit/page_files.py", import.meta.url)), KEZEK_AUDIT, directory]);
    children = JSON.parse(bytesOf("story.json"));
    browser = await launchBrowser();
    page = await openPhone(browser, { locale: "en-GB", timezoneId: "America/Lima", serviceWorkers: "allow" });
  });
  beforeEach(() => page.goto(ADDRESS));
  afterEach(async () => {
    assert.deepEqual(page.faults.splice(0), []);
    assert.deepEqual(page.requests.map((request) => request.url()).filter((url) => url !== ADDRESS && !url.startsWith("blob:")), []);
    assert.equal(await page.evaluate(() => localStorage.length + sessionStorage.length), 0);
  });
  after(async () => {
    await browser?.close();
    rmSync(directory, { recursive: true });
  });

  it("leads from the verdict to an abuse, its queue and its history", async () => {
    await assertShows(".body", "4,000,000 entries");
    await drop("town.cluster");
    assert.equal(await verify(file("no-extension", bytesOf("town.ledger"))), "good");
    await assertShows(".band", "signed and intact up to 2026-10-29", "2 places of 2 need an explanation", "2026-10-29 10:00", "pins no witnesses");
    await assertShows(".timeline", "out of turn", "30 → 1", `Place for № ${children[29]}`);
    await assertShows("#favours", "Items in the list: 2.", "did not get this place: =1+1");
    // The entry was written at 09:00, before the town's clock was set back.
    await assertShows(".favour", ". Clerk (actor 12)", `Gained № ${children[29]},`, `Passed № ${children[0]},`, "days so far: 1", "2026-10-27 09:00");

    await page.click(".favour summary");
    await page.waitForSelector("table");
    const positions = (await textsOf("tbody tr")).map((row) => row.replace(/ Category.*/, ""));
    const [first, second, last] = [`№ ${children[0]} Passed`, `№ ${children[1]}`, `№ ${children[29]} Gained`];
    assert.deepEqual(positions.slice(0, 5), [`1 ${first}`, `2 ${second}`, "… 26 more applications", `29 № ${children[28]}`, `30 ${last}`]);
    assert.deepEqual(positions.slice(5), [`1 ${last}`, `2 ${first}`, `3 ${second}`, "… 27 more applications"]);
    assert.equal(await page.locator("mark").count(), 2);
    await page.click(".favour + .favour summary");
    await assertShows(".favour + .favour details .columns > :last-child", `1 № ${children[2]} Gained`, `— № ${children[1]} Passed On a break`);
    await assertAccessible();

    await press(`№ ${children[29]}`);
    await assertShows("dialog ul", "2026-10-27 Number in the queue: 30 → 1", "[clerk 12]");
    await page.click("dialog li:has-text('30 → 1') summary");
    await page.waitForSelector("dialog li li");
    await assertShows("dialog li ul", "2026-10-27 09:00, entry", "30 → 1", "[clerk 12]");
    await assertAccessible();
    await press("Close");
    await page.selectOption("#area", "2");
    await page.waitForSelector("#favours :text('Nothing was found')");
    const reservation = "This does not prove that the queue was run honestly.";
    const end = JSON.parse(native("verify", "--cluster-file", "town.cluster", "-o", "json")).last;
    await assertShows("#favours", `Ақсу (№ 2). Entries examined: 1–${end}.`, `in days: 30. ${reservation}`);
    await assertShows(".band", reservation);
    await page.selectOption("#area", "all");
    await page.waitForSelector(".favour");
    await press(sections.entries);
    await page.click("#entries summary");
    // The privilege that follows the last checkpoint is not listed.
    assert.doesNotMatch(await page.textContent("#entries"), new RegExp(`application ${children[9]}`));
  });

  it("says how old the signatures are, and rejects a month without any", async () => {
    const signed = Date.parse("2026-10-29T10:00+04:00");
    for (const [hours, age] of [[-1, "in the future"], [23, "less than a day ago"], [40 * 24, "40 days ago"]]) {
      await page.evaluate((now) => (Date.now = () => now), signed + hours * 3_600_000);
      await (hours < 0 ? verify("town.ledger", "town.cluster") : press("ENG"));
      await assertShows(".good .band", age, verdicts.keep_copy);
    }
    assert.equal(await verify("unsigned.ledger"), "bad");
  });

  it("shows what is new since an earlier copy, and rejects a shortened or rewritten ledger", async () => {
    const [october, december, cluster] = ["october.ledger", "december.ledger", "town.cluster"].map((name) => join(directory, name));
    utimesSync(december, 1, 1);
    await page.setInputFiles("[type=file]", [october, december, cluster]);
    assert.equal(await verify(), "good");
    await assertShows(".band", "december.ledger · Earlier copy: october.ledger", fileWords.saved_later);
    await assertShows(".statement", "1 of 2 findings, and 1 of 2 other entries");
    assert.equal(await page.locator(".favour").count(), 1);
    await assertShows(".favour", "2026-12-07");
    await press("All: 2");
    assert.equal(await page.locator(".favour").count(), 2);

    await press(sections.files);
    await press(fileWords.swap);
    assert.equal(await verify(), "bad");
    assert.equal(await verify("town.ledger", "october.ledger"), "bad");
    await assertShows(".band", verdicts.failed, "town.ledger · Earlier copy: october.ledger");
  });

  it("accepts an earlier copy afterwards, and names a file that was replaced", LONG, async () => {
    await choose("forged.ledger");
    await choose("town.ledger");
    await assertShows(".summary", `forged.ledger ${refusals.replaced_ledger}`);
    await page.getByLabel(fileWords.add_earlier).setInputFiles(file("cut.ledger", bytesOf("older.ledger").subarray(0, -40)));
    await page.getByText(fileWords.swap).waitFor();
    assert.deepEqual(await textsOf("button.button"), [], "an earlier copy needs the cluster file");
    assert.equal(await verify("town.cluster"), "bad");
    await assertShows(".band", problems.bad_earlier);
    await press("Remove: Earlier copy");
    await page.getByLabel(fileWords.add_earlier).setInputFiles(file("older.ledger"));
    assert.equal(await verify(), "good");
    await assertShows("#favours", "Nothing is new", "All: 2");
  });

  it("has the verdict and the first finding's time line on a laptop's first screen", LONG, async () => {
    await page.setViewportSize({ width: 1366, height: 768 });
    await verify("october.ledger", "december.ledger", "town.cluster");
    for (const [language, name] of Object.entries({ kk: "ҚАЗ", ru: "РУС", en: "ENG" })) {
      await press(name);
      await page.waitForSelector(`[lang=${language}] .statement`, { state: "attached" });
      const { y, height } = await page.locator(".timeline").boundingBox();
      assert.ok(y + height <= 768, `in ${language}, the time line ends at ${y + height} px`);
      if (KEZEK_PICTURES) await page.screenshot({ path: join(KEZEK_PICTURES, `audit-${language}.png`) });
    }
    assert.match(plain(await page.innerText(".favour h3")), /^Because of one entry, application № \d+ got a place ahead of № \d+\.$/);
    assert.match(plain(await page.innerText(".timeline")), /^2026-12-07 .* out of turn.* 8 → 1 2026-12-08 .*: Sun$/);
    await press("All: 2");
    assert.equal(await page.getAttribute(".chart [role=img]", "aria-label"), "2026-10: 1; 2026-12: 1");
    await page.setViewportSize({ width: 360, height: 640 });
  });

  it("limits the counts, the statement and the tables to a region or a territory", LONG, async () => {
    await verify("december.ledger", "town.cluster");
    await press(sections.tables);
    for (const [label, count, towns] of [
      ["Region: Akmola", "2 places of 2 need", ["Town", "Town,Village 2", "Town,Village 2"]],
      ["Village 3 (№\u00a03)", verdicts.no_places, ["", "Village 3", "Village 3"]],
    ]) {
      await page.selectOption("#area", { label });
      await assertShows(`.band .card:has-text('${label}')`, count);
      await assertShows(".statement", `${label}. ${count}`);
      for (const [i, expected] of towns.entries()) {
        const [download] = await Promise.all([page.waitForEvent("download"), page.locator(".way").nth(i).click()]);
        const rows = readFileSync(await download.path(), "utf8").replace(/.*/, "");
        assert.equal([...new Set(rows.match(/Town|Village \d/g))].sort().join(), expected);
      }
    }
    assert.equal(await page.locator(".favour, .chart, #entries li").count(), 0);
  });

  it("matches a slip only with its own entry", async () => {
    const { application, text, salt } = JSON.parse(bytesOf("slip.json"));
    async function check(place, line, key) {
      await page.locator(place).getByLabel("Text below").fill(line);
      await page.locator(place).getByLabel("Random key").fill(key);
      assert.deepEqual(await textsOf(`${place} [role=alert]`), []);
      await press("Check the slip");
      return page.innerText(`${place} [role=alert]`);
    }
    await verify("october.ledger", "december.ledger", "town.cluster");
    await page.click(".favour summary");
    assert.match(await check(".favour", text, salt), /does not match/);
    await press(sections.slip);
    await page.fill("#slip-application", String(application));
    await press("Show");
    await assertShows("#slip li", "records no document");
    assert.match(await check("#slip", ` ${text.replaceAll(" · ", "*")}`, salt.toUpperCase().replace(/.{8}/g, "$& ")), /slip matches/);
    assert.match(await check("#slip", text.replace("17", "18"), salt), /does not match/);
    assert.match(await check("#slip", text, salt.slice(1)), /64 characters/);
    await assertAccessible();
  });

  it("shows the order of the movers before and after a favour in a transfer", async () => {
    const [passed, favourite] = JSON.parse(bytesOf("transfer.json"));
    await verify("transfer.ledger");
    await page.click(".favour:has-text('Clerk (actor 12)') .comparison summary");
    await page.waitForSelector("table");
    const rows = (await textsOf("tbody tr")).map((row) => row.replace(/ Category.*/, ""));
    const [loser, winner, rest] = [`№ ${passed} Passed Enrolled: Moon`, `№ ${favourite} Gained Enrolled: Moon`, "… 1 more application"];
    assert.deepEqual(rows, [`1 ${loser}`, `2 ${winner}`, rest, `1 ${winner}`, `2 ${loser}`, rest]);
  });

  it("finds an application that has left the queue for a kindergarten", LONG, async () => {
    const [passed] = JSON.parse(bytesOf("transfer.json"));
    await verify("transfer.ledger");
    await press(sections.queue);
    await page.fill("#queue-application", String(passed));
    await press("Show");
    await assertShows(".highlighted", `— № ${passed} Found Enrolled: Moon`);
    assert.deepEqual(await textsOf("#queue [role=alert]"), []);
  });

  it("names a chosen file that the verdict does not cover", LONG, async () => {
    assert.equal(await verify("town.ledger", "older.ledger", "forged.ledger", "town.cluster"), "good");
    await assertShows(".band", "These files were not checked: forged.ledger.");
  });

  it("recomputes the findings for another period", LONG, async () => {
    await verify("town.ledger", "town.cluster");
    await page.fill("#days", "0");
    await press("Recompute");
    await assertShows("#days-error", "from 1 to 3660");
    await page.fill("#days", "365");
    await press("Recompute");
    await assertShows("#favours", "period in days: 365");
  });

  it("shows a queue on a day, and opens the page that has an application", LONG, async () => {
    await verify("town.ledger", "town.cluster");
    await press(sections.queue);
    await page.fill("#day", "2026-10-26");
    await page.fill("#queue-application", `№ ${children[29]}`);
    await press("Show");
    await assertShows(".highlighted", `30 № ${children[29]}`);
    await assertAccessible();
    await press("Previous");
    await assertShows("#queue", "1–25 of 30");
    await page.fill("#day", "2026-10-27");
    await press("Show");
    await assertShows(".highlighted", `1 № ${children[29]}`);
    await page.fill("#day", "2026-10-30");
    await press("Show");
    await assertShows("#day-error", "from 2026-10-26 to 2026-10-29");
    assert.deepEqual(await textsOf("table"), []);
  });

  it("refuses a number that is not whole, and offers the history of an application that is not in the queue", LONG, async () => {
    await verify("town.ledger", "town.cluster");
    for (const [section, field] of [[sections.history, "#application"], [sections.queue, "#queue-application"]]) {
      await press(section);
      for (const typed of ["1.7", "-1", "1 7"]) {
        await page.fill(field, typed);
        await press("Show");
        await assertShows(`${field}-error`, "in digits");
      }
    }
    await page.fill("#queue-application", "1 000");
    await press("Show");
    await assertShows("#queue [role=alert]", "another town or year of birth");
    await page.click("#queue [role=alert] button");
    await assertShows("dialog", "History of application 1000");
  });

  it("names the entry that undid a change, and mentions wishes and days off", LONG, async () => {
    await verify("undone.ledger");
    assert.match(plain(await page.innerText(".favour")), new RegExp(`undone: 2026-10-31 09:00, entry ${bytesOf("undone.ledger").readUInt32LE(16)} `));
    await page.click(".favour summary");
    await page.waitForSelector("table");
    await assertShows(".favour details", "a family is skipped");
    await press(sections.entries);
    await assertShows("#entries", "on a day off");
  });

  it("saves the tables of kezek-audit, and prints its statement in each language", LONG, async () => {
    await verify("town.ledger", "town.cluster");
    await press(sections.tables);
    await press("РУС");
    for (const [i, command] of [["findings", "-o", "csv", "--cluster-file", "town.cluster"], ["table"], ["journal"]].entries()) {
      const [download] = await Promise.all([page.waitForEvent("download"), page.locator(".way").nth(i).click()]);
      assert.deepEqual(readFileSync(await download.path()), native(...command, "--lang", "ru"));
    }
    await press(wordsOf("ru").audit_section.statement);
    for (const [language, name] of Object.entries({ kk: "ҚАЗ", ru: "РУС", en: "ENG" })) {
      await press(name);
      const statement = String(native("verify", "--cluster-file", "town.cluster", "--lang", language)).replace("town.cluster", '"$&"');
      await assertShows(`[lang=${language}] .statement`, statement, "town.ledger", wordsOf(language).audit_statement.signature);
    }
    const hash = createHash("sha256").update(bytesOf("town.cluster")).digest("hex");
    await assertShows(".statement", hash, ". Clerk (actor 12)", `Gained: № ${children[29]}. Passed: № ${children[0]}. It has no document.`);
    assert.ok(await page.$eval(".statement", (box) => box.scrollWidth <= box.clientWidth), "the statement scrolls sideways");
    await page.emulateMedia({ media: "print" });
    const [printed, statement] = await textsOf("body, .statement");
    await page.emulateMedia({ media: null });
    assert.equal(printed, statement);
  });

  it("shows hostile names as text", async () => {
    await verify(file("<i>\u202eregdel", bytesOf("town.ledger")), file("--<img src=x>\n\u202e", bytesOf("town.cluster")));
    await assertShows(".good", "<i>\\u202eregdel", "<img src=x onerror=alert(1)>\\u202eTown", "=1+1</script><i>\\u2067Sun");
    assert.doesNotMatch(await page.textContent("#page"), /[\n\p{Bidi_Control}]/u);
    assert.equal(await page.locator("img, i").count(), 0);
  });

  it("warns without a cluster file, and offers only the statement for a failed ledger", async () => {
    assert.equal(await verify("town.ledger"), "turn");
    await assertShows(".band", verdicts.consistent);
    for (const files of [["forged.ledger", "town.cluster"], ["town.ledger", "other.cluster"], ["witnessed.cluster"]]) {
      assert.equal(await verify(...files), "bad");
      await assertShows(".statement", verdicts.failed, "NOT VERIFIED");
      assert.equal(await page.locator(".sections, .card h2").count(), 0);
    }
    await assertAccessible();
    assert.equal(await verify("town.note"), "good");
    await assertShows(".band", verdicts.witnesses);
  });

  it("says in the title how far the witnesses confirm a ledger, and requires none of a proof beside it", async () => {
    assert.equal(await verify("town.ledger", "witnessed.cluster", "early.note", "position.proof"), "good");
    for (const title of ["h1", ".statement h3"]) {
      const shown = plain(await page.locator(title).first().textContent());
      assert.match(shown, new RegExp(`intact up to 2026-10-26.*only up to 2026-10-26 08:00 .entry ${children[29]}`));
    }
    await assertShows(".band", verdicts.proof_matches, "the proof needs none of its own");
    assert.equal(await verify("town.note"), "good");
    assert.deepEqual(await textsOf("h1"), ["The ledger is signed and intact up to 2026-10-29"]);
    assert.equal(await verify("outage.note"), "bad");
    await assertShows(".band", "outage, so first verify a new copy");
    assert.doesNotMatch(await page.innerText(".band"), /ask the department/);
  });

  it("is yellow for former keys, unless the present nodes' ledger confirms the proof", async () => {
    for (const [sky, title, ...files] of [
      ["turn", verdicts.former_proof, "former.proof", "one-new.cluster"],
      ["turn", verdicts.former_proof, "signed.ledger"],
      ["good", "signed and intact", "town.ledger"],
      ["turn", verdicts.former_keys, "two-new.cluster"],
    ]) {
      if (files[0] === "town.ledger") await page.goto(ADDRESS).then(() => choose("former.proof", "one-new.cluster"));
      assert.equal(await verify(...files), sky);
      await assertShows("h1", title);
      assert.equal(/former keys/.test(await page.innerText(".band")), sky === "turn");
    }
  });

  it("is green exactly if kezek-audit exits with 0 and does not say that a ledger is only consistent", async () => {
    for (const [sky, code, name, cluster] of [
      ["good", 0, "town.ledger", "town.cluster"],
      ["good", 0, "town.ledger", "standbys.cluster"],
      ["good", 0, "former.proof", "standbys.cluster"],
      ["turn", 0, "town.ledger"],
      ["turn", 3, "town.ledger", "two-new.cluster"],
      ["turn", 3, "former.proof", "one-new.cluster"],
      ["bad", 7, "unsigned-staff.ledger"],
      ["bad", 7, "rolled-back.ledger"],
      ["bad", 7, "rolled-back.ledger", "town.cluster"],
    ]) {
      const command = name.endsWith(".proof") ? ["check", name] : ["verify", "--data", name];
      const keys = cluster ? ["--cluster-file", cluster] : [];
      const program = runProgram(...command, ...keys, "--lang", "en");
      await page.goto(ADDRESS);
      assert.deepEqual([await verify(name, ...keys.slice(1)), program.status], [sky, code], `${name} with ${cluster}`);
      assert.ok(plain(await page.textContent(".statement")).includes(plain(program.stdout.split("\n")[0])), name);
    }
  });

  it("saves tables that end with the last signed entry, also without keys and with former keys", async () => {
    const { last } = JSON.parse(native("verify", "--cluster-file", "town.cluster", "-o", "json"));
    for (const keys of [[], ["--cluster-file", "two-new.cluster"]]) {
      await page.goto(ADDRESS);
      await verify("town.ledger", ...keys.slice(1));
      await press(sections.tables);
      let saved;
      for (const [i, command] of [["findings", "-o", "csv"], ["table"], ["journal"]].entries()) {
        const [download] = await Promise.all([page.waitForEvent("download"), page.locator(".way").nth(i).click()]);
        saved = readFileSync(await download.path(), "utf8");
        assert.equal(saved, runProgram(...command, "--data", "town.ledger", ...keys, "--lang", "en").stdout);
      }
      assert.equal(Number.parseInt(saved.trimEnd().split("\n").at(-1)), last);
    }
  });

  it("saves the files of `kezek-audit tables` as one archive", async () => {
    for (const keys of [[], ["--cluster-file", "town.cluster"], ["--cluster-file", "two-new.cluster"]]) {
      const [written, saved] = ["written", "saved"].map((name) => join(directory, `${name}-${keys[1]}`));
      runProgram("tables", "--data", "town.ledger", ...keys, "--out", written);
      await page.goto(ADDRESS);
      await verify("town.ledger", ...keys.slice(1));
      await press(sections.tables);
      const [download] = await Promise.all([page.waitForEvent("download"), page.locator(".way").last().click()]);
      assert.equal(download.suggestedFilename(), "kezek-tables.zip");
      execFileSync("python3", ["-m", "zipfile", "--extract", await download.path(), saved]);
      const contents = (folder) => readdirSync(folder).sort().map((name) => [name, readFileSync(join(folder, name), "latin1")]);
      assert.deepEqual(contents(saved), contents(written));
    }
  });

  it("explains each file that it cannot verify", async () => {
    await choose("town.cluster");
    for (const [problem, ...files] of [
      ["truncated", file("cut.ledger", bytesOf("town.ledger").subarray(0, -40))],
      ["damaged", editedLedger((bytes) => (bytes[1000] ^= 1))],
      ["newer", editedLedger((bytes) => bytes.writeUInt32LE(2, 8))],
      ["too_large", editedLedger((bytes) => bytes.writeUInt32LE(50_000_000, 16))],
      ["bad_note", "town.ledger", "town.note"],
      ["bad_cluster_file", file("cut.cluster", bytesOf("town.cluster").subarray(0, 90))],
      ["bad_cluster_file", "position.proof"],
    ]) {
      assert.equal(await verify(...files), "bad", problem);
      await assertShows(".band", problems.title, problems[problem].split("{")[0]);
    }
    await page.evaluate(() => delete window.Worker);
    assert.equal(await verify("town.cluster"), "bad");
    await assertShows(".band", problems.old_browser);
    await choose("town.jsonl", file("photo.ledger", "PK\x03\x04"), file("nothing", ""), "town.ledger", "forged.ledger", "older.ledger");
    await assertShows(".summary:has-text('town.jsonl')", `town.jsonl ${refusals.export}`, `photo.ledger ${refusals.unknown}`, `nothing ${refusals.empty}`, `older.ledger ${refusals.duplicate}`);
    await choose(file("wide.cluster", Buffer.from(`\ufeff${bytesOf("town.cluster")}`, "utf16le")));
    await assertShows(".summary:has-text('wide.cluster')", "UTF-8");
    await assertAccessible();
  });

  it("checks each form of a proof, alone and against the ledger", LONG, async () => {
    const text = String(bytesOf("position.proof"));
    for (const proof of ["entry.proof", "checkpoint.proof", "linked.proof", file("mailed.txt", `\ufeff${text.replaceAll("\n", " \r\n")}`)]) {
      assert.equal(await verify(proof, "town.cluster"), "good");
      await assertShows(".band", proof.name ?? proof, verdicts.proof_valid, verdicts.proof_alone);
      await assertShows(".statement h2", "a family's proof");
    }
    assert.equal(await verify("older.ledger"), "bad");
    await assertShows(".band", "contradicts the saved proof", verdicts.newer_proof);
    assert.equal(await verify("town.ledger"), "good");
    await assertShows(".band", verdicts.proof_matches);
    assert.equal(await verify(file("edited.proof", text.replace(`${children[5]} 3`, `${children[5]} 4`))), "bad");
    await assertShows(".band", verdicts.proof_invalid, verdicts.ledger_skipped);
    await page.click("summary");
    await press("Remove: A family's proof");
    assert.equal(await verify(), "good");
  });

  it("has one row for each day of a history, and each cause of that day", async () => {
    await verify("town.ledger", "town.cluster");
    await press(sections.history);
    await page.fill("#application", String(children[9]));
    await press("Show");
    await page.waitForSelector("#history li");
    const lines = String(native("explain", children[9], "--by", "day")).trimEnd().split("\n").slice(1);
    const days = lines.map((line) => line.slice(0, 10).trim()).filter(Boolean);
    assert.ok(days.length > 1 && days.length < lines.length);
    assert.deepEqual(await textsOf("#history li > .quiet"), days.reverse());
    assert.deepEqual((await textsOf("#history .output p")).sort(), lines.map((line) => plain(line.slice(26))).sort());
  });

  it("removes the verdict when a file changes, and never shows a late answer", async () => {
    await verify("town.ledger", "town.cluster");
    await press(sections.history);
    await holdOutput("joined the queue");
    for (const number of [children[0], 99999]) {
      await page.fill("#application", String(number));
      await press("Show");
      await waitUntilHeld();
    }
    await page.waitForSelector("#history [role=alert]");
    await release();
    assert.deepEqual(await textsOf("#history li"), []);

    await drop("town.jsonl");
    assert.deepEqual(await textsOf(".good"), []);
    for (const interrupt of [() => press("Cancel"), () => drop("forged.ledger").then(start)]) {
      await holdOutput('"verification"');
      await start();
      await waitUntilHeld();
      assert.ok(await page.isVisible("progress"));
      await interrupt();
      await release();
      assert.deepEqual(await textsOf(".good"), []);
    }
    await assertShows(".bad", verdicts.failed);
  });
});
