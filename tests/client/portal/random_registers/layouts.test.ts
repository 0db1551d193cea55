// SPDX-License-Identifier: Apache-2.0
/** Registers in random layouts lose nothing silently. Before any question is answered, each child is read correctly, named in an
 * open question, or listed with a reason. Once the open questions are answered truthfully, the result is exactly the truth. The
 * clerk corrects a guess only about a column that a question names, so any other wrong guess counts as a silent loss.
 *
 * KZ_SEED=N runs one register, and KZ_SEED_FILE=PATH saves it. KZ_SEED=N-M runs a range of seeds. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { test } from "node:test";

import { readIin } from "../../../../client/portal/src/data/iin";
import { check, survey } from "../../../../client/portal/src/register/check";
import { readFile } from "../../../../client/portal/src/register/file";
import type { Answers, Checked, Position, Question } from "../../../../client/portal/src/register/model";
import { answerTruthfully, correctRoles } from "./clerk";
import { type Entry, generate, type Register } from "./generate";
import { TODAY } from "./people";

const SEED_COUNT = process.env.KZ_SHORT ? 60 : 3000;
/** These seeds have rare layouts that are easy to misread, so every run includes them. */
const REGRESSION_SEEDS = [
  1251, 2674, 3323, 3669, 3908, 4143, 4443, 4450, 5229, 6713, 6856, 8817, 9216, 9493, 11579, 11717, 11840, 16123, 16250, 16272, 16813, 16941,
  17531, 17688, 18005, 18152, 18524, 19960, 20791,
];
/** An answer can raise new questions, but only a few times. */
const ROUND_COUNT_MAX = 8;

const placeOf = ({ sheet, row }: Position): string => `${sheet}!${row + 1}`;
const openIn = ({ questions }: Checked): Question[] => questions.filter(({ answer }) => answer === undefined);

/** Describes how the page's result for a child differs from the truth, or returns undefined. */
function differenceOf({ children, gone, faults }: Checked, entry: Entry): string | undefined {
  const { iin, day, born, category, kind, state, mistake } = entry.person;
  const child = children.find((one) => one.iin === iin);
  const listed = faults.filter((fault) => placeOf(fault) === placeOf(entry));
  if (mistake && !child) return listed.length > 0 ? undefined : `its ${mistake} is not listed`;
  if (state === "left" && !child) return gone.some((one) => one.iin === iin) ? undefined : `left, but is listed as [${listed.map(({ wrong }) => wrong)}]`;
  if (!child) return `is not imported; listed as [${listed.map(({ wrong }) => wrong)}]`;
  // A child that attends needs no date.
  const expected = [placeOf(entry), state, category, kind, born.slice(0, 4), state === "attends" && mistake ? child.day : mistake ?? day, ...new Set(entry.wishes)].join(" · ");
  const actual = [placeOf(child), child.attends === undefined ? "waits" : "attends", child.category, child.kind, child.birth_year, child.day, ...(child.wishes ?? [])].join(" · ");
  return actual === expected ? undefined : `is "${actual}", not "${expected}"`;
}

/** Nothing reveals a table without any identity number that stands beside another one. It has no child that could be imported, so it
 * is enough that the page lists its names as unused content. */
function isUnusedTable({ entries }: Register, { unused }: Checked, { table }: Entry): boolean {
  const names = table.left + table.fields.findIndex(({ roles }) => roles?.includes("name"));
  const hasNoNumber = entries.every((entry) => entry.table !== table || entry.person.mistake === "no_iin");
  return hasNoNumber && unused.some(({ sheet, column }) => sheet === table.sheet && column?.index === names);
}

/** Finds two children of one day and one queue that are not in the order of their applications. */
function disorderOf({ children }: Checked, entries: Entry[]): string | undefined {
  const last = new Map<unknown, Map<string, { entry: Entry; order: number }>>();
  for (const entry of entries) {
    const child = children.find(({ iin }) => iin === entry.person.iin);
    if (!child || child.attends !== undefined) continue;
    const queues = last.get(entry.run) ?? last.set(entry.run, new Map()).get(entry.run)!;
    const queue = [child.birth_year, child.kind, child.category, child.day].join();
    const before = queues.get(queue);
    if (before && before.order >= child.order) return `${placeOf(entry)} is not behind ${placeOf(before.entry)}`;
    queues.set(queue, { entry, order: child.order });
  }
  return undefined;
}

