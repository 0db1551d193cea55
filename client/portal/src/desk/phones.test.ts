// SPDX-License-Identifier: Apache-2.0
/** Tests which telephone numbers are found in the cells of a register. */
import assert from "node:assert/strict";
import { test } from "node:test";

import { topicOf } from "../register/layout/vocabulary";
import { phonesIn } from "./phones";

const NUMBER = "+77011234567";

test("a number is found as people type it and as Excel stores it", () => {
  const typed = ["8 701 123 45 67", "+7 (701) 123-45-67", "8\u00a0701\u00a0123–45–67", "701.123.45.67", "сот. 87011234567 (мама)", "'+77011234567"];
  const stored = ["87011234567", "77011234567", "7011234567", "87011234567.0", "87011234567,00", "87,011,234,567", "7.7011234567E+10", "8,7011234567e10"];
  for (const text of [...typed, ...stored]) assert.deepEqual(phonesIn(text), [NUMBER], text);
  assert.deepEqual(phonesIn("+996 555 123 456"), ["+996555123456"]);
});

test("several numbers in one cell stay apart, and a mobile one comes first", () => {
  for (const between of [", ", ";", "/", "\n", " ", " папа "]) {
    assert.deepEqual(phonesIn(`8 701 123 45 67${between}8 777 000 00 01`), [NUMBER, "+77770000001"], between);
  }
  assert.deepEqual(phonesIn("7771234567 87011234567"), ["+77771234567", NUMBER]);
  assert.deepEqual(phonesIn("8 (7187) 33-44-55, +7 701 123 45 67"), [NUMBER, "+77187334455"]);
  assert.deepEqual(phonesIn("87011234567 2-33-44"), [NUMBER]);
});

test("a number with missing or extra digits is not guessed", () => {
  for (const text of ["", "701", "8701123456", "+7 701 123 45 6", "7701123456", "870112345678", "7.701E+10", "8,70112E+10", "+996 555", "996 555 123 456"]) {
    assert.deepEqual(phonesIn(text), [], text);
  }
});

test("the columns of the parent's name and telephone number are guessed", () => {
  const headings = [
    ["ФИО родителя", "Телефон родителя"],
    ["Родитель", "Тел. матери"],
    ["Ф.И.О. законного представителя", "Контактный телефон"],
    ["Ата-анасының аты-жөні", "Ата-анасының телефоны"],
    ["Parent's name", "Parent's phone"],
  ];
  for (const pair of headings) {
    assert.deepEqual([...pair, "ФИО ребенка"].map(topicOf), ["parent", "phone", "name"], pair.join());
  }
});
