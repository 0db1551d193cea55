// SPDX-License-Identifier: Apache-2.0
/* A department gives its kindergartens sections, reassigns children between them, and closes them. */
import assert from "node:assert/strict";
import { randomBytes } from "node:crypto";
import { test } from "node:test";

import { findBarriers } from "../client/portal/chromium.js";
import { press, wordsOf } from "./department.js";
import { appoint, fill, goTo, openPhone, settle, town } from "./story.js";

const { kindergartens, dividing, closing, fault, reassigning } = wordsOf("kindergartens");
const WRITES = /\/api\/v1\/(kindergartens|details|actors)$/;
const PARENT = 1;
const RUSSIAN = 4;

let first;
let second;
const children = {};

async function openList(page, language = "en") {
  await goTo(page, `/${language}/staff/kindergartens?territory=1`);
  await page.locator("#list").waitFor();
}

const rowOf = (page, name) => page.locator("#list li", { hasText: name });
const edit = (page, name) => rowOf(page, name).locator(".button").click();
const mark = (page, language) => page.locator(`label:has(#languages-${language})`).click();
const keep = (page, language) => page.locator(`#keeper label:has([value=${language}])`).click();
const effectsOf = async (page) => (await page.locator("#effects").waitFor(), (await page.locator("#effects b").allInnerTexts()).map(Number));
const namesOf = async (text) => (await town.write("kindergarten", "list", 1)).filter(({ name }) => name.includes(text)).map(({ name, open }) => name + (open ? "" : " closed"));

async function save(page) {
  await press(page, kindergartens.save);
  await page.getByText(/^(Saved|Added):/).waitFor();
  await settle(page);
}

async function addBilingual(name) {
  await openList(first);
  await press(first, kindergartens.add);
  await first.fill("#name", name);
  for (const language of ["kk", "ru"]) await mark(first, language);
  await save(first);
}

async function preview(page, name, keeper, words = dividing) {
  await rowOf(page, name).getByRole("button", { name: words.add }).click();
  await keep(page, keeper);
  return effectsOf(page);
}

async function apply({ attends, wishes, year = 2022, kind = "ordinary" }) {
  const { index } = await town.write("apply", "--territory", 1, "--birth-year", year, "--kind", kind, "--category", "general", "--child", randomBytes(16).toString("hex"));
  if (attends) await town.kezek("attend", index, attends, "--evidence", "5b".repeat(16));
  if (wishes) await town.kezek("wish", index, ...wishes);
  return index;
}

/** Checks the page as it is now. With KEZEK_PICTURES, saves it in that folder. */
async function look(page, name) {
  await settle(page);
  assert.deepEqual([await findBarriers(page), page.faults], [[], []], name);
  assert.equal(await page.evaluate(() => document.documentElement.scrollWidth), page.viewportSize().width, name);
  if (process.env.KEZEK_PICTURES) await page.screenshot({ path: `${process.env.KEZEK_PICTURES}/${name}.png`, fullPage: true });
}

test("a bilingual kindergarten is pointed out, and gets sections after a preview", async () => {
  [first, second] = [await openPhone(), await openPhone()];
  await appoint(first, 40, "--role", "administrator");
  await appoint(second, 41, "--role", "administrator");
  await town.kezek("actor", "set", 42, "--role", "kindergarten", "--territory", 1, "--kindergarten", PARENT, "--key-hash", "7c".repeat(32));
  await town.kezek("policy", "set", 1, "--by-wishes", "true", "--transfers", "true");
  await town.kezek("kindergarten", "set", PARENT, "--name", "Ақбота");
  await town.kezek("vacancy", PARENT, 2020, "ordinary", 3);
  children.waiting = await apply({ wishes: [PARENT] });
  children.special = await apply({ attends: PARENT, kind: "correctional" });
  for (const name of ["a", "b", "c", "late", "early", "staying"]) children[name] = await apply({ attends: PARENT });
  children.older = await apply({ attends: PARENT, year: 2021 });

  await openList(first);
  await edit(first, "Ақбота");
  for (const language of ["kk", "ru"]) await mark(first, language);
  await press(first, kindergartens.add_group);
  await first.fill("[id='groups.0']", "Тілашар");
  await first.selectOption("[id='groups.0-kind']", "correctional");
  await first.selectOption("[id='groups.0-profile']", "speech");
  await save(first);
  assert.deepEqual(await preview(first, "Ақбота", "kk"), [1, 3, 0, 7]);
  const before = await town.index();
  await press(first, dividing.do_add);
  await rowOf(first, "Sections: Kazakh, Russian").waitFor();

  const entries = (await town.entries(before + 1)).filter(({ kindergarten }) => kindergarten);
  assert.deepEqual(entries.map(({ type, kindergarten }) => `${type} ${kindergarten}`), ["kindergarten 4", "details 1", "details 4", "actor 4", "kindergarten 4"]);
  assert.deepEqual([entries[0].open, JSON.parse(entries[2].content)], [false, { section: { parent: PARENT, language: "ru" } }]);
  assert.deepEqual(JSON.parse(entries[1].content), {
    ...{ languages: ["kk", "ru"], groups: [{ name: "Тілашар", kind: "correctional", profile: "speech" }] },
    section: { parent: PARENT, language: "kk" },
  });
  assert.deepEqual([await namesOf("Ақбота"), await rowOf(first, "Ақбота").count()], [["Ақбота", "Ақбота (орысша)"], 1]);
});

