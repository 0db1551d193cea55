// SPDX-License-Identifier: Apache-2.0
/* An auditor with only a browser is admitted, downloads the ledger over HTTPS, and is removed. */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { promisify } from "node:util";

import { findBarriers } from "../client/portal/chromium.js";
import { appoint, goTo, inTown, onPhone, openPhone, town, WORDS } from "./story.js";

const STORY = "districts:400:3";
const MIDDLE = "/tile/entries/001";
const HTTPS = { ignoreHTTPSErrors: true, permissions: ["clipboard-read", "clipboard-write"] };

const wordsIn = (language) => JSON.parse(readFileSync(new URL(`../../client/common/i18n/download/${language}.json`, import.meta.url)));
const { auditor_access, download, download_failure, download_next, download_way } = wordsIn("ru");
const { allow, button, role, staff } = WORDS.ru;
const audit = (...words) => promisify(execFile)(process.env.KEZEK_AUDIT, words);
const press = (page, name) => page.getByRole("button", { name }).click();
const folder = mkdtempSync(join(tmpdir(), "kezek-download-"));
after(() => rmSync(folder, { recursive: true }));

/** Waits for TEXT, and checks the page's accessibility and width. */
async function inspect(page, name, text) {
  await page.getByText(text).waitFor();
  assert.deepEqual(await findBarriers(page), []);
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth <= innerWidth));
  if (process.env.KEZEK_PICTURES) await page.screenshot({ path: join(process.env.KEZEK_PICTURES, `download-${name}.png`), fullPage: true });
}

/** Presses the button NAME, and returns the path of the file that the browser saves. */
async function saveWith(page, name) {
  const [file] = await Promise.all([page.waitForEvent("download"), press(page, name)]);
  const path = join(folder, file.suggestedFilename());
  await file.saveAs(path);
  return path;
}

/** Holds the next request for a bundle in the middle of the ledger until ACT is done. */
function inMidDownload(page, act) {
  return page.route(`**${MIDDLE}`, (route) => act().then(() => route.continue()), { times: 1 });
}

async function verify(page, ledger) {
  await audit("verify", "--data", ledger, "--cluster-file", await saveWith(page, download_next.cluster));
}

async function askForAccess(page) {
  await goTo(page, "/ru/staff");
  await page.getByLabel(role.auditor).check();
  await inspect(page, "ask-ru", auditor_access.note);
  await press(page, staff.introduce);
  await press(page, staff.share);
  await page.getByRole("button", { name: staff.copied }).waitFor();
  return { link: await page.evaluate(() => navigator.clipboard.readText()), digits: await page.textContent(".sixteen") };
}

async function admit(chief, { link, digits }) {
  await chief.goto(link);
  await chief.getByText(auditor_access.reads).waitFor();
  assert.equal(await chief.textContent(".sixteen"), digits);
  await press(chief, allow.allow);
  await chief.getByText(allow.allowed, { exact: true }).waitFor();
}

