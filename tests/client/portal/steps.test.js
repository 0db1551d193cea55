// SPDX-License-Identifier: Apache-2.0
/* Tests that a family is led from its receipt to the next step, and that the position page says only what is true. */
import assert from "node:assert/strict";
import { readFileSync, statSync } from "node:fs";
import { test } from "node:test";

import { BLANK, FAMILY, findBarriers, follow, PAGES, reload, visit } from "./browser.js";
import { openView, settle } from "./chromium.js";
import { languagesOf } from "./matrix.js";
import { accepted, called, CODE, created, family, NUMBER, openPlaces, town, waiting, withSections } from "./town.js";

const TWIN = NUMBER + 1;
const PAGE = `/ru/n/${NUMBER}`;
const NOTHING = "Больше ничего делать не нужно";
const UNSENT = "Этот список ещё не отправлен.";
const REVIEW = "Проверить список";
const SENT = "Ваш список принят.";
const BOTH = { "kezek.children": [NUMBER, TWIN].map((application) => ({ application, code: CODE, seen: { ...waiting, application } })) };
const MAIL = {
  number: 1,
  way: "mail",
  address: "a•••@example.kz",
  digest: null,
  language: "ru",
  confirmed: true,
  news: null,
  notification: null,
  outcome: null,
  told_at: null,
};

const refusal = (status, type) => ({ status, body: { type, title: "Не получилось.", status } });

/** Returns a town with 20 kindergartens that assigns places by wishes and sends e-mail. Tests change its parts. */
function makeTown(wishes = [], addresses = [MAIL]) {
  const answers = town({ max_age: 0 });
  const territory = structuredClone(answers.territories.territories[0]);
  territory.settings.by_wishes = true;
  const kindergartens = Array.from({ length: 20 }, (_, i) => ({ kindergarten: i + 1, name: `№ ${i + 1} «Сад»`, open: true }));
  const notified = { ways: ["mail"], push_key: null, addresses, contact: null, looks: [] };
  Object.assign(answers, {
    first: { ...answers.first, territory },
    territories: { index: 1, territories: [territory] },
    "territories/1/kindergartens": { index: 1, territory: 1, kindergartens },
    config: { ...answers.config, notifications: true },
    [`applications/${NUMBER}/addresses`]: ({ body }) => {
      if (body) notified.addresses = [{ ...MAIL, confirmed: false, notification: "confirm", outcome: "told" }];
      return notified;
    },
  });
  const [own, twin] = [NUMBER, TWIN].map((application) => {
    const child = { ...waiting, application, family: { ...family, wishes: application === NUMBER ? wishes : [], twins: [] } };
    answers[`applications/${application}`] = ({ headers }) => (headers.authorization ? child : { ...child, family: undefined });
    answers[`applications/${application}/wish`] = ({ body }) => {
      child.family.wishes = JSON.parse(body).kindergartens;
      own.index = twin.index = child.index + 1;
      return accepted(child, child.index);
    };
    return child;
  });
  return { answers, settings: territory.settings, kindergartens, notified, own, twin };
}

const nextStep = (page, text) => page.locator(".next h2", { hasText: text }).waitFor();
const press = (page, name) => page.getByRole("button", { name }).click();
const textOf = async (page, selector) => (await page.innerText(selector)).replace(/\s+/g, " ");

async function addAndSend(page, name) {
  const add = page.getByRole("button", { name: "Добавить детский сад" });
  await add.or(page.locator(".picker")).waitFor();
  if (await add.count()) await add.click();
  await press(page, name);
  await press(page, REVIEW);
  await page.getByRole("button", { name: "Отправить список", exact: true }).click();
  await page.getByText(SENT).waitFor();
}

