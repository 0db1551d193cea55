// SPDX-License-Identifier: Apache-2.0
/* A number on the screen is true, whatever happens to the connection, the tab or the text. And one finds a kindergarten among
 * four hundred. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, FAMILY, findBarriers, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { called, claimed, CODE, family, NUMBER, town, waiting } from "./town.js";

const PATH = `/kk/n/${NUMBER}`;
const sees = (page, position) => page.locator(".band .number", { hasText: new RegExp(`^${position}$`) }).waitFor();

/** A town that tells of each number as it changes, to all who listen. */
function moving() {
  const open = new Set();
  let now = waiting;
  return {
    ...town(),
    [`applications/${NUMBER}`]: () => now,
    first: { ...town().first, application: waiting },
    open,
    listen: (stream) => {
      open.add(stream);
      stream.on("close", () => open.delete(stream));
    },
    /** The number changes; who listens IS_TOLD, unless the connection is dead. */
    move: (position, isTold) => {
      now = { ...waiting, position };
      if (isTold) for (const stream of open) stream.sendEvent("position", now);
    },
  };
}

/** Waits until the town has COUNT listeners. */
async function listeners(answers, count) {
  while (answers.open.size !== count) await new Promise((resolve) => setTimeout(resolve, 20));
}

/** As Chrome translates: each text is put into an element of its own. */
const translate = () => {
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
  const texts = [];
  while (walker.nextNode()) texts.push(walker.currentNode);
  for (const text of texts.filter(({ data, parentNode }) => data.trim() && !/SCRIPT|STYLE/.test(parentNode.nodeName))) {
    const font = document.createElement("font");
    font.textContent = text.data;
    text.replaceWith(font);
  }
};

/** What a browser does to a tab that another one covers, or that is looked at again. */
const hide = (isHidden) => {
  Object.defineProperty(document, "hidden", { configurable: true, value: isHidden });
  document.dispatchEvent(new Event("visibilitychange"));
};

test("a page dates an outdated gateway's data, counts down from the present, and drops the notice on recovery", async () => {
  const [then, now] = ["2026-11-23T23:58:00+05:00", "2026-11-24T06:00:00+05:00"];
  const old = { ...waiting, as_of: then, now, sentence: "first_tomorrow", next_morning: "2026-11-24T07:00:00+05:00" };
  for (const path of [`/en/n/${NUMBER}`, "/en/", "/en/town/1", "/en/places/1"]) {
    const current = moving();
    const answers = { ...current, [`applications/${NUMBER}`]: old, headers: { "Kezek-As-Of": then } };
    answers.first = { ...current.first, application: old };
    await visit(path, answers, async (page) => {
      const notice = page.getByRole("status").filter({ hasText: /information is from 23.November, 23:58/ });
      await notice.waitFor();
      if (!path.includes("/n/")) return;
      assert.match(await page.locator("main").innerText(), /today at.07:00/);
      await listeners(answers, 1);
      Object.assign(answers, current, { headers: undefined });
      for (const stream of answers.open) stream.end();
      await notice.waitFor({ state: "detached" });
    });
  }
});

test("the number of a translated page changes", async () => {
  const answers = moving();
  await visit(PATH, answers, async (page) => {
    await listeners(answers, 1);
    await page.evaluate(translate);
    answers.move(41, true);
    await sees(page, 41);
    await page.evaluate(translate);
    answers.move(40, true);
    await sees(page, 40);
    assert.deepEqual(page.faults, []);
  });
});

test("a translated form goes on to its next question", async () => {
  await visit("/kk/apply", town(), async (page) => {
    const heading = page.locator("main h1, main h2").first();
    await page.evaluate(translate);
    const first = await heading.innerText();
    await page.locator("#iin").fill("229999500015");
    await page.locator("main form button, main button.filled").last().click();
    await page.waitForFunction((before) => !document.querySelector("main").innerText.includes(before), first);
    assert.deepEqual(page.faults, []);
  });
});

