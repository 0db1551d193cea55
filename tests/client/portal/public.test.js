// SPDX-License-Identifier: Apache-2.0
/* What everybody reads and checks: towns, queues and numbers, when there are none, when something is wrong. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";

import { BLANK, FAMILY, findBarriers, follow, visit } from "./browser.js";
import { settle } from "./chromium.js";
import { languagesOf } from "./matrix.js";
import { NUMBER, signersOfGolden, town, waiting } from "./town.js";

const golden = (name) => readFileSync(new URL(`../replay/proof/golden/${name}`, import.meta.url), "utf8");
const proof = (application, position, text = golden(`position-${application}`)) => ({
  application,
  position,
  at: 21,
  time: "2026-11-24T07:00:02+05:00",
  proof: text,
});
const busy = { status: 503, body: { type: "busy", title: "Қазір сұрау көп.", status: 503 } };

/** A town with an empty queue, and one that the gateway has no time for. */
function answer() {
  const answers = town();
  const order = answers["queues/1/2022/ordinary"];
  const { territories } = answers.territories;
  territories.push({ ...territories[0], territory: 2, name: "Ақкөл" }, { ...territories[0], territory: 3, name: "Ертіс" });
  return {
    ...answers,
    "territories/2/queues": { index: 1, territory: 2, queues: [] },
    "territories/3/queues": busy,
    "queues/1/2021/ordinary": { ...order, birth_year: 2021, count: 0, rows: [] },
    "queues/1/2020/ordinary": busy,
    "applications/1007/proof": proof(1007, 1),
    "applications/1010/proof": proof(1010, 1, golden("position-1010").replace(/^1010 \d+$/m, "1010 3")),
    "applications/1011/proof": proof(1007, 1), // Right, but another child's.
    "applications/1005/proof": busy,
    "applications/1006/proof": { ...busy, body: { ...busy.body, date: "2026-11-24", hour: "07:00" } },
    cluster: signersOfGolden(),
  };
}

/** What stands there, in Kazakh. */
const STATES = [
  ["/town/2", "Әзірге кезек жоқ"],
  ["/town/3", "Қазір сұрау көп."],
  ["/town/9", "Мұндай елді мекен жоқ"],
  ["/queue/1/2021/ordinary", "Кезекте ешкім жоқ"],
  ["/queue/1/2020/ordinary", "Қазір сұрау көп."],
  ["/queue/1/1999/ordinary", "Мұндай кезек жоқ"],
  ["/queue", "Мұндай кезек жоқ"],
  ["/queue/1/2022/ordinary?application=5", "осы кезекте нөмірі жоқ."],
  ["/check/1007", "Бәрі дұрыс"],
  ["/check/1010", "Сәйкес емес"],
  ["/check/1011", "Сәйкес емес"],
  ["/check/1005", "Әзірге дәлел жоқ."],
  ["/check/5", "Мұндай өтініш жоқ."],
  ["/check/1006", "қол қойған уақыт: 24 қараша, 07:00. Нөміріңіз содан кейін шықты."],
];

test("towns, queues and checks say what is wrong, to everybody (matrix)", async () => {
  const look = async (page) => {
    for (const [row, [path, text]] of STATES.entries()) {
      if (!languagesOf(row).includes("kk")) continue;
      await page.show(`/kk${path}`);
      await page.getByText(text).first().waitFor();
      assert.doesNotMatch(await page.innerText("body"), /NaN|undefined/, path);
      assert.deepEqual(await findBarriers(page), [], path);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, path);
      assert.deepEqual(page.faults, [], path);
    }
  };
  await visit(BLANK, answer(), look, { width: 320 });
});

test("the first page tells of the evening's list and of places that are open to all", async () => {
  const answers = town();
  const [list] = answers.bulletins.lists;
  const listed = (state, free) => ({ ...list, state, free });
  answers.bulletins.lists = [listed("open", 3), listed("priority", 5), listed("published", 30), listed("published", 4)];
  answers.bulletins.lists.push({ ...listed("published", 10), birth_year: 2021 });
  await visit("/kk/", answers, async (page) => {
    await page.getByText("Жаңа тізімдегі бос орындар: 44. Таңдау басталады: ертең, 07:00").waitFor();
    await page.getByRole("link", { name: "Қазір баршаға ашық орындар: 3" }).click();
    await page.waitForURL("**/kk/places/1");
  });
  const ofTheChild = (page) => page.getByText("Жаңа тізімдегі бос орындар: 34.").waitFor();
  await visit("/kk/", answers, ofTheChild, { remembers: FAMILY });
});