test("one numbered sequence leads from the form to a page on which nothing is left to do", async () => {
  const { answers, notified, own } = makeTown([], []);
  answers.applications = created();
  /** Waits for a step, which has one primary button that needs at most half a screen of scrolling. Returns that button. */
  async function atStep(page, n) {
    await page.locator(".steps", { hasText: new RegExp(`Шаг\\s${n}\\sиз\\s6`) }).waitFor();
    const { y, height } = await page.locator(".filled").boundingBox();
    assert.ok(y + height + (await page.evaluate(() => scrollY)) <= 960, `the button of step ${n} is at ${y}`);
    const { KEZEK_PICTURES } = process.env;
    if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/step-${n}-ru.png`, fullPage: true });
    return page.locator(".filled");
  }
  await visit("/ru/apply", answers, async (page) => {
    await page.fill("#iin", "229999500015");
    for (const n of [1, 2]) await (await atStep(page, n)).click();
    await page.check("#consent");
    await (await atStep(page, 3)).click();
    await atStep(page, 4);
    await assertOnFirstScreen(page.locator(".digits"));
    await page.click(".filled");
    await page.locator(".picker").waitFor();
    await page.goBack();
    await (await atStep(page, 4)).click();
    await reload(page);
    await page.getByText("Со списком вы получите место").waitFor();
    for (const number of [2, 3, 4, 5]) await press(page, `№ ${number} «Сад»`);
    await assertOnFirstScreen(page.getByRole("button", { name: REVIEW }));
    await press(page, REVIEW);
    await press(page, "Отправить список");
    await page.getByText(SENT).waitFor();
    assert.deepEqual(own.family.wishes, [2, 3, 4, 5]);
    assert.deepEqual(await findBarriers(page), []);
    await assertOnFirstScreen(page.locator(".filled"));

    await page.getByRole("link", { name: "Дальше: уведомления" }).click();
    await press(page, "Назад");
    await (await atStep(page, 5)).click();
    await page.fill("#contact-mail", "ana@example.kz");
    await (await atStep(page, 6)).click();
    await page.getByText(MAIL.address).waitFor();
    await follow(page.getByRole("link", { name: "Завершить" }));
    await nextStep(page, "Уведомления до вас пока не доходят");

    notified.addresses = [MAIL];
    await reload(page);
    await nextStep(page, NOTHING);
  });
});

test("a town without wishes and notifications does not count their steps", () =>
  visit("/en/apply", town(), async (page) => {
    await page.getByText(/Step\s1\sof\s4/).waitFor();
    await page.show(`/en/receipt/${NUMBER}?after=3`);
    await page.getByText(/Step\s4\sof\s4/).waitFor();
    assert.equal(await page.getAttribute(".filled", "href"), `/en/n/${NUMBER}`);
  }, { remembers: FAMILY }));

async function assertOnFirstScreen(locator) {
  await locator.waitFor();
  await locator.page().evaluate(() => scrollTo(0, 0));
  const { y, height } = await locator.boundingBox();
  assert.ok(y >= 0 && y + height <= 640, `${locator} ends at ${y + height}`);
}

function refer(child) {
  Object.assign(child, { state: "referred", sentence: "referred", position: 0 });
  Object.assign(child.family, { kindergarten: 2, referral: 5, last_day: "2026-12-02" });
}

test("a list that is referred at once leads to the referral", async () => {
  const { answers, own } = makeTown([], []);
  const accept = answers[`applications/${NUMBER}/wish`];
  answers[`applications/${NUMBER}/wish`] = (request) => {
    refer(own);
    return accept(request);
  };
  await visit(`/ru/receipt/${NUMBER}#step-wishes`, answers, async (page) => {
    await press(page, "№ 2 «Сад»");
    await press(page, REVIEW);
    await press(page, "Отправить список");
    await page.locator(".where", { hasText: "№ 2 «Сад»" }).waitFor();
    assert.deepEqual(await findBarriers(page), []);

    await page.show(`/ru/receipt/${NUMBER}`);
    await page.locator(`.filled[href="${PAGE}"]`).waitFor();
    assert.match(await page.innerText("h1"), /направлени/i);
  }, { remembers: FAMILY });
});

test("a referral that comes while an address is typed is announced, and the address stays", async () => {
  const { answers, own } = makeTown([2], []);
  await visit(`/ru/receipt/${NUMBER}#step-telling`, answers, async (page) => {
    await page.fill("#contact-mail", "ana@exam");
    refer(own);
    await page.evaluate(() => document.dispatchEvent(new Event("visibilitychange")));
    await page.locator(".band [role=status]", { hasText: /направлени/i }).locator(`a[href="${PAGE}"]`).waitFor();
    assert.equal(await page.inputValue("#contact-mail"), "ana@exam");
    assert.deepEqual(await findBarriers(page), []);
  }, { remembers: FAMILY });
});

test("advice about the list does not hide the prompt for notifications, and fits a full list", async () => {
  const { answers, kindergartens, notified, own } = makeTown([1, 2, 3, 4, 5], []);
  kindergartens[0].open = false;
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, "Куда вам сообщить о месте?");
    own.family.passed_over = { date: "2026-11-24", kindergartens: [7] };
    await reload(page);
    await nextStep(page, "Куда вам сообщить о месте?");
    notified.addresses = [MAIL];
    await reload(page);
    await nextStep(page, "заменить один из садов");
  }, { remembers: FAMILY });
});

test("an open page reads the addresses again when it gets the focus and when the application changes", async () => {
  const { answers, notified, own } = makeTown([2], [{ ...MAIL, confirmed: false, notification: "confirm", outcome: "told" }]);
  const stream = new Promise((resolve) => (answers.listen = resolve));
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, "Уведомления до вас пока не доходят");
    await settle(page);
    notified.addresses = [MAIL];
    await page.evaluate(() => dispatchEvent(new Event("focus")));
    await nextStep(page, NOTHING);
    refer(own);
    notified.addresses = [{ ...MAIL, notification: "place", outcome: "failed" }];
    (await stream).sendEvent("position", own);
    await page.locator(".menu").getByText("Уведомления не доходят").waitFor();
  }, { remembers: FAMILY });
});

test("by wishes, the list of places says that stars must be sent", async () => {
  await visit("/ru/places/1", makeTown().answers, async (page) => {
    assert.match(await textOf(page, "section.notice"), /отправьте их как список/);
  });
});

test("an unsent list is marked, has its button directly below it, and outlasts a reload", async () => {
  const { answers, own } = makeTown([1]);
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, NOTHING);
    await openView(page, "wishes");
    await press(page, "Добавить детский сад");
    await press(page, "№ 8 «Сад»");
    await press(page, REVIEW);
    const send = page.getByRole("button", { name: "Отправить список" });
    const { y } = await send.boundingBox();
    assert.ok(y >= 0 && y < 640, "the button is not on the screen");
    await page.evaluate(() => scrollTo(0, 0));
    const list = await page.locator("#wishes ol").boundingBox();
    const coming = await page.locator(".coming").boundingBox(); // What the list leads to is read before it is sent.
    assert.ok((await send.boundingBox()).y - list.y - list.height - coming.height < 100);
    assert.doesNotMatch(await textOf(page, "#wishes ol"), /\d №/);

    await settle(page);
    const dialogs = [];
    page.once("dialog", (dialog) => dialogs.push(dialog.type()) && dialog.accept());
    await reload(page);
    await page.getByText(UNSENT).waitFor();
    assert.deepEqual(dialogs, ["beforeunload"]);
    assert.deepEqual(own.family.wishes, [1]);
    await openView(page);
    await nextStep(page, "Отправьте свой список");
    await page.goBack();
    await press(page, "Отменить изменения");
    await openView(page);
    await nextStep(page, NOTHING);
  }, { remembers: FAMILY });
});

