// SPDX-License-Identifier: Apache-2.0
/** The questions about waiting children: how many, where, for how long, and how that has changed. */
import { months as monthNames } from "calendar";
import { category as categories, table as tableWords } from "words";
import { column, overview as words, queue_figures as say } from "words/overview";

import type { Category } from "../data/answers";
import { begin, t } from "../words/say";
import { type Answer, type Cell, districtName, idleMonths, inQueue, monthCell, type Question, queueCell, queueName, ranked, sum } from "./answer";
import type { District, Figures, QueueName, Totals, Waiting } from "./figures";

const CATEGORIES: Category[] = ["out_of_turn", "first_priority", "general"];
export const CATEGORY_NAMES = CATEGORIES.map((category) => begin(categories[category]));
export const WAITING_COLUMNS = [column.waiting, ...CATEGORY_NAMES, column.without_wishes];

export const byCategory = (counts: Record<Category, number>): number[] => CATEGORIES.map((category) => counts[category]);
export const waitingCells = (waiting: Waiting): Cell[] => [waiting.count, ...byCategory(waiting), waiting.without_wishes];
const hasChildren = ({ waiting }: { waiting: Waiting }): boolean => waiting.count > 0;

/** Returns the districts in which children wait: the largest first, and the row without a district last. */
const districtsOf = ({ districts }: Figures): District[] =>
  ranked(districts.filter(hasChildren), ({ district, waiting }) => (district === null ? -1 : waiting.count));

/** Returns the reason why nothing can be said by district, if there is one. */
export function whyNoDistricts({ districts, waiting }: Figures): string | undefined {
  if (districts.every(({ district }) => district === null)) return words.no_districts;
  return waiting.count > 0 && waiting.without_wishes === waiting.count ? words.no_wishes : undefined;
}

export function howMany({ waiting, states, queues }: Totals): Answer {
  const { called, referred, resting, paused } = states;
  const note = called + referred + resting + paused > 0 ? t(say.others, { called, referred, resting, paused }) : undefined;
  if (waiting.count === 0) return { lead: say.nobody, note };
  const rows = queues.filter(hasChildren);
  const [longest] = ranked(rows, (row) => row.waiting.count);
  return {
    lead: t(say.count, { n: waiting.count }),
    more: [t(say.longest, { queue: queueName(longest), n: longest.waiting.count }), t(say.privileged, { n: waiting.count - waiting.general })],
    note,
    chart: { type: "stacked", series: CATEGORY_NAMES, bars: rows.map((row) => ({ label: queueName(row), values: byCategory(row.waiting) })) },
    table: {
      columns: [tableWords.birth_year, ...WAITING_COLUMNS],
      rows: rows.map((row) => [queueCell(row), ...waitingCells(row.waiting)]),
      total: [words.total, ...waitingCells(waiting)],
    },
  };
}

function where(figures: Figures): Answer {
  const reason = figures.waiting.count === 0 ? say.nobody : whyNoDistricts(figures);
  if (reason) return { lead: reason };
  const rows = districtsOf(figures);
  const unknown = rows.find(({ district }) => district === null)?.waiting.count ?? 0;
  return {
    lead: rows[0].district === null ? say.no_district_known : t(say.most, { district: rows[0].district, n: rows[0].waiting.count }),
    more: [unknown > 0 && t(say.unknown, { n: unknown })],
    note: words.district_note,
    chart: { type: "stacked", series: CATEGORY_NAMES, bars: rows.map((row) => ({ label: districtName(row), values: byCategory(row.waiting) })) },
    table: {
      columns: [column.district, ...WAITING_COLUMNS],
      rows: rows.map((row) => [districtName(row), ...waitingCells(row.waiting)]),
      total: [words.total, ...waitingCells(figures.waiting)],
    },
    isRanked: true,
  };
}

