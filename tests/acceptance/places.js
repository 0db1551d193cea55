// SPDX-License-Identifier: Apache-2.0
/* From the evening's list to the morning's choice. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { ask, families, fill, goTo, onPhone, openView, QUEUE, reloadUntil, settle, town, waitForProof, WORDS } from "./story.js";
import { head } from "./staff.js";

const { check, places, button, referred, kindergarten, turn, wishes } = WORDS.kk;

const lists = async () => (await ask("bulletins?territory=1")).body.lists;

/** Who was not called is told when the rest opens to all. */
const lookUncalled = ({ application, code }) =>
  onPhone(async (page) => {
    await goTo(page, `/kk/n/${application}#c=${code}`);
    await goTo(page, "/kk/places/1");
    await page.locator(".next h2", { hasText: places.none_open }).waitFor();
    await page.locator(".next-hour", { hasText: "07:00" }).waitFor();
  });

/** The phone finds the call in the ledger by itself. */
async function checkCall({ application, code }) {
  await waitForProof(`applications/${application}`);
  await onPhone(async (page) => {
    await goTo(page, `/kk/n/${application}#c=${code}`);
    await openView(page, "more");
    await page.getByRole("link", { name: button.check }).click();
    await page.getByText(check.call_right).waitFor();
    await page.locator("h1", { hasText: check.right }).waitFor();
    await page.getByText(fill(check.call, { application })).waitFor();
  });
}

/** What the family's calendar file says of times. */
async function remindersOf({ application, code }) {
  const { body } = await ask(`applications/${application}/reminder.ics`, { code });
  return body.split("\r\n").filter((line) => /^(DTSTART|RRULE|TRIGGER)/.test(line));
}

test("the page of places says what can be done at each hour, and one tap takes the first wish that is free", async () => {
  const [first, second] = families;
  await town.write("vacancy", "--kindergarten", 2, "--birth-year", QUEUE.birth_year, "--kind", QUEUE.kind, "--places", 1);
  await onPhone(async (page) => {
    await goTo(page, `/kk/n/${first.application}#c=${first.code}`);

    await town.set_clock("2026-11-23T17:50:00+05:00");
    await goTo(page, "/kk/places/1");
    await page.locator(".next h2", { hasText: places.none }).waitFor();
    await page.locator(".next-hour", { hasText: "18:00" }).waitFor();
    assert.deepEqual(await lists(), []);

    await town.set_clock("2026-11-23T18:01:00+05:00");
    await page.getByText(places.tomorrow.replace("{n}", 2)).waitFor();
    await page.locator(".next", { hasText: "07:00" }).waitFor();
    await settle(page);
    for (const star of await page.locator(".star-button").all()) await star.click();
    await page.getByRole("button", { name: wishes.send }).click();
    await page.getByText(wishes.sent).waitFor();

    await town.set_clock("2026-11-24T06:50:00+05:00");
    await reloadUntil(page.getByText(places.today.replace("{n}", 2)));
    const before = await town.index();
    const path = `applications/${first.application}/claim`;
    const early = await ask(path, { code: first.code, body: { kindergartens: [1] } });
    assert.deepEqual([early.status, early.body.type, early.body.hour], [409, "not_yet", "07:00"]);
    assert.deepEqual(await town.entries(before + 1), []);

    await town.set_clock("2026-11-24T07:01:00+05:00");
    await page.locator(".next h2", { hasText: places.your_turn }).waitFor();
    await lookUncalled(families[2]);
    await checkCall(first);
    assert.deepEqual(await remindersOf(first), ["DTSTART:20261126T090000", "TRIGGER:-P1D", "TRIGGER:PT0S"]);
    const taken = await ask(`applications/${second.application}/claim`, { code: second.code, body: { kindergartens: [1] } });
    assert.equal(taken.status, 200);
    await page.getByRole("link", { name: button.my_number }).click();
    await page.locator(".wishes", { hasText: "№ 2" }).getByText(turn.free.replace("{n}", 1)).waitFor();
    const claims = [];
    page.on("request", (request) => request.method() === "POST" && claims.push(request.postDataJSON()));
    await page.getByRole("button", { name: button.choose }).click();
    await page.getByText(referred.papers).waitFor();
    await openView(page, "why");
    await page.locator(".moves", { hasText: "24 қараша, сейсенбі" }).waitFor();
    assert.deepEqual(claims.map(({ kindergartens, seen }) => [kindergartens, seen.state]), [[[1, 2], "called"]]);
    assert.equal((await ask(`applications/${first.application}`, { code: first.code })).body.family.kindergarten, 2);
  }, { serviceWorkers: "allow" });
});

test("a waiting family is reminded each morning, since each can call", async () => {
  assert.ok((await remindersOf(families[2])).includes("RRULE:FREQ=DAILY"));
});

/** The live entries up to that one, as text. */
async function listen(last) {
  const stop = new AbortController();
  const stream = await fetch(`${town.url}/api/v1/events?from=1`, { signal: stop.signal });
  let text = "";
  for await (const piece of stream.body.pipeThrough(new TextDecoderStream())) {
    text += piece;
    if (text.includes(`id: ${last}\n`)) break;
  }
  stop.abort();
  return text;
}

test("without the code nobody learns where a child goes", async () => {
  const { application } = families[0];
  const path = `applications/${application}`;
  const answers = [path, `${path}/changes?from=all`, `${path}/proof`, `${path}/forecast`, `${path}/reminder.ics`];
  const texts = await Promise.all(answers.map(async (answer) => JSON.stringify((await ask(answer)).body)));
  texts.push(await (await fetch(`${town.url}/kk/n/${application}`)).text(), ...(await listen(await town.index())).split("\n\n").filter((event) => event.includes('"claim"')));
  assert.ok(texts.length > answers.length + 1);
  for (const text of texts) assert.doesNotMatch(text, /"(family|kindergarten|referral|unused)":|20261201/);
});

test("another child's number is not enrolled", async () => {
  const before = await town.index();
  await head.reload();
  await settle(head);
  const { application } = families[1];
  await head.locator(".entry", { hasText: application }).getByRole("button", { name: kindergarten.enrol }).click();
  await head.fill("#iin", "229999500015");
  await head.keyboard.press("Enter");
  await head.getByText(kindergarten.other_child).waitFor();
  assert.deepEqual(await town.entries(before + 1), []);
  await head.fill("#iin", "229999500602");
  await head.keyboard.press("Enter");
  await head.getByText(kindergarten.enrolled.replace("{application}", application)).waitFor();
});
