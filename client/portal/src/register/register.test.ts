// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { zipSync } from "fflate";

import { makeIin, makeRegister, to1251, toCsv, toXlsx, withTitles } from "../../../../tests/client/portal/registers.js";
import { type Answers, check, type Checked, survey } from "./check";
import { letterOf, rowName, rowsName } from "./faults";
import { readFile, type Sheet } from "./file";

const TODAY = "2026-11-24T10:00:00+05:00";
const mark = "\ufeff";
const bytes = (text: string) => new TextEncoder().encode(text);
const checkFile = (file: Uint8Array, answers: Answers = {}): Checked => check(survey(readFile(file) as Sheet[], TODAY), answers, TODAY);

const HEADINGS = "№;ФИО;ИИН;Дата рождения;Дата подачи;Льгота;Группа";
const iins: string[] = [1, 2, 3, 4, 5, 6].map((serial) => makeIin(2022, serial) ?? "");
/** Checks rows below usual headings. */
const checkRows = (rows: string[], answers?: Answers) => checkFile(bytes([HEADINGS, ...rows].join("\n")), answers);
const wrongsOf = ({ faults }: Checked) => faults.map(({ row, wrong }) => `${row} ${wrong}`);
const queueOf = ({ children }: Checked) => children.map(({ name, day, kind, category }) => `${name} ${day} ${kind} ${category}`);
/** Answers the first question about that. */
const answerTo = ({ questions }: Checked, about: string, answer: string) => ({ [questions.find((one) => one.about === about)!.key]: answer });

const ROW_COUNT = process.env.KZ_SHORT ? 3_000 : 30_000;

test(`${ROW_COUNT} rows are the same queue from each kind of file`, () => {
  const rows = withTitles(makeRegister(ROW_COUNT));
  const text = toCsv(rows);
  const first = checkFile(bytes(mark + text));
  assert.equal(first.children.length, ROW_COUNT);
  assert.equal(first.faults.length, ROW_COUNT / 50);
  assert.ok(first.faults.every(({ wrong }) => wrong === "twice"));
  assert.deepEqual(first.unnumbered, []);
  const lossy = check(survey(readFile(to1251(text), "windows-1251") as Sheet[], TODAY), {}, TODAY);
  assert.equal(lossy.children[0].name, "Сыды??ызы ?лпан");
  lossy.children.forEach((child, i) => (child.name = first.children[i].name));
  const resultOf = ({ children, faults, questions }: Checked) => [
    children.map((child) => ({ ...child, sheet: "" })),
    faults.map(({ row, wrong }) => [row, wrong]),
    questions.filter(({ guess }) => !guess).length,
  ];
  assert.equal(resultOf(first)[2], 0);
  assert.deepEqual(resultOf(lossy), resultOf(first));
  assert.deepEqual(resultOf(checkFile(toXlsx(rows, zipSync))), resultOf(first));
});

test("headings are found below titles, in three languages and in two rows", () => {
  const columnsOf = (...rows: string[]) => {
    const below = rows[rows.length - 1].includes("9999") ? [] : [`1;А Б;${iins[0]};1.1.2022;1.1.2023;сирота;коррекционная;87010000000`];
    const { questions, children } = checkFile(bytes([...rows, ...below].join("\n")));
    const roles = questions.filter(({ about, guess }) => about === "role" && Number(guess) >= 0).map(({ text, guess }) => [text, Number(guess)]);
    return { ...Object.fromEntries(roles), ...(below.length > 0 && { queue: `${children[0].kind} ${children[0].category}` }) };
  };
  const all = { number: 0, name: 1, iin: 2, born: 3, applied: 4, phone: 7, queue: "correctional first_priority" };
  assert.deepEqual(columnsOf("Тізім;;", "№;Баланың аты-жөні;ЖСН;Туған күні;Өтініш берген күні;Жеңілдігі;Тобы;Телефоны"), all);
  assert.deepEqual(columnsOf("№;Балаңы? аты-ж?ні;ЖСН;Ту?ан к?ні;?тініш к?ні;Же?ілдігі;Тобы;Телефоны"), all);
  assert.deepEqual(columnsOf("No.;Child's name;IIN;Date of birth;Date of application;Privilege;Group;Phone"), all);
  assert.deepEqual(columnsOf("№ п/п;ФИО;ИИН;Дата;;Льготы;Группа;Тел.", ";;;рождения;подачи;;;"), all);
  assert.deepEqual(columnsOf("№;ФИО родителя;ИИН родителя;Дата рождения ребенка;ИИН ребенка;Дата постановки на учет", `1;А Б;909999400012;1.1.2022;${iins[0]};1.1.2023`), { number: 0, parent: 1, born: 3, iin: 4, applied: 5 });
  assert.deepEqual(columnsOf("а;б", "Айша;229999500015"), { iin: 1 });
  assert.deepEqual([0, 25, 26, 700].map(letterOf), ["A", "Z", "AA", "ZY"]);
  assert.equal(rowsName([{ sheet: "A", row: 11 }, { sheet: "B", row: 11 }]), `${rowName({ sheet: "A", row: 11 })}; ${rowName({ sheet: "B", row: 11 })}`);
});

