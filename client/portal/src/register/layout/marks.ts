// SPDX-License-Identifier: Apache-2.0
/** Finds the marks that lie outside the cells: sheet names, sections, hidden rows, formatting and notes. Each becomes a question
 * whatever its words are. Only a mark that all children share, and whose words suggest nothing, does not block the import. */
import type { Look, Sheet } from "../grid";
import { type Column, type Mark, MEANINGS, type Question } from "../model";
import { keyOf } from "./asking";
import type { Profile } from "./roles";
import { groupSimilar, withoutLongNumbers } from "./similar";
import { type Division, type Line, type Mention, type Postscript, SMALL_TABLE, type Table } from "./tables";
import { hasSign, suggestMeaning } from "./vocabulary";

export interface Marked extends Question {
  about: Mark;
  rows: Line[];
  /** Returns the mark's text in one line, which may name a kindergarten. */
  textOf?: (line: Line) => string;
}

type Feature = "struck" | "fill" | "colour" | "bold" | "italic";

/** One feature of one cell's look. */
interface Trait {
  about: Feature;
  text: string;
  index: number;
}

export const markOf = (about: Mark, key: string, text: string, rows: Line[], more: Partial<Marked> = {}): Marked => ({
  about,
  key,
  text,
  rows,
  options: MEANINGS,
  ...more,
});

