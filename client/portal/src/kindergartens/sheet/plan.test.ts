// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { fact as factWords, preview } from "words/kindergartens";

import { fromText } from "../../bytes";
import { readFile } from "../../register/file";
import { plainSheet, type Sheet } from "../../register/grid";
import { sheetOf } from "../../register/sheet";
import { t } from "../../words/say";
import { groupsOf, kindergartenFaults } from "../content";
import { previewGroups } from "../groups";
import type { Content, StoredKindergarten, StoredKindergartens } from "../stored";
import { tableOf } from "./export";
import { readSpecial } from "./groupWords";
import { guessRoles } from "./headings";
import { UNDIVIDED, UNLISTED } from "./languages";
import { readLanguages } from "./languageWords";
import { compare, hasNoTable, isSettled, type Item, makePlan, type Plan } from "./plan";
import type { Decisions, Question } from "./rows";
import { findTables } from "./tables";

const sheet = (text: string, name = ""): Sheet => plainSheet(name, text.split("\n").map((line) => line.split("|").map((cell) => cell.trim())));
const stored = (kindergarten: number, name: string, content: Content = {}, open = true): StoredKindergarten =>
  ({ territory: 1, kindergarten, name, open, source: "ledger", entry: kindergarten, content, problem: null });
const listOf = (...kindergartens: StoredKindergarten[]): StoredKindergartens => ({ index: 1, territory: 1, next_number: kindergartens.length + 1, has_details: true, kindergartens });

/** Plans, with ANSWER deciding each question, and checks that every row with text is accounted for exactly once. */
function planOf(sheets: Sheet[], list = listOf(), answer?: (question: Question) => string | undefined, { names = {}, ...more }: Partial<Decisions & { names: Record<string, string> }> = {}): Plan {
  const decisions: Decisions = { roles: {}, answers: {}, written: {}, ...more };
  for (;;) {
    const plan = makePlan(compare(findTables(sheets), decisions, list), names);
    const places = [...[...plan.added, ...plan.changed, ...plan.unchanged].flatMap((item) => item.places), ...plan.leftOut];
    const filled = sheets.flatMap(({ name, rows }) => rows.flatMap((cells, row) => (cells.some(Boolean) ? [`${name}:${row + 1}`] : [])));
    assert.deepEqual(places.map((place) => `${place.sheet}:${place.row}`).sort(), filled.sort());
    const open = plan.questions.find((question) => question.answer === undefined && answer?.(question) !== undefined);
    if (!open) return plan;
    decisions.answers[open.id] = answer!(open)!;
  }
}

/** Returns LIST after ITEMS were written. */
function applied(list: StoredKindergartens, items: Item[]): StoredKindergartens {
  const all = [...list.kindergartens];
  for (const { whole, name, content } of items) {
    const old = whole?.parent;
    assert.deepEqual(kindergartenFaults(content), []);
    if (old) all[all.indexOf(old)] = { ...old, name, content };
    else all.push(stored(all.length + 1, name, content));
  }
  return listOf(...all);
}

const contentsOf = (items: Item[]): unknown => Object.fromEntries(items.map(({ name, content }) => [name, content]));
const reasonsOf = ({ leftOut }: Plan): string => leftOut.map(({ row, reason }) => `${row} ${reason}`).join(", ");
const LEGAL = "ГККП «Ясли-сад №5 «Балапан» акимата города Астаны";
const CITY = `Список дошкольных организаций
  № п/п | Наименование организации | Адрес | Телефон | ФИО заведующей | Сотовый телефон заведующей | Язык обучения
  1 | 2 | 3 | 4 | 5 | 6 | 7
  Алматинский район
  1 | ${LEGAL} | ул. Абая, 1 | 25-03-12 | Ахметова А. | 87010000000 | каз/рус
  2 | Арман | ул. Абая, 2 | 2012-03-25 | | | уйгурский
  3 | «Арман» | ул. Абая 2
  | Итого | 2
  Частные сады
  4 | Арман | ул. Сейфуллина, 9
  5 | | ул. Пустая, 1 | 11-22-33
  6 | Күншуақ | ул. Мира, 3 | | закрыт с 2024 года`;