test("a chosen row stays under the finger with its rank, and the list cannot be sent from the picker", async () => {
  const { answers, own } = makeTown();
  Object.assign(own, { state: "resting", sentence: "resting", position: 0 }); // A sentence appears above the picker.
  await visit(`${PAGE}#wishes`, answers, async (page) => {
    for (const [i, number] of [7, 2, 3, 4, 5].entries()) {
      const row = page.locator(".offered", { hasText: `№ ${number} «Сад»` });
      await row.evaluate((element) => element.scrollIntoView({ block: "center" }));
      const box = await row.boundingBox();
      for (let tap = 0; tap < 2; tap++) {
        await row.dispatchEvent("click");
        await settle(page);
        assert.ok(Math.abs((await row.boundingBox()).y - box.y) < 1);
      }
      assert.equal(await row.locator(".star").textContent(), String(i + 1));
    }
    await page.locator(".offered", { hasText: "№ 6" }).dispatchEvent("click");
    assert.equal(await page.getByRole("button", { name: "Отправить список" }).count(), 0);
    assert.deepEqual(await findBarriers(page), []);
    await press(page, REVIEW);
    assert.ok((await page.locator(".wanted").boundingBox()).y >= 0);
    await press(page, "Отправить список");
    await page.getByText(SENT).waitFor();
    assert.deepEqual(own.family.wishes, [7, 2, 3, 4, 5]);
  }, { remembers: FAMILY });
});

test("a list without a known special group is a task", async () => {
  const { answers, kindergartens, own } = makeTown([1, 2]);
  const TASK = "Выберите сад со специальной группой";
  own.kind = "correctional";
  const rows = [{ kindergarten: 1, group: "unknown", families: null }];
  const queue = { territory: 1, birth_year: 2022, kind: "correctional" };
  answers["territories/1/demand?birth_year=2022&kind=correctional"] = { ...queue, as_of: null, kindergartens: rows };
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, TASK);
    await openView(page, "wishes");
    await page.locator(".wanted").getByText("Специальная группа для этого возраста не указана.").nth(1).waitFor();
    await openView(page);
    kindergartens[1].groups = [{ name: "Тілашар", kind: "correctional" }];
    await reload(page);
    await nextStep(page, NOTHING);
    kindergartens[1].open = false;
    await reload(page);
    await nextStep(page, TASK);
    rows[0].group = "yes"; // The kindergarten has reported a special place.
    await reload(page);
    await nextStep(page, "В вашем списке есть закрытый сад");
  }, { remembers: FAMILY });
});

test("the next step is not named while the addresses are being read", async () => {
  for (const byWishes of [true, false]) {
    const { answers, notified, settings } = makeTown([1], []);
    settings.by_wishes = byWishes;
    await visit(BLANK, answers, async (page) => {
      const asked = new Promise((resolve) => (answers[`applications/${NUMBER}/addresses`] = () => new Promise(resolve)));
      await page.goto(new URL(PAGE, page.url()).href);
      const answer = await asked;
      assert.equal(await page.innerText(".next"), "Загружается…");
      answer(notified);
      await nextStep(page, "Куда вам сообщить о месте?");
    }, { remembers: FAMILY });
  }
});

test("an ordinary list without a group for the child's age is a task, and is not called complete unread", async () => {
  const { answers } = makeTown([1, 2]);
  const rows = [1, 2].map((kindergarten) => ({ kindergarten, group: "no", families: null }));
  const DEMAND = "territories/1/demand?birth_year=2022&kind=ordinary";
  answers[DEMAND].kindergartens = rows;
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, "Выберите сад с группой для возраста ребёнка");
    rows[1].group = "unknown";
    await reload(page);
    await nextStep(page, NOTHING);
    answers[DEMAND] = refusal(503, "busy");
    await reload(page);
    await nextStep(page, "Ждите своей очереди");
  }, { remembers: FAMILY });
});

test("a family reads that its twins are parted and what it can do, also without the other child's code", async () => {
  const { answers, own, twin, settings } = makeTown([1]);
  settings.transfers = true;
  own.family.parted_twins = [TWIN];
  twin.kind = "correctional";
  twin.family.wishes = [1];
  const reads = async (page, pattern) => {
    await openView(page);
    await reload(page);
    await page.getByRole("link", { name: "Двойняшки не вместе" }).click();
    await page.locator(".parted", { hasText: pattern }).waitFor();
  };
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, "Ждите своей очереди");
    await reads(page, /в разных очередях.*Если это ошибка/);
    twin.kind = "ordinary";
    own.family.twins = [TWIN];
    settings.by_wishes = false;
    refer(twin);
    twin.family.kindergarten = 3;
    await reads(page, /уже получил место.*№ 3 «Сад».*только его сад и язык/);
    refer(own);
    await reads(page, /разные сады или группы.*№ 3 «Сад».*вернуть направление.*о переводе/);
    assert.deepEqual(await findBarriers(page), []);
    const code = answers[`applications/${TWIN}`];
    answers[`applications/${TWIN}`] = (request) => (request.headers.authorization ? refusal(401, "unauthorized") : code(request));
    await reads(page, /разные сады или группыМожно принять/);
    Object.assign(twin, { state: "waiting", sentence: "waiting" });
    await reads(page, /пока без места/);
    answers[`applications/${TWIN}`] = refusal(503, "busy");
    await reads(page, /не вместе/);
  }, { remembers: BOTH });
});

