// SPDX-License-Identifier: Apache-2.0
/** Groups the kindergartens of the ledger into those that people know, of which sections are parts.
 *
 * While a section is being added, its name ends with a mark such as "[12: kk+ru]": the parent, the parent's language and
 * its own. The entry that opens it removes the mark. Any browser can therefore tell an unfinished section from one that
 * was closed on purpose, even before it has details. */
import { section as words } from "words";

import { speech as kazakh } from "../../../common/i18n/kk.json";
import { t } from "../words/say";
import { isLanguageCode, isObject, languageName, languageNamesOf, languagesOf, versionsOf } from "./content";
import { ordinaryLanguagesOf } from "./groups";
import { fitted } from "./names";
import type { Content, StoredKindergarten } from "./stored";

export interface Section {
  language: string;
  stored: StoredKindergarten;
}

export interface Whole {
  /** It has the number, the name and all the facts of the kindergarten. */
  parent: StoredKindergarten;
  /** Whether any part is open. */
  open: boolean;
  /** The parent comes first. The list is empty for a kindergarten without sections. */
  sections: Section[];
  /** The sections whose addition was interrupted or is running. They are not among `sections`. */
  unfinished: Section[];
  /** The language that has the parent's number, or that an unfinished addition gives it. */
  keeper?: string;
}

const MARK = / \[(\d+): ([a-z]{2,3})\+([a-z]{2,3})\]$/;
/** A longer name of a language would leave too little of the kindergarten's name. */
const LANGUAGE_NAME_LENGTH_MAX = 20;

/** Returns the `section` of CONTENT. In a stored list, it is always the one that an administrator wrote. */
export const sectionOf = ({ section }: Content): { parent: number; language: string } | undefined =>
  isObject(section) && isLanguageCode(section.language) ? { parent: Number(section.parent), language: section.language } : undefined;

/** Returns the ledger name of PARENT's added section for LANGUAGE, which is the same on a page in any language. With KEEPER,
 * it is the name of an unfinished one. */
export function sectionName(parent: Pick<StoredKindergarten, "kindergarten" | "name" | "content">, language: string, keeper?: string): string {
  const own = languageNamesOf(parent.content).find((one) => one.language === language)?.name;
  const name = (kazakh as Record<string, string>)[language] ?? versionsOf(own)[0] ?? language;
  const mark = keeper ? ` [${parent.kindergarten}: ${keeper}+${language}]` : "";
  return fitted(parent.name, ` (${name.length > LANGUAGE_NAME_LENGTH_MAX ? language : name})${mark}`);
}

/** Returns the name under which people know the part KINDERGARTEN of a kindergarten. */
export function sectionTitle({ parent: { name, content }, sections }: Whole, kindergarten: number): string {
  const section = sections.find(({ stored }) => stored.kindergarten === kindergarten);
  return section ? t(words.title, { name, language: languageName(section.language, content) }) : name;
}

/** Returns the kindergartens of the ledger that are the parts of WHOLE, without the unfinished ones. */
export const partsOf = ({ parent, sections }: Whole): StoredKindergarten[] => (sections.length > 0 ? sections.map(({ stored }) => stored) : [parent]);

const withoutSection = (languages: string[], sections: Section[]): string[] =>
  sections.length === 0 && languages.length < 2 ? [] : languages.filter((code) => !sections.some(({ language }) => language === code));

/** Returns the languages of WHOLE that can get a section. One language needs none. */
export const languagesWithoutSection = ({ parent, sections }: Whole): string[] => withoutSection(languagesOf(parent.content), sections);

/** Returns the languages of WHOLE that families cannot choose although they may have ordinary groups. */
export const languagesNeedingSection = ({ parent, sections }: Whole): string[] => withoutSection(ordinaryLanguagesOf(parent.content), sections);

/** Whether adding the sections of WHOLE was interrupted. An import makes a new kindergarten its own first section
 * before it creates the others. */
export const isUnfinished = (whole: Whole): boolean =>
  whole.unfinished.length > 0 ||
  (whole.open && whole.sections.length === 1 && languagesNeedingSection(whole).length > 0);

/** Makes STORED an unfinished section of the kindergarten that its mark names. Returns false if it cannot become one. */
function addUnfinished(stored: StoredKindergarten, wholes: Map<number, Whole>): boolean {
  const [, parent, keeper, language] = MARK.exec(stored.name) ?? [];
  const whole = wholes.get(Number(parent));
  if (!whole || whole.parent === stored) return false;
  const taken = [whole.keeper ?? keeper, ...[...whole.sections, ...whole.unfinished].map((one) => one.language)];
  if (taken.includes(language)) return false;
  whole.keeper ??= keeper;
  whole.unfinished.push({ language, stored });
  return true;
}

/** Returns each kindergarten of ALL once, in the order of ALL. */
export function wholesOf(all: StoredKindergarten[]): Whole[] {
  const wholes = new Map<number, Whole>();
  for (const parent of all) {
    const section = sectionOf(parent.content);
    const sections = section ? [{ language: section.language, stored: parent }] : [];
    if (!section || section.parent === parent.kindergarten) wholes.set(parent.kindergarten, { parent, open: parent.open, sections, unfinished: [], keeper: section?.language });
  }
  for (const stored of all) {
    const section = sectionOf(stored.content);
    const whole = section && wholes.get(section.parent);
    if (!whole || whole.parent === stored) continue;
    whole[MARK.test(stored.name) ? "unfinished" : "sections"].push({ language: section.language, stored });
    whole.open ||= stored.open;
  }
  for (const stored of all) if (!sectionOf(stored.content) && addUnfinished(stored, wholes)) wholes.delete(stored.kindergarten);
  return [...wholes.values()];
}

/** Returns the kindergarten of ALL whose parent has the number PARENT. */
export const findWhole = (all: StoredKindergarten[], parent: number): Whole | undefined => wholesOf(all).find((one) => one.parent.kindergarten === parent);
