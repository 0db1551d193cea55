// SPDX-License-Identifier: Apache-2.0
/** Fills the sentences of client/common/i18n. Import their groups by name: `import { state } from "words"`. */
import { language, separator } from "calendar";
import type { ComponentChildren } from "preact";

const BRACE = /\{(\w+)\}/;
const PLURAL = /\[([^\]]+\|[^\]]+)\]/g;
const NO_BREAK = "\u00a0";

/** Chooses among the forms in square brackets by the number N: [one|other] in English, [one|few|many] in Russian. */
function inflect(sentence: string, n: unknown): string {
  return sentence.replace(PLURAL, (_, text: string) => {
    const forms = text.split("|");
    const form = new Intl.PluralRules(language).select(Number(n));
    return forms[form === "one" ? 0 : form === "few" ? 1 : forms.length - 1];
  });
}

/** Puts texts and numbers into a sentence's braces. A short figure never begins a line alone. */
export function t(sentence: string, fillings: Record<string, string | number> = {}): string {
  const parts = inflect(sentence, fillings.n).split(BRACE);
  return parts
    .map((part, i) => {
      if (i % 2 === 1) return filled(fillings, part);
      const next = fillings[parts[i + 1]];
      const isAlone = typeof next === "number" && next < 1000 && !parts[i + 2].startsWith(NO_BREAK);
      return isAlone ? part.replace(/ $/, NO_BREAK) : part;
    })
    .join("");
}

/** The same with elements: `rich(answer.not_yet, { date: <b>…</b>, hour })`. */
export function rich(sentence: string, fillings: Record<string, ComponentChildren>): ComponentChildren[] {
  return sentence.split(BRACE).map((part, i) => (i % 2 === 0 ? part : filled(fillings, part)));
}

function filled<T>(fillings: Record<string, T>, name: string): T | string {
  if (!(name in fillings)) throw new Error(`{${name}} is not filled`);
  const filling = fillings[name];
  return typeof filling === "number" ? count(filling) : filling;
}

/** Writes a number of things: "1 234", in English "1,234". */
export function count(number: number): string {
  return String(number).replace(/\B(?=(\d{3})+$)/g, separator);
}

/** An address whose house number does not stand alone on a line. */
export const address = (text = ""): string => text.replace(/ (?=\d)/g, NO_BREAK);

/** Makes the first letter large, for a word of the catalogue that begins a line. */
export function begin(text: string): string {
  return text.charAt(0).toLocaleUpperCase(language === "kk" ? "kk" : undefined) + text.slice(1);
}
