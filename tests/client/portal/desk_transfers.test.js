// SPDX-License-Identifier: Apache-2.0
/* The desk's actions for a child's place, its transfer, a start date and its identity. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK } from "./browser.js";
import { settle } from "./chromium.js";
import { refusal } from "./notifier.js";
import { actor, found, IIN, nobody, office, own, work } from "./office.js";
import { inspectScreens } from "./screens.js";
import { accepted, NUMBER, town } from "./town.js";

const read = (folder, language) => JSON.parse(readFileSync(new URL(`../../../client/common/i18n/${folder}/${language}.json`, import.meta.url)));
const wordsOf = (language) => ({ ...read("staff", language), ...read("desk", language) });
const { desk, attending: forms, identity, lost, outcome, unavailable } = wordsOf("en");
const PATH = "/en/staff/desk";
const PSEUDONYM = "ab".repeat(16);
const [territory] = town().territories.territories;

const child = (family, state = "waiting") => ({ ...found, state, family: { ...nobody, twins: [], wishes: [], attends: null, transfer: null, until: null, ...family } });
const attending = (family) => ({ ...child({ attends: 1, ...family }, "enrolled"), position: 0 });
const member = (transfer) => attending({ wishes: [3, 2], transfer: { destination: 3, last_day: "2026-12-01", confirmed: false, extended: false, single: false, ...transfer } });

/** A town with transfers and one application. `written` gets the accepted requests, and the next request gets `refused`
 * instead if that is set. */
function makeTown(application, { role = "clerk" } = {}) {
  const state = { written: [], refused: undefined };
  const accept = (path, response = accepted(application)) => (request) => {
    const { refused } = state;
    const body = JSON.parse(request.body);
    state.refused = undefined;
    if (!refused) state.written.push({ ...body, path, record: Buffer.from(body.record, "base64") });
    return refused ?? response;
  };
  const acts = ["attend", "leave", "postpone", "identify", "wish", "decline", "extend", "revoke", "secret"];
  state.answers = office([actor(role)], {
    max_age: 0,
    territories: { index: 1, territories: [{ ...territory, settings: { ...territory.settings, by_wishes: true, transfers: true } }] },
    [`applications/${NUMBER}`]: application,
    "applications/search": { child: PSEUDONYM, applications: [] },
    "kindergartens/2": { ...own, kindergarten: 2 },
    "kindergartens/3": {
      ...own,
      places: [{ birth_year: 2022, kind: "ordinary", state: "open", free: 2, last_day: null }],
      arriving: [{ application: NUMBER, birth_year: 2022, kind: "ordinary", last_day: "2026-12-01", confirmed: false }],
    },
    retractions: accept("retract", own),
    ...Object.fromEntries(acts.map((act) => [`applications/${NUMBER}/${act}`, accept(act)])),
  });
  return state;
}

const button = (page, name) => page.getByRole("button", { name, exact: true });
const sees = (scope, text) => scope.getByText(text).first().waitFor();
const dateAt = (record, offset) => new Date(record.readInt32LE(offset) * 86_400_000).toISOString().slice(0, 10);
const listOf = (record) => [40, 44, 48, 52, 56].map((offset) => record.readUInt32LE(offset)).filter(Boolean);

async function find(page, text = NUMBER) {
  await page.fill("#find", String(text));
  await page.keyboard.press("Enter");
  await settle(page);
}

async function open(page, act, text) {
  await find(page, text);
  await button(page, act).click();
  await page.locator("form.card").waitFor();
  await settle(page);
}

async function submit(page) {
  await page.check("#seen");
  await page.click("form.card .filled");
  await settle(page);
}

test("the card of a member offers no departure, no revocation and no further time", () =>
  work(PATH, makeTown(member({ extended: true })).answers, async (page) => {
    await find(page);
    assert.deepEqual(await page.locator("#acts button").allInnerTexts(), [desk.transfer_decline, desk.secret]);
    for (const reason of [unavailable.in_transfer, desk.extended]) await sees(page, reason);
  }));

