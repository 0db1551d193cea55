// SPDX-License-Identifier: Apache-2.0
import assert from "node:assert/strict";
import { test } from "node:test";
import { speech } from "words";
import { area, overview as words, queue_figures as queueWords, shortage, unused } from "words/overview";

import { t } from "../words/say";
import { type Answer, type Cell, rowsToSave, sectionName, withDistinctNames } from "./answer";
import { AREA_QUESTIONS } from "./areaQuestions";
import { readAddress } from "./areas";
import type { AreaFigures, Figures, Kindergarten, QueueName, Supply, Waiting } from "./figures";
import { SHORTAGE_QUESTIONS } from "./shortage";
import { UNUSED_QUESTIONS } from "./unused";
import { WAITING_QUESTIONS } from "./waiting";

const QUESTIONS = [...WAITING_QUESTIONS, ...SHORTAGE_QUESTIONS, ...UNUSED_QUESTIONS];
const OLDER: QueueName = { birth_year: 2021, kind: "ordinary" };
const YOUNGER: QueueName = { birth_year: 2024, kind: "ordinary" };
const referrals = { made: 0, enrolled: 0, declined: 0, lapsed: 0, revoked: 0, withdrawn: 0 };
const noMonths = Array<number>(12).fill(0);

const supplyOf = (more: Partial<Supply> = {}): Supply => ({ first: 0, any: 0, called: 0, free: 0, open: 0, reported: 0, capacity: null, attending: null, unreported: 0, ...more });

function waitingOf(count: number, withoutWishes = 0): Waiting {
  return { count, out_of_turn: 0, first_priority: 0, general: count, without_wishes: withoutWishes, median_days: count ? 5 : null, waits: [count, 0, 0, 0, 0, 0] };
}

function kindergartenOf(name: string, more: Partial<Kindergarten> = {}): Kindergarten {
  return { kindergarten: 1, name, open: true, district: null, last_report: null, supply: supplyOf(), referrals, queues: [], ...more };
}

/** Returns a town that began this month, in which WAITING children of 2024 wait. */
function townOf(waiting: Waiting, more: Partial<Figures> = {}): Figures {
  const months = [...noMonths.slice(1), waiting.count];
  const still = { out_of_turn: 0, first_priority: 0, imported: 0, reinstated: 0, enrolled: 0, placed_outside: 0, withdrawn: 0, reported: 0, referrals };
  return {
    index: 1,
    territory: 1,
    from_contacts_file: 0,
    room_unknown: 0,
    date: "2026-12-29",
    wait_months: [0, 3, 6, 12, 24, 36],
    states: { waiting: waiting.count, called: 0, referred: 0, resting: 0, paused: 0 },
    waiting,
    supply: supplyOf(),
    referrals,
    waiting_before: 0,
    months: months.map((n, i) => ({ month: `2026-${String(i + 1).padStart(2, "0")}`, waiting: n, general: n, applied: n, ...still })),
    categories: [{ category: "general", waiting }],
    queues: waiting.count ? [{ ...YOUNGER, waiting, supply: supplyOf(), months }] : [],
    districts: [{ district: null, kindergartens: 0, waiting, supply: supplyOf(), months, queues: [] }],
    kindergartens: [],
    sections: [],
    ...more,
  };
}

const ask = (id: string, figures: Figures, queue?: QueueName): Answer => QUESTIONS.find((question) => question.id === id)!.answer(figures, queue);
const withoutNumber = (cell: Cell): Cell => (typeof cell === "object" && cell?.number ? cell.shown : cell);
const columnOf = ({ table }: Answer, index: number): Cell[] => table!.rows.map((row) => withoutNumber(row[index]));

test("a town without children or places answers each question with a sentence and no table", () => {
  for (const { id } of QUESTIONS) {
    for (const queue of [undefined, YOUNGER]) {
      const { lead, chart, table } = ask(id, townOf(waitingOf(0)), queue);
      assert.ok(lead.endsWith("."), id);
      assert.deepEqual([chart, table], [undefined, undefined], id);
    }
  }
});

