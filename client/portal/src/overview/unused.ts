// SPDX-License-Identifier: Apache-2.0
/** The questions about places that are not used: empty places, kindergartens that do not report, and lapsed referrals. */
import { table as tableWords } from "words";
import { column, overview as words, unused as say } from "words/overview";

import { daysBetween } from "../words/dates";
import { t } from "../words/say";
import { type Answer, type Cell, dateCell, idleMonths, inQueue, kindergartenCell, kindergartenName, monthCell, offersOf, type Question, queueCell, queueName, ranked, sum } from "./answer";
import type { Figures, Kindergarten, LastReports, QueueName, Referrals, Supply, Totals } from "./figures";

/** A kindergarten counts as silent after this many weeks without a report. */
const SILENT_WEEKS = 4;
/** The lower bounds of the chart's ranges. */
export const WEEK_BOUNDS = [0, 2, SILENT_WEEKS, 8, 13];
const OUTCOMES = ["enrolled", "lapsed", "declined", "revoked", "withdrawn"] as const;
const OUTCOME_NAMES = [column.enrolled, column.lapsed, column.declined, column.revoked, column.withdrawn];
export const REFERRAL_COLUMNS = [column.made, ...OUTCOME_NAMES, column.lapsed_share];

export const EMPTY_COLUMNS = [column.empty, column.unreported];
export const emptyCells = ({ open, unreported }: Pick<Supply, "open" | "unreported">): number[] => [open, unreported];

/** Returns the sentences about the empty places of QUEUE, or of all queues. */
export function emptyAnswer({ queues, supply: whole, room_unknown: unknown }: Totals, queue?: QueueName): Answer {
  const { free, open, unreported } = (queue ? inQueue(queues, queue)[0]?.supply : whole) ?? { free: 0, open: 0, unreported: 0 };
  // The room in groups without a birth year belongs to no queue, but may serve this one.
  const none = unknown + whole.unreported > 0 ? say.none_known : say.none_empty;
  return {
    lead: open + unreported > 0 ? t(say.empty, { n: open + unreported }) : none,
    more: [unreported > 0 && t(say.unreported, { n: unreported }), free > open && t(say.offered, { n: free - open }), unknown > 0 && t(say.room_unknown, { n: unknown })],
    note: say.empty_note,
  };
}

/** Returns a row for each queue of KINDERGARTEN or of its sections, and one for its groups without a birth year.
 * Only a row with open places has a date, so that the days of a held place (R58) do not seem to be unreported room. */
function emptyRows(figures: Figures, kindergarten: Kindergarten, queue?: QueueName) {
  const rows = inQueue(offersOf(figures, kindergarten), queue).map((one) => {
    const waiting = inQueue(figures.queues, one)[0]?.waiting.count ?? 0;
    return { ...one.supply, kindergarten, title: one.name, name: queueName(one), cell: queueCell(one), waiting, since: one.supply.open > 0 ? one.free_since : null };
  });
  const unreported = kindergarten.supply.unreported - sum(rows.map((row) => row.unreported));
  const mixed = { open: 0, unreported, kindergarten, title: kindergartenName(kindergarten), name: say.mixed, cell: say.mixed, waiting: figures.waiting.count, since: null };
  return queue ? rows : [...rows, mixed];
}

/** The rows that could serve the most waiting children come first. */
function emptyPlaces(figures: Figures, queue?: QueueName): Answer {
  const all = figures.kindergartens.flatMap((one) => emptyRows(figures, one, queue)).filter((row) => sum(emptyCells(row)) > 0);
  const rows = ranked(ranked(all, (row) => sum(emptyCells(row))), (row) => Math.min(sum(emptyCells(row)), row.waiting));
  if (rows.length === 0) return emptyAnswer(figures, queue);
  return {
    ...emptyAnswer(figures, queue),
    note: `${say.empty_note} ${say.since_note}`,
    chart: { type: "stacked", series: EMPTY_COLUMNS, bars: rows.map((row) => ({ label: `${row.title} · ${row.name}`, values: emptyCells(row) })) },
    table: {
      columns: [tableWords.kindergarten, column.district, tableWords.birth_year, ...EMPTY_COLUMNS, column.waiting, column.free_since],
      rows: rows.map((row) => [kindergartenCell(row.kindergarten, row.title), row.kindergarten.district, row.cell, ...emptyCells(row), row.waiting, row.since && dateCell(row.since)]),
      total: [words.total, "", "", sum(rows.map((row) => row.open)), sum(rows.map((row) => row.unreported)), "", ""],
    },
    isRanked: true,
  };
}

/** Returns the open kindergartens, the longest silent first. `weeks` is Infinity for one that has never reported. */
function silences({ kindergartens, date }: Figures): (Kindergarten & { weeks: number })[] {
  const weeksOf = ({ last_report: last }: Kindergarten) => (last === null ? Infinity : Math.floor(daysBetween(last, date) / 7));
  const rows = kindergartens.filter(({ open }) => open).map((one) => ({ ...one, weeks: weeksOf(one) }));
  return ranked(rows, ({ last_report: last }) => (last === null ? 0 : -Date.parse(last)));
}

