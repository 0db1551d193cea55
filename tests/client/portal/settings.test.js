// SPDX-License-Identifier: Apache-2.0
/* An administrator sees what each setting means, tries another one, and writes it. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { BLANK, findBarriers } from "./browser.js";
import { languagesOf } from "./matrix.js";
import { actor, goTo, office, work } from "./office.js";
import { inspectScreens } from "./screens.js";
import { RULES, town } from "./town.js";

const PATH = "/kk/staff/settings";
const [territory] = town().territories.territories;
const now = territory.settings;
const figures = { by_turn: 1112, by_speed: 15, returned: 10, half_days: 2, most_days: 4, left: 0 };
const tried = { from: "2026-05-25", to: "2026-11-24", was: figures, with: { ...figures, by_turn: 650, half_days: null } };
const towns = (settings) => ({ index: 211960, territories: [{ ...territory, settings }] });

/** Opens the settings of a town that also answers MORE. */
const open = (act, more = {}, options = {}) =>
  work(PATH, office([actor("administrator")], { "territories/1/trial": tried, ...more }), act, options);

const row = (page, name) => page.locator(".rows > li", { hasText: name }).first();
const change = (page, name) => row(page, name).getByRole("button", { name: "Өзгерту" }).click();
const write = (page) => page.getByRole("button", { name: "Баптауларды жазу" }).click();

test("a setting is for everybody, from its meaning to what it would have done (matrix)", async () => {
  const look = async (page) => {
    for (const language of languagesOf(0)) {
      await page.emulateMedia({ colorScheme: language === "ru" ? "dark" : "light" });
      if (language !== "kk") await goTo(page, `/${language}/staff/settings`);
      await page.locator(".entry .plain").first().waitFor();
      for (const plain of await page.locator(".entry .plain").all()) await plain.click();
      await page.fill("#access_days", "0");
      await page.locator(".field .error").waitFor();
      assert.deepEqual(await findBarriers(page), [], language);
      await page.fill("#access_days", "1");
      await page.click(".tried .button");
      await page.locator(".tried table").waitFor();
      assert.equal(await page.locator(".tried caption").evaluate((caption) => getComputedStyle(caption).textAlign), "start");
      assert.deepEqual(await findBarriers(page), [], language);
      assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), 320, language);
      assert.doesNotMatch(await page.innerText("body"), /[{}]|undefined|NaN/, language);
    }
    assert.deepEqual(page.faults, []);
  };
  await open(look, {}, { width: 320 });
});

test("what changes is told before it is written, and what was tried is what is written", async () => {
  const asked = [];
  const sent = [];
  const answers = {
    "territories/1/trial": ({ body }) => asked.push(JSON.parse(body)) && tried,
    policies: ({ body }) => sent.push(JSON.parse(body)) && { index: 211960 },
  };
  await open(async (page) => {
    await change(page, "Таңдау мерзімі");
    await page.fill("#access_days", "5");
    await change(page, "Орын қалай беріледі");
    await page.click("#by_wishes label:last-child");
    await page.locator(".notice", { hasText: /Отбасы өзі таңдайды → Отбасылардың тізімдері бойынша[^]*Жұмыс күні:\s3 → 5/ }).waitFor();
    await page.getByRole("button", { name: "Есептеу" }).click();
    await page.locator("tr", { hasText: /Кезекпен берілген орын\s*1\s112\s*650/ }).waitFor();
    await page.getByText("Тілегін айтпаған отбасы").waitFor();
    assert.deepEqual(sent, []);
    await write(page);
    await page.getByText("Жазылды.").waitFor();
    await row(page, "Таңдау мерзімі").getByText("Жұмыс күні: 5").waitFor();
    assert.equal(await page.locator(".notice").count(), 0);
  }, answers);
  assert.deepEqual(asked, [{ ...now, access_days: 5, by_wishes: true }]);
  assert.deepEqual(sent[0].seen, now);
  const record = Buffer.from(sent[0].record, "base64");
  assert.deepEqual([record[0], record.readInt32LE(52), ...record.subarray(-2)], [3, 5, 2, 0]); // `halted` stays as it is.
});

