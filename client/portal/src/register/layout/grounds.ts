// SPDX-License-Identifier: Apache-2.0
/** Adapts the proposed meaning of a mark to a territory's own list of grounds of privilege. */
import { BUILT_IN_GROUNDS, type Ground } from "../../data/grounds";
import type { Question } from "../model";
import { builtInGroundsIn, isDenied, plainOf } from "./vocabulary";

export interface OwnGround extends Pick<Ground, "id" | "category"> {
  /** The department's name for the ground in each language that it has. */
  names: string[];
}

const wordsOf = (text: string): string => ` ${plainOf(text).replace(/[^\p{L}\d]+/gu, " ").trim()} `;

const highestOf = (grounds: OwnGround[]): string | undefined => (grounds.find(({ category }) => category === "out_of_turn") ?? grounds[0])?.category;

/** Only a ground's exact name in a column of privileges is taken without asking. A built-in ground that the department has
 * removed or moved to another category always becomes a question, because the register may be older than that decision. */
export function withGrounds(mark: Question, grounds: OwnGround[]): Question {
  if (mark.isMasked || !mark.text) return mark;
  const text = wordsOf(mark.text);
  const suggesting = (some: OwnGround[]): Question => ({ ...mark, guess: undefined, suggestion: highestOf(some) });
  const exact = grounds.filter(({ names }) => names.some((name) => wordsOf(name) === text));
  if (exact.length === 1 && mark.key.startsWith("privilege.") && !/[?*!]/.test(mark.text))
    return { ...mark, guess: exact[0].category, suggestion: undefined };
  if (exact.length > 0) return suggesting(exact);

  const proposed = mark.guess ?? mark.suggestion ?? "general";
  const isPrivilege = proposed === "out_of_turn" || proposed === "first_priority";
  if (isDenied(mark.text) || !(isPrivilege || proposed === "general")) return mark;
  const named = grounds.filter(({ names }) => names.some((name) => text.includes(wordsOf(name))));
  const ids = isPrivilege ? builtInGroundsIn(`${mark.text} ${mark.columns?.[0]?.heading ?? ""}`) : [];
  const listed = grounds.filter(({ id = "" }) => ids.includes(id));
  const isChanged = BUILT_IN_GROUNDS.some(({ id, category }) => ids.includes(id) && highestOf(listed.filter((own) => own.id === id)) !== category);
  return named.length > 0 || isChanged ? suggesting([...named, ...listed]) : mark;
}
