// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { makeIin } from "../../../../../tests/client/portal/registers.js";
import { readIin } from "../../data/iin";
import { keep } from "../../data/store";
import { check, survey } from "../check";
import { listOf } from "../faults";
import { type Look, plainSheet, type Sheet } from "../grid";
import type { Answers, Checked, Question } from "../model";
import { keepAnswers, recallAnswers } from "../remembered";
import { totalsOf } from "../totals";
import { readTime } from "./days";
import type { OwnGround } from "./grounds";

const TODAY = "2026-11-24T10:00:00+05:00";
const HEADINGS = "№;ФИО;ИИН;Дата рождения;Дата подачи";
const PLAIN: Look = { isStruck: false, isBold: false, isItalic: false, fill: "", colour: "" };
const IINS: string[] = Array.from({ length: 200 }, (_, i) => makeIin(2022, i + 1) ?? "").filter(Boolean);

const withCheckDigit = (digits: string): string | undefined => [..."0123456789"].map((last) => readIin(digits + last)).find(Boolean);
const ADULT = withCheckDigit("90010140001")!;

/** The row of child N, whose name is the Nth letter, and who applied on the Nth of March. */
const child = (n: number, ...more: string[]): string => [n, "_АБВГДЕЖЗ"[n], IINS[n], "01.01.2022", `0${n}.03.2023`, ...more].join(";");
const sheetOf = (name: string, ...rows: string[]): Sheet => plainSheet(name, rows.map((row) => (row ? row.split(";") : [])));
const checkSheets = (sheets: Sheet[], answers: Answers = {}, earlier?: Answers): Checked => check(survey(sheets, TODAY), answers, TODAY, earlier);
const checkRows = (...rows: string[]): Checked => checkSheets([sheetOf("", ...rows)]);

const nameOf = ({ about, text, rows }: Question): string => `${about} ${text}: ${rows.map(({ row }) => row).join(" ")}`;
const openOf = ({ questions }: Checked): string[] => questions.filter(({ answer }) => answer === undefined).map(nameOf);
const wrongsOf = ({ faults }: Checked): string[] => faults.map(({ row, wrong }) => `${row} ${wrong}`);
const standingsOf = ({ children }: Checked): string[] => children.map(({ name, category, attends }) => `${name} ${attends === undefined ? category : `attends ${attends}`}`.trim());
const sequenceOf = ({ children }: Checked): string =>
  [...children].sort((a, b) => a.day.localeCompare(b.day) || a.order - b.order).map(({ name }) => name).join("");

/** Answers each open question with what SAID has for its text or its kind, or else with the suggestion. */
function answerAll(sheets: Sheet[], said: Record<string, string> = {}): Checked {
  const answers: Answers = {};
  for (;;) {
    const checked = checkSheets(sheets, answers);
    const open = checked.questions.filter(({ answer }) => answer === undefined);
    if (open.length === 0) return checked;
    for (const question of open) {
      answers[question.key] = said[question.text] ?? (question.follows && said[question.context!]) ?? said[question.about] ?? question.suggestion;
      assert.ok(question.options.includes(answers[question.key]), nameOf(question));
    }
  }
}
const answerRows = (rows: string[], said?: Record<string, string>): Checked => answerAll([sheetOf("", ...rows)], said);

test("a plain register needs no answer, and its unused content is shown", () => {
  const checked = checkRows(
    "Отдел образования. Очередь на 01.09.2026",
    "№ п/п;Фамилия;Имя;Отчество;ИИН;Дата рождения;Дата подачи;Место жительства;ИИН родителя;Телефон;Льгота родителей",
    `1;Тестов;Қасым;;${IINS[1]};01.01.2022;01.03.2023;ул. Абая 1;${ADULT};87010000000;`,
    `2;Тестова;Айша;Асқар қызы;${IINS[2]};01.01.2022;02.03.2023;ул. Абая 2;${ADULT};87010000001;многодетная семья`,
    "Итого: 2",
  );
  assert.deepEqual(openOf(checked), []);
  assert.deepEqual(standingsOf(checked), ["Тестов Қасым general", "Тестова Айша Асқар қызы first_priority"]);
  assert.deepEqual([checked.found, checked.adults, checked.children[0].phone], [4, 2, "87010000000"]);
  assert.deepEqual(checked.unused.map(({ text }) => text), ["Место жительства", "ИИН родителя", "Итого: 2"]);
});

test("each table has its own columns, with known, unknown or no headings", () => {
  const rows = [
    ...[HEADINGS, child(1), child(2), "", "Льготная очередь", `${HEADINGS};Льгота`, child(3, "военнослужащий")],
    ...["", "Kod;Kim;Qashan", `${IINS[4]};Г;04.03.2023`, "", `;;;${IINS[5]};Тестов Дамир;01.01.2022;05.03.2023`],
  ];
  assert.deepEqual(openOf(checkRows(...rows)).filter((name) => name.startsWith("role")), ["role applied: 9", "role applied: 11"]);
  const checked = answerRows(rows, { section: "general", column: "ignore" });
  assert.deepEqual(standingsOf(checked), ["А general", "Б general", "В out_of_turn", "Тестов Дамир general"]);
  assert.deepEqual([wrongsOf(checked), checked.found], [["9 wrong_born"], 5]);
});