test("a second administrator sees what the first one changed, and keeps his own change", async () => {
  const theirs = { ...now, referral_days: 7 };
  const seen = [];
  const answers = {
    territories: () => towns(seen.length === 0 ? now : theirs),
    policies: ({ body }) => {
      seen.push(JSON.parse(body).seen);
      if (seen.length > 1) return { index: 211961 };
      return { status: 412, body: { type: "changed", title: "Баптаулар осы уақыт ішінде өзгерді. Қайта қараңыз.", status: 412 } };
    },
  };
  await open(async (page) => {
    await change(page, "Таңдау мерзімі");
    await page.fill("#access_days", "5");
    await write(page);
    await page.locator("[role=alert]", { hasText: /Құжат апару мерзімі[^]*5 → 7[^]*Әлі ештеңе жазылған жоқ/ }).waitFor();
    assert.equal(await page.inputValue("#access_days"), "5");
    await write(page);
    await page.getByText("Жазылды.").waitFor();
  }, answers);
  assert.deepEqual(seen, [now, theirs]);
});

test("a change can be taken back, and a wrong one is not offered", async () => {
  await open(async (page) => {
    await change(page, "Үзіліске дейінгі пайдаланылмаған шақырулар");
    await page.fill("#unused_limit", "0");
    await page.getByText("3 → Шектеусіз").waitFor();
    await page.fill("#unused_limit", "300");
    await page.getByText("0–255 аралығындағы санды жазыңыз.").waitFor();
    assert.equal(await page.locator(".notice").count(), 0);
    await row(page, "Үзіліске дейінгі пайдаланылмаған шақырулар").getByRole("button", { name: "Болдырмау" }).click();
    await change(page, "Бос орындар тізімі");
    await page.selectOption("#evening", "06:30");
    await page.getByText("Тізім шығатын уақыт орындар берілетін уақыттан кейін болуы керек.").waitFor();
  });
});

/** A town with these SETTINGS. `sent` gets the records of its policies. */
function makeTown(settings) {
  const sent = [];
  const accept = (body) => sent.push(Buffer.from(JSON.parse(body).record, "base64")) && { index: 211960 };
  const answers = {
    territories: towns({ ...now, transfers: false, protect_deadlines: true, ...settings }),
    policies: ({ body }) => accept(body),
  };
  return { sent, answers };
}

const TRANSFERS = "Балабақшалар арасында ауысу";

test("transfers need places by wishes, and a policy carries the setting only when it changes", async () => {
  const { sent, answers } = makeTown();
  await open(async (page) => {
    await change(page, TRANSFERS);
    await page.check("#transfers [value=true]");
    await page.locator("#transfers .error").waitFor();
    assert.equal(await page.locator(".notice").count(), 0);
    await change(page, "Орын қалай беріледі");
    await page.check("#by_wishes [value=true]");
    await page.locator(".notice", { hasText: /Өшірулі → Қосулы[^]*қайта өтініш беруге болмайды/ }).waitFor();
    await write(page);
    await page.getByText("Жазылды.").waitFor();

    await change(page, "Орын қалай беріледі");
    await page.check("#by_wishes [value=false]");
    await page.locator("#by_wishes .error").waitFor();
    await page.check("#by_wishes [value=true]");
    await change(page, "Таңдау мерзімі");
    await page.fill("#access_days", "5");
    await write(page);
    await page.getByText("Жазылды.").waitFor();

    await change(page, TRANSFERS);
    await page.check("#transfers [value=false]");
    await page.locator(".notice", { hasText: "Басталып қойған ауысулар жалғаса береді" }).waitFor();
    await write(page);
    await page.getByText("Жазылды.").waitFor();
  }, answers);
  assert.deepEqual(sent.map((record) => [record[0], ...record.subarray(70)]), [[4, 2, 0, 2], [2], [4, 0, 0, 1]]);
});

test("pausing the lists says that deadlines continue, and how to suspend them", () =>
  work("/en/staff/settings", office([actor("administrator")], makeTown().answers), async (page) => {
    await page.locator(".entry .plain").nth(-2).click();
    await page.check("#halted [value=true]");
    await page.locator(".notice", { hasText: /Deadlines continue[^]*calendar/ }).waitFor();
  }));

