// SPDX-License-Identifier: Apache-2.0
import { apply, closure } from "words/families";

import type { Kind } from "../data/answers";
import { birthOf, isAdult, isPlaceholder, readIin } from "../data/iin";

/** What the family answers, a question a screen. */
export interface Answers {
  territory?: number;
  /** The territory's name as it was chosen, for the summary when there is no network. */
  place?: string;
  /** The territory takes no applications yet, so the form asks nothing further. */
  isUnopened?: boolean;
  iin: string;
  /** The number that the family has confirmed as the child's, although it looks like an adult's. */
  confirmedIin?: string;
  year?: number;
  /** The year that the family has confirmed, though the number has another one. */
  sure?: number;
  kind: Kind;
  /** The parent's identity number. It is undefined unless the gateway asks for it. */
  parent?: string;
  /** The territory whose department the family has given its consent. */
  consent?: number;
}

export type Question = "town" | "iin" | "kind";

export interface Wrong {
  /** The element's id. */
  id: string;
  text: string;
}

export const digitsOf = (text: string): string => text.replace(/\D/g, "");

/** Whether a year was chosen that is not in the number. It may be right: the law does not promise it. */
export const isOddYear = ({ iin, year }: Answers): boolean =>
  year !== undefined && readIin(iin) !== undefined && birthOf(digitsOf(iin)).year !== year;

/** What is wrong with the answer to a question. */
export function findErrors(question: Question, answers: Answers): Wrong[] {
  if (answers.isUnopened) return [{ id: "town", text: closure.unopened }];
  if (question === "town") return answers.territory ? [] : [{ id: "town", text: apply.town_missing }];
  if (question === "kind") return [];
  const digits = digitsOf(answers.iin);
  if (digits.length !== 12) return [{ id: "iin", text: apply.iin_count }];
  if (!readIin(digits)) return [{ id: "iin", text: apply.iin_wrong }];
  if (isPlaceholder(digits)) return [{ id: "iin", text: apply.iin_placeholder }];
  if (isAdult(digits) && answers.confirmedIin !== digits) return [{ id: "iin", text: apply.iin_adult }];
  if (!answers.year) return [{ id: "year", text: apply.year_missing }];
  if (isOddYear(answers) && answers.sure !== answers.year) return [{ id: "sure", text: apply.year_odd }];
  if (answers.parent === undefined) return [];
  if (!readIin(answers.parent)) return [{ id: "parent", text: apply.parent_wrong }];
  return digitsOf(answers.parent) === digits ? [{ id: "parent", text: apply.parent_same }] : [];
}