test("another browser finishes an addition that was interrupted after any of its entries", async () => {
  for (const written of [1, 2, 3]) {
    const name = `Үзік ${written}`;
    await addBilingual(name);
    await preview(first, name, "ru");
    let count = 0;
    await first.route(WRITES, (route) => (++count <= written ? route.continue() : route.abort()));
    await press(first, dividing.do_add);
    await first.locator("[data-write=unknown]").waitFor();
    await first.goto(`${town.url}/icon.svg`);
    await first.unroute(WRITES);

    await openList(second, "ru");
    const words = wordsOf("kindergartens", "ru").dividing;
    assert.equal(await rowOf(second, name).count(), 1);
    if (written === 1) await look(second, "unfinished-ru");
    await second.getByRole("button", { name: words.finish }).click();
    await second.locator("section .filled").click();
    await second.getByText(fill(words.added, { name, languages: "русский, казахский" })).waitFor();
    assert.deepEqual(await namesOf(name), [name, `${name} (қазақша)`]);
  }
});

test("two administrators at once add one section, even if they keep different languages", async () => {
  for (const keepers of [["kk", "kk"], ["kk", "ru"]]) {
    const name = `Қатар ${keepers.join(" ")}`;
    await addBilingual(name);
    await openList(second);
    const pages = [first, second];
    for (const [i, page] of pages.entries()) await preview(page, name, keepers[i]);
    await Promise.all(pages.map((page) => press(page, dividing.do_add)));
    for (const page of pages) await page.getByText(/now has these sections/).or(page.getByText(dividing.other_choice)).waitFor();
    assert.match((await namesOf(name)).join(), new RegExp(`^${name},${name} \\((орысша|қазақша)\\)$`));
  }
});

test("a language that no list has becomes a third section, and a new name reaches all sections", async () => {
  await openList(first);
  await edit(first, "Ақбота");
  await press(first, kindergartens.more_languages);
  await press(first, kindergartens.add_language);
  await first.fill("[id='language_names.0']", "армянша");
  await first.locator("[id='language_names.0-code']").pressSequentially("HY");
  await press(first, kindergartens.add_group);
  await first.fill("[id='groups.1']", "Ромашка");
  await press(first, kindergartens.save);
  await first.locator(".summary", { hasText: fault.group_section }).waitFor();
  await first.selectOption("[id='groups.1-language']", "ru");
  await save(first);
  await rowOf(first, "Ақбота").getByRole("button", { name: dividing.add }).click();
  await press(first, dividing.do_add);
  await rowOf(first, "Sections: Kazakh, Russian, армянша").waitFor();

  await edit(first, "Ақбота");
  await first.fill("#name", "Ботақан");
  await first.route(WRITES, async (route) => (await route.fetch(), route.abort()), { times: 1 });
  await save(first);
  assert.deepEqual(await namesOf("Ботақан"), ["Ботақан", "Ботақан (орысша)", "Ботақан (армянша)"]);
});

async function chooseChildren(page, language, ...singly) {
  await goTo(page, `/${language}/staff/reassign?territory=1#${PARENT}`);
  await page.locator(`#to label:has([value="${RUSSIAN}"])`).click();
  await page.check("#year-2022");
  for (const number of singly) await page.check(`#child-${number}`);
}

