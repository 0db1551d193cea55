// SPDX-License-Identifier: Apache-2.0
/** Reads, tidies and validates the content of a `details` entry. The limits are those of docs/reference/details.md. */
import { language } from "calendar";
import { profile as profiles, speech } from "words";

import { fromText } from "../bytes";
import { BUILT_IN_GROUNDS } from "../data/grounds";
import { oneLine } from "../words/line";
import type { Content } from "./stored";

/** The languages in which a text can be written. A group can be taught in any language. */
export const LANGUAGES = ["kk", "ru", "en"] as const;
export type Language = (typeof LANGUAGES)[number];

export const KINDERGARTEN_TEXTS = ["legal_name", "address", "phone", "district"] as const;
export const TERRITORY_TEXTS = ["department", "phone", "address", "hours", "url", "okrug", "district", "region"] as const;
export type TextKey = (typeof KINDERGARTEN_TEXTS)[number] | (typeof TERRITORY_TEXTS)[number];

export const PRIVILEGES = ["out_of_turn", "first_priority"] as const;

export type Profile = keyof typeof profiles;
export const PROFILES = Object.keys(profiles) as Profile[];

/** The codes of the languages that the catalogue names. */
export const NAMED_LANGUAGES = Object.keys(speech);

export const CONTENT_SIZE_MAX = 3072;
export const GROUP_COUNT_MAX = 40;
export const GROUND_COUNT_MAX = 30;
const LANGUAGE_COUNT_MAX = 12;
const FORMER_NAME_COUNT_MAX = 8;
const TEXT_LENGTH_MAX = 300;
const PHONE_DIGITS_MIN = 5;

export type Fault =
  | "long" | "signs" | "phone" | "url" | "languages" | "language_names" | "group_name" | "group" | "group_section" | "many_groups"
  | "ground" | "many_grounds" | "days" | "years" | "former_names" | "size";

export const isObject = (value: unknown): value is Content => typeof value === "object" && value !== null && !Array.isArray(value);
export const isSame = (a: unknown, b: unknown): boolean => JSON.stringify(a) === JSON.stringify(b);

/** Returns a stored value as a person can edit it. The contacts file may hold a number where a text belongs. */
export const stringOf = (value: unknown): string =>
  typeof value === "string" ? value : value === undefined || value === null ? "" : JSON.stringify(value);

/** Returns a text in each language that it has. */
export const versionsOf = (text: unknown): string[] => (isObject(text) ? LANGUAGES.map((one) => stringOf(text[one])) : [stringOf(text)]).filter(Boolean);

/** Returns a text as a family sees it on a page in this language. */
export const shown = (text: unknown): string => (isObject(text) && stringOf(text[language])) || (versionsOf(text)[0] ?? "");

export const groupsOf = ({ groups }: Content): Content[] => (Array.isArray(groups) ? groups.filter(isObject) : []);
export const storedGroundsOf = ({ grounds }: Content): Content[] => (Array.isArray(grounds) ? grounds.filter(isObject) : []);
export const formerNamesOf = ({ former_names: names }: Content): string[] => (Array.isArray(names) ? names.map(stringOf) : []);
export const objectionsOf = ({ objections }: Content): Content => (isObject(objections) ? objections : {});
export const sizeOf = (content: Content): number => fromText(JSON.stringify(content)).length;

/** Whether VALUE has the form of a code of ISO 639. The code of the country, "kz", is a common mistake for "kk". */
export const isLanguageCode = (value: unknown): value is string => typeof value === "string" && /^[a-z]{2,3}$/.test(value) && value !== "kz";

/** Returns the codes of the languages of teaching, in the order of the catalogue. Other languages come last. */
export function languagesOf({ languages }: Content): string[] {
  const codes = Array.isArray(languages) ? languages.filter(isLanguageCode) : [];
  return [...new Set([...NAMED_LANGUAGES.filter((one) => codes.includes(one)), ...codes])];
}