test("a town without districts or wishes says which of them is missing, and still counts its missing places", () => {
  const town = townOf(waitingOf(7, 7));
  for (const id of ["districts", "missing-districts"]) assert.equal(ask(id, town).lead, words.no_districts);
  town.districts.unshift({ ...town.districts[0], district: "Есіл", waiting: waitingOf(0) });
  for (const id of ["districts", "missing-districts", "missing-kindergartens"]) assert.equal(ask(id, town).lead, words.no_wishes);
  assert.deepEqual(columnOf(ask("missing", town), 1), [7]);
});

test("a free place of another birth year does not reduce the shortage", () => {
  const queues = [
    { ...OLDER, supply: supplyOf({ free: 30 }), free_since: null },
    { ...YOUNGER, supply: supplyOf({ first: 9, free: 2 }), free_since: null },
  ];
  const few = supplyOf({ first: 1 });
  const kindergartens = [
    kindergartenOf("A", { supply: few, queues: [{ ...YOUNGER, supply: few, free_since: null }] }),
    kindergartenOf("B", { supply: supplyOf({ first: 9, free: 32 }), queues }),
  ];
  const answer = ask("missing-kindergartens", townOf(waitingOf(10), { kindergartens }));
  assert.deepEqual([columnOf(answer, 0), columnOf(answer, 1)], [["B", "A"], [7, 1]]);
});

test("93 children and 3 places leave 90 missing, also when three of the children are called", () => {
  const supply = supplyOf({ first: 90, called: 3, free: 3 });
  const town = townOf(waitingOf(90), { kindergartens: [kindergartenOf("A", { supply, queues: [{ ...YOUNGER, supply, free_since: null }] })] });
  town.queues[0].supply = supply;
  for (const id of ["missing", "missing-kindergartens"]) assert.deepEqual(columnOf(ask(id, town), 1), [90]);
});

test("unreported room stands empty, and is listed first where children wait for it", () => {
  const room = (queue: QueueName, unreported: number) => ({ ...queue, supply: supplyOf({ unreported }), free_since: null });
  const supply = supplyOf({ unreported: 28 });
  const town = townOf(waitingOf(9), { supply, kindergartens: [kindergartenOf("A", { supply, queues: [room(OLDER, 20), room(YOUNGER, 6)] })] });
  const answer = ask("empty", town);
  assert.equal(answer.lead, t(unused.empty, { n: 28 }));
  assert.deepEqual([4, 5].map((column) => columnOf(answer, column)), [[6, 2, 20], [9, 9, 0]]);
  assert.equal(askArea("empty", countryOf({ supply })).lead, answer.lead);
});

test("a held place does not stand empty, and does not date a kindergarten's unreported room", () => {
  const answerFor = (more: Partial<Supply>) => {
    const supply = supplyOf({ free: 1, ...more });
    const queues = [{ ...YOUNGER, supply, free_since: "2026-12-01" }];
    return ask("empty", townOf(waitingOf(9), { supply, kindergartens: [kindergartenOf("A", { supply, queues })] }));
  };
  assert.deepEqual([answerFor({}).lead, answerFor({}).table], [unused.none_empty, undefined]);
  assert.equal(answerFor({ unreported: 2 }).table!.rows[0][6], null);
  assert.ok(answerFor({ open: 1 }).table!.rows[0][6]);
  assert.ok(answerFor({ open: 1 }).note!.includes(unused.since_note));
});

test("no place is said to stand empty only if the room of every kindergarten is known", () => {
  assert.equal(ask("empty", townOf(waitingOf(9))).lead, unused.none_empty);
  assert.equal(ask("empty", townOf(waitingOf(9), { room_unknown: 1 })).lead, unused.none_known);
  assert.equal(ask("empty", townOf(waitingOf(9), { supply: supplyOf({ unreported: 2 }) }), YOUNGER).lead, unused.none_known);
  assert.equal(askArea("empty", countryOf({ room_unknown: 1 })).lead, unused.none_known);
});

