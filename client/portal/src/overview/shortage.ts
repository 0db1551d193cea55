// SPDX-License-Identifier: Apache-2.0
/** The questions about demand and supply. A place serves only the children of its own queue, so missing places are
 * counted for each queue and then added: a free place for 2021 does not help a child born in 2024. */
import { table as tableWords } from "words";
import { column, overview as words, shortage as say } from "words/overview";

import { begin, t } from "../words/say";
import { type Answer, type Cell, districtName, inQueue, kindergartenCell, kindergartenName, languageName, offersOf, type Question, queueCell, queueName, ranked, sectionName, sum } from "./answer";
import type { Figures, KindergartenSection, QueueName, QueueSupply, Supply, Totals } from "./figures";
import { whyNoDistricts } from "./waiting";

/** Demand against supply in one queue, district or kindergarten. */
interface Balance {
  name: string;
  cell?: Cell;
  wanted: number;
  missing: number;
  supply: Supply;
}

export const PLACE_COLUMNS = [column.called, column.free, column.reported, column.capacity, column.attending];

export const placeCells = ({ called, free, reported, capacity, attending }: Supply): Cell[] => [called, free, reported, capacity, attending];
/** A called child no longer waits, but its place is free until it claims one. */
const lack = (wanted: number, { called, free }: Supply): number => Math.max(wanted + called - free, 0);
export const matters = ({ wanted, supply }: Balance): boolean => wanted + supply.any + supply.called + supply.free + supply.reported + (supply.capacity ?? 0) + (supply.attending ?? 0) > 0;

const missingIn = (rows: QueueSupply[]): number => sum(rows.map(({ supply }) => lack(supply.first, supply)));

/** Returns the balance of a district or a kindergarten in QUEUE or in all queues, or nothing if it has no figures there.
 * The missing places are counted in each of PARTS. */
function balanceOf(name: string, whole: { supply: Supply; queues: QueueSupply[] }, queue?: QueueName, parts = whole.queues): Balance[] {
  const supply = queue ? inQueue(whole.queues, queue)[0]?.supply : whole.supply;
  return supply ? [{ name, supply, wanted: supply.first, missing: missingIn(inQueue(parts, queue)) }] : [];
}

export const chartOf = (wanted: string, rows: Balance[]): Answer["chart"] => ({
  type: "grouped",
  series: [wanted, column.free, column.reported],
  bars: rows.map((row) => ({ label: row.name, values: [row.wanted, row.supply.free, row.supply.reported] })),
});

export function byQueue({ queues, waiting, supply }: Totals, note: string): Answer {
  const rows = queues
    .map((one) => ({ name: queueName(one), cell: queueCell(one), wanted: one.waiting.count, missing: one.missing ?? lack(one.waiting.count, one.supply), supply: one.supply }))
    .filter(matters);
  if (rows.length === 0) return { lead: say.nothing };
  const missing = sum(rows.map((row) => row.missing));
  const [worst] = ranked(rows, (row) => row.missing);
  return {
    lead: missing > 0 ? t(say.missing, { n: missing }) : waiting.count > 0 ? say.enough : say.no_demand,
    more: [missing > 0 && t(say.worst_queue, { name: worst.name, n: worst.missing })],
    note,
    chart: chartOf(column.waiting, rows),
    table: {
      columns: [tableWords.birth_year, column.missing, column.waiting, ...PLACE_COLUMNS],
      rows: rows.map((row) => [row.cell, row.missing, row.wanted, ...placeCells(row.supply)]),
      total: [words.total, missing, waiting.count, ...placeCells(supply)],
    },
  };
}

/** Answers for districts or kindergartens, where the demand is the families' first wishes. */
function byWishes(figures: Figures, queue: QueueName | undefined, balances: Balance[], texts: { column: string; note: string; enough: string }): Answer {
  const waiting = queue ? inQueue(figures.queues, queue)[0]?.waiting : figures.waiting;
  if (!waiting?.count) return { lead: say.no_demand };
  if (waiting.without_wishes === waiting.count) return { lead: words.no_wishes };
  const rows = ranked(balances.filter(matters), (row) => row.missing);
  const [worst] = rows;
  return {
    lead: worst.missing > 0 ? t(say.worst, { name: worst.name, n: worst.missing }) : texts.enough,
    more: [waiting.without_wishes > 0 && t(say.without_wishes, { n: waiting.without_wishes })],
    note: texts.note,
    chart: chartOf(column.first, rows),
    table: {
      columns: [texts.column, column.missing, column.first, column.any, ...PLACE_COLUMNS],
      rows: rows.map((row) => [row.cell ?? row.name, row.missing, row.wanted, row.supply.any, ...placeCells(row.supply)]),
    },
    isRanked: true,
  };
}