export const languageNamesOf = ({ language_names: names }: Content): Content[] => (Array.isArray(names) ? names.filter(isObject) : []);

/** Returns the name of the language CODE. CONTENT names the languages that the catalogue does not. */
export const languageName = (code: string, content: Content): string =>
  (speech as Record<string, string>)[code] ?? (shown(languageNamesOf(content).find((one) => one.language === code)?.name) || code);

/** Returns the language that TEXT appears to be in. Kazakh without any of its own letters counts as Russian. */
export const languageOf = (text: string): Language => (/[әғқңөұүһі]/i.test(text) ? "kk" : /[а-я]/i.test(text) ? "ru" : "en");

function tidyText(text: unknown): unknown {
  if (!isObject(text)) return oneLine(stringOf(text)) || undefined;
  const tidied = { ...text };
  for (const one of LANGUAGES) tidied[one] = oneLine(stringOf(text[one])) || undefined;
  return versionsOf(tidied).length > 0 ? tidied : undefined;
}

/** Returns CONTENT with its TEXTS and the names in it on one line each, and without the empty ones. Other keys stay. */
export function tidy(content: Content, texts: readonly TextKey[]): Content {
  const tidied = { ...content };
  for (const key of texts) tidied[key] = tidyText(content[key]);
  if (Array.isArray(content.groups)) tidied.groups = groupsOf(content).map((group) => ({ ...group, name: tidyText(group.name) }));
  if (Array.isArray(content.language_names)) tidied.language_names = languageNamesOf(content).map((one) => ({ ...one, name: tidyText(one.name) }));
  return JSON.parse(JSON.stringify(tidied)) as Content;
}

/** Omits `city_districts`, which only the search uses, if CONTENT would be too large with it. */
export function omitDistrictsIfLarge(content: Content): Content {
  if (sizeOf(content) <= CONTENT_SIZE_MAX) return content;
  return Object.fromEntries(Object.entries(content).filter(([key]) => key !== "city_districts"));
}

/** Like tidy(), for the details of a territory. */
export function tidyTerritory(content: Content): Content {
  const objections = { ...objectionsOf(content), where: tidyText(objectionsOf(content).where) };
  const grounds = storedGroundsOf(content).map((ground) => ({ ...ground, name: tidyText(ground.name), document: tidyText(ground.document) }));
  const names = formerNamesOf(content).map(oneLine).filter(Boolean);
  const tidied = tidy({ ...content, former_names: names.length > 0 ? names : undefined, objections: isSame(objections, {}) ? undefined : objections, grounds: Array.isArray(content.grounds) ? grounds : content.grounds }, TERRITORY_TEXTS);
  return omitDistrictsIfLarge(tidied);
}

/** Returns the fault of a tidied text. */
export function textFault(text: unknown): Fault | undefined {
  const versions = versionsOf(text);
  if (versions.some((one) => [...one].length > TEXT_LENGTH_MAX)) return "long";
  return versions.some((one) => /[<>]/.test(one)) ? "signs" : undefined;
}

const isBetween = (value: unknown, least: number, most: number): boolean => Number.isInteger(value) && Number(value) >= least && Number(value) <= most;
const isYear = (value: unknown): boolean => isBetween(value, 2000, 2199);

export function groupFault({ name, birth_year = 2000, kind = "ordinary", language: spoken = "kk", capacity = 1, profile = "speech" }: Content): Fault | undefined {
  if (name === undefined) return "group_name";
  const isValid = isYear(birth_year) && (kind === "ordinary" || kind === "correctional") && isLanguageCode(spoken) && isBetween(capacity, 1, 999);
  return textFault(name) ?? (isValid && PROFILES.some((one) => one === profile) ? undefined : "group");
}

function groundFault({ id, category, name, document }: Content): Fault | undefined {
  const isNamed = id === undefined ? name !== undefined : BUILT_IN_GROUNDS.some((ground) => ground.id === id);
  return isNamed && PRIVILEGES.some((one) => one === category) ? (textFault(name) ?? textFault(document)) : "ground";
}

