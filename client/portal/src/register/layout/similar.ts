// SPDX-License-Identifier: Apache-2.0
/** Groups texts that differ only in numbers, so that certificate numbers and dates do not multiply the questions. Numbers that
 * look like codes, as in "category 1" and "category 2", keep their texts apart. */
import { plainOf } from "./vocabulary";

const CODES_MAX = 9;
const DATE = /\d{1,4}([./-])\d\d?\1\d{1,4}( \d\d?:\d\d(:\d\d)?)?/g;

/** Replaces dates and long numbers. */
export const withoutLongNumbers = (text: string): string => plainOf(text).replace(DATE, "#").replace(/\d{3,}/g, "#");

export interface Similar<T> {
  /** What the texts have in common, and the first of them. */
  pattern: string;
  example: string;
  items: T[];
}

/** Items for which TEXT_OF returns "" are in no group. The groups and their items keep the order of ITEMS. */
export function groupSimilar<T>(items: T[], textOf: (item: T) => string): Similar<T>[] {
  const texts = items.map(textOf);
  const counts = new Map<string, number>();
  for (const text of texts) if (text) counts.set(text, (counts.get(text) ?? 0) + 1);

  const families = new Map<string, { variants: Set<string>; count: number }>();
  const forms = [...counts].map(([text, count]) => {
    const variant = plainOf(text).replace(DATE, "#");
    const masked = variant === "0" ? variant : variant.replace(/\d+([/.-]\d+)*/g, "#");
    const family = families.get(masked) ?? { variants: new Set<string>(), count: 0 };
    family.variants.add(variant);
    family.count += count;
    families.set(masked, family);
    return { text, variant, masked, family };
  });
  const patterns = new Map(
    forms.map(({ text, variant, masked, family: { variants, count } }) => {
      const isCode = variants.size <= CODES_MAX && (!/\d{3}/.test(variant) || count >= 2 * variants.size);
      return [text, isCode ? variant : masked];
    }),
  );

  const groups = new Map<string, Similar<T>>();
  texts.forEach((text, i) => {
    const pattern = patterns.get(text);
    if (pattern === undefined) return;
    if (!groups.has(pattern)) groups.set(pattern, { pattern, example: text, items: [] });
    groups.get(pattern)!.items.push(items[i]);
  });
  return [...groups.values()];
}