test("an identity number is listed wherever it is and however it is damaged", () => {
  const shortened = Array.from({ length: 28 }, (_, day) => `2207${10 + day}000000`).find(readIin)!;
  const withZero = withCheckDigit("09010150001")!;
  const numbers = [IINS[2].replace(/\d{6}/, "$& "), shortened, "2,20702E+11", IINS[3].slice(1), withZero.slice(1), `${IINS[4]}, ${IINS[5]}`, ""];
  const sheet = sheetOf("Лист", `${HEADINGS};Примечание`, child(1, `брат ${IINS[6]}`), ...numbers.map((iin) => `;Б;${iin};01.01.2022;01.03.2023`), `Ещё ${IINS[7]}`);
  sheet.notes.push({ kind: "comment", row: 30, column: 0, text: `см. ${IINS[8]}` });
  const checked = checkSheets([sheet]);
  assert.deepEqual(checked.children.map(({ iin }) => iin), [IINS[1], IINS[2]]);
  assert.deepEqual(wrongsOf(checked), [
    ...["1 stray_iin", "3 short_iin", "4 short_iin", "5 wrong_iin", "6 wrong_iin"],
    ...["7 stray_iin", "7 stray_iin", "7 no_iin", "8 no_iin", "9 stray_iin", "30 stray_iin"],
  ]);
  assert.equal(checked.found, 11);
  assert.match(listOf(checked.faults), new RegExp(`"Лист";31;"'${IINS[8]}"`));
});

test("section rows are questions whatever their words are, and equal ones stay apart below different sections", () => {
  const rows = [HEADINGS, "Список А", "2021 год", child(1), "2022 год", child(2), "2023 год", child(3), "Список Б", child(4), "2022 год", child(5)];
  assert.deepEqual(openOf(checkRows(...rows)), ["section Список А: 3", "section 2021 год: 3 5 7", "section Список Б: 9", "section 2022 год: 11"]);
  const known = answerRows([`${HEADINGS};Льгота`, "Внеочередники", child(1, "сирота"), "Общая очередь", child(2, "сирота"), child(3)]);
  assert.deepEqual(standingsOf(known), ["А out_of_turn", "Б first_priority", "В general"]);
  assert.deepEqual(openOf(checkRows("Список выбывших;;;на 1 сентября", HEADINGS, child(1))), ["section Список выбывших на 1 сентября: 2"]);
});

test("several columns of privileges combine to the highest", () => {
  const checked = checkRows(`${HEADINGS};Первоочередное право;Внеочередное право`, child(1, "да", "+"), child(2, "да"), child(3, "", "военнослужащий"), child(4, "нет"));
  assert.deepEqual([openOf(checked), standingsOf(checked)], [[], ["А out_of_turn", "Б first_priority", "В out_of_turn", "Г general"]]);
});

test("an unknown column blocks the import until it is dismissed or its values are explained", () => {
  const rows = [`${HEADINGS};Белгі`, child(1, "қ1"), child(2, "қ2"), child(3), child(4), child(5)];
  assert.deepEqual(openOf(checkRows(...rows)), ["column Белгі: 1 2"]);
  assert.equal(answerRows(rows, { column: "ignore" }).unused[0].text, "Белгі");
  const checked = answerRows(rows, { column: "values", қ1: "out_of_turn", қ2: "left" });
  assert.deepEqual([standingsOf(checked)[0], checked.gone.map(({ iin }) => iin), wrongsOf(checked)], ["А out_of_turn", [IINS[2]], ["2 left"]]);
});

test("the language of instruction is read, but a family's own language is not, nor a wished one for a child that has a place", () => {
  const languagesOf = (heading: string): unknown[] =>
    answerAll([sheetOf("", `${HEADINGS};Статус;${heading}`, child(1, "в очереди", "рус"), child(2, "зачислен", "каз"), child(3, "в очереди", "-"))], { column: "ignore" }).children.map(({ language }) => language);
  for (const heading of ["Язык обучения", "Язык воспитания и обучения", "Оқыту тілі", "Тәрбие тілі", "Language of instruction"]) assert.deepEqual(languagesOf(heading), ["рус", "каз", undefined], heading);
  assert.deepEqual([languagesOf("Желаемый язык"), languagesOf("Язык семьи")], [["рус", undefined, undefined], [undefined, undefined, undefined]]);
});

test("a column of language, sex, address or nationality needs no answer, unless a word in it could affect the queue", () => {
  const openWith = (heading: string, last = "каз"): string[] => openOf(checkRows(`${HEADINGS};${heading}`, child(1, "рус"), child(2, "рус"), child(3, last)));
  const headings = "Язык обучения;Язык группы;Желаемый язык;Оқыту тілі;Language of instruction;Пол;Жынысы;Адрес регистрации;Национальность;Ұлты;Гражданство";
  assert.deepEqual(headings.split(";").flatMap((heading) => openWith(heading)), []);
  assert.deepEqual([openWith("Язык", "каз, коррекционная"), openWith("Язык и ПМПК")], [["column Язык: 1 2 3"], ["column Язык и ПМПК: 1 2 3"]]);
});

test("a known word beside an unknown one is not taken for granted", () => {
  assert.deepEqual(openOf(checkRows(`${HEADINGS};Льгота`, child(1, "многодетная (истекла)"), child(2, "Многодетная семья"))), ["value многодетная (истекла): 1"]);
  assert.deepEqual(openOf(checkRows(`${HEADINGS};Прежняя льгота`, child(1, "многодетная"))), ["column Прежняя льгота: 1"]);
  assert.deepEqual(openOf(checkRows(HEADINGS.replace("подачи", "обновления заявления"), child(1))), ["role applied: 1"]);
  const remarked = checkRows(HEADINGS, child(1).replace("А", "Тестов Али*"), child(2).replace("Б", "Тестова Айша умерла"), `${child(3)} 10:00 дубль`);
  assert.deepEqual(openOf(remarked), ["remark *: 1", "remark умерла: 2", "remark дубль: 3"]);
});