/** Shows each of the PAGES in English, and checks what its text must and must not say. */
async function expectTexts(page, pages) {
  for (const [path, wanted, unwanted] of pages) {
    await page.show(`/en${path}`);
    await page.getByText(wanted).first().waitFor();
    await settle(page);
    assert.doesNotMatch(await page.innerText("body"), unwanted, path);
  }
}

test("a closed town promises no list, no place in its queue and no turn", async () => {
  const answers = town();
  const [place] = answers.territories.territories;
  const closed = { ...place, settings: { ...place.settings, halted: true }, contacts: { ...place.contacts, closed: {} } };
  answers.territories = { index: 1, territories: [closed] };
  answers.bulletins.halted = true;
  answers.bulletins.lists = [{ ...answers.bulletins.lists[0], state: "open" }];
  const promise = /queue is kept|When your turn comes, you/;
  const pages = [["/", /New applications/, promise], ["/how", /New applications/, promise], ["/places/1", /open to all/, promise]];
  await visit(BLANK, answers, (page) => expectTexts(page, pages), { remembers: { ...FAMILY, "kezek.town": 1 } });
});

test("the pages say who is called first, and that a town has no kindergarten", async () => {
  const answers = town({ "territories/1/kindergartens": { index: 1, territory: 1, kindergartens: [] } });
  const [place] = answers.territories.territories;
  answers.territories = { index: 1, territories: [{ ...place, settings: { ...place.settings, by_wishes: true } }] };
  answers.bulletins.lists = [];
  Object.assign(answers["territories/1/queues"].queues[0].waiting, { owed: 2, general: 83 });
  await visit(BLANK, answers, (page) =>
    expectTexts(page, [
      ["/places/1", /No open kindergarten/, /18:00/],
      ["/town/1", /Called before all of them:\s2/, /undefined/],
      ["/queue/1/2022/ordinary", /the next family goes first/, /undefined/],
    ]),
  );
});

test("a page states nothing that depends on an answer which it did not get", async () => {
  const answers = town({ territories: busy, "territories/1": busy, config: busy, "applications/5": busy });
  answers.bulletins.lists = [{ ...answers.bulletins.lists[0], state: "published", choose_at: answers.bulletins.next_morning }];
  await visit(BLANK, answers, (page) =>
    expectTexts(page, [
      ["/places/1", /6\splaces for tomorrow/, /Choosing opens|press one button/],
      ["/queue/1/2022/ordinary?application=5", busy.body.title, /no position in this queue/],
      ["/help", busy.body.title, /enters the application again/],
    ]),
  );
});

test("figures count what they name, and a child that has a place is promised no turn", async () => {
  const answers = town({ [`applications/${NUMBER}`]: { ...waiting, state: "enrolled", sentence: "enrolled", position: 0, ahead: null, change: null } });
  const garden = answers["territories/1/kindergartens"];
  garden.kindergartens = garden.kindergartens.map((one, i) => ({ ...one, open: i > 0 }));
  Object.assign(answers["queues/1/2022/ordinary"], { first: 101, rows: [] });
  const pages = [
    ["/town/1", /Kindergartens:\s2/, /Kindergartens:\s3/],
    ["/queue/1/2022/ordinary?first=101", /Previous/, /101–100/],
    ["/places/1", /6\splaces/, /When your turn comes/],
  ];
  await visit(BLANK, answers, (page) => expectTexts(page, pages), { remembers: FAMILY });
});

test("a number that is not found stays, to be compared with the receipt", async () => {
  for (const [path, field] of [["/kk/n/97189", "#find"], ["/kk/queue/1/2022/ordinary?application=97189", "#number"]]) {
    await visit(path, town(), async (page) => assert.equal(await page.inputValue(field), "97189"));
  }
});

test("the first page says whose town it is, and leads to another one's", async () => {
  await visit("/kk/", answer(), async (page) => {
    await page.locator(".foot", { hasText: "Көктал" }).waitFor();
    await page.selectOption("#town", "Ақкөл");
    await page.locator(".foot", { hasText: "Ақкөл" }).waitFor();
    await page.getByRole("link", { name: "Бос орындар" }).click();
    await page.waitForURL("**/kk/places/2");
  });
});

