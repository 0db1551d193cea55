// SPDX-License-Identifier: Apache-2.0
/** Finds the kindergarten that a register's text names. A match is certain only if it explains every number and every word of
 * the text, and if no other kindergarten does so too. */
import type { Kindergarten } from "../../data/answers";

/** Kazakh letters as they are typed on a Russian keyboard, and Latin letters that look like Cyrillic ones. */
const UNUSUAL = "әғқңөұүһіыёйaceiopxy";
const PLAIN = "агкноуухииеиасеиорху";

const fold = (text: string): string =>
  text
    .normalize("NFC")
    .toLowerCase()
    .replace(/./g, (letter) => PLAIN[UNUSUAL.indexOf(letter)] ?? letter);

/** Words that do not tell one kindergarten from another. */
const COMMON = new Set(
  fold(
    `детский детского детском сад сада саду садик детсад ясли д с я дс ддо доу ду до n no номер гккп кгкп кгу гкп гу тоо ип
    государственное коммунальное казенное предприятие учреждение в во зачислен зачислена посещает направлен направлена направление
    балабақша балабақшасы бақша бақшасы бөбекжай бөбекжайы б мкқк кмқк кмм жшс мемлекеттік коммуналдық қазыналық кәсіпорны
    kindergarten nursery`,
  ).split(/\s+/),
);

const wordsOf = (text: string): string[] => (fold(text).match(/\d+|\p{L}+/gu) ?? []).map((term) => term.replace(/^0+(?=\d)/, ""));

/** Returns the distinct numbers and telling words of TEXT, sorted. */
const termsOf = (text: string): string[] => [...new Set(wordsOf(text).filter((term) => !COMMON.has(term)))].sort();

const isNumber = (term: string): boolean => /^\d/.test(term);

export interface Match {
  /** It is set only if the match is certain. */
  certain?: Kindergarten;
  /** The open kindergartens that share a number or a word with the text, the most similar first. */
  similar: Kindergarten[];
}

const SIMILAR_MAX = 5;

/** Returns a function that matches a text against KINDERGARTENS. A closed one is never certain, but it makes others uncertain. */
export function makeMatcher(kindergartens: Kindergarten[]): (text: string) => Match {
  const named = kindergartens.map((kindergarten) => {
    const names = [kindergarten.name, kindergarten.legal_name ?? ""].map(termsOf).filter(({ length }) => length > 0);
    return { kindergarten, names, terms: new Set(names.flat()), legalName: wordsOf(kindergarten.legal_name ?? "").join() };
  });
  return (text) => {
    const terms = termsOf(text);
    // A text without a number must have a whole name, because one word of "Алтын сақа" may mean an unlisted "Алтын".
    const hasWholeName = (names: string[][]): boolean => names.some((name) => name.every((term) => isNumber(term) || terms.includes(term)));
    const fitting = named.filter((one) => terms.length > 0 && terms.every((term) => one.terms.has(term)) && (terms.some(isNumber) || hasWholeName(one.names)));
    const exact = terms.some(isNumber) && !terms.every(isNumber) ? fitting.filter(({ names }) => names.some((name) => name.join() === terms.join())) : [];
    // "ТОО «Күншуақ»" is not "№ 2 «Күншуақ»", whereas "Күншуақ" alone may be either.
    const words = wordsOf(text);
    const legal = words.length > terms.length ? fitting.filter(({ legalName }) => legalName === words.join()) : [];
    const best = [legal, exact].find(({ length }) => length > 0) ?? fitting;
    const similar = named
      .map((one) => ({ ...one, score: terms.filter((term) => one.terms.has(term)).length }))
      .filter(({ kindergarten, score }) => kindergarten.open && score > 0)
      .sort((a, b) => b.score - a.score || a.terms.size - b.terms.size)
      .slice(0, SIMILAR_MAX)
      .map(({ kindergarten }) => kindergarten);
    return { certain: best.length === 1 && best[0].kindergarten.open ? best[0].kindergarten : undefined, similar };
  };
}