test("a start date and a place are recorded, and a child with a place elsewhere is refused", async () => {
  const state = makeTown(child());
  await work(PATH, state.answers, async (page) => {
    await open(page, desk.rest);
    for (const text of ["24.11.2026", "29.11.2029"]) {
      await page.fill("#date", text);
      await submit(page);
      await sees(page.locator(".summary"), /25\sNovember\s2026 – 28\sNovember\s2029/);
    }
    await page.fill("#date", "1.9.2027");
    await submit(page);

    await open(page, desk.attend);
    await page.fill("#paper", " \u200b\u00ad");
    await submit(page);
    for (const text of [desk.choose_kindergarten, desk.paper_missing]) await sees(page.locator(".summary"), text);
    await page.selectOption("#garden", "2");
    await page.fill("#paper", "Contract 7");
    await sees(page, lost.queue);
    state.refused = refusal(409, "duplicate");
    await submit(page);
    await sees(page, forms.attends_twice);
    await submit(page);
    await sees(page.locator(".slip"), "Contract 7 · Attends: Күншуақ");
    await sees(page.locator(".slip"), state.written[1].record.subarray(44).toString("hex"));
  });
  const [postpone, attend] = state.written;
  assert.deepEqual([state.written.length, dateAt(postpone.record, 40), attend.record.readUInt32LE(40)], [2, "2027-09-01", 2]);
});

test("a list for a transfer omits the child's own kindergarten and its twin, and a stale departure writes nothing", async () => {
  const state = makeTown(attending({ twins: [NUMBER + 1] }));
  await work(PATH, state.answers, async (page) => {
    await open(page, desk.transfer_wish);
    await button(page, wordsOf("en").list.add).click();
    assert.doesNotMatch(await page.innerText("form.card"), /Балапан/);
    await page.locator("form.card .way", { hasText: "Айгөлек" }).click();
    await sees(page, forms.any);
    await submit(page);
    await open(page, desk.secret);
    await submit(page);
    await sees(page.locator(".slip"), wordsOf("en").slip_next.attends);
    assert.doesNotMatch(await page.innerText(".slip"), /your turn/);

    await open(page, desk.leave);
    await sees(page, outcome.place_not_freed);
    await sees(page, wordsOf("en").deciding.no_notifier);
    state.refused = { status: 412, body: { type: "changed", title: "?", status: 412, now: member() } };
    await submit(page);
    assert.match(await page.innerText(".summary"), /Transfer to\s+–\s+Айгөлек/);
    await button(page, desk.look_again).click();
    await open(page, desk.leave);
    await submit(page);
  });
  assert.deepEqual(state.written.map(({ path }) => path), ["wish", "secret", "leave"]);
  assert.deepEqual(listOf(state.written[0].record), [3]);
  assert.deepEqual([state.written[2].seen.attends, state.written[2].seen.transfer], [1, null]);
});

test("settings that could not be read do not turn a change of the list into its erasure", async () => {
  const { answers, written } = makeTown(attending({ wishes: [3] }));
  answers.territories = refusal(503, "busy");
  await work(PATH, answers, async (page) => {
    await open(page, desk.transfer_wish);
    assert.doesNotMatch(await page.innerText("form.card"), /switched off/);
    await button(page, wordsOf("en").list.add).click();
    await page.locator("form.card .way", { hasText: "Күншуақ" }).click();
    await submit(page);
  });
  assert.deepEqual(listOf(written[0].record), [3, 2]);
});