test("a clerk reassigns a birth year, and a child who has only left is shown and finished", async () => {
  const { a, b, c, late, early, staying, special } = children;
  await town.kezek("wish", early, RUSSIAN, 3);
  await town.kezek("wish", late, 2);
  await town.kezek("wish", staying, 2);
  const clerk = await openPhone();
  await appoint(clerk, 90, "--role", "clerk");
  await chooseChildren(clerk, "en", late, early);
  assert.equal(await clerk.isDisabled(`#child-${special}`), true);
  await clerk.fill("#find", `${children.older}`);
  await press(clerk, "Find");
  await clerk.locator(`#child-${a}`).waitFor({ state: "detached" });
  assert.equal(await clerk.isChecked(`#child-${children.older}`), false);
  await press(clerk, "Continue");
  const then = await clerk.innerText("#then");
  const expected = { will_restore: `${late}, ${early}`, movers_stay: staying, special_stay: special };
  for (const [key, numbers] of Object.entries(expected)) assert.ok(then.includes(fill(reassigning[key], { numbers })), key);

  // The gateway fails after the second child's `leave`, and the third child's family asks for a transfer meanwhile.
  const before = await town.index();
  await clerk.route(`**/applications/${b}/reassign`, async (route) => {
    const { record, key, signature } = route.request().postDataJSON();
    await route.fetch({ url: route.request().url().replace("reassign", "leave"), postData: { record, key, signature } });
    await route.abort();
  });
  await clerk.fill("#paper", "Order 17");
  await press(clerk, reassigning.write);
  await clerk.locator("[data-write=unknown]").waitFor();
  await goTo(clerk, "/en/staff/reassign?territory=1");
  await clerk.unrouteAll({ behavior: "ignoreErrors" });
  await town.kezek("wish", c, 2);
  await clerk.getByText(fill(reassigning.between, { numbers: b })).waitFor();
  await look(clerk, "interrupted-en");
  await press(clerk, reassigning.finish);
  await clerk.getByText(fill(reassigning.unmoved, { numbers: c })).waitFor();
  await look(clerk, "result-en");

  const entries = (await town.entries(before + 1)).filter(({ actor }) => actor === 90);
  const steps = (number, ...more) => ["leave", "attend", ...more].map((type) => `${type} ${number}`);
  assert.deepEqual(entries.map(({ type, application }) => `${type} ${application}`), [...steps(a), ...steps(b), ...steps(early, "wish"), ...steps(late, "wish")]);
  assert.deepEqual([entries[6].first, entries[6].second ?? 0], [3, 0]);
  assert.match(await clerk.innerText(".slip"), new RegExp(`Order 17.*${entries[1].evidence}`, "s"));
  await press(clerk, reassigning.close);
  await clerk.locator("#discarding button").first().click();
  await clerk.reload();
  await clerk.locator("#from").waitFor();
  await clerk.context().close();
});

test("every part is accessible in each language", async () => {
  await addBilingual("Жаңа");
  await apply({ attends: PARENT });
  for (const [language, width] of [["kk", 360], ["ru", 320], ["en", 1366]]) {
    const words = wordsOf("kindergartens", language);
    await first.setViewportSize({ width, height: 640 });
    await openList(first, language);
    await look(first, `list-${language}`);
    await preview(first, "Жаңа", "kk", words.dividing);
    await look(first, `dividing-${language}`);
    await press(first, words.kindergartens.back);
    await edit(first, "Ботақан");
    await look(first, `edit-${language}`);
    await first.locator(".way", { hasText: words.kindergartens.close_section.split("{")[0] }).first().click();
    await first.getByText(words.closing.special_too).waitFor();
    await look(first, `closing-${language}`);
    await chooseChildren(first, language, children.staying);
    await look(first, `choosing-${language}`);
    await first.locator("main .filled").click();
    await look(first, `reassigning-${language}`);
  }
});

test("one section closes alone, and the kindergarten closes and reopens with all of them", async () => {
  await town.kezek("wish", children.waiting, PARENT, RUSSIAN);
  await openList(first);
  await edit(first, "Ботақан");
  await press(first, fill(kindergartens.close_section, { language: "армянша" }));
  await press(first, closing.do_close);
  await rowOf(first, "Russian, армянша (closed)").waitFor();
  assert.equal(await first.locator("#list .notice").count(), 0);

  await edit(first, "Ботақан");
  await press(first, kindergartens.close);
  assert.deepEqual(await effectsOf(first), [3, 0, 0, 9, 0, 1, 1, 0]);
  await press(first, closing.do_close);
  await rowOf(first, "Ботақан · closed").waitFor();
  assert.deepEqual(await namesOf("Ботақан"), ["Ботақан closed", "Ботақан (орысша) closed", "Ботақан (армянша) closed"]);

  await edit(first, "Ботақан");
  await press(first, kindergartens.reopen);
  await press(first, closing.do_reopen);
  await first.getByText(fill(closing.reopened, { name: "Ботақан" })).waitFor();
  assert.deepEqual(await namesOf("Ботақан"), ["Ботақан", "Ботақан (орысша)", "Ботақан (армянша)"]);
});
