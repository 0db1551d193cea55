// SPDX-License-Identifier: Apache-2.0
/* A phone never goes back in time, and shows its referral without a connection. The phone reaches the town through a
 * proxy, because Playwright's routes do not apply to a service worker. */
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, request as forward } from "node:http";
import { after, before, test } from "node:test";

import { checkDigit } from "../../client/portal/src/data/code.ts";
import { ask, childrenOf, onPhone, openView, pause, QUEUE, settle, town, waitForProof, WORDS } from "./story.js";

const LANGUAGE = "en";
const { button, check, deleting, form, position, referral, referred, standing, views } = WORDS[LANGUAGE];
const PHONE = { serviceWorkers: "allow", timezoneId: "Etc/GMT-5", viewport: { width: 390, height: 844 } };
const PLACE = { address: "Абай көшесі, 12", phone: "+7 7187 00 00 00" };
const YEAR_AND_KIND = ["--birth-year", QUEUE.birth_year, "--kind", QUEUE.kind];

const FAULTS = {
  dropped: (request) => request.socket.destroy(),
  hung: () => {},
  502: (_, response) => response.writeHead(502).end("<h1>Bad Gateway</h1>"),
  504: (_, response) => response.writeHead(504).end('{"type": "busy", "title": "Busy"}'),
};

function pass(request, response) {
  const { method, headers } = request;
  const onward = forward(town.url + request.url, { method, headers, agent: false }, (answer) => {
    // A gateway with --origins adds this to every response.
    answer.headers.vary = [answer.headers.vary ?? [], "Origin"].flat();
    answer.on("error", () => response.destroy()).pipe(response.writeHead(answer.statusCode, answer.headers));
  });
  request.pipe(onward.on("error", () => response.destroy()));
  response.on("close", () => onward.destroy());
}

let handle = pass;
let origin;
const proxy = createServer((request, response) => handle(request, response));
before(async () => {
  await once(proxy.listen(0, "127.0.0.1"), "listening");
  origin = `http://127.0.0.1:${proxy.address().port}`;
});
after(() => proxy.close().closeAllConnections());

/** Lets the next write through, and drops every request from then on. */
function dropAfterWrite() {
  handle = (request, response) => {
    if (request.method === "POST") handle = FAULTS.dropped;
    pass(request, response);
  };
}

async function apply(...options) {
  const secret = randomBytes(16);
  const digits = BigInt(`0x${secret.toString("hex")}`).toString().padStart(39, "0");
  const code = digits + checkDigit(digits);
  const queue = ["--territory", 1, ...YEAR_AND_KIND, "--category", "general"];
  const hash = createHash("sha256").update(secret).digest("hex");
  const child = randomBytes(16).toString("hex");
  const { index } = await town.write("apply", ...queue, "--child", child, "--secret-hash", hash, ...options);
  return { application: index, code };
}

const visit = (page, path) => page.goto(`${origin}/${LANGUAGE}/${path}`);
const sees = (page, text) => page.getByText(text).locator("visible=true").first().waitFor();
const press = (page, name) => page.getByRole("button", { name, exact: true }).last().click();
/** Matches a sentence with any values. */
const like = (sentence) => new RegExp(sentence.replace(/{\w+}/g, ".+"));
const stateOn = async (page) => (await childrenOf(page))[0].seen?.state;

/** Opens the family's page by the link on its receipt. */
async function arrive(page, { application, code }) {
  handle = pass;
  await visit(page, `n/${application}#c=${code}`);
  await waitForCopies(page);
}