test("a department's list is read, and every doubt is a question", () => {
  const open = planOf([sheet(CITY)]);
  assert.deepEqual([isSettled(open), open.questions.map(({ kind }) => kind)], [false, ["section", "section", "namesake", "closed"]]);

  const plan = planOf([sheet(CITY)], listOf(), ({ kind }) => ({ section: "no_district", namesake: "take" })[kind as string] ?? "skip");
  assert.deepEqual(contentsOf(plan.added), {
    "№ 5 «Балапан»": { legal_name: LEGAL, address: "ул. Абая, 1", phone: "25-03-12", district: "Алматинский район", languages: ["kk", "ru"] },
    "Арман (ул. Абая, 2)": { address: "ул. Абая, 2", district: "Алматинский район", languages: ["ug"] },
    "Арман (ул. Сейфуллина, 9)": { address: "ул. Сейфуллина, 9" },
  });
  assert.equal(reasonsOf(plan), "1 title, 2 heading, 3 heading, 4 section, 7 duplicate, 8 total, 9 section, 11 no_name, 12 declined");
  assert.deepEqual(plan.remarks.map(({ row, kind }) => `${row} ${kind}`), ["6 spoiled"]);
});

test("hidden and struck-out rows, and the names of sheets, are asked about", () => {
  const first = sheet("Атауы | Мекенжайы\nАрман | 1\nБота | 2\nГүл | 3", "Есіл ауданы");
  first.hiddenRows.add(2);
  first.looks.set(3, [{ isStruck: true, isBold: false, isItalic: false, fill: "", colour: "" }]);
  const sheets = [first, sheet("Атауы | Мекенжайы\nЕскі | 4", "Жабылған"), { ...sheet("Атауы | Мекенжайы\nЖасырын | 5", "Лист3"), isHidden: true }, sheet("Дайындаған: бөлім", "Лист4")];
  const plan = planOf(sheets);
  assert.deepEqual(plan.questions.map(({ kind }) => kind), ["sheet", "hidden", "struck", "sheet", "hidden_sheet"]);
  assert.deepEqual(contentsOf(plan.added), { Арман: { address: "1", district: "Есіл ауданы" } });
  assert.equal(planOf(sheets, listOf(), ({ kind }) => (kind === "sheet" ? "heading" : "take")).added.length, 5);
});

test("names that have lost their Kazakh letters are not taken without a question", () => {
  const plan = planOf([sheet("Атауы\n?лынша?\nАрман")]);
  assert.deepEqual([plan.questions.map(({ kind }) => kind), reasonsOf(plan)], [["letters"], "1 heading, 2 unanswered"]);
});

test("a register of children gives no kindergarten, unless the user corrects the roles", () => {
  const sheets = [sheet("ФИО | ИИН | Детский сад | Адрес\nАхметова | 229999500015 | Арман | ул. Абая, 1")];
  assert.equal(reasonsOf(planOf(sheets)), "1 heading, 2 children");
  const roles: Decisions["roles"] = { [findTables(sheets)[0].key]: ["none", "none", "name", "none"] };
  assert.deepEqual(contentsOf(planOf(sheets, listOf(), undefined, { roles }).added), { Арман: {} });
});

test("the actual address is preferred to the registered one", () => {
  assert.deepEqual(guessRoles(["Название", "Юридический адрес", "Фактический адрес", "Плата за ребёнка"]), ["name", "none", "address", "none"]);
});