test("values that differ only in numbers make one question, unless the numbers are codes", () => {
  const rowsWith = (value: (n: number) => string): string[] => IINS.slice(0, 40).map((iin, n) => `${n};А;${iin};01.01.2022;01.03.2023;${value(n)}`);
  assert.equal(openOf(checkRows(`${HEADINGS};Льгота`, ...rowsWith((n) => `приказ № ${n} от 0${1 + (n % 9)}.02.2023`))).length, 1);
  assert.equal(openOf(checkRows(`${HEADINGS};Льгота`, ...rowsWith((n) => `код ${101 + (n % 3)}`))).length, 3);
});

test("one answer settles the values of a column that have no suggestion", () => {
  const sheets = [sheetOf("", `${HEADINGS};Статус`, child(1, "а"), child(2, "б"), child(3, "выбыл"))];
  const { group } = checkSheets(sheets).questions.find(({ text }) => text === "а")!;
  assert.deepEqual(openOf(checkSheets(sheets, { [`rest.${group}`]: "general" })), ["value выбыл: 3"]);
});

test("children who have a place keep the text that names their kindergarten", () => {
  const rows = [`${HEADINGS};Статус;Детский сад`, child(1, "зачислен", "Балапан"), child(2, "выдано направление"), child(3, "зачислен в д/с № 5"), child(4, "в очереди", "Балапан")];
  assert.deepEqual(openOf(checkRows(...rows)).length, 4);
  assert.deepEqual(standingsOf(answerRows(rows, { column: "kindergarten" })), ["А attends Балапан", "Б attends", "В attends зачислен в д/с № 5", "Г general"]);
});

test("every sheet is read and asked about, and so is a child that two sheets disagree about", () => {
  const enrolled = sheetOf("Второй", "ФИО;ИИН;Дата рождения", `Б;${IINS[2]};01.01.2022`, `В;${IINS[3]};01.01.2022`);
  const sheets = [sheetOf("Первый", HEADINGS, child(1), child(2)), enrolled, { ...sheetOf("Копия", HEADINGS, child(1)), isHidden: true }, sheetOf("Справка", "Текст")];
  assert.deepEqual(openOf(checkSheets(sheets)), ["role applied: 1 2", "sheet Первый: 1 2", "sheet Второй: 1 2", "sheet Копия: 1"]);
  const checked = answerAll(sheets, { applied: "-1", Первый: "general", Второй: "attends", Копия: "skip", state: "attends" });
  assert.deepEqual(standingsOf(checked), ["А general", "Б attends Второй", "В attends Второй"]);
  assert.deepEqual([wrongsOf(checked), checked.children[2].isUndated, checked.unused[0].sheet], [["2 overruled", "1 skipped"], true, "Справка"]);
});

test("hidden, struck-out, coloured and annotated rows are questions, but a column's decoration is not", () => {
  const sheet = sheetOf("", `${HEADINGS};Льгота`, ...[1, 2, 3, 4].map((n) => child(n)), child(5, "сирота"), child(6), `Уточнить: ${IINS[6]}`);
  const [bold, struck] = [{ ...PLAIN, isBold: true }, { ...PLAIN, isStruck: true }];
  for (let row = 1; row <= 6; row++) sheet.looks.set(row, [bold]);
  sheet.hiddenRows.add(1);
  sheet.looks.set(2, [bold, struck, struck, struck, struck]);
  sheet.looks.set(3, [bold, { ...PLAIN, fill: "#ffff00" }]);
  sheet.notes.push({ kind: "comment", row: 4, column: 1, text: "звонили" });
  sheet.looks.set(5, [bold, undefined, undefined, undefined, undefined, struck]);
  assert.deepEqual(openOf(checkSheets([sheet])), ["value сирота: 5", "hidden : 1", "struck : 2", "fill #ffff00: 3", "note звонили: 4", "note Уточнить: " + IINS[6] + ": 6"]);
  const checked = answerAll([sheet], { hidden: "attends", fill: "first_priority", note: "general" });
  assert.deepEqual(standingsOf(checked), ["А attends", "В first_priority", "Г general", "Д general", "Е general"]);
});

test("a hidden column is never used without a question", () => {
  const sheet = sheetOf("", `${HEADINGS};Льгота`, child(1, "сирота"));
  sheet.hiddenColumns.add(4).add(5);
  assert.deepEqual(openOf(checkSheets([sheet])), ["role applied: 1", "column Льгота: 1"]);
});

test("tables side by side are read separately, but a column of brothers and sisters is a question", () => {
  for (const gap of [";", ";;"]) {
    const rows = [`${HEADINGS};Льгота${gap}${HEADINGS};Льгота`, `${child(1, "")}${gap}${child(2, "сирота")}`, `;;;;;${gap}${child(3)}`, "", HEADINGS + ";Льгота", child(4, "военнослужащий")];
    assert.deepEqual(standingsOf(answerRows(rows, { section: "general" })).sort(), ["А general", "Б first_priority", "В general", "Г out_of_turn"]);
  }
  const checked = checkRows(`${HEADINGS};ИИН брата;Дата рождения брата`, child(1, IINS[2], "01.01.2022"));
  assert.deepEqual([standingsOf(checked), wrongsOf(checked), openOf(checked)[0]], [["А general"], ["1 stray_iin"], "role iin: 1"]);
});