test("a connection that says nothing for half a minute is made anew, and the number is asked for", async () => {
  const answers = moving();
  await visit(BLANK, answers, async (page) => {
    await page.clock.install();
    await page.show(PATH);
    await listeners(answers, 1);
    const [dead] = answers.open;
    answers.move(41, false);
    await page.clock.runFor(31_000);
    await sees(page, 41);
    while (answers.open.has(dead)) await new Promise((resolve) => setTimeout(resolve, 20));
    await listeners(answers, 1);
  });
});

test("a tab that nobody sees holds no connection, and tells the truth when it is looked at again", async () => {
  const answers = moving();
  await visit(PATH, answers, async (page) => {
    await listeners(answers, 1);
    await page.evaluate(hide, true);
    await listeners(answers, 0);
    answers.move(41, true);
    await page.evaluate(hide, false);
    await sees(page, 41);
    await listeners(answers, 1);
  });
});

const refusal = (status, seconds = 2) => ({
  status,
  headers: { "Cache-Control": "no-store", "Retry-After": String(seconds) },
  body: { type: status === 429 ? "too_many" : "busy", title: "Too busy.", status },
});

async function claimPlace(page, answers) {
  const codes = [];
  answers[`applications/${NUMBER}/claim`] = ({ headers }) => codes.push(headers.authorization) && claimed;
  await page.getByRole("button", { name: "Таңдау" }).first().click();
  await page.locator(".notice").getByRole("button", { name: "Таңдау" }).click();
  await page.waitForURL(`**${PATH}`);
  assert.deepEqual(codes, [`Receipt ${CODE}`]);
  assert.deepEqual(page.faults, []);
}

for (const status of [429, 503]) {
  test(`a family whose event stream gets ${status} learns of its turn and claims a place`, async () => {
    const answers = town({ events: refusal(status) });
    const { lists } = answers.bulletins;
    answers.bulletins.lists = [];
    await visit(BLANK, answers, async (page) => {
      await page.clock.install();
      await page.show("/kk/places/1");
      // The refusal itself causes a second read. Only polling can cause a third.
      while (page.sent.filter(({ path }) => path.includes("/bulletins")).length < 2) await settle(page);
      answers.bulletins.lists = lists;
      answers[`applications/${NUMBER}`] = { ...called, family };
      await page.clock.runFor(21_000);
      await claimPlace(page, answers);
    }, { remembers: FAMILY });
  });
}

test("a page whose event stream is closed reads its number and reconnects", async () => {
  const answers = moving();
  await visit(PATH, answers, async (page) => {
    await listeners(answers, 1);
    const [closed] = answers.open;
    answers.open.clear();
    answers.move(41, false);
    closed.end("retry: 10\n\n");
    await sees(page, 41);
    await listeners(answers, 1);
    answers.move(40, true);
    await sees(page, 40);
  });
});

test("a read that gets 503 is repeated after Retry-After, and the family claims a place", async () => {
  const answers = town({ bulletins: refusal(503, 50), [`applications/${NUMBER}`]: { ...called, family } });
  await visit(BLANK, answers, async (page) => {
    await page.clock.install();
    await page.show("/kk/places/1");
    await page.getByText("Too busy.").waitFor();
    await settle(page);
    answers.bulletins = town().bulletins;
    await page.clock.runFor(61_000);
    await settle(page);
    assert.equal(await page.getByText("Too busy.").count(), 0);
    await claimPlace(page, answers);
  }, { remembers: FAMILY });
});

test("a browser that can not listen asks", async () => {
  const answers = moving();
  await visit(BLANK, answers, async (page) => {
    await page.addInitScript(() => delete window.EventSource);
    await page.clock.install();
    await page.show(PATH);
    await sees(page, 42);
    answers.move(41, false);
    await page.clock.runFor(21_000);
    await sees(page, 41);
    assert.deepEqual(page.faults, []);
  });
});