/** Returns the places and numbers of the children's identity numbers anywhere in the file. Parents have the month 99. */
function numbersIn({ pages, plan }: Register): string[] {
  return pages.flatMap(({ name, rows, box }) => {
    const texts = rows.flatMap((cells, row) => cells.flatMap((cell) => ({ row, text: `${cell?.text}|${plan.isWorkbook ? cell?.comment : ""}` })));
    return [...texts, ...(box ? [box] : [])].flatMap(({ row, text }) =>
      (text.match(/\d\d[01]\d{3} ?\d{6}/g) ?? []).flatMap((found) => (readIin(found) ? `${placeOf({ sheet: name, row })} ${readIin(found)}` : [])),
    );
  });
}

/** Asserts the truth for every row that no open question names. IS_FINAL: a child must not even be listed without need. */
function assertAccounted(register: Register, checked: Checked, isFinal: boolean): void {
  const asked = new Set(openIn(checked).flatMap(({ rows }) => rows.map(placeOf)));
  const listed = new Set(checked.faults.map(placeOf));
  const isImported = ({ person }: Entry) => checked.children.some(({ iin }) => iin === person.iin);
  const settled = register.entries.filter((entry) => !asked.has(placeOf(entry)) && (isFinal || isImported(entry) || !listed.has(placeOf(entry))));
  const accounted = new Set([...checked.children, ...checked.faults].map((one) => `${placeOf(one)} ${one.iin}`));
  for (const number of numbersIn(register)) assert.ok(accounted.has(number) || asked.has(number.slice(0, -13)), `${number} is neither imported nor listed`);
  // An open question about another row of the same child names the child as well.
  const askedIins = new Set(numbersIn(register).flatMap((number) => (asked.has(number.slice(0, -13)) ? number.slice(-12) : [])));
  const compared = settled.filter((entry) => !askedIins.has(entry.person.iin) && !isUnusedTable(register, checked, entry));
  for (const entry of compared) {
    const difference = differenceOf(checked, entry);
    assert.ok(!difference, `${placeOf(entry)} ${difference}`);
  }
  const disorder = disorderOf(checked, compared);
  assert.ok(!disorder, disorder);
  const stranger = checked.children.find((child) => !asked.has(placeOf(child)) && !register.entries.some(({ person }) => person.iin === child.iin));
  assert.ok(!stranger, `${stranger && placeOf(stranger)} is imported, but is not in the queue`);
}

function importRegister(register: Register): void {
  const sheets = readFile(register.bytes);
  assert.ok(typeof sheets !== "string", `the file is refused: ${sheets}`);
  const surveyed = survey(sheets, TODAY);
  const answers: Answers = {};
  for (let round = 0; round < ROUND_COUNT_MAX; round++) {
    const checked = check(surveyed, { ...answers }, TODAY);
    const open = openIn(checked);
    assertAccounted(register, checked, open.length === 0);
    if (open.length === 0) return;
    for (const question of open) {
      const answer = answerTruthfully(register, question);
      assert.ok(question.options.includes(answer), `the question about ${question.about} "${question.text}" does not offer "${answer}"`);
      Object.assign(answers, { [question.key]: answer }, correctRoles(register, question, checked.questions));
    }
  }
  assert.fail("the questions do not end");
}

test("every child of a register in a random layout is imported correctly, asked about, or listed", () => {
  const { KZ_SEED, KZ_SEED_FILE } = process.env;
  const [first, last = first] = KZ_SEED ? KZ_SEED.split("-").map(Number) : [1, SEED_COUNT];
  assert.ok(first <= last, `KZ_SEED must be a number or a range such as 1-500, not "${KZ_SEED}"`);
  const seeds = [...new Set([...Array.from({ length: last - first + 1 }, (_, i) => first + i), ...(KZ_SEED ? [] : REGRESSION_SEEDS)])];
  const failures = seeds.flatMap((seed) => {
    const register = generate(seed);
    if (KZ_SEED_FILE) writeFileSync(KZ_SEED_FILE, register.bytes);
    try {
      importRegister(register);
      return [];
    } catch (error) {
      return `KZ_SEED=${seed}: ${(error as Error).message} ${JSON.stringify(register.plan)}`;
    }
  });
  assert.ok(failures.length === 0, `${failures.length} of ${seeds.length} registers fail:\n${failures.slice(0, 20).join("\n")}`);
});