test("transfers are accessible and fit (matrix)", () => {
  const byWishes = () => makeTown({ by_wishes: true }).answers;
  const switchOn = async (page) => {
    await page.locator(".entry .plain").nth(2).click();
    await page.check("#transfers [value=true]");
  };
  const screens = [
    ["settings-transfers", "/staff/settings", byWishes, switchOn, ".notice"],
    ["settings-needs-wishes", "/staff/settings", () => makeTown().answers, switchOn, "#transfers .error"],
  ];
  const answers = office([actor("administrator")]);
  return work(BLANK, answers, (page) => inspectScreens(page, answers, screens));
});

test("a protection that was switched off returns only on request", async () => {
  const cases = [
    ["another change", makeTown({ protect_deadlines: false, register_closed: false }), undefined, false],
    ["the request", makeTown({ protect_deadlines: false }), "true", true],
  ];
  for (const [name, { sent, answers }, choice, isSet] of cases) {
    await open(async (page) => {
      await change(page, "Таңдау мерзімі");
      await page.fill("#access_days", "5");
      if (choice) {
        await change(page, "кеңес береміз");
        await page.check(`#protect_deadlines [value=${choice}]`);
      }
      await write(page);
      await page.getByText("Жазылды.").waitFor();
      assert.equal(await page.getByText("кеңес береміз").count(), Number(!isSet), name);
    }, answers);
    assert.deepEqual([sent[0][0] === 5, sent[0].at(-1) === 2], [isSet, isSet], name);
  }
});

test("the protection of deadlines is accessible and fits (matrix)", () => {
  const exposed = () => makeTown({ protect_deadlines: false }).answers;
  const switchOn = async (page) => {
    await page.locator(".entry .plain").first().click();
    await page.check("#protect_deadlines [value=true]");
  };
  const answers = office([actor("administrator")]);
  return work(BLANK, answers, (page) => inspectScreens(page, answers, [["settings-protection", "/staff/settings", exposed, switchOn, ".notice"]]));
});

test("a closed register and a new town are told as what they are", async () => {
  const answers = {
    territories: towns({ ...now, register_closed: true }),
    "territories/1/trial": { from: null, to: null, was: null, with: null },
  };
  await open(async (page) => {
    await row(page, "Ескі тізілім").waitFor();
    assert.equal(await row(page, "Ескі тізілім").getByRole("button").count(), 0);
    await change(page, "Таңдау мерзімі");
    await page.fill("#access_days", "5");
    await page.getByRole("button", { name: "Есептеу" }).click();
    await page.getByText("Кезектің тарихы бір айға да толмады.").waitFor();
  }, answers);
});

const UPGRADING = { config: { ...town().config, rules: RULES - 1 } };

test("staff see a banner until the cluster has the newest rules, and families see none", () => {
  const answers = office([actor("administrator")], { ...UPGRADING, max_age: 0 });
  return work("/en/staff/settings", answers, async (page) => {
    await page.getByText("The update of the servers is not finished yet.").waitFor();
    await goTo(page, "/en/help");
    assert.equal(await page.locator(".upgrade").count(), 0);

    await page.clock.install();
    await goTo(page, "/en/staff/settings");
    await page.locator(".entry").first().waitFor();
    await page.locator(".upgrade").waitFor();
    answers.config = town().config;
    await page.clock.fastForward("01:00");
    await page.locator(".upgrade").waitFor({ state: "detached" });
  });
});

test("a change that needs newer rules is refused in words", () => {
  const title = "Серверлердің бәрі мұны әлі білмейді.";
  const policies = { status: 409, body: { type: "older_rules", title, status: 409 } };
  const act = async (page) => {
    await change(page, "Таңдау мерзімі");
    await page.fill("#access_days", "5");
    await write(page);
    await page.getByRole("alert").getByText(title).waitFor();
  };
  return open(act, { ...UPGRADING, policies });
});

test("the banner of an upgrade is accessible and fits (matrix)", () => {
  const answers = office([actor("administrator")]);
  const screens = [["upgrade", "/staff/settings", () => UPGRADING, undefined, ".upgrade"]];
  return work(BLANK, answers, (page) => inspectScreens(page, answers, screens));
});
