// SPDX-License-Identifier: Apache-2.0
/** The answer to one of a department's questions, as data: sentences, a chart and a table. The page and the file for Excel
 * are both made from it, so they cannot differ. */
import { monthsAlone } from "calendar";
import { kind as kinds, section as sectionWords, speech, table as tableWords } from "words";
import { overview as words } from "words/overview";

import { fullDate } from "../words/dates";
import { begin, t } from "../words/say";
import type { District, Figures, Kindergarten, KindergartenSection, Month, QueueName, Totals } from "./figures";

/** null is a figure that is not known. An object is shown in words, and saved as a value that Excel can sort. With
 * `href`, it is shown as a link. A row's first cell can have a `number`, which is saved in a last column. */
export type Cell = string | number | null | { shown: string; saved: string | number; href?: string; number?: Numbered };

/** The number of a kindergarten or a territory, with the heading of its column. */
interface Numbered {
  column: string;
  value: number;
}

export interface Table {
  columns: string[];
  /** The first cell names the row. */
  rows: Cell[][];
  total?: Cell[];
}

export interface Bar {
  label: string;
  /** One value for each series. */
  values: number[];
}

export interface Point {
  /** "2026-01" */
  month: string;
  value: number;
}

export type Chart = { type: "stacked" | "grouped"; series: string[]; bars: Bar[] } | { type: "line"; points: Point[] };

export interface Answer {
  /** The sentence with the key figure, or the reason why there is none. */
  lead: string;
  /** Further sentences. Those that are false are left out. */
  more?: (string | false)[];
  /** How to read the figures. It is also saved with the table. */
  note?: string;
  chart?: Chart;
  table?: Table;
  /** The most important rows come first, so the others are shown only on request. */
  isRanked?: boolean;
}

export interface Question<F = Figures> {
  /** It names the section in the address, and the saved file. */
  id: string;
  title: string;
  /** Whether `answer` can be restricted to one queue. */
  hasFilter?: boolean;
  /** Without it, the question is always shown. */
  isAsked?: (figures: F) => boolean;
  answer: (figures: F, queue?: QueueName) => Answer;
}

export const sum = (values: number[]): number => values.reduce((total, value) => total + value, 0);

/** Returns ROWS with the greatest WEIGHT first. Equal rows keep their order. */
export const ranked = <T>(rows: T[], weight: (row: T) => number): T[] => [...rows].sort((a, b) => weight(b) - weight(a));

/** Returns the rows of QUEUE, or all rows without it. */
export const inQueue = <T extends QueueName>(rows: T[], queue?: QueueName): T[] =>
  rows.filter(({ birth_year, kind }) => !queue || (birth_year === queue.birth_year && kind === queue.kind));

export const queueName = ({ birth_year: year, kind }: QueueName): string => (kind === "ordinary" ? String(year) : `${year}, ${kinds[kind]}`);

export const queueCell = (queue: QueueName): Cell => ({ shown: queueName(queue), saved: queue.kind === "ordinary" ? queue.birth_year : queueName(queue) });

export const dateCell = (date: string): Cell => ({ shown: fullDate(date), saved: date });

export const monthCell = (month: string): Cell => ({ shown: `${begin(monthsAlone[Number(month.slice(5)) - 1])} ${month.slice(0, 4)}`, saved: `${month}-01` });

export const districtName = ({ district }: District): string => district ?? words.no_district;

export const kindergartenName = ({ name, open }: Pick<Kindergarten, "name" | "open">): string => (open ? name : t(words.closed, { name }));

export function kindergartenCell(one: Pick<Kindergarten, "kindergarten" | "name" | "open">, name = kindergartenName(one)): Cell {
  return { shown: name, saved: name, number: { column: tableWords.kindergarten_number, value: one.kindergarten } };
}

export const languageName = ({ language, language_name: own }: KindergartenSection): string => (speech as Record<string, string>)[language] ?? own ?? language;

export const sectionName = (section: KindergartenSection): string =>
  kindergartenName({ name: t(sectionWords.title, { name: section.name, language: languageName(section) }), open: section.open });

/** A row of a kindergarten or of one of its sections, in one queue. */
type Offer = Kindergarten["queues"][number] & { name: string };

/** Returns the rows of KINDERGARTEN in which a place serves a wish: an ordinary place serves only its own section. */
export function offersOf({ sections }: Figures, kindergarten: Kindergarten): Offer[] {
  const own = sections.filter((one) => one.kindergarten === kindergarten.kindergarten);
  return [
    ...own.flatMap((one) => one.queues.map((row) => ({ ...row, name: sectionName(one) }))),
    ...kindergarten.queues.filter(({ kind }) => own.length === 0 || kind !== "ordinary").map((row) => ({ ...row, name: kindergartenName(kindergarten) })),
  ];
}

/** Returns FIGURES with the number added to the name of each kindergarten that shares its name with another. */
export function withDistinctNames(figures: Figures): Figures {
  const counts = new Map<string, number>();
  for (const { name } of figures.kindergartens) counts.set(name, (counts.get(name) ?? 0) + 1);
  const rename = <T extends Kindergarten | KindergartenSection>(one: T) => (counts.get(one.name)! > 1 ? { ...one, name: `${one.name} (#${one.kindergarten})` } : one);
  return { ...figures, kindergartens: figures.kindergartens.map(rename), sections: figures.sections.map(rename) };
}

/** Returns how many of the 12 months passed before anything happened in the territory. */
export function idleMonths({ months, waiting_before: before }: Totals): number {
  const isActive = (month: Month) => month.waiting + month.applied + month.imported + month.reported + month.withdrawn + (month.moved_out ?? 0) + sum(Object.values(month.referrals)) > 0;
  return before > 0 ? 0 : Math.max(months.findIndex(isActive), 0);
}

/** The territory or the area that the figures describe. */
export interface Subject {
  /** The word for its kind, in a saved file. */
  label: string;
  name: string;
  /** Only a territory has a number. */
  number?: number;
  /** Its part of a saved file's name. */
  fileName: string;
}

interface Heading {
  title: string;
  subject: Subject;
  date: string;
  queue?: QueueName;
}

/** Returns the rows of the saved file: what it is about, the whole table, and the note. */
export function rowsToSave({ title, subject, date, queue }: Heading, { columns, rows, total }: Table, note?: string): (string | number)[][] {
  const saved = (cell: Cell) => (cell === null ? "" : typeof cell === "object" ? cell.saved : cell);
  const numbers = rows.map(([name]) => (typeof name === "object" ? name?.number : undefined));
  const numberColumn = numbers.find(Boolean)?.column;
  const append = (row: Cell[], cell: Cell = null): Cell[] => (numberColumn ? [...row, cell] : row);
  const all: Cell[][] = [
    [title],
    [subject.label, subject.name, ...(subject.number ? [subject.number] : [])],
    [words.date, date],
    ...(queue ? [[tableWords.birth_year, queueCell(queue)]] : []),
    [],
    append(columns, numberColumn),
    ...rows.map((row, i) => append(row, numbers[i]?.value)),
    ...(total ? [append(total)] : []),
    ...(note ? [[], [note]] : []),
  ];
  return all.map((row) => row.map(saved));
}
