// SPDX-License-Identifier: Apache-2.0
/** Finds the part of a cell that its role does not use, such as "(выбыл)" after a name. */
import type { Role } from "../model";
import { textAfterTime } from "./days";
import { hasSign, isPhoneLabel } from "./vocabulary";

const NAME_WORDS_MAX = 3;
const WORD = /^[\p{L}?][\p{L}\p{M}?.'’`-]*$/u;
/** The second half of a patronymic. */
const SUFFIX = /^(.ызы|.лы|о.лы|угли|уулу)$/i;

/** Removes an identity number that shares a cell with the name. */
export const withoutIin = (cell: string): string =>
  /\d{3}/.test(cell) ? cell.replace(/[\s,;/(-]*(?:(?:иин|жсн|iin)[\s:]*)?\d(?:[ -]?\d){9,}[,;)]?/gi, " ").trim() : cell;

/** The name ends before the first word that is written differently from its first one, or before any punctuation. */
function remarkInName(cell: string): string {
  const text = withoutIin(cell);
  const [, before, name] = /^([^\p{L}?]*)(.*)$/su.exec(text)!;
  const words = name.replace(/^(\p{L}+), (?=\p{Lu}\p{Ll})/u, "$1 ").split(/\s+|(?=[^\p{L}\p{M}\s?.'’`-])/u);
  const isCapitalised = /^\p{Lu}/u.test(words[0]);
  const hasLowerCase = /\p{Ll}/u.test(words[0]);
  let count = 0;
  const end = words.findIndex((word, i) => {
    if (i === 0 || SUFFIX.test(word)) return false;
    const isOdd = (isCapitalised && /^\p{Ll}/u.test(word)) || (hasLowerCase && /^\p{Lu}{2,}$/u.test(word));
    return !WORD.test(word) || isOdd || ++count >= NAME_WORDS_MAX || (i > 1 && hasSign(word));
  });
  if (end < 0) return before.trim();
  let at = 0;
  for (const word of words.slice(0, end)) at = name.indexOf(word, at) + word.length;
  return `${before} ${name.slice(at).replace(/^[\s,;–—-]+/, "")}`.trim();
}

/** Returns the text that is around a number, or in its place. */
const remarkInNumber = (cell: string): string =>
  /\p{L}{3}|[*!]/u.test(cell) ? cell.replace(/^[\d\s.,;:+-]+(?:\(\d+\)[\d\s.,;-]+)?|\+?\d[\d\s()-]{5,}\d|иин|жсн/gi, " ").trim() : "";

export const REMARKS: Record<Role, (cell: string) => string> = {
  name: remarkInName,
  parent: remarkInName,
  number: remarkInNumber,
  iin: (cell) => (/\d/.test(cell) ? remarkInNumber(cell) : ""),
  phone: (cell) => (isPhoneLabel(cell) ? "" : remarkInNumber(cell)),
  born: textAfterTime,
  applied: textAfterTime,
  time: textAfterTime,
};