const PLACED = "Второй из двойняшек уже получил место";
const ONLY = "Ждать только этот сад";
const PARTED = { twins: [TWIN], parted_twins: [TWIN] };
const ENROLLED = { state: "enrolled", sentence: "enrolled", position: 0 };

/** Returns a town in which the twin attends kindergarten 3. */
function makeTwins(wishes, addresses) {
  const made = makeTown(wishes, addresses);
  Object.assign(made.own.family, PARTED);
  Object.assign(made.twin, ENROLLED).family.attends = 3;
  return made;
}

async function readTwinStep(page) {
  await reload(page);
  await nextStep(page, PLACED);
  await settle(page);
  return textOf(page, ".next");
}

test("the list of a waiting twin has the button too", async () => {
  const { answers, own } = makeTwins([1, 3]);
  await visit(`${PAGE}#wishes`, answers, async (page) => {
    await press(page, ONLY);
    await press(page, "Отправить список");
    await page.getByText(SENT).waitFor();
    assert.deepEqual(own.family.wishes, [3]);
  }, { remembers: BOTH });
});

test("a waiting twin's page names the other's kindergarten, and one button prepares the list for it", async () => {
  const { answers, own } = makeTwins();
  await visit(PAGE, answers, async (page) => {
    for (const wishes of [[], [1, 2], [1, 3]]) {
      own.family.wishes = wishes;
      assert.match(await readTwinStep(page), /№ 3 «Сад».*только его сад.*дольше/);
      assert.deepEqual(await findBarriers(page), []);
      await page.getByRole("link", { name: ONLY }).click();
      await page.locator(".twin", { hasText: "№ 3 «Сад»" }).waitFor();
      assert.deepEqual(own.family.wishes, wishes);
      assert.match(await textOf(page, ".twin"), /только его сад/, "a list that was not sent promises nothing");
      await press(page, "Отправить список");
      await page.getByText(SENT).waitFor();
      assert.deepEqual(own.family.wishes, [3]);
      await openView(page);
    }
    own.family.passed_over = { date: "2026-11-24", kindergartens: [4] };
    assert.match(await readTwinStep(page), /будет ждать места в нём\.\s*$/);
    assert.equal(await page.locator(".decided").count(), 0);
  }, { remembers: BOTH });
});

test("the advice follows each row of R60, and does not hide the prompt for notifications", async () => {
  const { answers, kindergartens, own, twin } = makeTwins([1], []);
  kindergartens[5].open = false;
  const rows = [
    ["referred", { kindergarten: 2, attends: null, wishes: [1, 2] }, 2, true],
    ["enrolled", { attends: 3, wishes: [4], transfer: { ...TRANSFER, destination: 4 } }, 4, true],
    ["enrolled", { attends: 3, wishes: [4] }, 3, false],
    ["enrolled", { attends: 6 }, 6, false],
  ];
  await visit(PAGE, answers, async (page) => {
    for (const [state, details, place, isAdvised] of rows) {
      Object.assign(twin, { state, sentence: state, family: { ...family, wishes: [], ...details } });
      const advice = isAdvised ? `только его сад.*${ONLY}` : "может перейти[^]*отделом образования\\.";
      assert.match(await readTwinStep(page), new RegExp(`№ ${place} «Сад».*${advice} Куда`));
    }
    // The twin has left.
    twin.family.attends = null;
    delete own.family.parted_twins;
    await reload(page);
    await nextStep(page, "Куда");
  }, { remembers: BOTH });
});

test("a triplet may wait for the kindergarten of either other child", async () => {
  const { answers, own, twin } = makeTwins([1]);
  const third = { ...twin, application: TWIN + 1, family: { ...twin.family, attends: 4 } };
  answers[`applications/${TWIN + 1}`] = third;
  Object.assign(own.family, { twins: [TWIN, TWIN + 1], parted_twins: [TWIN, TWIN + 1] });
  await visit(PAGE, answers, async (page) => {
    assert.match(await readTwinStep(page), /№ 3 «Сад».*только его сад/);
    twin.family.wishes = [5];
    assert.match(await readTwinStep(page), /№ 4 «Сад».*только его сад/);
    twin.family.wishes = [];
    own.family.wishes = [4];
    assert.match(await readTwinStep(page), /№ 4 «Сад».*будет ждать места в нём/);
    await page.getByRole("link", { name: "Двойняшки не вместе" }).waitFor();
  }, { remembers: { "kezek.children": [NUMBER, TWIN, TWIN + 1].map((application) => ({ application, code: CODE })) } });
});

test("a phone with one twin's code gets the advice without the kindergarten's name", () =>
  visit(PAGE, makeTwins([1, 3]).answers, async (page) => {
    assert.match(await readTwinStep(page), /место Чтобы дети были вместе.*Ввести код второго ребёнка/);
  }, { remembers: FAMILY }));

