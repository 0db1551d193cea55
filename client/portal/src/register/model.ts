// SPDX-License-Identifier: Apache-2.0
/** What the page makes of a register: its children, the rows that are left out, and the questions about it. */
import type { Category, Kind } from "../data/answers";

/** A row of the file. `sheet` is the sheet's name, which is "" in a text file. `row` counts from 0. */
export interface Position {
  sheet: string;
  row: number;
}

export interface Child extends Position {
  /** These four are the file's text, for letters and contacts. */
  number: string;
  name: string;
  phone: string;
  parent: string;
  iin: string;
  birth_year: number;
  kind: Kind;
  category: Category;
  /** The day of the application. */
  day: string;
  /** Milliseconds within that day, which order the children of one day. */
  order: number;
  /** Present if the child holds a place or a referral: the text that names the kindergarten, or "" if the file names none. */
  attends?: string;
  /** The kindergartens that the family asked for, as the file writes them, the most wanted first. It is absent if there are none.
   * A child that has a place can have wishes too, which are usually those from before it got the place. */
  wishes?: string[];
  /** The language of instruction, as the file writes it. It is absent if the file has none. */
  language?: string;
  /** The child attends, and the file has no application date for it. `day` is then today, and must not correct the ledger. */
  isUndated?: true;
}

/** A child that has left the queue according to the file. */
export interface Gone extends Position {
  iin: string;
  name: string;
  kind: Kind;
}

/** A child for which the file has no identity number. A clerk enters it by another document. */
export interface Unidentified extends Position {
  name: string;
  /** The day of the application. */
  day?: string;
}

export type Wrong =
  | "no_iin"
  | "placeholder"
  | "wrong_iin"
  | "short_iin"
  | "adult_iin"
  | "stray_iin"
  | "wrong_born"
  | "school"
  | "no_applied"
  | "wrong_applied"
  | "wrong_time"
  | "future"
  | "ancient"
  | "before_birth"
  | "other_row"
  | "twice"
  | "overruled"
  | "left"
  | "skipped";

/** A row, or one identity number in a row, that is not imported. */
export interface Fault extends Position {
  wrong: Wrong;
  /** The identity number as it was found, if there is one, and the name or the text around it. */
  iin?: string;
  name?: string;
  /** What the sentence names: a day, or the other row. */
  day?: string;
  other?: Position;
}

/** What a mark in the file says about the children that carry it. `general` says nothing, so other marks decide. The marks of
 * one row combine: `skip` wins, the highest privilege counts, and `left` with `attends` is a `state` question. */
export const MEANINGS = [
  "general",
  "first_priority",
  "out_of_turn",
  "correctional",
  "correctional first_priority",
  "correctional out_of_turn",
  "attends",
  "left",
  "skip",
] as const;
export type Meaning = (typeof MEANINGS)[number];

/** What a column without a role is used for. `values` asks what each of its values means. `attends`: a filled cell names the
 * kindergarten in which the child has a place. `kindergarten`: it names the kindergarten, but other marks say who has a place.
 * `wishes`: it names the kindergartens that the family asked for. `language`: the language of instruction, which selects a section. */
export const USES = ["ignore", "values", "wishes", "attends", "kindergarten", "language"] as const;
export type Use = (typeof USES)[number];

export const ROLES = ["number", "name", "iin", "born", "applied", "time", "phone", "parent"] as const;
export type Role = (typeof ROLES)[number];

/** Marks, whose options are the MEANINGS. `value`: a value of a column. `remark`: extra text in a cell that has a role. `note`:
 * a comment on a cell. `section`: the title or section row above the rows. `postscript`: text below them. `sheet`: the sheet's
 * name. `hidden`, `struck`, `fill`, `colour`, `bold`, `italic`: how the rows look. */
export type Mark = "value" | "remark" | "note" | "section" | "postscript" | "sheet" | "hidden" | "struck" | "fill" | "colour" | "bold" | "italic";

/** The other questions and their options:
 *
 *     role     which column has the role: a column's index, or "-1" for none
 *     column   what a column without a role is: the USES
 *     order    whether 05/03 begins with the "day" or the "month"
 *     born     whether the "column" or the "iin" has the right year of birth
 *     whose    whether a number that looks like an adult's is that of the row's "child" or of an "adult"
 *     twice    which category counts when the rows of one child differ: categories
 *     state    whether a child "waits", "attends" or has "left" when its rows or marks disagree
 *     within   whether the "time" or the "number" orders the children of one day when they disagree
 */
export type About = Mark | "role" | "column" | "order" | "born" | "whose" | "twice" | "state" | "within";

export interface Question {
  about: About;
  /** The name of its answer. */
  key: string;
  /** The text that is asked about, or an example of it. For `role` it is the role. */
  text: string;
  /** The rows that the answer affects, in the order of the file. */
  rows: Position[];
  options: readonly string[];
  /** The columns that the question is about. For `role` they are all columns, of which the first `candidates` fit it. */
  columns?: Column[];
  candidates?: number;
  /** For `section`: the label of the section above. For `role`: a name of the table. */
  context?: string;
  /** For `section`: the key of the question about the rows right below a title. This one is about a later section,
   * whose label is the `context`, and is asked only if the title means something. */
  follows?: string;
  /** For `section` and `sheet`: the further texts that it covers, which differ from `text` only in numbers. */
  similar?: string[];
  /** For `value`: the cell is struck out. For `sheet`: the sheet is hidden. */
  isMasked?: boolean;
  /** Questions with the same group can get one answer, under the key `rest.GROUP`. It applies to those without a suggestion. */
  group?: string;
  /** What the page takes without asking. A question without a guess blocks the import until it is answered. */
  guess?: string;
  /** What the page suggests for a question that blocks. It has no effect until the user accepts it. */
  suggestion?: string;
  /** The user's answer, or else the guess. */
  answer?: string;
}

export interface Column {
  /** From 0. */
  index: number;
  heading: string;
  isHidden: boolean;
  /** Its first distinct values. */
  examples: string[];
}

/** By the question's key. */
export type Answers = Record<string, string>;

/** Content that has no effect on the import. For a column or a sheet, `row` is its first row and `count` the number of rows. */
export interface Unused extends Position {
  what: "sheet" | "column" | "row" | "note" | "conditional";
  text: string;
  count: number;
  column?: Column;
}

export interface Checked {
  /** The children to import, in the order of the file. */
  children: Child[];
  /** Each of these is also in `faults`, as `left`. */
  gone: Gone[];
  faults: Fault[];
  /** Each of these is also in `faults`. */
  unidentified: Unidentified[];
  questions: Question[];
  unused: Unused[];
  /** The identity numbers in the file, each counted once for each row that has it. It equals the sum of `adults`, the children,
   * and the faults that have an `iin`. */
  found: number;
  /** Identity numbers of adults and organisations outside the children's column. */
  adults: number;
  /** Children that have neither a № of their own nor a time of day. */
  unnumbered: Position[];
  /** Children that applied earlier than the child with the preceding № in their queue and category. */
  misnumbered: Position[];
}
