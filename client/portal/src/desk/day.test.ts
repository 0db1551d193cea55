// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";

import { appliedOn, provenAt, whyNot } from "./applied";
import { bornOn, readDay, readHour } from "./day";

test("every ordinary spelling of a day is taken", () => {
  const may = ["5.5.2020", "05.05.2020", " 05/05/2020 ", "05 05 2020", "5-5-2020", "5.5.20", "2020-05-05", "2020.5.5", "05052020", "20200505"];
  const named = ["5 мая 2020", "5 мая 2020 г.", "5 Май 2020 года", "5 мамыр 2020", "2020 ж. 5 мамыр", "2020 жылғы 5 мамыр"];
  for (const text of [...may, ...named, "5 May 2020", "May 5, 2020", "5th May 2020", "5th of May 2020", "May 5th, 2020", "5-го мая 2020", "5го мая 2020г."])
    assert.equal(readDay(text), "2020-05-05", text);
  assert.equal(readDay("20122021"), "2021-12-20");

  const months = ["қаңтар", "ақпан", "наурыз", "сәуір", "мамыр", "маусым", "шілде", "тамыз", "қыркүйек", "қазан", "қараша", "желтоқсан"];
  const russian = ["января", "февраля", "марта", "апреля", "мая", "июня", "июля", "августа", "сентября", "октября", "ноября", "декабря"];
  for (const names of [months, russian]) {
    names.forEach((name, i) => assert.equal(readDay(`9 ${name} 2021`), `2021-${String(i + 1).padStart(2, "0")}-09`));
  }
});

test("what is no day is refused", () => {
  const wrong = ["", "2020", "2020 г.", "31.02.2022", "29.02.2021", "00.05.2020", "5.13.2020", "5 5", "5.5.202", "5 мрта 2020"];
  for (const text of [...wrong, "5.5.2020 5", "5 мая", "мая 2020", "55.2020", "31022022", "5052020"]) assert.equal(readDay(text), undefined, text);
});

test("a child is born on the day in its number, unless its application has another year", () => {
  assert.equal(bornOn("220715500120", 2022), "2022-07-15");
  assert.equal(bornOn("220715500120", 2021), "2021");
  assert.equal(bornOn("229999500015", 2022), "2022");
});

test("an hour is taken as people write it", () => {
  for (const text of ["9:30", "09:30", "9.30", "0930", " 9 30 ", "09-30"]) assert.equal(readHour(text), "09:30", text);
  assert.equal(readHour("9"), "09:00");
  assert.equal(readHour("23:59"), "23:59");
  for (const text of ["", "24:00", "9:60", "9:3", "930:00", "morning", "-1"]) assert.equal(readHour(text), undefined, text);
});

test("a day that is proven without an hour is behind all of that day, and before the next", () => {
  const now = "2026-11-24T10:12:03+05:00";
  assert.equal(provenAt("2024-03-11", "", now), Date.parse("2024-03-12T00:00:00+05:00") - 1);
  assert.equal(provenAt("2024-03-11", "09:30", now), Date.parse("2024-03-11T09:30:00+05:00"));
  assert.equal(appliedOn("2024-03-11T23:59:59+05:00"), appliedOn("2024-03-11T00:00:00+05:00"));
  assert.match(appliedOn("2024-03-11T09:30:00+05:00"), /, 09:30$/);
});

test("an application has a day between the child's birth and today", () => {
  const now = "2026-11-24T00:30:00+05:00";
  assert.equal(whyNot("2026-11-24", "2022-07-15", now), undefined);
  assert.equal(whyNot("2022-07-15", "2022-07-15", now), undefined);
  assert.equal(whyNot("2022-01-01", "2022", now), undefined);
  const refusals = [whyNot(undefined, "2022", now), whyNot("2026-11-25", "2022", now), whyNot("2022-07-14", "2022-07-15", now), whyNot("2021-12-31", "2022", now)];
  assert.equal(new Set(refusals).size, 4);
  assert.ok(refusals.every(Boolean));
});