test("a title holds for all sections of its table, and a sum is no section", () => {
  const rows = ["Список А", HEADINGS, "Ясли", child(1), "Итого: 1", "Сад", child(2)];
  assert.deepEqual(openOf(checkRows(...rows)), ["section Ясли: 3", "section Сад: 6"]);
  assert.deepEqual(answerRows(["Архив", ...rows.slice(1)], { Архив: "left", section: "general" }).gone.length, 2);
  // Without a first section row, the title may end at the next one.
  assert.equal(answerRows(["Архив", HEADINGS, child(1), "Сад", child(2)], { Архив: "left", section: "general" }).gone.length, 2);
  assert.deepEqual(answerRows(["Архив", HEADINGS, child(1), "Сад", child(2)], { section: "general" }).questions.filter(({ follows }) => follows), []);
});

test("tables without headings are apart if their dates are in other columns", () => {
  const checked = answerRows([`${IINS[1]};01.01.2022;01.03.2023`, "", `${IINS[2]};02.03.2023;01.01.2022`], { section: "general" });
  assert.deepEqual(checked.children.map(({ day }) => day), ["2023-03-01", "2023-03-02"]);
});

test("a remark is whatever follows a name, and a name can share a cell with the identity number", () => {
  const names = ["Тестов Али - ПМЖ РФ", "Тестов Али, 4 детей", "Тестов Али ЗПР", "Сиротина Айша Асқар қызы", "ТЕСТОВ АЛИ", "Тестов, Али"];
  const checked = checkRows("ФИО и ИИН;Дата рождения;Дата подачи", ...names.map((name, i) => `${name} ${IINS[i]};01.01.2022;01.03.2023`));
  assert.deepEqual([openOf(checked), checked.children[3].name], [["remark ПМЖ РФ: 1", "remark 4 детей: 2", "remark ЗПР: 3"], names[3]]);
});

/** Children who applied on one day. Each of MORE is appended to the date. */
const sameDay = (...more: string[]): string[] => more.map((text, i) => `${i + 1};${"АБВГ"[i]};${IINS[i]};01.01.2022;01.03.2023${text}`);

test("the time of day orders the children of one day, and the № breaks ties", () => {
  const serial = HEADINGS.replace("№", "№ п/п");
  const timed = checkRows(serial, ...sameDay("", " 17:40", " 7:01:00", " 07:01"));
  assert.deepEqual([openOf(timed), sequenceOf(timed)], [[], "ВГБА"]);
  assert.deepEqual(timed.children.slice(1).map(({ order }) => order), [63_600_000, 25_260_000, 25_260_001]);
  assert.equal(sequenceOf(checkRows(`${serial};Время`, ...sameDay(";5:40 PM", ";09:00"))), "БА");
  assert.equal(sequenceOf(checkRows(HEADINGS, ...sameDay(" 09:00", "", " 10:00"))), "АБВ");
  const impossible = checkRows(HEADINGS, child(1).replace(/01.03.2023/, "24.11.2026 11:00"), `${child(2)} 25:00`);
  assert.deepEqual(wrongsOf(impossible), ["1 future", "2 wrong_time"]);

  const disputed = [HEADINGS, ...sameDay(" 17:40", " 07:01")];
  assert.deepEqual(openOf(checkRows(...disputed)), ["within : 1 2"]);
  assert.deepEqual(["time", "number"].map((within) => sequenceOf(answerRows(disputed, { within }))), ["БА", "АБ"]);
});

test("the № of a child who has a place does not displace a waiting child's", () => {
  const [first, ...waiting] = sameDay("", "", "").map((row, i) => row.replace(/^\d/, String(i || 1)));
  assert.equal(sequenceOf(answerRows([HEADINGS, "Зачисленные", first, "Очередь", ...waiting])).replace("А", ""), "БВ");
});

test("a column that would give another order is a question", () => {
  for (const heading of ["Номер в очереди", "Орны"]) {
    const rows = [`${HEADINGS};${heading}`, ...sameDay(";30", ";20", ";10")];
    assert.ok(openOf(checkRows(...rows)).includes("role number: 1 2 3"));
    assert.equal(sequenceOf(answerRows(rows, { number: "5", column: "ignore" })), "ВБА");
  }
  assert.deepEqual(openOf(checkRows(`${HEADINGS};Номер в очереди`, ...sameDay(";10", ";20"))), []);
  assert.deepEqual(openOf(checkRows(`${HEADINGS};Дата звонка`, child(1, "02.02.2024"), child(2, "01.02.2024"))), ["role applied: 1 2", "column Дата звонка: 1 2"]);
  const updated = ["ФИО;ИИН;Дата рождения;Дата обновления заявления;Дата подачи", `А;${IINS[1]};01.01.2022;09.09.2025;01.03.2023`];
  assert.deepEqual([openOf(checkRows(...updated)), answerRows(updated).children[0].day], [["role applied: 1"], "2023-03-01"]);
  assert.deepEqual(checkRows(HEADINGS, child(2), child(1).replace("1;", "3;")).misnumbered.map(({ row }) => row), [2]);
});

