// SPDX-License-Identifier: Apache-2.0
/** The questions of an area's overview. Where a territory's overview compares its districts or kindergartens, these compare
 * the area's parts, and each part's name is a link to its own overview. */
import { table as tableWords } from "words";
import { area as say, column, overview as words, queue_figures as queueWords, shortage, unused } from "words/overview";

import { t } from "../words/say";
import { type Answer, type Cell, inQueue, type Question, ranked, sum } from "./answer";
import { pageOfPart, partName } from "./areas";
import type { AreaFigures, LastReports, Part, QueueName } from "./figures";
import { byQueue, chartOf, matters, PLACE_COLUMNS, placeCells } from "./shortage";
import { countSilent, EMPTY_COLUMNS, emptyAnswer, emptyCells, endedOf, lapsedReferrals, REFERRAL_COLUMNS, referralCells, silenceAnswer } from "./unused";
import { byCategory, CATEGORY_NAMES, howChanged, howLong, howMany, WAITING_COLUMNS, waitingCells } from "./waiting";

interface Row extends Omit<Part, "name"> {
  name: string;
  cell: Cell;
}

function rowsOf(figures: AreaFigures): Row[] {
  return figures.parts.map((part) => {
    const name = partName(figures, part);
    const number = figures.part_level === "territory" ? { column: tableWords.territory_number, value: part.territory } : undefined;
    return { ...part, name, cell: { shown: name, saved: name, href: pageOfPart(figures, part), number } };
  });
}

const partColumn = ({ part_level: level }: AreaFigures): string => ({ region: say.region, district: column.district, territory: tableWords.territory })[level];

/** Returns which parts the page has, or "" if it has all. */
export function sayWhichParts({ first, parts, part_count: all }: AreaFigures): string {
  if (parts.length === all) return "";
  return parts.length === 0 ? say.past_end : t(say.some_parts, { from: first, to: first + parts.length - 1, all });
}

/** Makes an answer that compares the parts. If the page has only some of them, its note says so and it has no total.
 * Its lead is then limited to those parts too, unless it comes from the area's totals. */
function comparing(answer: (figures: AreaFigures, queue?: QueueName) => Answer, leadFrom: "parts" | "totals" = "parts"): typeof answer {
  return (figures, queue) => {
    const which = sayWhichParts(figures);
    if (figures.parts.length === 0) return { lead: which };
    const { lead, note, table, ...rest } = answer(figures, queue);
    return { ...rest, lead: which && leadFrom === "parts" ? t(say.on_this_page, { lead }) : lead, note: [note, which].filter(Boolean).join(" "), table: table && which ? { ...table, total: undefined } : table };
  };
}

/** Lists every part, also one in which nobody waits, so that each can be opened. */
function where(figures: AreaFigures): Answer {
  const rows = rowsOf(figures);
  const [longest] = rows;
  const sizeOf = <T>(size: T): T[] => (figures.part_level === "territory" ? [] : [size]);
  return {
    lead: longest.waiting.count > 0 ? t(say.most_waiting, { name: longest.name, n: longest.waiting.count }) : queueWords.nobody,
    note: figures.parts.some(({ name }) => name === null) ? `${say.parts_note} ${say.unnamed_note}` : say.parts_note,
    chart: { type: "stacked", series: CATEGORY_NAMES, bars: rows.map((row) => ({ label: row.name, values: byCategory(row.waiting) })) },
    table: {
      columns: [partColumn(figures), ...WAITING_COLUMNS, ...sizeOf(say.territories), say.kindergartens],
      rows: rows.map((row) => [row.cell, ...waitingCells(row.waiting), ...sizeOf(row.territories), row.last_reports.count]),
      total: [words.total, ...waitingCells(figures.waiting), ...sizeOf(figures.territories), figures.last_reports.count],
    },
    isRanked: true,
  };
}

function waitingTimes(figures: AreaFigures, queue?: QueueName): Answer {
  return howLong(figures, queue, say.group, rowsOf(figures));
}

/** Returns each part's figures in QUEUE, or in all queues. A part without figures in QUEUE is left out. */
function balancesOf(figures: AreaFigures, queue?: QueueName): (Pick<Row, "name" | "cell" | "supply" | "missing"> & { wanted: number })[] {
  return rowsOf(figures).flatMap((row) =>
    queue ? inQueue(row.queues, queue).map(({ supply, missing, waiting }) => ({ ...row, supply, missing, wanted: waiting })) : [{ ...row, wanted: row.waiting.count }],
  );
}

