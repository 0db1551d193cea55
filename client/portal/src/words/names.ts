// SPDX-License-Identifier: Apache-2.0
import { alphabet } from "calendar";

const PARTS = /\d+|\p{L}/gu;

/** Sorts names by the Kazakh alphabet, and numbers in them by their value. */
export function byName(a: string, b: string): number {
  const left = cachedKeys(a);
  const right = cachedKeys(b);
  for (let i = 0; i < left.length && i < right.length; i++) {
    if (left[i] !== right[i]) return left[i] - right[i];
  }
  return left.length - right.length;
}

/** A city's kindergartens are sorted again at each typed letter, so each name is split only once. */
const known = new Map<string, number[]>();

function cachedKeys(name: string): number[] {
  if (!known.has(name)) known.set(name, keys(name));
  return known.get(name)!;
}

/** A figure comes before each letter, a letter of another alphabet behind them. */
function keys(name: string): number[] {
  return (name.toLowerCase().match(PARTS) ?? []).map((part) => {
    if (part >= "0" && part <= "999999999") return Number(part);
    const place = alphabet.indexOf(part);
    return 1e9 + (place < 0 ? 1000 + part.charCodeAt(0) : place);
  });
}

/** Kazakh letters as people type them on a Russian keyboard. */
const RUSSIAN: Record<string, string> = { ә: "а", ғ: "г", қ: "к", ң: "н", ө: "о", ұ: "у", ү: "у", һ: "х", і: "и", ё: "е" };
export const fold = (text = ""): string => text.toLowerCase().replace(/[әғқңөұүһіё]/g, (letter) => RUSSIAN[letter]);

const SPELLED = "abcdefghijklmnopqrstuvwxyzəıәғқңөұүһіэыщ";
const FOLDED = "абцдефгхижклмнопкрстувухизаиагкноуухиеиш";

/** Gives the Kazakh, Russian and Latin spellings of a name one form, as the gateway's search_text.c does. */
export const foldSpelling = (text: string): string =>
  text
    .toLowerCase()
    .replace(/ş/g, "ш")
    .normalize("NFD")
    .replace(/[\p{M}ъь]/gu, "")
    .replace(/[^\p{L}\d]+/gu, " ")
    .replace(/(^| )ye/g, "$1e")
    .replace(/[cgksz]h/g, (pair) => "чгхшж"["cgksz".indexOf(pair[0])])
    .replace(/./g, (letter) => FOLDED[SPELLED.indexOf(letter)] ?? letter)
    .replace(/[яюц]/g, (letter) => ["иа", "иу", "тс"]["яюц".indexOf(letter)])
    .replace(/[аеоу](?=е)/g, "$&и")
    .replace(/(и)и+|(ш)ч+/g, "$1$2")
    .trim();

/** Whether each word of SEARCH is in TEXT, in any order and in any spelling. */
export function hasWords(text: string, search: string): boolean {
  const folded = foldSpelling(text);
  return foldSpelling(search).split(" ").every((word) => folded.includes(word));
}

/** Returns a territory's NAME with its number, which distinguishes it from others of that name. */
export const withNumber = (name: string, territory: number): string => `${name} (№\u00a0${territory})`;