test("closed kindergartens are marked, and a family that was passed over reads where the places were", async () => {
  const { answers, kindergartens, own } = makeTown([1, 2]);
  for (const number of [1, 2, 4]) kindergartens[number - 1].open = false;
  own.family.passed_over = { date: "2026-11-24", kindergartens: [3, 4, 5, 6, 7, 8, 9] };
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, "Все сады или группы из вашего списка закрыты");
    await openView(page, "wishes");
    const text = await textOf(page, "main");
    assert.match(text, /очередь подошла 24 ноября.*№ 3 «Сад», № 4 «Сад» \(сейчас закрыт\).*ещё в 2 садах/);
    assert.equal(await page.locator("#wishes ol").getByText("Этот сад закрыт.").count(), 2);
    await press(page, "Добавить детский сад");
    await page.fill("#new-search", "4");
    await page.locator("#wishes p.choice", { hasText: "закрыт" }).waitFor();
    assert.deepEqual(await findBarriers(page), []);

    kindergartens[1].open = true;
    await openView(page);
    await reload(page);
    await nextStep(page, "Добавьте в список другие сады");
    own.family.passed_over = null;
    await reload(page);
    await nextStep(page, "В вашем списке есть закрытый сад");

    Object.assign(own, { state: "referred", sentence: "referred", kind: "correctional" });
    Object.assign(own.family, { kindergarten: 1, referral: 5, last_day: "2026-12-02" });
    await reload(page);
    await assertOnFirstScreen(page.locator(".next h2", { hasText: "Этот сад закрыт. Обратитесь в отдел образования" }));
    await openView(page, "place");
    await page.getByText("заключение специалистов").first().waitFor();
  }, { remembers: FAMILY });
});

test("the page does not say that nothing is to be done while a fact is missing or against it", async () => {
  const { answers, notified, settings } = makeTown([1]);
  const check = async (page, heading, selector = "#telling") => {
    await reload(page);
    await page.locator(selector).first().waitFor({ state: "attached" });
    await settle(page);
    assert.equal(await page.innerText(".next h2"), heading);
  };
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, NOTHING);
    notified.addresses = [{ ...MAIL, outcome: "failed" }];
    await check(page, "Уведомления до вас пока не доходят");
    notified.addresses = [];
    await check(page, "Куда вам сообщить о месте?");
    notified.addresses = [MAIL];
    const { "territories/1/kindergartens": kindergartens } = answers;
    answers["territories/1/kindergartens"] = refusal(503, "busy");
    await check(page, "Ждите своей очереди");

    answers["territories/1/kindergartens"] = kindergartens;
    answers[`applications/${NUMBER}/addresses`] = refusal(503, "busy");
    await check(page, "Ждите своей очереди");
    assert.match(await textOf(page, ".next"), /Заглядывайте на эту страницу/);
    answers.config.notifications = false;
    await check(page, "Ждите своей очереди", ".next h2");
    assert.match(await textOf(page, ".next"), /Заглядывайте на эту страницу/);
    Object.assign(settings, { by_wishes: false, halted: true });
    await check(page, "Ждите своей очереди", ".next h2");
    assert.doesNotMatch(await textOf(page, ".next"), /18:00/);
  }, { remembers: FAMILY });
});

test("a browser without the code asks for it in each state that needs the family, and names the state once", async () => {
  const { answers, own } = makeTown();
  await visit(PAGE, answers, async (page) => {
    for (const state of ["waiting", "called", "referred", "resting", "paused"]) {
      Object.assign(own, state === "waiting" ? {} : called, { state, sentence: state });
      await reload(page);
      await nextStep(page, "Введите секретный код");
      assert.equal(await page.getAttribute(".next .filled", "href"), `/ru/receipt/${NUMBER}`);
      if (state === "waiting") continue;
      assert.equal((await textOf(page, "main")).split(await textOf(page, "h1")).length, 2, state);
    }
  });
});

test("the number of children ahead is a sentence with the right plural form", async () => {
  const { answers, own } = makeTown();
  const sentences = { 1: "Вы первые в очереди.", 3: "2 ребёнка.", 12: "11 детей.", 22: "21 ребёнок." };
  await visit(PAGE, answers, async (page) => {
    for (const [position, sentence] of Object.entries(sentences)) {
      own.position = Number(position);
      await reload(page);
      await page.locator(".band").getByText(sentence).waitFor();
    }
  });
});

test("one button sends the list for both twins, and a refused second write is shown and can be repeated", async () => {
  const { answers, own, twin } = makeTown();
  own.family.twins = [TWIN];
  const path = `applications/${TWIN}/wish`;
  const accept = answers[path];
  await visit(`${PAGE}#wishes`, answers, async (page) => {
    await addAndSend(page, "№ 2 «Сад»");
    await page.getByText(/из двойняшек.*два места с одним языком/).waitFor();
    await page.getByText("У обоих детей одинаковый список.").waitFor();
    assert.deepEqual([own.family.wishes, twin.family.wishes], [[2], [2]]);

    answers[path] = refusal(429, "too_many");
    await addAndSend(page, "№ 3 «Сад»");
    await page.getByText("Список второго ребёнка не сохранился.").waitFor();
    assert.deepEqual(await findBarriers(page), []);
    await openView(page);
    await nextStep(page, "Отправьте список и для второго ребёнка");
    await openView(page, "wishes");
    answers[path] = accept;
    await press(page, "Отправить список и для второго ребёнка");
    await page.getByText("У обоих детей одинаковый список.").waitFor();
    await openView(page);
    await nextStep(page, NOTHING);
    assert.deepEqual(twin.family.wishes, [2, 3]);
  }, { remembers: BOTH });
});

test("a twin whose box is cleared keeps its list", async () => {
  const { answers, own, twin } = makeTown();
  own.family.twins = [TWIN];
  await visit(`${PAGE}#wishes`, answers, async (page) => {
    await press(page, "№ 2 «Сад»");
    await press(page, REVIEW);
    await settle(page);
    await page.locator(".twin input").uncheck();
    await press(page, "Отправить список");
    await page.getByText(SENT).waitFor();
    await settle(page);
    assert.deepEqual([own.family.wishes, twin.family.wishes], [[2], []]);
  }, { remembers: BOTH });
});