/** The ledger grows by itself, so this repeats both downloads until their headers are equal. */
async function compareWithFetch(page, chief, certificate) {
  const out = join(folder, "fetched.ledger");
  const fetchFile = () => audit("fetch", "--from", town.url, "--out", out, "--key", join(folder, "key"), "--ca-file", certificate);
  const { stderr } = await fetchFile().catch((failure) => failure);
  await admit(chief, { link: /https:\S+#\S+/.exec(stderr)[0], digits: /(\d{4} ){3}\d{4}/.exec(stderr)[0].replaceAll(" ", "") });
  const headerOf = (bytes) => bytes.subarray(0, 32 + bytes.readUInt32LE(12));
  let saved;
  for (let attempt = 0; attempt < 20; attempt++) {
    await goTo(page, "/ru/staff/ledger");
    saved = readFileSync(await saveWith(page, download.start));
    rmSync(out, { force: true });
    await fetchFile();
    if (headerOf(saved).equals(headerOf(readFileSync(out)))) break;
  }
  assert.match(String(headerOf(saved)), /kezek\.example/);
  assert.ok(saved.equals(readFileSync(out)));
}

async function revoke(chief, { digits }) {
  await goTo(chief, "/ru/staff/allow");
  const row = chief.locator("#devices li", { hasText: digits.match(/\d{4}/g).join(" ") });
  await press(row, allow.remove);
  await inspect(chief, "remove-ru", auditor_access.remove);
  await press(row.locator(".opened"), allow.remove);
  await chief.getByText(allow.removed, { exact: true }).waitFor();
}

test("an administrator of all territories admits an auditor, who gets the same file as kezek-audit until removed", () =>
  inTown(STORY, () =>
    onPhone(async (page) => {
      await town.use_witnesses("kezek.example", []);
      const [url, certificate] = await town.start_nginx();
      town.url = url;
      const request = await askForAccess(page);

      const chief = await openPhone({ ...HTTPS, locale: "ru" });
      await onPhone(async (local) => {
        await appoint(local, 10, "--role", "administrator");
        await local.goto(request.link);
        await inspect(local, "forward-ru", auditor_access.forward);
        assert.equal(await local.getByRole("button", { name: allow.allow }).count(), 0);
      }, HTTPS);
      await appoint(chief, 11, "--role", "administrator", "--territory", 0);
      await chief.goto(request.link);
      await inspect(chief, "allow-ru", auditor_access.reads);
      await admit(chief, request);

      await page.reload();
      await inspect(page, "menu-ru", download_way.detail);
      await page.getByRole("link", { name: download_way.title }).click();
      await verify(page, await saveWith(page, download.start));
      for (const language of ["kk", "en", "ru"]) {
        const words = wordsIn(language).download;
        await goTo(page, `/${language}/staff/ledger`);
        await inspect(page, `start-${language}`, words.about);
        await inMidDownload(page, () => inspect(page, `progress-${language}`, /: 256/));
        await saveWith(page, words.start);
        await inspect(page, `done-${language}`, words.done);
      }
      await compareWithFetch(page, chief, certificate);

      await page.reload();
      await inMidDownload(page, () => revoke(chief, request));
      await press(page, download.start);
      await inspect(page, "revoked-ru", download_failure.not_allowed);
      await page.reload();
      await page.getByText(staff.other_device).waitFor();
    }, HTTPS),
  ));

test("a download survives a restart and a wrong clock, can be cancelled, and ends at a restore", () =>
  inTown(STORY, () =>
    onPhone(async (page) => {
      let fileCount = 0;
      page.on("download", () => fileCount++);
      await appoint(page, 10, "--role", "auditor", "--territory", 0);
      await town.back_up("older");
      await goTo(page, "/ru/staff/ledger");

      await inMidDownload(page, () => press(page, button.cancel));
      await Promise.all([page.waitForEvent("requestfailed"), press(page, download.start)]);

      await inMidDownload(page, () => town.kill_gateway());
      const saving = saveWith(page, download.start);
      await page.getByText(download.retrying).waitFor();
      await page.evaluate(() => (Date.now = () => 0));
      await town.start_gateway();
      await saving;
      await page.getByText(download.without_note).waitFor();
      await verify(page, await saveWith(page, download.save_again));

      await page.reload();
      await inMidDownload(page, () => town.restore("older"));
      await press(page, download.start);
      await inspect(page, "restored-ru", download_failure.replaced);
      assert.equal(fileCount, 3);
    }),
  ));

test("a ledger that stays shorter than its note is saved with a warning", () =>
  inTown(STORY, () =>
    onPhone(async (page) => {
      await town.use_witnesses("kezek.example", []);
      await appoint(page, 10, "--role", "auditor", "--territory", 0);
      const note = `kezek.example\n99000\n${"A".repeat(43)}=\n\n— kezek.example AAAA\n`;
      await page.route("**/witnessed/checkpoint", (route) => route.fulfill({ body: note }));
      for (const language of ["kk", "en", "ru"]) {
        const words = wordsIn(language).download;
        await goTo(page, `/${language}/staff/ledger`);
        const saving = saveWith(page, words.start);
        await page.getByText(words.retrying).waitFor();
        await page.evaluate(() => (performance.now = () => 1e9));
        assert.ok(readFileSync(await saving).includes(note));
        await inspect(page, `short-${language}`, words.short.split("{total}")[1]);
      }
    }),
  ));

test("a bundle that the browser has cached for ever is requested again", () =>
  inTown(STORY, () =>
    onPhone(async (page, context) => {
      await town.open_entries();
      await appoint(page, 10, "--role", "auditor", "--territory", 0);
      await goTo(page, "/ru/staff/ledger");
      const devtools = await context.newCDPSession(page);
      const wasCached = [];
      devtools.on("Network.responseReceived", ({ response }) => response.url.endsWith(MIDDLE) && wasCached.push(response.fromDiskCache));
      await devtools.send("Network.enable");
      for (let i = 0; i < 2; i++) await page.evaluate(async (path) => void (await (await fetch(path)).blob()), MIDDLE);
      await saveWith(page, download.start);
      assert.deepEqual(wasCached, [false, true, false]);
    }),
  ));

test("an auditor of one territory has no page, and the demonstration's auditor gets the audit page unchanged", () =>
  onPhone(async (page) => {
    await onPhone(async (local) => {
      await appoint(local, 11, "--role", "auditor");
      await goTo(local, "/ru/staff/ledger");
      await local.getByText(staff.other_device).waitFor();
    });
    await goTo(page, "/ru/staff");
    await press(page, staff.as_auditor);
    await page.getByRole("link", { name: download_way.title }).click();
    await page.route("**/audit-page", (route) => route.fulfill({ status: 404 }), { times: 1 });
    await press(page, download_next.page);
    await page.getByRole("alert").getByText("kezek-audit.html").waitFor();
    const saved = await saveWith(page, download_next.page);
    assert.equal(saved, join(folder, "kezek-audit.html"));
    assert.ok(readFileSync(saved).equals(readFileSync(join(process.env.KEZEK_PAGES, "../kezek-audit.html"))));
  }));