test("the list for a door asks for the public address before it prints an internal one", async () => {
  await visit("/en/places/1", town(), async (page) => {
    const print = page.getByRole("button", { name: "Print the list" });
    const printed = (count) => page.waitForFunction((n) => window.codes.length === n, count);
    await page.evaluate(() => {
      window.codes = [];
      window.print = () => window.codes.push(document.querySelector("div.paper .qr").outerHTML);
    });
    await print.click();
    await page.getByText("It looks like an internal address").waitFor();
    await print.click();
    await printed(1);
    await page.fill("#site", "kezek.example.kz");
    await page.keyboard.press("Enter");
    await print.click();
    await printed(2);
    assert.equal(new Set(await page.evaluate(() => window.codes)).size, 2);
  });
});

test("free places are there for each town", async () => {
  await visit("/kk/places/1", { ...answer(), "bulletins?territory=2": { ...town().bulletins, territory: 2, lists: [] } }, async (page) => {
    await page.selectOption("#town", "Ақкөл");
    await page.waitForURL("**/kk/places/2");
    await page.getByText("Ақкөл · 24 қараша, 07:02").waitFor();
  });
});

test("a number leads to its place in the order", async () => {
  await visit(`/kk/n/${NUMBER}#more`, town(), async (page) => {
    await follow(page.getByRole("link", { name: "Бүкіл кезекті көру" }));
    assert.match(await page.locator(".mine").innerText(), new RegExp(`^42\\s+${NUMBER}`));
  });
});

test("a checked number leads back to its page, and a link with # is checked by an open page", async () => {
  await visit("/kk/check/1007", answer(), async (page) => {
    await page.click(".band a");
    await page.waitForURL("**/kk/n/1007");
    await page.show("/kk/check#5");
    await page.getByText("Мұндай өтініш жоқ.").waitFor();
    await page.evaluate(() => (location.hash = "1007"));
    await page.getByText("Бәрі дұрыс").first().waitFor();
  });
});

test("the leaflet says what this town does when a referral runs out", async () => {
  const answers = town({ max_age: 0 });
  const [place] = answers.territories.territories;
  await visit("/en/how", answers, async (page) => {
    assert.doesNotMatch(await page.innerText("main"), /cannot get a place|you then have to press/);
    answers.territories = { index: 1, territories: [{ ...place, settings: { ...place.settings, stop_list_days: 30, by_wishes: true } }] };
    await page.reload();
    await page.getByText(/cannot get a place for\s30 days, not even one .* To return to the queue, you then have to press “We are ready”/).waitFor();
  });
});

test("a check says which number it proved, and when, if the child has another one by now", async () => {
  const now = { ...waiting, application: 1007, position: 7, as_of: "2026-11-24T12:00:00+05:00" };
  await visit("/kk/check/1007", { ...answer(), "applications/1007": now }, async (page) => {
    await page.getByText("Бүгін, 07:00 нөмір осындай болған. Қазір: 7. Оған серверлер кейін қол қояды: бүгін, 18:00.").waitFor();
  });
});

test("a proof that only former keys signed is neither green nor called wrong", async () => {
  const replaced = JSON.parse(golden("cluster.kezek"));
  await visit("/en/check/1007", { ...answer(), cluster: replaced }, async (page) => {
    await page.locator(".turn h1", { hasText: "neither confirmed nor refuted" }).waitFor();
    assert.equal(await page.locator(".seal.wrong").count(), 0);
  });
});

test("a signature that the browser cannot check gets no verdict", async () => {
  await visit("/en/check", answer(), async (page) => {
    await page.evaluate(() => {
      crypto.subtle.importKey = () => Promise.reject(new Error("no Ed25519"));
      const digest = crypto.subtle.digest.bind(crypto.subtle);
      crypto.subtle.digest = (name, bytes) => (name === "SHA-512" ? Promise.reject(new Error("no SHA-512")) : digest(name, bytes));
      location.hash = "1007";
    });
    await page.getByRole("alert").getByText("This device could not finish the check").waitFor();
    assert.equal(await page.locator(".seal").count(), 0);
  });
});

test("a proof file is checked without the gateway's word, and another file is none", async () => {
  await visit("/kk/check", answer(), async (page) => {
    const choose = (text) => page.setInputFiles("input[type=file]", { name: "proof.txt", mimeType: "text/plain", buffer: Buffer.from(text) });
    await choose(golden("entry-8"));
    await page.getByText("Бәрі дұрыс").first().waitFor();
    await choose("kezek position v1\n");
    await page.getByText("Бұл дәлел файлы емес.").waitFor();
    assert.equal(await page.locator(".seal").count(), 0);
  });
});