test("the first children of a queue follow the calling order of the rules", () => {
  const privileges = ["", "", "сирота", "", "", "военнослужащий", "сирота", ""];
  const { children } = checkRows(`${HEADINGS};Льгота`, ...privileges.map((privilege, i) => child(i + 1, privilege)));
  const [{ waiting, first }] = totalsOf(children, { first_priority: 1, general: 2 });
  assert.deepEqual([waiting, first.map(({ name }) => name).join("")], [{ out_of_turn: 1, first_priority: 2, general: 5 }, "ЕВАБЖ"]);
});

test("an answer about one file is only suggested for another, and a privilege's name keeps its meaning", () => {
  const sheets = [{ ...sheetOf("", `${HEADINGS};Льгота`, child(1, "по списку"), child(2)), hiddenRows: new Set([2]) }];
  keepAnswers({ mark: "one", answers: { hidden: "left", "privilege.по списку": "first_priority" }, earlier: {} }, 1);
  const checkAs = (mark: string): Checked => checkSheets(sheets, recallAnswers(mark, 1).answers, recallAnswers(mark, 1).earlier);
  assert.deepEqual(openOf(checkAs("one")), []);
  assert.deepEqual(checkAs("other").questions.filter(({ answer }) => !answer).map(({ about, suggestion }) => [about, suggestion]), [["hidden", "left"]]);
});

test("the columns and words that an earlier version stored still apply", () => {
  keep("register", { columns: { "№|ФИО|ИИН|Дата рождения|Дата подачи|Группа": { name: 1, iin: 2, born: 3, applied: 4, group: 5 } }, answers: { "group.младшая": "ordinary" } });
  const checked = checkSheets([sheetOf("", `${HEADINGS};Группа`, child(1, "младшая"))], recallAnswers("any", 2).answers);
  assert.deepEqual([openOf(checked), checked.children[0].order], [[], 10_000_002]);
});

test("a column is not dismissed or given a role because its heading resembles a harmless one", () => {
  for (const heading of ["Семья", "Место", "Номер", "Дата", "Мобилизован", "Что не так"]) {
    assert.deepEqual(openOf(checkRows(`${HEADINGS};${heading}`, child(1, "+"), child(2))), [`column ${heading}: 1`]);
  }
  const codes = [1, 2, 3, 4, 5, 6].map((n) => child(n).replace(/^\d/, String(1 + (n % 2))));
  assert.deepEqual(openOf(checkRows(HEADINGS.replace("№", "Очередь"), ...codes)), ["role number: 1 2 3 4 5 6"]);
});

test("a section row with several cells is a question although it resembles a child's row", () => {
  for (const label of ["Список Б;всего;2;чел.", "Список Б;составлен;;01.09.2026", "2;Список Б"]) {
    assert.deepEqual(openOf(checkRows(HEADINGS, child(1), label, child(2))), [`section ${label.replace(/;+/g, " ")}: 3`]);
  }
  assert.deepEqual(openOf(checkRows(HEADINGS, child(1), child(2).replace(IINS[2], "нет"), child(3))), []);
});

test("a row that is marked both as left and as attending is a question", () => {
  const sheet = { ...sheetOf("", `${HEADINGS};Статус`, child(1, "зачислен"), child(2, "выбыл"), child(3, "в очереди")), hiddenRows: new Set([1, 2]) };
  assert.deepEqual(standingsOf(answerAll([sheet], { hidden: "left", state: "attends" })), ["А attends", "В general"]);
  assert.deepEqual(standingsOf(answerAll([sheet], { hidden: "left", state: "left" })), ["В general"]);
});

test("text in a second row is asked about for the child above it, and nothing is suggested for the children below", () => {
  const rows = [`${HEADINGS};Примечание`, child(1), ";;;;;многодетная семья", child(2), child(3)];
  const checked = checkRows(...rows);
  assert.deepEqual(openOf(checked), ["section многодетная семья: 3 4", "postscript многодетная семья: 1"]);
  assert.deepEqual(checked.questions.filter(({ suggestion }) => suggestion), []);
  assert.deepEqual(standingsOf(answerRows(rows, { section: "general", postscript: "first_priority" })), ["А first_priority", "Б general", "В general"]);
  assert.deepEqual(openOf(checkRows(`${HEADINGS};Примечание`, child(1), child(2), ";;;;;выбыл")), ["postscript выбыл: 2"]);
});

test("a title counts although the first child below it has no identity number", () => {
  assert.deepEqual(wrongsOf(answerRows(["Выбывшие", child(1).replace(IINS[1], ""), child(2), "Ожидающие", child(3)], { role: "4", column: "ignore", Ожидающие: "general" })), ["1 no_iin", "2 left"]);
  const nested = [HEADINGS, child(1), "Выбывшие", "2021", child(2).replace(IINS[2], ""), "2022", child(3)];
  assert.ok(openOf(checkRows(...nested)).includes("section Выбывшие: 4"));
});

test("a question names all the titles that it covers", () => {
  const { questions } = checkSheets([sheetOf("Север 2021", HEADINGS, "2021 год", child(1), "2022 год", child(2)), sheetOf("Север 2022", HEADINGS, child(3))]);
  assert.deepEqual(questions.filter(({ similar }) => similar).map(({ text, similar }) => [text, ...similar!]), [["Север 2021", "Север 2022"], ["2021 год", "2022 год"]]);
});