test("groups come from columns of years, from a list, or from one row each", () => {
  const marks = sheet("Наименование | Группы по году рождения | | Коррекционные группы\n| 2021 | 2022\nАрман | 2 | 0 | логопедическая");
  assert.deepEqual(planOf([marks]).added[0].content.groups, [{ name: "2021", birth_year: 2021 }, { name: "логопедическая", kind: "correctional", profile: "speech" }]);
  const list = sheet("Name | Groups\nArman | Sun (2022, Kazakh, 25), Moon (special)");
  assert.deepEqual(planOf([list]).added[0].content.groups, [{ name: "Sun", birth_year: 2022, language: "kk", capacity: 25 }, { name: "Moon", kind: "correctional" }]);
  const rows = sheet("Детский сад | Адрес | Группа | Год рождения | Мест в группе\nАрман | Абая 1 | Күн | 2021 | 20\n | | Ай | 2022 | 25");
  assert.deepEqual(planOf([rows]).added[0].content.groups, [{ name: "Күн", birth_year: 2021, capacity: 20 }, { name: "Ай", birth_year: 2022, capacity: 25 }]);
});

test("a denial adds no group in any column, and an unknown mark is asked about", () => {
  const read = (heading: string, cell: string, answer?: string): [number, number] => {
    const { added, questions } = planOf([sheet(`Наименование | ${heading}\nАрман | ${cell}`)], listOf(), () => answer);
    return [groupsOf(added[0].content).length, questions.length];
  };
  const denials = ["нет", "Нет.", "не имеется", "не предусмотрены", "отсутствуют", "жоқ", "қарастырылмаған", "N", "0"];
  for (const heading of ["Логопедические группы", "2022 г.р.", "Группы"]) {
    for (const cell of denials) assert.deepEqual(read(heading, cell), [0, 0], `${heading}: ${cell}`);
  }
  for (const heading of ["Логопедические группы", "2022 г.р."]) {
    for (const cell of ["есть", "имеются", "иә", "Y", "2 группы", "Да (2)", "√"]) assert.deepEqual(read(heading, cell), [1, 0], cell);
    for (const cell of ["планируется", "логопедических групп нет", "n/a"]) {
      const results = [undefined, "no", "yes"].map((answer) => read(heading, cell, answer));
      assert.deepEqual(results, [[0, 1], [0, 1], [1, 1]], `${heading}: ${cell}`);
    }
  }
  assert.deepEqual([read("2022 г.р.", "Солнышко"), read("Логопедические группы", "Солнышко")], [[1, 1], [0, 1]]);
});

test("the preview denies a group only for a year between two listed ones", () => {
  const [{ content }] = planOf([sheet("Наименование | Кол-во групп | в т.ч. логопедические группы\nАрман | 6 | 1")]).added;
  assert.deepEqual(content.groups, [{ name: "логопедические группы", kind: "correctional", profile: "speech" }]);
  assert.deepEqual([previewGroups(content), previewGroups({})], [preview.unknown, ""]);

  const groups = [{ birth_year: 2024 }, { birth_year: 2021 }, { birth_year: 2022, kind: "correctional" }];
  const present = t(preview.present, { years: `2021, 2024, 2022 (${factWords.special})` });
  assert.equal(previewGroups({ groups }), `${present} ${t(preview.absent, { years: "2022, 2023" })}`);
  assert.equal(previewGroups({ groups: [...groups, {}] }), present);
});

test("a special group of a year does not replace the ordinary group that a column marks", () => {
  const special = { name: "Ай", birth_year: 2022, kind: "correctional" };
  const { changed } = planOf([sheet("Наименование | 2022\nАрман | 1")], listOf(stored(1, "Арман", { groups: [special] })));
  assert.deepEqual(contentsOf(changed), { Арман: { groups: [special, { name: "2022", birth_year: 2022 }] } });
});

test("two spellings of a district are noticed, in the file and in the ledger", () => {
  const sheets = [sheet("Название | Район\nА | Алматинский р-н\nБ | Есильский\nВ | Есіл ауданы\nГ | Сарыарка")];
  const plan = planOf(sheets, listOf(stored(1, "Д", { district: "Алматы" })), ({ options }) => options[1]);
  assert.deepEqual(plan.added.map(({ content }) => content.district), ["Алматы", "Есіл ауданы", "Есіл ауданы", "Сарыарка"]);
});