function whereMissing(figures: AreaFigures, queue?: QueueName): Answer {
  const rows = ranked(balancesOf(figures, queue).filter(matters), (row) => row.missing);
  if (rows.length === 0) return { lead: shortage.nothing };
  return {
    lead: rows[0].missing > 0 ? t(shortage.worst, { name: rows[0].name, n: rows[0].missing }) : shortage.enough,
    note: say.missing_note,
    chart: chartOf(column.waiting, rows),
    table: { columns: [partColumn(figures), column.missing, column.waiting, ...PLACE_COLUMNS], rows: rows.map((row) => [row.cell, row.missing, row.wanted, ...placeCells(row.supply)]) },
    isRanked: true,
  };
}

function whereEmpty(figures: AreaFigures, queue?: QueueName): Answer {
  const all = balancesOf(figures, queue).map((row) => ({ ...row, values: emptyCells(row.supply) }));
  const rows = ranked(all.filter(({ values }) => sum(values) > 0), ({ values }) => sum(values));
  if (rows.length === 0) return emptyAnswer(figures, queue);
  return {
    ...emptyAnswer(figures, queue),
    chart: { type: "stacked", series: EMPTY_COLUMNS, bars: rows.map(({ name, values }) => ({ label: name, values })) },
    table: { columns: [partColumn(figures), ...EMPTY_COLUMNS, column.waiting], rows: rows.map((row) => [row.cell, ...row.values, row.wanted]) },
    isRanked: true,
  };
}

function whereSilent(figures: AreaFigures): Answer {
  if (figures.last_reports.count === 0) return { lead: unused.no_kindergartens };
  const cells = (reports: LastReports): Cell[] => [countSilent(figures.report_weeks, reports), reports.never, reports.count];
  const rows = ranked(rowsOf(figures).filter((row) => row.last_reports.count > 0), (row) => countSilent(figures.report_weeks, row.last_reports) + row.last_reports.never);
  return {
    ...silenceAnswer(figures.report_weeks, figures.last_reports),
    table: {
      columns: [partColumn(figures), words.key_silent, words.key_never, say.kindergartens],
      rows: rows.map((row) => [row.cell, ...cells(row.last_reports)]),
      total: [words.total, ...cells(figures.last_reports)],
    },
    isRanked: true,
  };
}

function whereLapsed(figures: AreaFigures): Answer {
  const rows = ranked(rowsOf(figures).filter(({ referrals }) => referrals.made + endedOf(referrals) > 0), ({ referrals }) => referrals.lapsed);
  const lapsing = rows.filter(({ referrals }) => referrals.lapsed > 0);
  if (lapsing.length === 0) return { lead: rows.length === 0 ? unused.no_referrals : unused.none_lapsed };
  return {
    lead: t(say.most_lapsed, { name: rows[0].name, n: rows[0].referrals.lapsed }),
    chart: { type: "stacked", series: [column.lapsed], bars: lapsing.map((row) => ({ label: row.name, values: [row.referrals.lapsed] })) },
    table: { columns: [partColumn(figures), ...REFERRAL_COLUMNS], rows: rows.map((row) => [row.cell, ...referralCells(row.referrals)]) },
    isRanked: true,
  };
}

export const AREA_QUESTIONS: Question<AreaFigures>[] = [
  { id: "parts", title: say.where, answer: comparing(where) },
  { id: "waiting", title: queueWords.how_many, answer: howMany },
  { id: "wait", title: queueWords.how_long, hasFilter: true, answer: waitingTimes },
  { id: "year", title: queueWords.how_changed, hasFilter: true, answer: howChanged },
  { id: "missing", title: shortage.by_queue, answer: (figures) => byQueue(figures, say.missing_note) },
  { id: "missing-parts", title: say.where_missing, hasFilter: true, answer: comparing(whereMissing) },
  { id: "empty", title: say.where_empty, hasFilter: true, answer: comparing(whereEmpty, "totals") },
  { id: "silent", title: say.where_silent, answer: comparing(whereSilent, "totals") },
  { id: "lapsed", title: unused.how_many_lapse, answer: lapsedReferrals },
  { id: "lapsed-parts", title: say.where_lapse, answer: comparing(whereLapsed) },
];