test("a phone without the twin's code asks for it, and returns to the list", async () => {
  const { answers, own, twin } = makeTown([2]);
  own.family.twins = [TWIN];
  answers["applications/find"] = { application: TWIN };
  await visit(PAGE, answers, async (page) => {
    await nextStep(page, "Отправьте список и для второго ребёнка");
    await openView(page, "wishes");
    await follow(page.getByRole("link", { name: "Ввести код второго ребёнка" }));
    await page.fill("#code", CODE);
    await page.keyboard.press("Enter");
    await press(page, "Отправить список и для второго ребёнка");
    await page.getByText("У обоих детей одинаковый список.").waitFor();
    await openView(page);
    await nextStep(page, NOTHING);
    assert.deepEqual(twin.family.wishes, [2]);
  }, { remembers: FAMILY });
});

test("a sibling in the same queue gets the list only when its box is ticked", async () => {
  const { answers, twin } = makeTown();
  await visit(`${PAGE}#wishes`, answers, async (page) => {
    await press(page, "№ 2 «Сад»");
    await press(page, REVIEW);
    await settle(page);
    await page.locator(".twin input").check();
    await page.getByRole("button", { name: "Отправить список", exact: true }).click();
    await page.getByText("У обоих детей одинаковый список.").waitFor();
    await reload(page);
    await addAndSend(page, "№ 3 «Сад»");
    await settle(page);
    assert.deepEqual(twin.family.wishes, [2]);

    // The sibling may have left the queue, so it is not named before it has been read.
    answers[`applications/${TWIN}`] = () => new Promise(() => {});
    await page.reload();
    await page.getByText(SENT).waitFor();
    assert.equal(await page.locator(".twin").count(), 0);
  }, { remembers: BOTH });
});

const LONG_NAME = "№ 2 «Күншуақ» бөбекжай-балабақшасы";
const TRANSFER = { destination: 2, last_day: "2026-11-27", confirmed: false, extended: false };
const LAPSE = { kindergarten: 1, date: "2026-11-23", last_day: "2026-12-07", outcome: "referred" };
const PASSED_OVER = { date: "2026-11-24", kindergartens: [3, 4, 5, 6, 7, 8, 9] };
const REFERRAL = { kindergarten: 2, referral: 5, last_day: "2026-12-01" };
const DECIDED = ["department", "own_referral_cancelled", "own_corrected"];
const ANEW = ["department", "own_declined", "own_placed"];
const OPEN_STEP = openPlaces(12, true, "2026-11-27T07:00:00+05:00");
const OPEN_OPTION = openPlaces(12, false, "2026-11-27T07:00:00+05:00");
const OPENING = openPlaces(0, false, "2026-11-27T07:00:00+05:00");
const FALLEN = { settings: { by_wishes: false }, own: { change: { days: 30, before: 30, after: 42, by: 12 } } };