test("the first page says from when its number is, and asks again while it is open", async () => {
  const answers = moving();
  await visit(BLANK, answers, async (page, context) => {
    await page.clock.install();
    const answered = page.waitForResponse(`**/applications/${NUMBER}`);
    await page.show("/kk/");
    await answered;
    assert.match(await page.innerText("main"), /24\sқараша, 07:02/);
    answers.move(41, false);
    await page.clock.fastForward(60_000);
    await page.locator(".number").getByText("41").waitFor();
    await context.setOffline(true);
    await page.clock.fastForward(60_000);
    await page.getByText("Байланыс жоқ. Соңғы мәлімет: 24 қараша, 07:02.").waitFor();
  }, { remembers: FAMILY });
});

test("free places ask for the child once, and again when the lists differ", async () => {
  const answers = moving();
  const remembers = { ...FAMILY, "kezek.seen.bulletins?territory=1": { path: "bulletins?territory=1", value: { ...answers.bulletins, lists: [] } } };
  await visit("/kk/places/1", answers, async (page) => {
    const asked = () => page.requests.filter((request) => request.url().endsWith(`/applications/${NUMBER}`)).length;
    const tell = (changed) => answers.open.forEach((stream) => stream.sendEvent("list", { ...answers.bulletins, ...changed }));
    await page.locator(".places").waitFor();
    await listeners(answers, 1);
    tell({ now: "2026-11-24T07:03:00+05:00" });
    await page.getByText("07:03").waitFor();
    await settle(page);
    assert.equal(asked(), 1);
    const again = page.waitForRequest(`**/applications/${NUMBER}`);
    tell({ lists: [] });
    await again;
  }, { remembers });
});

const COUNT = 420;
const DISTRICTS = ["Алматы", "Байқоңыр", "Есіл"];

/** A city with 420 kindergartens that have a place each. */
function city() {
  const answers = town();
  const kindergartens = Array.from({ length: COUNT }, (_, i) => ({
    kindergarten: i + 1,
    name: i === 300 ? "№ 7 Айгөлек" : `Балапан ${i + 1}`,
    open: true,
    district: DISTRICTS[i % 3],
    taught_in: [i % 2 ? { language: "ru", name: "орысша" } : { language: "kk", name: "қазақша" }],
    address: `Бөгенбай батыр көшесі, ${i + 1}`,
  }));
  const [list] = answers.bulletins.lists;
  answers["territories/1/kindergartens"] = { ...answers["territories/1/kindergartens"], kindergartens };
  answers.bulletins.lists = [{ ...list, state: "open", open_to_all_at: null, free: COUNT, places: kindergartens.map(({ kindergarten }) => ({ kindergarten, free: 1 })) }];
  return answers;
}

test("one of 420 kindergartens is found by its name, district and language", async () => {
  for (const path of ["/kk/places/1", "/kk/town/1"]) {
    await visit(path, city(), async (page) => {
      const rows = page.locator(".places li:visible, .gardens li:visible");
      await page.locator("#search").waitFor();
      assert.ok((await rows.count()) <= 20, path);
      assert.ok((await page.evaluate(() => document.documentElement.scrollHeight)) < 5200, path);
      await page.fill("#search", "айголек 7"); // As on a Russian keyboard, in another order.
      await page.getByText("1 балабақша табылды.").waitFor();
      assert.match(await rows.first().innerText(), /№ 7 Айгөлек/);
      await page.fill("#search", "");
      await page.selectOption("#district", "Есіл");
      await page.getByLabel("Орысша", { exact: true }).check();
      await page.getByText("70 балабақша табылды.").waitFor();
      await page.fill("#search", "Жұлдыз");
      await page.getByText("Мұндай балабақша табылмады.").waitFor();
      assert.deepEqual(await findBarriers(page), [], path);
      assert.deepEqual(page.faults, [], path);
    });
  }
});