test("a kindergarten is silent from the 28th day, and a closed one never is", () => {
  const kindergartens = [
    kindergartenOf("27 days", { last_report: "2026-12-02" }),
    kindergartenOf("28 days", { last_report: "2026-12-01" }),
    kindergartenOf("closed", { open: false }),
    kindergartenOf("never"),
  ];
  const answer = ask("silent", townOf(waitingOf(0), { kindergartens }));
  assert.deepEqual([answer.lead, answer.more], [t(unused.silent, { n: 1, all: 3 }), [t(unused.never_reported, { n: 1, all: 3 })]]);
  assert.deepEqual(columnOf(answer, 0), ["never", "28 days", "27 days"]);
});

test("kindergartens that have never reported may be new, and are neither silent for weeks nor up to date", () => {
  const lead = t(unused.never_reported, { n: 2, all: 2 });
  assert.equal(ask("silent", townOf(waitingOf(0), { kindergartens: [kindergartenOf("A"), kindergartenOf("B")] })).lead, lead);
  assert.equal(askArea("silent", countryOf({ last_reports: { count: 2, weeks: [0, 0, 0, 0, 0], never: 2 } })).lead, lead);
});

test("a district's free places are not said to serve every first choice", () => {
  const town = townOf(waitingOf(2));
  const supply = supplyOf({ first: 2, free: 2 });
  town.districts.unshift({ ...town.districts[0], district: "Есіл", supply, queues: [{ ...YOUNGER, supply, waiting: 2 }] });
  assert.equal(ask("missing-districts", town).lead, shortage.enough_in_districts);
});

test("a town in which nobody waits is not said to have enough free places", () => {
  const queues = [{ ...YOUNGER, waiting: waitingOf(0), supply: supplyOf({ capacity: 25 }), months: noMonths }];
  assert.equal(ask("missing", townOf(waitingOf(0), { queues })).lead, shortage.no_demand);
});

test("growth through an import is named beside the figure, and a month with only a lapse is in the tables", () => {
  const town = townOf(waitingOf(300));
  Object.assign(town.months[11], { applied: 0, imported: 300 });
  town.referrals = town.months[0].referrals = { ...referrals, lapsed: 1 };
  assert.ok(ask("year", town).more!.includes(t(queueWords.imported, { n: 300 })));
  assert.equal(columnOf(ask("lapsed", town), 3)[0], 1);
});

test("kindergartens that share a name are told apart by their numbers", () => {
  const kindergartens = ["Балапан", "Айгөлек", "Балапан"].map((name, i) => kindergartenOf(name, { kindergarten: i + 1 }));
  const answer = ask("silent", withDistinctNames(townOf(waitingOf(0), { kindergartens })));
  assert.deepEqual(columnOf(answer, 0), ["Балапан (#1)", "Айгөлек", "Балапан (#3)"]);
  const saved = rowsToSave({ title: "?", subject: { label: "", name: "Ақтау", number: 9, fileName: "9" }, date: "2026-12-29" }, answer.table!);
  assert.deepEqual([saved[1], ...saved.slice(5)].map((row) => row.at(-1)), [9, 1, 2, 3]);
});

test("the months before a town began are not shown as a rise from zero", () => {
  const answer = ask("year", townOf(waitingOf(300)));
  assert.equal(answer.lead, queueWords.first_month);
  assert.deepEqual([answer.chart, columnOf(answer, 1)], [undefined, [300]]);
});

test("a saved table names its territory and date, and leaves an unknown figure empty instead of zero", () => {
  const rows = rowsToSave({ title: "?", subject: { label: "", name: "Ақтау", fileName: "1" }, date: "2026-12-29" }, ask("missing", townOf(waitingOf(1200))).table!);
  assert.deepEqual([rows[1][1], rows[2][1]], ["Ақтау", "2026-12-29"]);
  assert.deepEqual(rows[5], [2024, 1200, 1200, 0, 0, 0, "", ""]);
});