test("a transfer is extended, declined with or without its other wishes, and revoked after the free places", async () => {
  const application = member({ single: true });
  const { answers, written } = makeTown(application, { role: "administrator" });
  await work(PATH, answers, async (page) => {
    await open(page, desk.extend);
    await sees(page.locator(".slip"), read("families", "en").referral_slip.transfer_certain);
    await page.fill("#date", "1.12.2026");
    await submit(page);
    await sees(page.locator(".summary"), /2\sDecember\s2026 – /);
    await page.fill("#date", "4.12.2026");
    await submit(page);

    await open(page, desk.transfer_decline);
    await submit(page);
    await sees(page.locator(".summary"), forms.choose_after);
    await page.check("#after [value=go_on]");
    await sees(page, outcome.may_match);
    await submit(page);
    await open(page, desk.transfer_decline);
    await page.check("#after [value=stop]");
    await sees(page, /list is erased/);
    await submit(page);

    await open(page, desk.revoke);
    await sees(page, "stays in its present kindergarten: Балапан");
    await submit(page);
    await sees(page, desk.written);
  });
  const [extend, goOn, stop] = written;
  assert.deepEqual(written.map(({ path }) => path), ["extend", "decline", "decline", "retract", "revoke"]);
  assert.deepEqual([dateAt(extend.record, 40), goOn.stop, goOn.seen.transfer], ["2026-12-04", undefined, application.family.transfer]);
  const wish = Buffer.from(stop.stop.record, "base64");
  assert.deepEqual([wish[1], listOf(wish)], [27, []]);
  assert.notDeepEqual(wish.subarray(12, 28), stop.record.subarray(12, 28));
});

test("an identity is corrected with a document, and the card stays open although the old number no longer finds it", async () => {
  const NEW_IIN = "229999500411";
  const state = makeTown(child(), { role: "administrator" });
  let release;
  const released = new Promise((resolve) => (release = resolve));
  state.answers["applications/search"] = async ({ body }) => {
    if (state.written.length > 0) await released; // The search by the old number is answered last.
    const isOld = JSON.parse(body).iin === IIN;
    return { child: isOld ? "cd".repeat(16) : PSEUDONYM, applications: isOld && state.written.length === 0 ? [child()] : [] };
  };
  await work(PATH, state.answers, async (page) => {
    await open(page, desk.identify, IIN);
    await sees(page, identity.public);
    await page.fill("#paper", "Certificate 9");
    state.refused = refusal(409, "duplicate");
    for (const [iin, text] of [["229999500016", desk.wrong_number], [IIN, identity.same], [NEW_IIN, identity.taken]]) {
      await page.fill("#iin", iin);
      await submit(page);
      await sees(page, text);
    }
    const reread = page.waitForResponse((response) => response.url().endsWith(`/applications/${NUMBER}`));
    await page.click("form.card .filled");
    await (await reread).finished();
    release();
    await settle(page);
    assert.deepEqual(await page.locator(".found").filter({ hasText: String(NUMBER) }).count(), 1);
    assert.doesNotMatch(await page.innerText(".slip"), new RegExp(NEW_IIN));
  });
  assert.deepEqual(state.written.map(({ record }) => record.subarray(40, 56).toString("hex")), [PSEUDONYM]);
});

test("each screen of these actions is accessible and fits (matrix)", () => {
  const screen = (name, application, act, fill) => [
    `desk-${name}`,
    "/staff/desk",
    () => makeTown(application, { role: name === "member" ? "clerk" : "administrator" }).answers,
    async (page) => {
      const words = wordsOf(await page.getAttribute("html", "lang"));
      await (act ? open(page, words.desk[act]) : find(page));
      await fill?.(page);
    },
    act ? "#then p" : ".slip",
  ];
  const screens = [
    screen("member", member()),
    screen("decline", member(), "transfer_decline", (page) => page.check("#after [value=go_on]")),
    screen("attend", child(), "attend", (page) => page.selectOption("#garden", "2")),
    screen("wish", attending({ wishes: [3, 2] }), "transfer_wish"),
    screen("identify", attending(), "identify"),
    screen("postpone", child({ until: "2027-03-01" }, "resting"), "postpone", (page) => page.fill("#date", "1.9.2027")),
    screen("leave", attending({ wishes: [3] }), "leave"),
    screen("revoke", member({ single: true }), "revoke"),
  ];
  const answers = office([]);
  return work(BLANK, answers, (page) => inspectScreens(page, answers, screens));
});