function byDistrict(figures: Figures, queue?: QueueName): Answer {
  const reason = whyNoDistricts(figures);
  if (reason) return { lead: reason };
  const balances = figures.districts.flatMap((one) => balanceOf(districtName(one), one, queue));
  return byWishes(figures, queue, balances, { column: column.district, note: `${words.district_note} ${say.wishes_note}`, enough: say.enough_in_districts });
}

function byKindergarten(figures: Figures, queue?: QueueName): Answer {
  const balances = figures.kindergartens.flatMap((one) =>
    balanceOf(kindergartenName(one), one, queue, offersOf(figures, one)).map((row) => ({ ...row, cell: kindergartenCell(one) })),
  );
  const note = figures.sections.length > 0 ? `${say.wishes_note} ${say.language_note}` : say.wishes_note;
  return byWishes(figures, queue, balances, { column: tableWords.kindergarten, note, enough: say.enough_for_wishes });
}

/** The sections of a kindergarten stay together, so that free places of one language appear beside a shortage in another. */
function byLanguage({ sections, queues: townQueues }: Figures, queue?: QueueName): Answer {
  const all = sections.map((section) => {
    const queues = inQueue(section.queues, queue);
    const counts = (["first", "any", "called", "free", "reported"] as const).map((key) => sum(queues.map(({ supply }) => supply[key])));
    return { ...section, queues, counts, missing: missingIn(queues) };
  });
  const wholes = [...new Set(all.map(({ kindergarten }) => kindergarten))].map((number) => all.filter(({ kindergarten }) => kindergarten === number));
  const listed = ranked(wholes.filter((parts) => parts.some(({ counts }) => sum(counts) > 0)), (parts) => sum(parts.map(({ missing }) => missing)));
  if (listed.length === 0) return { lead: say.no_language_figures };
  const rows = listed.flat();
  const [worst] = ranked(rows, ({ missing }) => missing);
  const spare = sum(listed.map(spareBesideShortage));
  const withoutWishes = sum(inQueue(townQueues, queue).map(({ kind, waiting }) => (kind === "ordinary" ? waiting.without_wishes : 0)));
  return {
    lead: worst.missing > 0 ? t(say.worst, { name: sectionName(worst), n: worst.missing }) : say.enough_in_languages,
    more: [spare > 0 && t(say.other_language, { n: spare }), withoutWishes > 0 && t(say.without_wishes, { n: withoutWishes })],
    note: `${say.sections_note} ${say.wishes_note}`,
    table: {
      columns: [tableWords.kindergarten, column.language, column.missing, column.first, column.any, column.called, column.free, column.reported],
      rows: rows.map((row) => [kindergartenCell(row), begin(languageName(row)), row.missing, ...row.counts]),
    },
    isRanked: true,
  };
}

/** Returns how many missing places of the SECTIONS of one kindergarten are matched by places of the same birth year in
 * another of them, beyond all wishes for that one. */
function spareBesideShortage(sections: KindergartenSection[]): number {
  const rows = sections.flatMap(({ queues }) => queues);
  const years = [...new Set(rows.map(({ birth_year: year }) => year))].map((year) => inQueue(rows, { birth_year: year, kind: "ordinary" }));
  const spareIn = (same: QueueSupply[]) => sum(same.map(({ supply }) => Math.max(supply.free - supply.any - supply.called, 0)));
  return sum(years.map((same) => Math.min(missingIn(same), spareIn(same))));
}

export const SHORTAGE_QUESTIONS: Question[] = [
  { id: "missing", title: say.by_queue, answer: (figures) => byQueue(figures, say.queue_note) },
  { id: "missing-districts", title: say.by_district, hasFilter: true, answer: byDistrict },
  { id: "missing-kindergartens", title: say.by_kindergarten, hasFilter: true, answer: byKindergarten },
  { id: "missing-languages", title: say.by_language, hasFilter: true, isAsked: ({ sections }) => sections.length > 0, answer: byLanguage },
];