/** PLACES are the districts or parts that the table lists after the queues, and HEADING is the title of its first column. */
export function howLong(figures: Totals, queue: QueueName | undefined, heading: string, places: { cell: Cell; waiting: Waiting }[]): Answer {
  const waiting = queue ? inQueue(figures.queues, queue)[0]?.waiting : figures.waiting;
  if (!waiting?.count) return { lead: say.nobody };
  const bounds = figures.wait_months;
  const ranges = bounds.map((from, i) => (i + 1 < bounds.length ? t(say.range, { from, to: bounds[i + 1] - 1 }) : t(say.last_range, { from })));
  const row = (name: Cell, { count, median_days: median, waits }: Waiting): Cell[] => [name, count, median, ...waits];
  const groups = [
    ...figures.categories.filter(hasChildren).map((one) => row(begin(categories[one.category]), one.waiting)),
    ...figures.queues.filter(hasChildren).map((one) => row(queueCell(one), one.waiting)),
    ...places.filter(hasChildren).map((one) => row(one.cell, one.waiting)),
  ];
  return {
    lead: t(say.median, { n: waiting.median_days! }),
    more: [t(say.over_a_year, { n: sum(waiting.waits.filter((_, i) => bounds[i] >= 12)) })],
    note: say.wait_note,
    chart: { type: "stacked", series: [column.waiting], bars: ranges.map((label, i) => ({ label, values: [waiting.waits[i]] })) },
    table: {
      columns: [heading, column.waiting, column.median, ...ranges],
      rows: queue ? [row(queueCell(queue), waiting)] : [row(say.everybody, waiting), ...groups],
    },
  };
}

function howLongInTerritory(figures: Figures, queue?: QueueName): Answer {
  const districts = whyNoDistricts(figures) ? [] : districtsOf(figures);
  return howLong(figures, queue, column.group, districts.map((one) => ({ cell: districtName(one), waiting: one.waiting })));
}

export function howChanged(figures: Totals, queue?: QueueName): Answer {
  const idle = idleMonths(figures);
  const months = figures.months.slice(idle);
  const counts = queue ? (inQueue(figures.queues, queue)[0]?.months.slice(idle) ?? []) : months.map(({ waiting }) => waiting);
  if (sum(counts) === 0 && (queue || months.every(({ applied }) => applied === 0))) return { lead: say.no_history };
  const [before, now] = [counts[0], counts[counts.length - 1]];
  const [year, month] = months[0].month.split("-");
  const total = (name: "applied" | "imported" | "enrolled") => sum(months.map((one) => one[name]));
  const hasHistory = months.length > 1;
  const imported = total("imported") - months[0].imported;
  return {
    lead: !hasHistory ? say.first_month : now === before ? say.same : t(now > before ? say.grew : say.shrank, { n: Math.abs(now - before) }),
    more: [
      hasHistory && t(say.then_and_now, { month: monthNames[Number(month) - 1], year, before, now }),
      imported > 0 && t(say.imported, { n: imported }),
      !queue && t(say.flow, { applied: total("applied"), enrolled: total("enrolled") }),
    ],
    note: say.months_note,
    chart: hasHistory ? { type: "line", points: months.map((one, i) => ({ month: one.month, value: counts[i] })) } : undefined,
    table: queue
      ? { columns: [column.month, column.waiting], rows: months.map((one, i) => [monthCell(one.month), counts[i]]) }
      : {
          columns: [column.month, column.waiting, column.applied, column.imported, column.reinstated, column.enrolled, column.placed_outside, column.withdrawn, column.moved_out],
          rows: months.map((one) => [monthCell(one.month), one.waiting, one.applied, one.imported, one.reinstated, one.enrolled, one.placed_outside, one.withdrawn, one.moved_out ?? 0]),
        },
  };
}

export const WAITING_QUESTIONS: Question[] = [
  { id: "waiting", title: say.how_many, answer: howMany },
  { id: "districts", title: say.where, answer: where },
  { id: "wait", title: say.how_long, hasFilter: true, answer: howLongInTerritory },
  { id: "year", title: say.how_changed, hasFilter: true, answer: howChanged },
];