/** The faults of a content, each with its key. A list's item has a key such as "groups.0", and the whole content the key "". */
export type Faults = [string, Fault][];

function faultsOf(content: Content, texts: readonly TextKey[], others: [string, Fault | false | undefined][]): Faults {
  const all = [...texts.map((key) => [key, textFault(content[key])]), ...others, ["", sizeOf(content) > CONTENT_SIZE_MAX && "size"]];
  return all.filter(([, fault]) => fault) as Faults;
}

/** Returns the reasons for which the gateway would refuse the tidied CONTENT of a kindergarten. */
export function kindergartenFaults(content: Content): Faults {
  const { languages = [], language_names: names = [], groups = [] } = content;
  const isList = (list: unknown, valid: unknown[]): boolean => Array.isArray(list) && list.length === valid.length && list.length <= LANGUAGE_COUNT_MAX;
  const validNames = languageNamesOf(content).filter((one) => isLanguageCode(one.language) && one.name !== undefined && !textFault(one.name));
  return faultsOf(content, KINDERGARTEN_TEXTS, [
    ["languages", !isList(languages, languagesOf(content)) && "languages"],
    ["language_names", !isList(names, validNames) && "language_names"],
    ["groups", !(Array.isArray(groups) && groups.length <= GROUP_COUNT_MAX) && "many_groups"],
    ...groupsOf(content).map((group, i): [string, Fault | undefined] => [`groups.${i}`, groupFault(group)]),
  ]);
}

/** Returns the reasons for which the gateway would refuse the tidied CONTENT of a territory. */
export function territoryFaults(content: Content): Faults {
  const { birth_years: years, grounds = [] } = content;
  const { where, days = 1 } = objectionsOf(content);
  const areYears = years === undefined || (isObject(years) && isYear(years.from) && isYear(years.to) && Number(years.from) <= Number(years.to));
  return faultsOf(content, TERRITORY_TEXTS, [
    ["url", !versionsOf(content.url).every((one) => /^https?:\/\/[^/?#\s"\\][^\s"\\]*$/.test(one)) && "url"],
    ["former_names", formerNamesOf(content).length > FORMER_NAME_COUNT_MAX ? "former_names" : formerNamesOf(content).map(textFault).find(Boolean)],
    ["birth_years", !areYears && "years"],
    ["objections_where", textFault(where)],
    ["objections_days", !isBetween(days, 1, 365) && "days"],
    ["grounds", !(Array.isArray(grounds) && grounds.length <= GROUND_COUNT_MAX) && "many_grounds"],
    ...storedGroundsOf(content).map((ground, i): [string, Fault | undefined] => [`grounds.${i}`, groundFault(ground)]),
  ]);
}

export const isPhone = (text: string): boolean => text.replace(/\D/g, "").length >= PHONE_DIGITS_MIN;

/** The gateway accepts any text as a telephone number, so a STORED one does not block other changes. */
export const phoneFaults = ({ phone }: Content, stored: Content): Faults =>
  isSame(phone, tidyText(stored.phone)) || versionsOf(phone).every(isPhone) ? [] : [["phone", "phone"]];

/** Returns the keys whose values differ. */
export const differingKeys = (a: Content, b: Content): string[] => Object.keys({ ...a, ...b }).filter((key) => !isSame(a[key], b[key]));

/** Applies the changes from BASE to DRAFT to CURRENT, which somebody else has made of BASE. */
export function rebase(base: Content, draft: Content, current: Content): Content {
  const merged = { ...current };
  for (const key of differingKeys(base, draft)) {
    const [before = {}, mine, theirs] = [base[key], draft[key], current[key]];
    merged[key] = isObject(before) && isObject(mine) && isObject(theirs) ? rebase(before, mine, theirs) : mine;
  }
  return merged;
}