test("old or foreign files are named", () => {
  assert.equal(readFile(Uint8Array.of(0xd0, 0xcf, 0x11, 0xe0, 0xa1)), "old");
  assert.equal(readFile(bytes("PK nothing")), "other");
  assert.equal(readFile(zipSync({ "word/document.xml": bytes("<a/>") })), "other");
  assert.equal(readFile(bytes(" \r\n;;\r\n")), "empty");
});

test("each row that is not right is named with its cause", () => {
  const [a, b, c, d, e, f] = iins;
  const checked = checkRows([
    `1;А;;1.1.2022;5.3.2023;;`,
    `2;А;229999500016;1.1.2022;5.3.2023;;`,
    `3;А;2,3E+11;1.1.2022;5.3.2023;;`,
    `4;А;909999100012;1.1.1990;5.3.2023;;`,
    `5;А;${a};31.02.2022;5.3.2023;;`,
    `6;А;${a};;5.3.2023;;`,
    `7;А;${a};1.1.2012;5.3.2023;;`,
    `8;А;${a};1.1.2022;;;`,
    `9;А;${a};1.1.2022;29.02.2023;;`,
    `10;А;${a};1.1.2022;25.11.2026;;`,
    `11;А;${a};1.1.2022;05.03.1970;;`,
    `12;А;${a};1.1.2022;05.03.2012;;`,
    `13;А;${b};1.1.2022;05.03.2023;;`,
    `;;;;04.03.2023;;`,
    `14;А;${b};1.1.2022;05.03.2023;;коррекционная`,
    `15;А;${c};2022;05.03.2023 14:20;;`,
    `16;А;${d};44562;44990;;`,
    `Итого: 16;;;;;;`,
    `17;А;${e};01.01.2022;24.11.2026;;`,
    `18;А;${f};01.01.2022;24.11.26;;`,
  ]);
  assert.deepEqual(wrongsOf(checked), [
    "1 no_iin",
    "2 wrong_iin",
    "3 short_iin",
    "4 adult_iin",
    "5 wrong_born",
    "6 wrong_born",
    "7 school",
    "8 no_applied",
    "9 wrong_applied",
    "10 future",
    "11 ancient",
    "12 before_birth",
    "13 twice",
  ]);
  assert.deepEqual(checked.children.map(({ row, day }) => `${row} ${day}`), [
    "14 2023-03-04",
    "15 2023-03-05",
    "16 2023-03-05",
    "17 2023-03-05",
    "19 2026-11-24",
    "20 2026-11-24",
  ]);
});

test("what is unclear is asked once for all its rows", () => {
  const rows = [
    `1;А;${iins[0]};03/05/2022;04/06/2023;Сирота;логопедическая`,
    `2;А;${iins[1]};03/05/2022;04/06/2023;по спискам;логопедическая`,
    `3;А;${iins[2]};03/05/2022;04/06/2023;По  списКАМ;`,
    `4;А;${iins[3]};03/05/2022;04/06/2023;не инвалид;обычная`,
  ];
  const asked = checkRows(rows).questions.filter(({ guess }) => !guess);
  assert.deepEqual(asked.map(({ about, text, rows: count }) => `${about} ${text} ${count.length}`), [
    "value по спискам 2",
    "value не инвалид 1",
    "value логопедическая 2",
    "order 03/05/2022 4",
  ]);
  const { children } = checkRows(rows, { ...answerTo(checkRows(rows), "order", "month"), "group.логопедическая": "correctional", "privilege.по спискам": "out_of_turn" });
  assert.deepEqual(children.map(({ day, kind, category }) => `${day} ${kind} ${category}`), [
    "2023-04-06 correctional first_priority",
    "2023-04-06 correctional out_of_turn",
    "2023-04-06 ordinary out_of_turn",
    "2023-04-06 ordinary general",
  ]);
  assert.equal(checkRows([`1;А;${iins[0]};13/05/2022;04/06/2023;;`]).children[0].day, "2023-06-04");
  assert.equal(checkRows([`1;А;${iins[0]};05/13/2022;04/06/2023;;`]).children[0].day, "2023-04-06");
});