/** Returns a country of two villages, of which the page has the first. One has 5 children, and the other 5 free places. */
function countryOf(more: Partial<AreaFigures> = {}): AreaFigures {
  const town = townOf(waitingOf(5));
  const reports = { count: 0, weeks: [0, 0, 0, 0, 0], never: 0 };
  const part = { territory: 7, name: "Ақсу", territories: 1, waiting: town.waiting, supply: supplyOf(), missing: 5, referrals, last_reports: reports, queues: [] };
  const queues = town.queues.map((queue) => ({ ...queue, supply: supplyOf({ free: 5 }), missing: 5 }));
  const names = { area: "country", territory: 7, region: null, district: null, territories: 2, part_level: "territory" } as const;
  return { ...town, ...names, queues, report_weeks: [0, 2, 4, 8, 13], last_reports: reports, part_count: 2, first: 1, next: 2, parts: [part], ...more };
}

const askArea = (id: string, figures: AreaFigures): Answer => AREA_QUESTIONS.find((question) => question.id === id)!.answer(figures);

test("a free place in another village does not reduce an area's shortage", () => {
  assert.equal(askArea("missing", countryOf()).table!.total![1], 5);
});

test("a table with only some of an area's parts says so, and has no total", () => {
  const { note, table } = askArea("parts", countryOf());
  assert.ok(note!.endsWith(t(area.some_parts, { from: 1, to: 1, all: 2 })));
  assert.equal(table!.total, undefined);
  for (const id of ["parts", "missing-parts", "lapsed-parts"]) {
    assert.equal(askArea(id, countryOf()).lead, t(area.on_this_page, { lead: askArea(id, countryOf({ part_count: 1 })).lead }));
  }
  assert.ok(askArea("parts", countryOf({ part_count: 1 })).table!.total);
  for (const { id } of AREA_QUESTIONS) assert.ok(askArea(id, countryOf({ first: 9, parts: [] })).lead, id);
});

test("a malformed address names no area", () => {
  assert.deepEqual(readAddress("?area=region&territory=7&first=x"), { level: "region", territory: 7, first: undefined });
  for (const search of ["?territory=7", "?area=region", "?area=town&territory=7", "?area=district&territory=7/work"]) assert.equal(readAddress(search), undefined);
});

test("free places of one language do not hide a shortage in the other, and the kindergarten is listed once", () => {
  const row = (queue: QueueName, supply: Partial<Supply>) => ({ ...queue, supply: supplyOf(supply), free_since: null });
  const special = row({ ...YOUNGER, kind: "correctional" }, { free: 1, open: 1 });
  const section = { kindergarten: 1, name: "Sun", language_name: null, open: true };
  const town = townOf(waitingOf(8, 2), {
    kindergartens: [kindergartenOf("Sun", { supply: supplyOf({ first: 6, any: 6, free: 8, open: 4 }), queues: [row(OLDER, { free: 3 }), row(YOUNGER, { first: 6, any: 6, free: 4, open: 3 }), special] })],
    sections: [
      { ...section, section: 1, language: "ru", queues: [row(OLDER, { free: 3 }), row(YOUNGER, { first: 1, any: 1, free: 4, open: 3 })] },
      { ...section, section: 2, language: "tkm", language_name: "Takelma", queues: [row(YOUNGER, { first: 5, any: 5 })] },
    ],
  });
  const [russian, other] = town.sections.map(sectionName);
  assert.ok(russian.includes(speech.ru) && other.includes("Takelma"));

  const whole = ask("missing-kindergartens", town);
  assert.deepEqual([columnOf(whole, 0), columnOf(whole, 1)], [["Sun"], [5]]);
  const languages = ask("missing-languages", town);
  assert.deepEqual([columnOf(languages, 2), columnOf(languages, 6)], [[0, 5], [7, 0]]);
  assert.deepEqual([languages.lead, languages.more], [t(shortage.worst, { name: other, n: 5 }), [t(shortage.other_language, { n: 3 }), t(shortage.without_wishes, { n: 2 })]]);
  assert.deepEqual(columnOf(ask("empty", town), 0), [russian, "Sun"]);
  assert.deepEqual(columnOf(ask("silent", town), 0), ["Sun"]);
  const { isAsked } = QUESTIONS.find(({ id }) => id === "missing-languages")!;
  assert.deepEqual([town, townOf(waitingOf(6))].map(isAsked!), [true, false]);
});