/** Waits until the service worker has a copy of the open page, and of the family's pages with all their scripts. */
async function waitForCopies(page) {
  const isKept = async (language) => {
    const urls = [location.href, `/${language}/`, `/${language}/n/`];
    const pages = await Promise.all(urls.map((url) => caches.match(url)));
    if (pages.includes(undefined)) return false;
    const texts = await Promise.all(pages.map((copy) => copy.text()));
    const scripts = new Set(texts.join().match(/\/assets\/[^"]+\.js/g));
    for (const path of scripts) {
      const text = await (await caches.match(path, { ignoreVary: true }))?.text();
      if (!text) return false;
      for (const [, name] of text.matchAll(/"\.\/([\w-]+\.js)"/g)) scripts.add(`/assets/${language}/${name}`);
    }
    return true;
  };
  while (!(await page.evaluate(isKept, LANGUAGE))) await pause();
  await settle(page);
}

async function leave(page) {
  await page.evaluate(() => (location.hash = "leave"));
  await press(page, button.leave);
}

async function savedBy(page, control) {
  const [download] = await Promise.all([page.waitForEvent("download"), control.click()]);
  return readFileSync(await download.path(), "utf8");
}

async function expectGatewaysCalendar(text, { application, code }) {
  const { body } = await ask(`applications/${application}/reminder.ics?lang=${LANGUAGE}`, { code });
  const unfold = (file) => file.replaceAll("\r\n ", "").replace(/DTSTAMP:\d{8}T\d{6}Z/, "");
  assert.equal(unfold(text), unfold(body));
  assert.ok(text.split("\r\n").every((line) => Buffer.byteLength(line) <= 75));
}

test("a referral is readable right after its claim, however the connection fails", async () => {
  const [family, sibling] = [await apply(), await apply()];
  await town.describe(1, PLACE, 1);
  await town.write("vacancy", "--kindergarten", 1, ...YEAR_AND_KIND, "--places", 1);
  await town.pass_night("2026-11-23T18:01:00+05:00", "2026-11-24T07:01:00+05:00");
  await onPhone(async (page) => {
    await arrive(page, family);
    await sees(page, standing.called);
    await visit(page, `n/${sibling.application}#c=${sibling.code}`);
    await settle(page);
    await visit(page, `n/${family.application}`);
    await page.getByRole("link", { name: button.places }).click();
    await page.locator("button", { hasText: button.choose }).first().click();
    dropAfterWrite();
    await press(page, button.choose);
    await page.waitForURL(`**/n/${family.application}`);

    for (const [name, fault] of Object.entries(FAULTS)) {
      handle = fault;
      proxy.closeAllConnections();
      await page.reload();
      for (const text of [referred.papers, "№ 1", PLACE.address, PLACE.phone]) await sees(page, text);
      await page.locator(".old", { hasText: "07:0" }).waitFor();
      assert.equal(await page.getByText(standing.called).count(), 0, name);
    }
    await page.getByRole("link", { name: views.to_place }).click();
    await sees(page, referral.papers_list);
    const calendar = await savedBy(page, page.getByRole("button", { name: position.reminder_last }));
    await expectGatewaysCalendar(calendar, family);
    await page.goto(origin);
    await page.locator(".child").first().waitFor();
    assert.equal(await page.locator(".child.mine").count(), 0);

    for (const { application } of [sibling, family]) {
      await visit(page, `n/${family.application}`);
      await sees(page, PLACE.address);
      await visit(page, "delete");
      await page.getByText(deleting.one.replace("{n}", application)).click();
      await Promise.all([page.waitForEvent("load"), page.locator(".notice button").first().click()]);
    }
    const traces = await page.evaluate(async () => {
      const cache = await caches.open((await caches.keys())[0]);
      return JSON.stringify([localStorage, (await cache.keys()).map(({ url }) => new URL(url).pathname)]);
    });
    assert.doesNotMatch(traces, /\/n\/\d|referral|kindergartens|application/);
  }, PHONE);
});

test("a phone that began at the home page reaches its referral offline, from there and in any language", async () => {
  const family = await apply("--applied-at", "2022-01-05");
  await town.write("vacancy", "--kindergarten", 1, ...YEAR_AND_KIND, "--places", 1);
  await town.describe(1, PLACE, 1);
  await town.pass_night("2026-11-24T18:01:00+05:00", "2026-11-25T07:01:00+05:00");
  await onPhone(async (page, context) => {
    handle = pass;
    await visit(page, "");
    await page.waitForFunction(() => navigator.serviceWorker.controller);
    await page.fill("#find", String(family.application));
    await press(page, form.show);
    await page.locator("a[href*=receipt]:visible").first().click();
    await page.fill("#code", family.code);
    await press(page, button.continue);
    await sees(page, standing.called);
    await page.getByRole("link", { name: button.places }).click();
    await page.locator("button", { hasText: button.choose }).first().click();
    await press(page, button.choose);
    await sees(page, PLACE.address);
    await waitForCopies(page);

    handle = FAULTS.dropped;
    await context.setOffline(true);
    await visit(page, "");
    await page.locator(".child").click();
    await sees(page, PLACE.address);
    for (const other of ["ru", "kk"]) {
      await page.locator(`.languages [lang=${other}]`).click();
      await page.waitForURL(`**/${other}/n/${family.application}`);
      await sees(page, PLACE.address);
    }
    await page.goto(`${origin}/ru/`);
    await page.locator(".child").waitFor();
  }, PHONE);
});

test("a withdrawal stays, in every tab, and against an old page, a lagging gateway and a late answer", async () => {
  const family = await apply();
  const path = `applications/${family.application}`;
  const { body: old } = await ask(path, { code: family.code });
  await onPhone(async (page, context) => {
    await arrive(page, family);
    await openView(page, "more");
    await expectGatewaysCalendar(await savedBy(page, page.getByRole("button", { name: position.reminder })), family);

    const late = [];
    const answerOld = (response) => response.writeHead(200, { "Cache-Control": "no-store" }).end(JSON.stringify(old));
    handle = (request, response) => (request.url.endsWith(path) ? late.push(response) : pass(request, response));
    const home = await context.newPage();
    await visit(home, "");
    while (late.length === 0) await pause();
    dropAfterWrite();
    await leave(page);
    await home.locator(".child .place").waitFor({ state: "detached" });
    late.forEach(answerOld);
    await settle(home);
    assert.equal(await stateOn(home), "withdrawn");

    const lagging = (request, response) => (request.url.endsWith(path) ? answerOld(response) : pass(request, response));
    for (handle of [FAULTS.dropped, lagging]) {
      for (const address of [`n/${family.application}`, "", "places/1", `receipt/${family.application}`]) {
        await visit(page, address);
        await settle(page);
        assert.equal(await stateOn(page), "withdrawn", address);
        assert.equal(await page.locator(".place .number").count(), 0, address);
      }
    }
  }, PHONE);
});

test("a later date during a break is a decision, with its direction", async () => {
  const family = await apply("--applied-at", "2022-01-10");
  await town.write("rest", family.application);
  await town.write("redate", family.application, "--applied-at", "2024-05-05", "--evidence", "ab".repeat(16));
  await onPhone(async (page) => {
    await arrive(page, family);
    await page.getByRole("link", { name: views.decided }).click();
    await page.locator(".decision", { hasText: standing.date_down }).waitFor();
  }, PHONE);
});

test("a saved proof has its date and today's number, and the page says how to verify it elsewhere", async () => {
  const [ahead, family] = [await apply(), await apply()];
  const path = `applications/${family.application}`;
  await waitForProof(path);
  await onPhone(async (page) => {
    handle = pass;
    await visit(page, `check/${family.application}`);
    const proof = await savedBy(page, page.getByRole("link", { name: check.save }));
    assert.match(await savedBy(page, page.getByRole("link", { name: check.cluster_file })), /"nodes"/);
    assert.equal(await page.getByRole("link", { name: check.audit_page }).getAttribute("href"), "/audit-page");
    const { position: then } = (await ask(path)).body;
    await town.write("withdraw", ahead.application);
    await town.set_clock("2026-11-26T05:00:00+05:00");

    const file = { name: "proof.txt", mimeType: "text/plain", buffer: Buffer.from(proof) };
    await visit(page, "check");
    await page.setInputFiles("input[type=file]", file);
    await sees(page, like(check.position_saved.replace("{position}", then)));
    await sees(page, like(check.dated.replace("{when}", ".*25.*07:0.")));
    await sees(page, check.today.replace("{n}", then - 1));
    await page.reload();
    await settle(page);
    handle = (request, response) => (request.url.startsWith("/api/") ? FAULTS.dropped : pass)(request, response);
    await page.setInputFiles("input[type=file]", file);
    await sees(page, check.undated);
  }, { ...PHONE, serviceWorkers: "block" });
});

test("a restored ledger wins although its index is lower, and the discarded state does not return", async () => {
  const family = await apply();
  await town.back_up("before");
  const lost = await apply();
  for (let i = 0; i < 20; i++) await town.describe(1, { ...PLACE, address: `${i}` }, 1);
  await town.write("withdraw", family.application);
  await onPhone(async (page) => {
    await arrive(page, family);
    await visit(page, `n/${lost.application}#c=${lost.code}`);
    await settle(page);
    const [{ seen: discarded }] = await childrenOf(page);
    await town.restore("before");
    await town.set_clock("2026-11-26T05:10:00+05:00");
    await visit(page, "");
    await page.waitForFunction(() => {
      const [kept, gone] = JSON.parse(localStorage.getItem("kezek.children"));
      return kept.seen.state === "waiting" && !gone.seen;
    });
    assert.ok((await childrenOf(page))[0].seen.index < discarded.index);
    handle = FAULTS.dropped;
    await visit(page, `n/${family.application}`);
    await page.locator(".old").waitFor();
    assert.equal(await stateOn(page), "waiting");
  }, PHONE);
});

test("a state from after a restore stays against a lagging gateway's older state and its 404", async () => {
  await town.back_up("earlier");
  await town.restore("earlier");
  const family = await apply();
  const path = `applications/${family.application}`;
  const { body: old } = await ask(path);
  await town.write("withdraw", family.application);
  await onPhone(async (page) => {
    handle = pass;
    await visit(page, `n/${family.application}#c=${family.code}`);
    await settle(page);
    const [child] = await childrenOf(page);
    const unknown = { type: "not_found", title: "Not found", status: 404 };
    // Without a code, a gateway does not wait, so a lower index only means that it lags.
    const lagging = { "Kezek-Index": family.application - 1 };
    for (const [code, headers] of [[family.code, {}], ["", lagging]]) {
      const children = JSON.stringify([{ ...child, code }]);
      await page.evaluate((text) => localStorage.setItem("kezek.children", text), children);
      for (const [status, body] of [[200, old], [404, unknown]]) {
        const answer = (response) => response.writeHead(status, headers).end(JSON.stringify(body));
        handle = (request, response) => (request.url.endsWith(path) ? answer(response) : pass(request, response));
        await Promise.all([page.waitForResponse(`**/${path}`), visit(page, "")]);
        await settle(page);
        assert.equal(await stateOn(page), "withdrawn", `${status} ${code}`);
      }
    }
  }, { ...PHONE, serviceWorkers: "block" });
});