test("a birth year that the identity number has otherwise is asked about", () => {
  const rows = ["1;А;220715500124;15.07.2021;05.03.2023;;"];
  assert.equal(checkRows(rows).questions.find(({ answer }) => !answer)!.about, "born");
  assert.equal(checkRows(rows, answerTo(checkRows(rows), "born", "column")).children[0].birth_year, 2021);
  assert.equal(checkRows(rows, answerTo(checkRows(rows), "born", "iin")).children[0].birth_year, 2022);
});

test("children without a № of their own stand behind the others of their day, in the order of the rows", () => {
  const checkNumbers = (...numbers: string[]) => checkRows(numbers.map((number, i) => `${number};А;${iins[i]};1.1.2022;5.3.2023;;`));
  const orders = (...numbers: string[]) => checkNumbers(...numbers).children.map(({ order }) => order);
  assert.deepEqual(orders("7", "3.", "12"), [7, 3, 12]);
  assert.deepEqual(orders("7", "", "12", "12а"), [7, 10_000_003, 12, 10_000_005]);
  assert.deepEqual(orders("7", "7", "9999999", "10000000"), [7, 10_000_003, 9_999_999, 10_000_005]);
  assert.deepEqual(checkNumbers("7", "", "7").unnumbered.map(({ row }) => row), [2, 3]);
});

test("the merged rows of a child share its privilege and its group", () => {
  const checked = checkRows([
    `1;А;${iins[0]};1.1.2022;5.3.2024;многодетная;`,
    ";;;;5.3.2023;;",
    `2;Б;${iins[1]};1.1.2022;6.3.2023;;коррекционная`,
    ";;;;6.3.2024;;",
    ";;;2.2.2021;7.3.2022;;", // Born on another day: another child.
  ]);
  assert.deepEqual(queueOf(checked), ["А 2023-03-05 ordinary first_priority", "Б 2023-03-06 correctional general"]);
  assert.deepEqual(wrongsOf(checked), ["1 twice", "4 twice", "5 no_iin"]);
});

test("a workbook's cell that is merged over several rows counts in each, also in the headings", () => {
  const below = [`1;А;${iins[0]};01.01.2022;05.03.2023;;коррекционная`, `2;Б;${iins[1]};01.01.2022;06.03.2023`, `3;В;${iins[2]};01.01.2022;07.03.2023`];
  for (const headings of [[HEADINGS, ""], ["№;ФИО;ИИН;Дата;;Льгота;Группа", ";;;рождения;заявления"]]) {
    const merged = [...(headings[1] ? "ABCFG" : "ABCDEFG")].map((column) => `${column}1:${column}2`);
    const checked = checkFile(toXlsx([...headings, ...below].map((row) => row.split(";")), zipSync, [...merged, "G3:G4"]));
    assert.deepEqual(checked.children.map(({ order, kind }) => `${order} ${kind}`), ["1 correctional", "2 correctional", "3 ordinary"]);
    assert.deepEqual(checked.faults, []);
  }
});

test("which privilege counts is asked when the rows of a child differ", () => {
  const rows = [`1;А;${iins[0]};1.1.2022;1.4.2025;многодетная;`, `2;А;${iins[0]};1.1.2022;1.4.2022;;`];
  const asked = checkRows(rows).questions.filter(({ answer }) => !answer);
  assert.deepEqual(asked.map(({ about, text, rows: count }) => `${about} ${text} ${count.length}`), ["twice general first_priority 2"]);
  for (const category of ["general", "first_priority"]) {
    assert.deepEqual(queueOf(checkRows(rows, answerTo(checkRows(rows), "twice", category))), [`А 2022-04-01 ordinary ${category}`]);
  }
});

test("a child with a row that is not right is held back, and comes in with its earliest date once that is corrected", () => {
  const checkWith = (day: string) => checkRows([`1;А;${iins[0]};1.1.2022;1.4.2025;сирота;`, `;;;;${day};;`]);
  assert.deepEqual([checkWith("31.02.2023").children, wrongsOf(checkWith("31.02.2023"))], [[], ["1 other_row", "2 wrong_applied"]]);
  assert.deepEqual(queueOf(checkWith("01.02.2023")), ["А 2023-02-01 ordinary first_priority"]);
});

test("correcting a row does not change the order of the other children", () => {
  for (const numbers of [["10", "20", "30", ""], ["01", "02", "03", "04"], ["", "", "", ""]]) {
    const checkWith = (faulty: string) => checkRows([..."АБВГ"].map((name, i) => `${numbers[i]};${name};${iins[i]};1.1.2022;${faulty === name ? 31 : "01"}.02.2023;;`));
    assert.deepEqual(checkWith("Б").children, checkWith("").children.filter(({ name }) => name !== "Б"));
  }
});