test("a footer is a question only if it could affect the queue", () => {
  const rows = [HEADINGS, child(1), child(2), "", "Все дети этого списка выбыли", "Исполнитель: отдел образования"];
  assert.deepEqual(openOf(checkRows(...rows)), ["postscript Все дети этого списка выбыли: 1 2"]);
  assert.deepEqual(wrongsOf(answerRows(rows, { postscript: "left" })), ["1 left", "2 left"]);
});

test("words that only describe a telephone number need no answer", () => {
  const phones = ["мама 87010000001, папа 87010000002", "нет телефона", "87010000003 (раб.)", "анасы 87010000004", "87010000005 выбыл"];
  assert.deepEqual(openOf(checkRows(`${HEADINGS};Телефон`, ...phones.map((phone, i) => child(i + 1, phone)))), ["remark выбыл: 5"]);
});

test("neither a date of enrolment nor a street is suggested as something else", () => {
  const { questions } = checkRows("№;ФИО;ИИН;Дата рождения;Дата зачисления", child(1), child(2));
  assert.deepEqual(questions.filter(({ text }) => text === "applied").map(({ answer, suggestion }) => [answer, suggestion]), [[undefined, undefined]]);
  const streets = [sheetOf("", `${HEADINGS};Адрес`, child(1, "ул. Специальная 1"), child(2, "выбыл в Астану"))];
  const { key } = checkSheets(streets).questions.find(({ about }) => about === "column")!;
  const values = checkSheets(streets, { [key]: "values" }).questions.filter(({ about }) => about === "value");
  assert.deepEqual(values.map(({ suggestion }) => suggestion), [undefined, "left"]);
});

test("children of one day with the same № on different sheets get different times", () => {
  const row = (number: number, n: number): string => child(n).replace(/^\d/, String(number)).replace(/0\d\.03/, "01.03");
  const checked = answerAll([sheetOf("Север", HEADINGS, row(1, 1), row(2, 2)), sheetOf("Юг", HEADINGS, row(1, 3), row(5, 4))], { sheet: "general" });
  assert.deepEqual(checked.children.map(({ name, order }) => `${name} ${order}`), ["А 1", "Б 3", "В 2", "Г 5"]);
});

/** Returns the guess for a privilege's TEXT, or the suggestion after a question mark. */
function proposalFor(text: string, grounds?: OwnGround[], heading = "Льгота"): string {
  const { questions } = check(survey([sheetOf("", `${HEADINGS};${heading}`, child(1, text), child(2))], TODAY), {}, TODAY, {}, grounds);
  const { guess, suggestion = "" } = questions.find((question) => question.text === text)!;
  return guess ?? `?${suggestion}`;
}

test("teachers and medical workers have priority, and similar words do not", () => {
  for (const text of ["мать педагог", "дети педагогических работников", "мед. работник", "ребёнок медика", "анасы мұғалім", "медицина қызметкері", "teacher"]) {
    assert.equal(proposalFor(text), "first_priority", text);
  }
  for (const text of ["медицинская справка", "медико-педагогическая", "ул. Учительская", "не педагог"]) assert.equal(proposalFor(text), "?", text);
});

test("a territory's own grounds are understood, and the built-in ones that it changed are asked about", () => {
  const grounds: OwnGround[] = [
    { id: "large", category: "first_priority", names: [] },
    { id: "teacher", category: "out_of_turn", names: [] },
    { category: "out_of_turn", names: ["Өрт сөндіруші", "Пожарный (ДЧС)"] },
  ];
  const texts = ["өрт сөндіруші", "пожарный ДЧС", "отец пожарный, ДЧС", "не пожарный ДЧС", "пожарный ДЧС, выбыл", "многодетная", "педагог", "медработник", "первоочередное"];
  const expected = ["out_of_turn", "out_of_turn", "?out_of_turn", "?", "?left", "first_priority", "?out_of_turn", "?", "first_priority"];
  assert.deepEqual(texts.map((text) => proposalFor(text, grounds)), expected);
  assert.equal(proposalFor("да", grounds, "Дети педагогов"), "?out_of_turn");
});

test("no digit of a valid number excludes a child", () => {
  assert.deepEqual(standingsOf(checkRows(HEADINGS, child(1).replace(IINS[1], withCheckDigit("22010130001")!))), ["А general"]);
  const rows = [HEADINGS, child(1).replace(IINS[1], ADULT), child(2)];
  assert.deepEqual(openOf(checkRows(...rows)), [`whose А ${ADULT}: 1`]);
  assert.deepEqual(answerRows(rows, { whose: "child" }).children.map(({ birth_year }) => birth_year), [2022, 2022]);
  assert.deepEqual(wrongsOf(answerRows(rows, { whose: "adult" })), ["1 adult_iin"]);
});

test("children without a number, or with a placeholder, are listed with their dates", () => {
  const cells = ["", "000000000000", "0", "123456789013", "123456789013", "AB 1234567"];
  const checked = checkRows(HEADINGS, child(1), ...cells.map((text, i) => child(i + 2).replace(IINS[i + 2], text)));
  assert.deepEqual(standingsOf(checked), ["А general"]);
  assert.deepEqual(checked.faults.map(({ wrong }) => wrong), ["no_iin", ...Array<string>(5).fill("placeholder")]);
  assert.deepEqual(checked.unidentified.map(({ day }) => day), cells.map((_, i) => `2023-03-0${i + 2}`));
});

const wishesOf = ({ children }: Checked): (string[] | undefined)[] => children.map(({ wishes }) => wishes);