/** Each has a name, a state, the family's details (null without a code), and what else differs from makeTown(). */
const STATES = [
  ["nothing-to-do", "waiting", {}, { settings: { halted: true } }],
  ["no-list", "waiting", { wishes: [] }, { addresses: [] }],
  ["no-address-after-lapse", "waiting", { lapse: LAPSE }, { addresses: [], history: ["rules", "own_lapsed"] }],
  ["passed-over-after-decision", "waiting", { passed_over: PASSED_OVER }, { history: DECIDED }],
  ["changed-wishes", "waiting", { changed_wishes: [1] }, { history: DECIDED }],
  ["mover-changed-wishes", "enrolled", { attends: 6, changed_wishes: [1] }, { addresses: [], history: ["rules", "own_transfer_cancelled"] }],
  ["called-special", "called", { unused: 2 }, { own: { kind: "correctional" }, history: DECIDED }],
  ["referred-special", "referred", REFERRAL, { own: { kind: "correctional" }, addresses: [], history: DECIDED }],
  ["twins-called", "called", { unused: 2, parted_twins: [TWIN] }, { history: DECIDED }],
  ["twins-mover", "enrolled", { attends: 2, parted_twins: [TWIN] }, { addresses: [], history: ["rules", "own_transfer_cancelled"] }],
  ["twin-placed", "waiting", { ...PARTED, ...OPEN_OPTION }, { own: { owed: true }, addresses: [], history: DECIDED }],
  ["twin-placed-special", "waiting", PARTED, { own: { owed: true, kind: "correctional" }, addresses: [], history: DECIDED }],
  ["twin-placed-no-list", "waiting", { ...PARTED, wishes: [] }, { own: FALLEN.own, history: DECIDED }],
  ["no-special-group", "waiting", { wishes: [3] }, { own: { kind: "correctional" }, history: DECIDED }],
  ["by-turn-after-decision", "waiting", {}, { settings: { by_wishes: false }, history: DECIDED }],
  ["first-tomorrow", "waiting", {}, { settings: { by_wishes: false }, addresses: [], own: { sentence: "first_tomorrow" } }],
  ["open-place", "waiting", { ...OPEN_STEP, lapse: LAPSE }, { ...FALLEN, addresses: [], history: DECIDED }],
  ["open-place-unreached", "waiting", OPEN_STEP, { ...FALLEN, addresses: [{ ...MAIL, outcome: "failed" }] }],
  ["open-place-changed-wishes", "waiting", { ...OPEN_STEP, changed_wishes: [1] }, { ...FALLEN, history: DECIDED }],
  ["option-first-tomorrow", "waiting", OPEN_OPTION, { ...FALLEN, addresses: [], own: { ...FALLEN.own, sentence: "first_tomorrow" } }],
  ["option-for-twins", "waiting", { ...OPEN_OPTION, twins: [TWIN] }, { ...FALLEN, addresses: [], history: DECIDED }],
  ["option-while-waiting", "waiting", OPEN_OPTION, { ...FALLEN, history: DECIDED }],
  ["next-opening", "waiting", OPENING, { ...FALLEN, history: DECIDED }],
  ["next-opening-no-address", "waiting", OPENING, { ...FALLEN, addresses: [], history: DECIDED }],
  ["late-morning", "waiting", OPENING, { ...FALLEN, addresses: [], own: { ...FALLEN.own, late: ["morning"] } }],
  ["option-by-wishes", "waiting", { ...OPEN_OPTION, passed_over: PASSED_OVER }, { history: DECIDED }],
  ["option-while-halted", "waiting", OPEN_OPTION, { settings: { halted: true }, history: DECIDED }],
  ["option-on-a-break", "resting", { ...OPEN_OPTION, lapse: LAPSE }, { history: ["rules", "own_lapsed"] }],
  ["no-code", "waiting", null, { settings: { by_wishes: false } }],
  ["called-after-decision", "called", { unused: 2 }, { history: DECIDED }],
  ["called-without-list", "called", { wishes: [] }],
  ["called-without-code", "called", null],
  ["referred-after-decision", "referred", REFERRAL, { addresses: [], history: DECIDED }],
  ["referred-anew", "referred", { ...REFERRAL, parted_twins: [TWIN] }, { addresses: [], history: ANEW }],
  ["referred-anew-special", "referred", REFERRAL, { own: { kind: "correctional" }, addresses: [], history: ANEW }],
  ["lapsed", "resting", { lapse: LAPSE }, { history: ["rules", "own_lapsed"] }],
  ["break-with-date", "resting", { until: "2027-09-01" }, { history: ["department", "own_postponed"] }],
  ["paused", "paused", { lapse: LAPSE }],
  ["enrolled", "enrolled", { attends: 2, wishes: [] }],
  ["transfer-lapsed", "enrolled", { attends: 2 }, { addresses: [], history: ["rules", "own_transfer_cancelled"] }],
  ["transfer", "enrolled", { attends: 1, transfer: TRANSFER }, { history: DECIDED }],
  ["transfer-special", "enrolled", { attends: 1, transfer: TRANSFER }, { own: { kind: "correctional" }, history: DECIDED }],
  ["transfer-confirmed", "enrolled", { attends: 1, transfer: { ...TRANSFER, confirmed: true } }],
  ["kindergarten-closed", "enrolled", { attends: 20 }, { addresses: [] }],
  ["left", "enrolled", { wishes: [] }, { history: ["department", "own_left"] }],
  ["removed", "withdrawn", {}, { own: { ended_by: "department" }, history: ["department", "own_withdrew"] }],
];

const shown = { territory: 1, kind: "ordinary", kindergartens: [1, 2, 3, 4, 5], lastDay: "2026-11-26" };
const CLAIM = { application: NUMBER, action: "claim", shown };
const TWIN_LIST = { application: TWIN, action: "wish", shown: { ...shown, lastDay: null } };
const stored = (change, confirmedAt) => {
  const path = `applications/${change.application}/${change.action}`;
  return { [`sending.${change.action}.${change.application}`]: { path, body: {}, code: CODE, key: "0".repeat(32), change, confirmedAt } };
};

/** What the phone stores for each card above the overview. */
const CARDS = {
  unsent: stored(CLAIM, Date.now()),
  held: stored(CLAIM, 0),
  changed: { "notice.wish": { type: "refused", change: TWIN_LIST } },
  cancelled: { "notice.wish": { type: "cancelled", change: TWIN_LIST } },
  arrived: { "notice.claim": { type: "arrived", change: CLAIM } },
  receipt: { "notice.receipt": { type: "receipt", application: TWIN, steps: 3 } },
};
CARDS.several = Object.assign(stored(TWIN_LIST, 0), ...Object.values(CARDS));

/** The tallest states, each with a card. */
const STATES_WITH_CARDS = [
  ["twins-called", "unsent"],
  ["no-special-group", "held"],
  ["transfer-special", "changed"],
  ["called-special", "changed"],
  ["referred-special", "cancelled"],
  ["referred-anew-special", "cancelled"],
  ["passed-over-after-decision", "cancelled"],
  ["twins-mover", "arrived"],
  ["no-code", "receipt"],
  ["by-turn-after-decision", "several"],
].map(([name, card]) => [`${name}-${card}`, ...STATES.find(([other]) => other === name).slice(1), CARDS[card]]);