const RICH = listOf(
  stored(1, "007", { phone: "+7 7172 00-00-01", address: { kk: "Абай көшесі, 1", ru: "улица Абая, 1", de: "x" }, later: 1, languages: ["ru", "kk"] }),
  stored(2, "=Арман", { groups: [{ name: { kk: "Күн", ru: "Солнце" }, birth_year: 2022, later: 1 }, { name: "А; (б)", kind: "correctional" }] }),
  stored(3, "ГККП  Бота", { legal_name: "Бота МКҚК" }, false),
  stored(4, "Егіз"),
  stored(5, "Егіз"),
  stored(6, "Алматы ауданы"),
  stored(7, "Барлығы бірге", { address: "Жабық көше, 1", phone: "25.03.2012" }),
  stored(8, "Детский сад", { district: "Район Есиль" }),
);
const exported = (list: StoredKindergartens, edit = (text: string): string => text): Sheet[] => readFile(fromText(edit(sheetOf(tableOf(list.kindergartens))))) as Sheet[];

test("the exported list comes back unchanged, and its headings are understood in every language", () => {
  const plan = planOf(exported(RICH), RICH);
  assert.deepEqual([plan.unchanged.length, isSettled(plan), plan.remarks, reasonsOf(plan)], [RICH.kindergartens.length, true, [], "1 heading"]);
  for (const language of ["kk", "ru", "en"]) {
    const [{ fact }, { speech }] = ["kindergartens/", ""].map((folder) => JSON.parse(readFileSync(`../common/i18n/${folder}${language}.json`, "utf8")) as Record<string, Record<string, string>>);
    const roles = ["name", "legal_name", "legal_name:ru", "address", "address:kk", "phone", "phone:en", "district", "district:kk", "languages", "groups", "state", "number"];
    assert.deepEqual(guessRoles(roles.map((role) => role.split(":")).map(([key, one]) => (one ? `${fact[key]} (${speech[one]})` : fact[key]))), roles);
  }
});

test("an edited export changes only what was edited, and a changed name is a question", () => {
  const sheets = exported(RICH, (text) => text.replace("улица Абая, 1", "улица Абая, 2").replace("Күн (2022); А; (б) (арнайы)", "Күн (2022, 30)").replace("ГККП  Бота", "Ботақан").replace("Барлығы бірге", "Жаңа"));
  assert.deepEqual(planOf(sheets, RICH).questions.map(({ kind }) => kind), ["same", "divide"]);
  assert.deepEqual(contentsOf(planOf(sheets, RICH, () => "same").changed), {
    "007": { ...RICH.kindergartens[0].content, address: { kk: "Абай көшесі, 1", ru: "улица Абая, 2", de: "x" } },
    "=Арман": { groups: [{ name: { kk: "Күн", ru: "Солнце" }, birth_year: 2022, later: 1, capacity: 30 }] },
    Ботақан: RICH.kindergartens[2].content,
    Жаңа: RICH.kindergartens[6].content,
  });
});

test("a similar name is a question, and a corrected name may not be another kindergarten's", () => {
  const [sheets, list] = [[sheet(`Наименование\n${LEGAL}`)], listOf(stored(1, "Балапан"))];
  assert.deepEqual(contentsOf(planOf(sheets, list, () => "same").changed), { Балапан: { legal_name: LEGAL } });
  const [{ id }] = planOf(sheets, list, () => "other").added;
  assert.deepEqual(["балапан", "ә".repeat(61), " "].map((name) => planOf(sheets, list, () => "other", { names: { [id]: name } }).added[0].fault), ["taken", "long", "empty"]);
});