export function lastReportsOf(figures: Figures): LastReports {
  const all = silences(figures).map(({ weeks }) => weeks);
  const weeks = WEEK_BOUNDS.map((from, i) => all.filter((one) => one >= from && one < (WEEK_BOUNDS[i + 1] ?? Infinity)).length);
  return { count: all.length, weeks, never: all.length - sum(weeks) };
}

/** Returns how many REPORTS are too old. BOUNDS are the lower bounds of their ranges of weeks. A kindergarten that has never
 * reported does not count, because it may have been added yesterday. */
export const countSilent = (bounds: number[], { weeks }: LastReports): number => sum(weeks.filter((_, i) => bounds[i] >= SILENT_WEEKS));

/** Returns the sentences and the chart about the kindergartens' last REPORTS. */
export function silenceAnswer(bounds: number[], reports: LastReports): Answer {
  const { count, weeks, never } = reports;
  const silent = countSilent(bounds, reports);
  const notYet = never > 0 && t(say.never_reported, { n: never, all: count });
  const bars = bounds.map((from, i) => ({ label: i + 1 < bounds.length ? t(say.weeks, { from, to: bounds[i + 1] - 1 }) : t(say.last_weeks, { from }), values: [weeks[i]] }));
  return {
    lead: silent > 0 ? t(say.silent, { n: silent, all: count }) : notYet || say.none_silent,
    more: [silent > 0 && notYet],
    note: say.silent_note,
    chart: { type: "stacked", series: [column.by_last_report], bars: [...bars, { label: say.never, values: [never] }] },
  };
}

function silentKindergartens(figures: Figures): Answer {
  const rows = silences(figures);
  if (rows.length === 0) return { lead: say.no_kindergartens };
  return {
    ...silenceAnswer(WEEK_BOUNDS, lastReportsOf(figures)),
    table: {
      columns: [tableWords.kindergarten, column.district, column.last_report, column.weeks],
      rows: rows.map((row) => [kindergartenCell(row), row.district, ...(row.last_report === null ? [say.never, null] : [dateCell(row.last_report), row.weeks])]),
    },
    isRanked: true,
  };
}

export const endedOf = (referrals: Referrals): number => sum(OUTCOMES.map((outcome) => referrals[outcome]));

/** Returns the whole percentage of lapsed referrals among those that have ended. Running ones can still go either way. */
const lapsedShare = (referrals: Referrals): number | null => (endedOf(referrals) > 0 ? Math.round((100 * referrals.lapsed) / endedOf(referrals)) : null);

export const referralCells = (referrals: Referrals): Cell[] => [referrals.made, ...OUTCOMES.map((outcome) => referrals[outcome]), lapsedShare(referrals)];

export function lapsedReferrals(figures: Totals): Answer {
  const { referrals } = figures;
  const ended = endedOf(referrals);
  if (referrals.made + ended === 0) return { lead: say.no_referrals };
  return {
    lead: referrals.lapsed > 0 ? t(say.lapsed, { n: referrals.lapsed }) : say.none_lapsed,
    more: [referrals.lapsed > 0 && t(say.share, { share: lapsedShare(referrals)!, ended }), t(say.made, { n: referrals.made })],
    note: say.lapsed_note,
    chart: { type: "stacked", series: [column.by_outcome], bars: OUTCOMES.map((outcome, i) => ({ label: OUTCOME_NAMES[i], values: [referrals[outcome]] })) },
    table: {
      columns: [column.month, ...REFERRAL_COLUMNS],
      rows: figures.months.slice(idleMonths(figures)).map((one) => [monthCell(one.month), ...referralCells(one.referrals)]),
      total: [words.total, ...referralCells(referrals)],
    },
  };
}

function lapsedByKindergarten({ kindergartens, referrals: all }: Figures): Answer {
  if (all.lapsed === 0) return { lead: all.made + endedOf(all) === 0 ? say.no_referrals : say.none_lapsed };
  const rows = ranked(kindergartens.filter(({ referrals }) => referrals.made + endedOf(referrals) > 0), ({ referrals }) => referrals.lapsed);
  const lapsing = rows.filter(({ referrals }) => referrals.lapsed > 0);
  return {
    lead: t(say.most_lapsed, { name: kindergartenName(rows[0]), n: rows[0].referrals.lapsed }),
    chart: { type: "stacked", series: [column.lapsed], bars: lapsing.map((row) => ({ label: kindergartenName(row), values: [row.referrals.lapsed] })) },
    table: { columns: [tableWords.kindergarten, ...REFERRAL_COLUMNS], rows: rows.map((row) => [kindergartenCell(row), ...referralCells(row.referrals)]) },
    isRanked: true,
  };
}

export const UNUSED_QUESTIONS: Question[] = [
  { id: "empty", title: say.which_empty, hasFilter: true, answer: emptyPlaces },
  { id: "silent", title: say.which_silent, answer: silentKindergartens },
  { id: "lapsed", title: say.how_many_lapse, answer: lapsedReferrals },
  { id: "lapsed-kindergartens", title: say.where_lapse, answer: lapsedByKindergarten },
];