function makeState(state, details, { addresses, settings, own, history } = {}) {
  const made = makeTown([1, 2, 3, 4, 5], addresses);
  const { answers, kindergartens } = made;
  Object.assign(made.settings, { transfers: true }, settings);
  Object.assign(made.own, state !== "waiting" && called, { state, sentence: state }, own);
  made.own.family = details ? { ...made.own.family, attends: null, transfer: null, until: null, ...details } : undefined;
  for (const place of kindergartens) Object.assign(place, { name: LONG_NAME, address: "Бөгенбай батыр көшесі, 120", phone: "8 (7000) 0-00-10", open: place.kindergarten < 20 });
  // Kindergartens 1 and 2 are the sections of one, and each lists two special groups.
  const [kazakh, , , russian] = withSections("ru");
  for (const [i, { section, taught_in }] of [kazakh, russian].entries()) {
    Object.assign(kindergartens[i], { taught_in, groups: kazakh.groups, section: { ...section, name: LONG_NAME, title: `${LONG_NAME} (казахский язык)` } });
  }
  Object.assign(made.twin, ENROLLED, { kind: made.own.kind }).family.attends = 2;
  answers[`applications/${NUMBER}/claim`] = refusal(503, "busy");
  answers[`requests/${"0".repeat(32)}`] = refusal(404, "not_found");
  const time = "2026-11-24T07:00:00+05:00";
  answers[`applications/${NUMBER}/decisions`] = { decisions: [{ index: 1, type: "withdraw", time, reason: "Ұзақ себеп. ".repeat(40), quiet: false, kept_until: "2027-12-28" }] };
  if (history) {
    const [author, ...causes] = history;
    const moves = causes.map((cause) => ({ cause, author, count: 0, by: 0, before: 0, after: 0, first_index: 1, last_index: 1, time, rule: "R16", between: false }));
    const { changes } = answers.first;
    answers[`applications/${NUMBER}/changes`] = { ...changes, days: [{ date: "2026-11-24", before: 0, after: 0, moves }, ...changes.days.slice(1)] };
  }
  return answers;
}

test("in each state, the position page fits two screens, and has at most eight controls and one primary button (matrix)", async () => {
  const answers = town();
  const excesses = [];
  await visit(BLANK, answers, async (page) => {
    for (const [row, [name, state, details, more, cards]] of [...STATES, ...STATES_WITH_CARDS].entries()) {
      for (const language of languagesOf(row)) {
        Object.assign(answers, makeState(state, details, more));
        const numbers = details ? [NUMBER, ...(details.twins ?? [])] : [];
        await page.show(BLANK);
        await page.evaluate((kept) => {
          localStorage.clear();
          for (const [key, value] of Object.entries(kept)) localStorage.setItem(`kezek.${key}`, JSON.stringify(value));
        }, { children: numbers.map((application) => ({ application, code: CODE })), ...cards });
        await page.show(`/${language}/n/${NUMBER}`);
        await page.locator(cards ? ".refusal" : ".menu").first().waitFor();
        await page.locator(".next", { hasNotText: "…" }).waitFor({ state: "attached" });
        await settle(page);
        const { height } = await page.locator("main").boundingBox();
        const controls = await page.locator("main :is(a, button, input, select, summary):visible").count();
        const primary = await page.locator(".filled:visible").count();
        if (height > 1280 || controls > 8 || primary > 1) excesses.push(`${name} in ${language}: ${height} px, ${controls} controls, ${primary} primary`);
        if (name === "referred-anew") assert.equal(await page.locator(".next > [role=status]").count(), 1);
        if (name === "lapsed" && language === "en") assert.match(await textOf(page, ".band"), /\d Your referral has lapsed 24 November/);
        const { KEZEK_PICTURES } = process.env;
        if (KEZEK_PICTURES) await page.screenshot({ path: `${KEZEK_PICTURES}/state-${name}-${language}.png`, fullPage: true });
      }
    }
    assert.deepEqual([...excesses, ...page.faults], []);
  });
});

test("an overview that is folded below requests shows them all, the next step and the menu on demand", async () => {
  const cards = Object.entries(CARDS.several).map(([key, value]) => [`kezek.${key}`, value]);
  await visit(PAGE, makeState("called", {}), async (page) => {
    await press(page, "Показать другие сообщения");
    for (const selector of [".menu", ".next"]) await page.locator(selector).waitFor();
    assert.equal(await page.locator(".refusal:visible").count(), cards.length);
  }, { remembers: { ...FAMILY, ...Object.fromEntries(cards) } });
});

test("the days that are left omit the town's holidays, and include its working weekend", async () => {
  const answers = makeState("called", {}, { own: { last_day: "2026-11-30" } });
  answers["territories/1/calendar"].days_off = ["2026-11-25", "2026-11-26", "2026-11-29"];
  await visit(PAGE, answers, async (page) => {
    await page.locator(".days").waitFor();
    assert.deepEqual(await page.locator(".days b").allInnerTexts(), ["24", "27", "28", "30"]);
  }, { remembers: FAMILY });
});

test("a link without a language opens in the language that the phone last used, and keeps its fragment", async () => {
  await visit("/ru/help", town(), async (page) => {
    assert.match(await textOf(page, "#privileges"), /справку с места службы.*справку об инвалидности.*ПМПК/);
    await page.evaluate(async () => {
      const { active } = await navigator.serviceWorker.ready;
      while (active.state !== "activated") await new Promise((resolve) => active.addEventListener("statechange", resolve));
    });
    await page.show(`/n/${NUMBER}#why`);
    assert.ok(page.url().endsWith(`${PAGE}#why`), page.url());
  }, { serviceWorkers: "allow" });
});

test("the scripts that a family's page needs before it can be drawn weigh at most 34 KiB together", () => {
  for (const page of ["kk", "ru", "en"].flatMap((language) => [`${language}/n`, `${language}/receipt`])) {
    const scripts = readFileSync(`${PAGES}/${page}/index.html`, "utf8").match(/\/assets\/[^"]+\.js/g);
    const size = scripts.reduce((sum, path) => sum + statSync(`${PAGES}${path}.gz`).size, 0);
    assert.ok(size <= 34 * 1024, `${page}: ${size} bytes`);
  }
});