test("after an interruption anywhere, a random file completes the same list and then changes nothing", () => {
  let seed = 1;
  const below = (count: number): number => (seed = (seed * 48271) % 2147483647) % count;
  const pick = (...texts: string[]): string => texts[below(texts.length)];
  const answer = ({ kind, options }: Question): string => (kind === "same" ? "other" : kind === "divide" ? UNDIVIDED : options[0]);
  for (let run = 0; run < 60; run++) {
    const line = (): string => {
      const title = pick("Арман", "Бота", "Гүлдер", "Нұр");
      const name = pick(title, `№ ${below(3)} «${title}»`, `${pick("ТОО", "ГККП")} «Ясли-сад «${title}»`);
      const row = `${name} | ${pick("", `Абая ${below(9)}`, `Мира ${below(9)}`)} | ${pick("каз", "рус", "?")}`;
      return pick(row, row, row, row, row, "", "Есильский район", "Частные", "Итого | 5", "Название | Адрес | Язык", "| Абая 1 | каз");
    };
    const text = `Название | Адрес | Язык\n${Array.from({ length: 14 }, line).join("\n")}`;
    const { added } = planOf([sheet(text)], listOf(), answer);
    if (added.some(({ fault }) => fault)) continue;
    const count = below(added.length + 1);
    const partial = applied(listOf(), [...added.slice(0, count), ...added.slice(count, count + below(2)).map((item) => ({ ...item, content: {} }))]);
    const rest = planOf([sheet(text)], partial, answer);
    const whole = applied(partial, [...rest.changed, ...rest.added]);
    assert.deepEqual(whole, applied(listOf(), added), text);
    assert.equal(planOf([sheet(text)], whole, answer).unchanged.length, added.length, text);
  }
});

test("plain text has no table, and a telephone without digits is not written", () => {
  const plans = ["not excel", "Название|Телефон\nБалапан|abc12", "Название|Телефон"].map((text) => planOf([sheet(text)]));
  assert.deepEqual([plans.map(hasNoTable), plans[1].added[0].content, plans[1].remarks[0].kind], [[true, false, false], {}, "phone"]);
});

const catalogueOf = (language: string): Record<string, Record<string, string>> => JSON.parse(readFileSync(`../common/i18n/${language}.json`, "utf8")) as Record<string, Record<string, string>>;

test("every language and every profile of the catalogue is read in each of its languages", () => {
  for (const { speech, profile } of ["kk", "ru", "en"].map(catalogueOf)) {
    for (const [code, name] of Object.entries(speech)) assert.deepEqual(readLanguages(name), [code], name);
    for (const [key, name] of Object.entries(profile)) assert.deepEqual(readSpecial(name), { kind: "correctional", profile: key }, name);
  }
  const cells = { "ұйғыр тілі": "ug", "смеш.": "kk ru", "каз., русс.": "kk ru", "гос.": "kk", "на узбекском языке": "uz", "Рус-нем": "ru de", "қазақ және орыс тілдері": "kk ru" };
  for (const [text, codes] of Object.entries(cells)) assert.equal(readLanguages(text)?.join(" "), codes, text);
  for (const text of ["туркменский", "Казахстан", "Русалочка", "язык"]) assert.equal(readLanguages(text), undefined, text);
});

test("an unknown language is a question, and gets a code and a name or is left out with a remark", () => {
  const sheets = [sheet("Название | Язык\nАрман | каз/туркменский\nБота | казахский с изучением английского")];
  assert.deepEqual(planOf(sheets).questions.map(({ subject, answer }) => [subject, answer]), [["туркменский", undefined], ["казахский с изучением английского", undefined]]);
  const { added } = planOf(sheets, listOf(), ({ kind, subject }) => (kind === "code" ? "tk" : subject === "туркменский" ? UNLISTED : "kk"));
  assert.deepEqual(contentsOf(added), { Арман: { languages: ["kk", "tk"], language_names: [{ language: "tk", name: "туркменский" }] }, Бота: { languages: ["kk"] } });
  assert.deepEqual(planOf(sheets, listOf(), () => "skip").remarks.map(({ kind }) => kind), ["languages", "languages"]);
  assert.deepEqual(planOf([sheet("Название | Язык\nГүл | Туркменский")], applied(listOf(), added)).added[0].content, { languages: ["tk"], language_names: added[0].content.language_names });
});