test("a cell of wishes is split into names, but not inside a name", () => {
  const cases: [string, ...string[]][] = [
    ["№2, №3", "№2", "№3"],
    ["2,3", "2", "3"],
    ["2.3", "2", "3"],
    ["12 7 30", "12", "7", "30"],
    ["№ 2 и 5", "№ 2", "5"],
    ["№2 №3/№4", "№2", "№3", "№4"],
    ["д/с №2 «Балапан» №3 «Айгөлек»", "д/с №2 «Балапан»", "№3 «Айгөлек»"],
    ["Балапан или Маша и медведь;\nАйгөлек немесе №7", "Балапан", "Маша и медведь", "Айгөлек", "№7"],
    ['«Раз, два или три», "Бір, екі"', "«Раз, два или три»", '"Бір, екі"'],
    ['ТОО "Детский сад "Балапан", "Айгөлек"', 'ТОО "Детский сад "Балапан"', '"Айгөлек"'],
    ["ГККП «Ясли-сад «Бір, екі», филиал»", "ГККП «Ясли-сад «Бір, екі», филиал»"],
    ["№5 (ул. Абая, 10)", "№5 (ул. Абая, 10)"],
    ["1) Балапан 2) №5\n3. Айгөлек", "Балапан", "№5", "Айгөлек"],
    ["№ 5. Балапан", "№ 5. Балапан"],
    ["02.03.2026", "02.03.2026"],
    ["Любознайка, Любознайка или любой ближайший", "Любознайка"],
    ...["любой", "Кез келген балабақша", "any", "—", "-", "нет", "0", "любой, кроме №5, №6"].map((text): [string] => [text]),
  ];
  for (const [cell, ...names] of cases) {
    const sheet = sheetOf("", `${HEADINGS};Желаемый д/с`, child(1));
    sheet.rows[1].push(cell);
    const checked = checkSheets([sheet]);
    assert.deepEqual([openOf(checked), wishesOf(checked), standingsOf(checked)], [[], [names.length > 0 ? names : undefined], ["А general"]], cell);
  }
});

test("only a heading whose words are all known makes a column of wishes without a question", () => {
  const proposalFor = (heading: string): string => {
    const { guess, suggestion } = checkRows(`${HEADINGS};${heading}`, child(1, "9"), child(2, "4")).questions.find(({ about }) => about === "column")!;
    return guess === "wishes" ? "taken" : suggestion === "wishes" ? "suggested" : "no";
  };
  const expected = {
    taken: ["Қалаған балабақша", "Preferred kindergarten", "1-й выбор", "2-ші таңдау", "3rd choice", "Желаемые ДО", "Приоритетный сад", "№ желаемого сада"],
    suggested: ["Желаемый сад по словам соседей"],
    no: ["Детский сад", "Желаемый язык", "Желаемая дата зачисления в сад", "Направлен в желаемый сад", "Приоритет", "Приоритетная семья"],
  };
  for (const [proposal, headings] of Object.entries(expected)) for (const heading of headings) assert.equal(proposalFor(heading), proposal, heading);
  assert.deepEqual(wishesOf(answerRows([`${HEADINGS};Қайда`, child(1, "№9")], { column: "wishes" })), [["№9"]]);
});

test("wishes follow the numbers of their columns, and then the dates of a child's rows", () => {
  const later = child(1, "№4", "№1").replace("01.03.2023", "09.03.2023");
  assert.deepEqual(wishesOf(checkRows(`${HEADINGS};2-й выбор;Первый выбор`, later, child(1, "№2", "№1"), child(2, "№3"))), [["№1", "№2", "№4"], ["№3"]]);
  assert.deepEqual(wishesOf(checkRows(`${HEADINGS};2-й выбор;Желаемый сад`, child(1, "№2", "№1"))), [["№1", "№2"]]);
});

test("a wish is never read as a place, and a place never as a wish", () => {
  const rows = [`${HEADINGS};Желаемый сад;Детский сад`, child(1, "№1"), child(2, "№1", "№2"), child(3, "№1, направлен в д/с №3"), child(4, "№1 или №4 (зачислен)")];
  assert.deepEqual(openOf(checkRows(...rows)), ["column Детский сад: 2", "remark направлен в д/с №3: 3", "remark №4 (зачислен): 4"]);
  const checked = answerRows(rows, { column: "attends" });
  assert.deepEqual(standingsOf(checked), ["А general", "Б attends №2", "В attends направлен в д/с №3", "Г attends"]);
  assert.deepEqual(wishesOf(checked), [["№1"], ["№1"], ["№1"], ["№1"]]);
});

test("a section that is numbered from 1 again keeps its own order within a day", () => {
  const sameDay = (n: number, number: number): string => child(n).replace(/^\d/, String(number)).replace(/0\d\.03/, "01.03");
  const checked = answerRows([HEADINGS, "Север", sameDay(1, 1), "Юг", sameDay(2, 1), sameDay(3, 2)], { section: "general" });
  assert.deepEqual([sequenceOf(checked), checked.unnumbered], ["АБВ", []]);
});

test("without headings, a further list is asked about separately, unless it continues the numbers", () => {
  const columnsOf = (second: string): string[] => openOf(checkRows("Север", child(1, "Балапан"), "Юг", second)).filter((name) => name.startsWith("column")).map((name) => name.split(": ")[1]);
  assert.deepEqual([...new Set(columnsOf(child(2, "сирота").replace(/^2/, "1")))], ["1", "3"]);
  assert.deepEqual([...new Set(columnsOf(child(2, "сирота")))], ["1 3"]);
});