export function groupBy<T, K>(items: T[], keyFor: (item: T) => K): Map<K, T[]> {
  const groups = new Map<K, T[]>();
  for (const item of items) {
    const key = keyFor(item);
    const group = groups.get(key);
    if (group) group.push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

function sheetMarks(lines: Line[], sheetCount: number): Marked[] {
  const bySheet = groupBy(lines, ({ source }) => source);
  const alike = groupBy([...bySheet.keys()], ({ name, isHidden }) => keyOf("sheet", isHidden ? name : withoutLongNumbers(name), Number(isHidden)));
  return [...alike].flatMap(([key, sheets]) => {
    const [{ name, isHidden }] = sheets;
    if (sheetCount === 1 && !isHidden && !hasSign(name)) return [];
    const rows = sheets.flatMap((sheet) => bySheet.get(sheet)!);
    const similar = sheets.slice(1).map((sheet) => sheet.name);
    return markOf("sheet", key, name, rows, { group: "sheet", similar, isMasked: isHidden, suggestion: suggestMeaning(name), textOf: ({ sheet }) => sheet });
  });
}

/** A section can be part of an earlier one, as a year is of "Внеочередники". Two sections therefore share a question only if the
 * same labels precede them in their sheets. */
function sectionMarks(lines: Line[]): Marked[] {
  const marks = new Map<string, Marked>();
  const titleOf = ({ section }: Line): string => section.title?.label ?? section.label;
  const add = (key: string, label: string, rows: Line[], more: Partial<Marked>): void => {
    if (!marks.has(key)) marks.set(key, markOf("section", key, label, [], { group: "section", similar: [], ...more }));
    const mark = marks.get(key)!;
    if (label !== mark.text && !mark.similar!.includes(label)) mark.similar!.push(label);
    for (const line of rows) mark.rows.push(line);
  };
  for (const inSheet of groupBy(lines, ({ sheet }) => sheet).values()) {
    let last = { key: "", pattern: "", label: "", context: "", source: inSheet[0].source };
    const addNext = (label: string, rows: Line[], textOf: Marked["textOf"]): string => {
      const pattern = label ? withoutLongNumbers(label) : `\n${rows[0].id - inSheet[0].id}`;
      // The label of a table at the left is not above these rows.
      const [{ source }] = rows;
      if (pattern !== last.pattern) last = { key: keyOf("section", last.key, pattern), pattern, label, context: source === last.source ? last.label : "", source };
      add(last.key, label, rows, { context: last.context, suggestion: label ? suggestMeaning(label) : undefined, textOf });
      return last.key;
    };
    const titled = groupBy(inSheet, ({ section }) => section.title);
    let titleKey = "";
    for (const [{ label, title }, rows] of groupBy(inSheet, ({ section }) => section)) {
      const isFirst = title !== undefined && titled.get(title)![0] === rows[0];
      if (isFirst) titleKey = addNext(title.label, title.isCertain ? titled.get(title)! : rows, titleOf);
      if (label || !(isFirst || rows[0] === inSheet[0])) addNext(label, rows, ({ section }) => section.label);
      if (title && !isFirst && !title.isCertain) add(keyOf("section", last.key), title.label, rows, { context: label, follows: titleKey, textOf: titleOf });
    }
  }
  return [...marks.values()];
}

function traitsOf(looks: readonly (Look | undefined)[]): Trait[] {
  return looks.flatMap((look, index) => {
    if (!look) return [];
    const features = { struck: look.isStruck, fill: look.fill, colour: look.colour, bold: look.isBold, italic: look.isItalic };
    return Object.entries(features).flatMap(([about, value]) => (value ? { about: about as Feature, text: value === true ? "" : value, index } : []));
  });
}

/** Returns a function that gives the traits by which a line differs from the rest of its table. A trait that a whole column has
 * is decoration, unless it strikes the text out, or the whole table has it, or the table is one of several and so small that all
 * its children may be marked. */
function distinctiveTraits(lines: Line[], profiles: Profile[], isAlone: boolean): (line: Line) => Trait[] {
  const looksOf = ({ source, row }: Line): ReturnType<Sheet["looks"]["get"]> => source.looks.get(row);
  const nameOf = ({ about, text, index }: Trait): string => `${about} ${text} ${index}`;
  const byLooks = [...groupBy(lines, looksOf)].map(([looks, alike]) => ({ looks, count: alike.length, traits: traitsOf(looks ?? []) }));
  const counts = new Map<string, number>();
  for (const { count, traits } of byLooks) for (const name of traits.map(nameOf)) counts.set(name, (counts.get(name) ?? 0) + count);
  const isEverywhere = (trait: Trait): boolean => counts.get(nameOf(trait)) === lines.length && (isAlone || lines.length > SMALL_TABLE);
  const isTableWide = (trait: Trait): boolean => profiles.every(({ column, filled }) => filled.length < lines.length || isEverywhere({ ...trait, index: column.index }));
  const kept = new Map(byLooks.map(({ looks, traits }) => [looks, traits.filter((trait) => trait.about === "struck" || !isEverywhere(trait) || isTableWide(trait))]));
  return (line) => kept.get(looksOf(line))!;
}

/** A trait of most cells marks the row. A trait of a few cells is a different mark for each set of columns. */
function lookMarks(tables: Map<Table, Profile[]>): Marked[] {
  const marks = new Map<string, Marked>();
  for (const [table, profiles] of tables) {
    const traitsIn = distinctiveTraits(table.lines, profiles, tables.size === 1);
    const columnAt = (index: number): Column => profiles.find(({ column }) => column.index === index)?.column ?? { index, heading: "", isHidden: false, examples: [] };
    for (const line of table.lines) {
      if (traitsIn(line).length === 0) continue;
      for (const [name, traits] of groupBy(traitsIn(line), ({ about, text }) => `${about} ${text}`)) {
        const isRow = 2 * traits.filter(({ index }) => line.cells[index]).length > line.cells.filter(Boolean).length;
        const indexes = isRow ? [] : traits.map(({ index }) => index);
        const place = isRow ? name : `${name} ${indexes} ${table.key}`;
        const [{ about, text }] = traits;
        const suggestion = about === "struck" && isRow ? "left" : undefined;
        if (!marks.has(place)) marks.set(place, markOf(about, keyOf(about, place), text, [], { group: "look", columns: indexes.map(columnAt), suggestion }));
        marks.get(place)!.rows.push(line);
      }
    }
  }
  return [...marks.values()];
}

/** A sentence elsewhere in the file that has a child's identity number counts as a note on that child. */
function noteMarks(lines: Line[], mentions: Mention[]): Marked[] {
  const notes: { line: Line; text: string }[] = [];
  const mentioned = groupBy(mentions.filter(({ number }) => !number.isAdult), ({ number }) => number.text);
  for (const [sheet, inSheet] of groupBy(lines, ({ source }) => source)) {
    const byRow = groupBy(sheet.notes.filter(({ kind }) => kind !== "margin"), ({ row }) => row);
    if (byRow.size + mentioned.size === 0) continue;
    for (const line of inSheet) {
      const about = [...(byRow.get(line.row) ?? []), ...line.numbers.flatMap(({ text }) => mentioned.get(text) ?? [])];
      for (const { text } of about) notes.push({ line, text });
    }
  }
  return groupSimilar(notes, ({ text }) => text).map(({ pattern, example, items }) => {
    const texts = new Map(items.map(({ line, text }) => [line, text]));
    const more = { group: "note", suggestion: suggestMeaning(example), textOf: (line: Line) => texts.get(line)! };
    return markOf("note", keyOf("note", pattern), example, [...texts.keys()], more);
  });
}

/** Nothing is suggested for a postscript, because the page cannot tell which rows it describes. */
function postscriptMarks(postscripts: Postscript[]): Marked[] {
  return groupSimilar(postscripts, ({ text }) => text).map(({ pattern, example, items }) => {
    const texts = new Map(items.flatMap(({ lines, text }) => lines.map((line) => [line, text] as const)));
    return markOf("postscript", keyOf("postscript", pattern), example, [...texts.keys()], { group: "postscript", textOf: (line) => texts.get(line)! });
  });
}

/** TABLES are those that have children's numbers, and LINES are their lines in the order of the file. */
export function findMarks(lines: Line[], tables: Map<Table, Profile[]>, { mentions, postscripts }: Division, sheetCount: number): Marked[] {
  const hidden = lines.filter(({ source, row }) => source.hiddenRows.has(row));
  const marks = [
    ...sheetMarks(lines, sheetCount),
    ...sectionMarks(lines),
    ...(hidden.length > 0 ? [markOf("hidden", "hidden", "", hidden)] : []),
    ...lookMarks(tables),
    ...noteMarks(lines, mentions),
    ...postscriptMarks(postscripts),
  ];
  // A child's second row is also a label of the rows below it.
  const doubtful = new Set(postscripts.map(({ text }) => text));
  // Rows without numbers import nobody, but their title may hold for later sections.
  const followed = new Set(marks.map(({ follows }) => follows));
  return marks.filter(({ key, rows }) => followed.has(key) || rows.some(({ numbers }) => numbers.length > 0)).map((mark) => {
    const isStriking = mark.isMasked || ["hidden", "struck", "note"].includes(mark.about) || hasSign(mark.text);
    const rows = mark.rows.sort((a, b) => a.id - b.id);
    if (mark.about === "section" && doubtful.has(mark.text)) return { ...mark, suggestion: undefined };
    return rows.length === lines.length && !isStriking ? { ...mark, guess: "general", suggestion: undefined } : mark;
  });
}