test("a profile is read from a heading, a cell or a name, and an ordinary group's name gives none", () => {
  const profilesOf = (text: string, list?: StoredKindergartens): unknown => {
    const { added, changed } = planOf([sheet(text)], list);
    return groupsOf([...added, ...changed][0].content).map(({ kind = "ordinary", profile = kind }) => profile).join(" ");
  };
  assert.equal(profilesOf("Название | Группы ОНР | ЗПР | по зрению | Группы РАС\nАрман | 1 | 2 | да | 0"), "speech development sight");
  assert.equal(profilesOf("Название | Специальные группы\nАрман | 2 (ОНР), слух и зрение"), "speech hearing sight");
  assert.equal(profilesOf("Название | Группы\nАрман | Логопедическая (2022); Ай (ЗПР); Интеллектуалы; Речецветик; Күн (развитие речи); Расти"), "speech development ordinary ordinary ordinary ordinary");
  assert.equal(profilesOf("Название | Группа | Вид группы\nАрман | Ай | НОДА\nАрман | Күн | общеразвивающая"), "movement ordinary");
  const earlier = listOf(stored(1, "Арман", { groups: [{ name: "логопедические группы", kind: "correctional" }] }));
  assert.equal(profilesOf("Название | в т.ч. логопедические группы\nАрман | 1", earlier), "speech");
});

test("a new kindergarten gets a section for each language, from one row or from one row each", () => {
  const files = ["Название | Язык\nАрман | рус/каз", "Название | Язык\nАрман | каз\nАрман | рус", "Название\nАрман (каз.)\nАрман (рус. группы)", "Название | Группы\nАрман | Ай (каз); Күн (рус)"];
  for (const text of files) {
    const { added, questions } = planOf([sheet(text)]);
    assert.deepEqual([added.map(({ name, division }) => [name, division]), questions], [[["Арман", { keeper: "kk", languages: ["ru"] }]], []], text);
  }
  const rows = planOf([sheet("Название | Год рождения | Язык\nАрман | 2022 | каз\n | 2022 | рус\nБота | 2022 | рус\nГүл | 2022 | смешанный")]);
  assert.deepEqual(rows.added.map(({ content }) => groupsOf(content).map(({ language }) => language)), [["kk", "ru"], [undefined], [undefined]]);
  assert.deepEqual([rows.added[1].division, rows.remarks.map(({ row, kind }) => `${row} ${kind}`)], [undefined, ["5 stray_groups"]]);
});

test("an existing kindergarten gets sections only by a decision, which is required if the file changes its languages", () => {
  const sheets = [sheet("Название | Язык\nАрман | каз/рус")];
  const [single, mixed] = [["ru"], ["kk", "ru"]].map((languages) => listOf(stored(1, "Арман", { languages })));
  assert.deepEqual([isSettled(planOf(sheets, single)), planOf(sheets, single, () => UNDIVIDED).changed[0].division], [false, undefined]);
  assert.deepEqual(planOf(sheets, single, () => "ru").changed[0].division, { keeper: "ru", languages: ["kk"] });
  assert.deepEqual([single, mixed].map((list) => planOf(sheets, list).questions[0].options), [["ru", UNDIVIDED], ["kk", "ru", UNDIVIDED]]);
  const { unchanged, questions } = planOf(sheets, mixed);
  assert.deepEqual([unchanged.length, questions[0].answer], [1, UNDIVIDED]);
  assert.deepEqual(planOf(sheets, mixed, undefined, { answers: { [questions[0].id]: "kk" } }).changed[0].division, { keeper: "kk", languages: ["ru"] });
});