test("the columns of a table without identity numbers are not taken for those of its neighbour", () => {
  const checked = checkRows(`${HEADINGS};${HEADINGS};Льгота`, child(1, child(2, "сирота").replace(IINS[2], "")));
  assert.deepEqual([openOf(checked).includes("column Льгота: 1"), standingsOf(checked)], [true, ["А general"]]);
});

const momentsOf = ({ children }: Checked): string[] =>
  children.map(({ day, order }) => `${day} ${new Date(order).toISOString().slice(11, 23)}`);

test("a time with an offset is converted to the territory's time", () => {
  const row = (applied: string): string => `1;А;${IINS[1]};01.01.2022;${applied}`;
  const read = (applied: string): string[] => {
    const checked = checkRows(HEADINGS, row(applied));
    return [...momentsOf(checked), ...wrongsOf(checked), ...openOf(checked)];
  };
  for (const applied of [
    "2025-05-11T19:20:00Z",
    "2025-05-11 19:20Z",
    "2025-05-11 19:20:00 UTC",
    "2025-05-11 19:20:00+00",
    "2025-05-12T00:20:00+05:00",
    "2025-05-12T01:20:00.000000+0600",
    "2025-05-12 01:20:00 +0600",
    "2025-05-12 00:50:00+05:30",
    "2025-05-11T15:20-04:00",
    "11.05.2025 22:20 GMT+3",
    "11.05.2025 7:20:00 PM +00:00",
    "12.05.2025 00:20",
  ])
    assert.deepEqual(read(applied), ["2025-05-12 00:20:00.000"], applied);
  assert.deepEqual(read("2025-05-12 00:20:07,25+06"), ["2025-05-11 23:20:07.250"]);
  assert.deepEqual(read("2026-11-24T06:00:00Z"), ["1 future"]);
  assert.deepEqual(read("2025-05-12T00:00:00Z"), ["2025-05-12 05:00:00.000"]);
  assert.deepEqual(read("2025-05-12 10:00-05:00"), ["2025-05-12 20:00:00.000"]);
  assert.deepEqual(read("2025-05-12T10:00:00+25:00"), ["1 wrong_time"]);
  for (const cells of ["11.05.2025;19:20:00Z", "2025-05-11T19:00:00Z;00:20"])
    assert.deepEqual(momentsOf(checkRows(`${HEADINGS};Время подачи`, row(cells))), ["2025-05-12 00:20:00.000"]);
});

test("a date of birth is never converted, and neither is a plain date with an offset", () => {
  for (const born of ["2022-01-01T00:00:00+06:00", "2022-01-01T00:30:00+06:00", "2022-12-31T23:00:00Z"]) {
    const checked = checkRows(HEADINGS, `1;А;${IINS[1]};${born};2023-03-01T00:00:00+06:00`);
    const [{ birth_year, day }] = checked.children;
    assert.deepEqual([birth_year, day, openOf(checked)], [2022, "2023-03-01", []], born);
  }
});

test("a range of times is read as its start", () => {
  for (const end of ["10:30", "11:00", "18:00"]) {
    const checked = checkRows(HEADINGS, `1;А;${IINS[1]};01.01.2022;01.03.2023 10:00-${end}`);
    assert.deepEqual(momentsOf(checked), ["2023-03-01 10:00:00.000"], end);
  }
});

test("a telephone number after a time is no offset", () => {
  for (const phone of ["+7 701 000 00 00", "+7(701)0000000", "+7701 000 00 00"]) {
    assert.deepEqual(readTime(`01.03.2023 10:00 ${phone}`), { time_ms: 36_000_000 }, phone);
  }
});

test("a value with a mark of doubt is asked about in each file, but a lost Kazakh letter is not", () => {
  const grounds: OwnGround[] = [{ id: "large", category: "first_priority", names: ["Многодетная"] }];
  for (const [heading, value] of [
    ...["многодетная?", "многодетная??", "многодетная (?)", "многодетная*", "инвалид!"].map((one) => ["Льгота", one]),
    ["Группа", "коррекционная?"],
  ]) {
    const surveyed = survey([sheetOf("", `${HEADINGS};${heading}`, child(1, value), child(2, ""))], TODAY);
    for (const own of [undefined, grounds]) {
      const open = check(surveyed, {}, TODAY, {}, own).questions.filter(({ answer }) => answer === undefined);
      assert.deepEqual(open.map(({ text, key }) => [text, key.split(".")[0]]), [[value, "value"]]);
    }
  }
  assert.deepEqual(openOf(checkRows(`${HEADINGS};Льгота`, child(1, "к?п балалы"), child(2, "жо?"))), []);
});

test("a signature or a sum is no child, but a row without an identity number is", () => {
  for (const closing of [
    ["Руководитель отдела образования;Мысалова А. Б.;________;;01.09.2026"],
    [";Исполнитель: Тестова;;;01.09.2026"],
    ["Исп. Тестова;;87010000000"],
    ["Бөлім басшысы;Ә. Үлгібаев;(қолы)", ";;;;01.09.2026"],
    ["Итого;детей;2"],
  ]) {
    const checked = checkRows(HEADINGS, child(1), child(2), "3;Директорова Айша;;01.01.2022;", "", ...closing);
    assert.deepEqual([wrongsOf(checked), checked.unidentified.length, openOf(checked)], [["3 no_iin"], 1, []]);
    assert.equal(checked.unused.filter(({ what }) => what === "row").length, closing.length);
  }
});
