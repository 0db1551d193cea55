// SPDX-License-Identifier: Apache-2.0
/** The answers that the browser keeps, separately for each territory. The roles of a table's columns and the meaning of a privilege's
 * or a group's name hold for every file. Any other answer holds for one file, and is only suggested for the next. */
import { keep, recall } from "../data/store";
import { keyOf } from "./layout/asking";
import { type Answers, type Role, ROLES } from "./model";

export interface Remembered {
  /** The mark of the file. */
  mark: string;
  answers: Answers;
  earlier: Answers;
}

/** Earlier versions stored only `answers`, and `columns` by the table's headings. */
type Stored = Partial<Remembered> & { columns?: Record<string, Partial<Record<Role, number>>> };

/** Earlier versions stored the answers of all territories under this name. */
const SHARED = "register";
const EARLIER_MAX = 2000;

const isLasting = ([key]: [string, string]): boolean => /^(role|privilege|group)\./.test(key);

function answersOfColumns(columns: Stored["columns"] = {}): [string, string][] {
  const roles = ROLES.filter((role) => role !== "time");
  return Object.entries(columns).flatMap(([headings, chosen]) =>
    roles.map((role): [string, string] => [keyOf("role", role, headings.replace(/\|+$/, "")), String(chosen[role] ?? -1)]),
  );
}

const nameOf = (territory: number): string => `register.answers.${territory}`;

/** A territory without answers of its own starts from the shared ones. They may be another territory's, so they count as those of
 * another file. */
export function recallAnswers(mark: string, territory: number): Remembered {
  const own = recall<Stored>(nameOf(territory));
  const stored = own ?? recall<Stored>(SHARED) ?? {};
  const { answers = {}, earlier = {} } = stored;
  if (own?.mark === mark) return { mark, answers, earlier };
  const all = Object.entries(answers).map(([key, answer]): [string, string] => [key, answer === "ordinary" ? "general" : answer]);
  return {
    mark,
    answers: Object.fromEntries([...answersOfColumns(stored.columns), ...all.filter(isLasting)]),
    earlier: Object.fromEntries([...Object.entries(earlier), ...all.filter((entry) => !isLasting(entry))].slice(-EARLIER_MAX)),
  };
}

export function keepAnswers(remembered: Remembered, territory: number): void {
  keep(nameOf(territory), remembered);
}