test("a kindergarten that lists only special groups gets no sections unless the user asks for them", () => {
  const sheets = [sheet("Название | Язык | Группы\nАрман | каз/рус | Ай (специальная, казахский); Күн (специальная, русский)")];
  const [added] = planOf(sheets).added;
  assert.deepEqual([added.content.languages, groupsOf(added.content).map(({ language }) => language), added.division], [["kk", "ru"], ["kk", "ru"], undefined]);
  assert.deepEqual(planOf(sheets, listOf(stored(1, "Арман", { languages: ["kk"] }))).questions.map(({ answer }) => answer), [UNDIVIDED]);
});

const partOf = (language: string): Content => ({ section: { parent: 1, language } });
const FACTS = {
  ...{ address: "Абая 1", languages: ["kk", "ru", "tk"], language_names: [{ language: "tk", name: { kk: "түрікменше", ru: "туркменский" } }], ...partOf("kk") },
  groups: [{ name: "Ай", language: "kk" }, { name: "Ай", language: "tk" }, { name: "Логопедическая", kind: "correctional" }, { name: "Күн", kind: "correctional", profile: "movement" }],
};
const DIVIDED = listOf(stored(1, "Арман", FACTS, false), stored(2, "Арман (орысша)", partOf("ru")), stored(3, "Арман (түрікменше)", partOf("tk")), stored(4, "Бота (каз)"));

test("a kindergarten with sections is one row of the export, which comes back unchanged", () => {
  assert.deepEqual(tableOf(DIVIDED.kindergartens).slice(1).map((row) => [row[0], ...row.slice(-2)]), [["Арман", factWords.open, 1], ["Бота (каз)", factWords.open, 4]]);
  // The second file is as a page in another language writes it.
  for (const sheets of [exported(DIVIDED), exported(DIVIDED, (text) => text.replace(/түрікменше/g, "туркменский").replace(/арнайы/g, "special"))]) {
    const plan = planOf(sheets, DIVIDED);
    assert.deepEqual([plan.unchanged.length, plan.questions, plan.remarks, plan.absent], [2, [], [], []]);
  }
});

test("a section is never missing, similar or a row of its own, and no file removes it", () => {
  assert.deepEqual(planOf([sheet("Название\nБота (каз)")], DIVIDED).absent.map(({ name }) => name), ["Арман"]);
  const own = planOf([sheet("Название | Номер в Kezek\nАрман | 1\nАрман (орысша) | 2\nГүл")], DIVIDED);
  assert.deepEqual([own.unchanged.map(({ places }) => places.length), own.questions], [[2], []]);
  const plan = planOf([sheet("Название | Адрес | Язык\nАрман | Абая 2 | каз, туркменский")], DIVIDED);
  assert.deepEqual([contentsOf(plan.changed), plan.remarks.map(({ kind }) => kind)], [{ Арман: { ...FACTS, address: "Абая 2" } }, ["section_stays"]]);
});

test("a further section needs a decision, and an interrupted addition does not", () => {
  const more = [sheet("Название | Язык\nАрман | каз, рус, туркменский, узб")];
  assert.deepEqual([isSettled(planOf(more, DIVIDED)), planOf(more, DIVIDED, () => "kk").changed[0].division], [false, { keeper: "kk", languages: ["uz"] }]);
  const languages = ["kk", "ru"];
  for (const list of [listOf(stored(1, "Арман", { languages, ...partOf("kk") })), listOf(stored(1, "Арман", { languages }), stored(2, "Арман (орысша) [1: kk+ru]", {}, false))]) {
    const { changed, questions } = planOf([sheet("Название | Язык\nАрман | каз/рус")], list);
    assert.deepEqual([changed[0].division, questions], [{ keeper: "kk", languages: ["ru"] }, []]);
  }
});

test("both Kazakh terms for the language of instruction are read as a heading", () => {
  for (const heading of ["Оқыту тілі", "Тәрбие тілі"]) assert.deepEqual(guessRoles([heading]), ["languages"], heading);
});
