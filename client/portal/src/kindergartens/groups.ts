// SPDX-License-Identifier: Apache-2.0
/** Languages and groups as one line of text, such as "Күншуақ (2022, Kazakh, 25); Ботақан (special, speech)". */
import { profile as profiles } from "words";
import { fact, preview } from "words/kindergartens";

import { fold } from "../words/names";
import { begin, t } from "../words/say";
import { type Faults, groupsOf, isLanguageCode, isObject, type Language, languageName, languageNamesOf, LANGUAGES, languagesOf, oneLine, PROFILES, shown, stringOf, versionsOf } from "./content";
import type { Content } from "./stored";

const SPOKEN: [RegExp, Language[]][] = [
  [/^(каз|гос|мемлекет|kk$|kz$|kaz)/, ["kk"]],
  [/^(рус|орыс|ru$|rus)/, ["ru"]],
  [/^(анг|агылшын|en$|eng)/, ["en"]],
  [/^(смеш|аралас|двуязыч|mixed)/, ["kk", "ru"]],
  [/^(и|с|на|жане|мен|and|яз|язык.*|тил.*|обучени.|language.?)$/, []],
];
export const SPECIAL = /спец|коррекц|логопед|арнай|тузет|special|correction/;

/** Returns the languages that TEXT names, or undefined if it has any other word. */
export function readLanguages(text: string): Language[] | undefined {
  const named = (fold(text).match(/\p{L}+/gu) ?? []).map((word) => SPOKEN.find(([pattern]) => pattern.test(word))?.[1]);
  const languages = LANGUAGES.filter((one) => named.some((some) => some?.includes(one)));
  return named.includes(undefined) || languages.length === 0 ? undefined : languages;
}

/** Returns the birth years in TEXT. "2020–2022" has three. */
export function readYears(text: string): number[] {
  return [...text.matchAll(/(?<!\d)(20\d\d)(?: ?[-–—] ?(20\d\d))?(?!\d)/g)].flatMap(([, from, to = from]) =>
    Array.from({ length: Number(to) - Number(from) + 1 }, (_, i) => Number(from) + i),
  );
}

function groupText(group: Content, content: Content): string {
  const { name, birth_year, language, capacity } = group;
  const profile = PROFILES.find((one) => one === group.profile);
  const special = isSpecial(group) ? [fact.special, profile && profiles[profile]] : [];
  const facts = [birth_year, isLanguageCode(language) && languageName(language, content), capacity, ...special].filter(Boolean);
  return facts.length > 0 ? `${shown(name)} (${facts.join(", ")})` : shown(name);
}

/** Returns the value of KEY for a person to read. A text is given in all its languages. */
export function factText(content: Content, key: string): string {
  const value = content[key];
  if (key === "groups") return groupsOf(content).map((group) => groupText(group, content)).join("; ");
  if (key === "languages") return languagesOf(content).map((one) => languageName(one, content)).join(", ");
  if (key === "language_names") return languageNamesOf(content).flatMap(({ name }) => versionsOf(name)).join(", ");
  if (key === "section" && isObject(value)) return languageName(stringOf(value.language), content);
  if (key === "birth_years" && isObject(value)) return `${stringOf(value.from)}–${stringOf(value.to)}`;
  return versionsOf(value).join(" / ");
}

export const isSpecial = ({ kind }: Content): boolean => kind === "correctional";

/** Returns the ordinary groups of CONTENT that have none of the languages of its SECTIONS. Without sections, there are none. */
export const sectionFaults = (content: Content, sections: string[]): Faults =>
  groupsOf(content).flatMap((group, i): Faults =>
    sections.length > 0 && !isSpecial(group) && !sections.some((one) => one === group.language) ? [[`groups.${i}`, "group_section"]] : [],
  );

function previewOf(groups: Content[]): string {
  const yearsOf = (some: Content[]): number[] => [...new Set(some.map(({ birth_year }) => Number(birth_year ?? 0)))].sort();
  const ordinary = yearsOf(groups.filter((group) => !isSpecial(group)));
  const present = [...ordinary.filter(Boolean), ...yearsOf(groups.filter(isSpecial)).filter(Boolean).map((year) => `${year} (${fact.special})`)];
  const absent = ordinary[0] ? readYears(`${ordinary[0]}-${Math.max(...ordinary)}`).filter((year) => !ordinary.includes(year)) : [];
  if (present.length === 0) return groups.length > 0 ? preview.unknown : "";
  return [t(preview.present, { years: present.join(", ") }), absent.length > 0 && t(preview.absent, { years: absent.join(", ") })].filter(Boolean).join(" ");
}

/** Returns what families will read about the groups of CONTENT, by the rule in docs/reference/details.md. SECTIONS are the
 * languages of its sections, beginning with the parent's. */
export function previewGroups(content: Content, sections: string[] = []): string {
  const groups = groupsOf(content);
  if (sections.length === 0) return previewOf(groups);
  const sectionOf = (group: Content): unknown => (isSpecial(group) ? undefined : group.language) ?? sections[0];
  return sections
    .map((code) => [begin(languageName(code, content)), previewOf(groups.filter((group) => sectionOf(group) === code))])
    .flatMap(([name, text]) => (text ? [`${name}: ${text}`] : []))
    .join(" ");
}

function readFact(text: string): Content | undefined {
  const languages = readLanguages(text);
  if (/^20\d\d(?!\d)[^\d]*$/.test(text)) return { birth_year: parseInt(text) };
  if (/^\d{1,3}( ?(мест|орын|place)\S*)?$/.test(text)) return { capacity: parseInt(text) };
  if (languages?.length === 1) return { language: languages[0] };
  return SPECIAL.test(fold(text)) ? { kind: "correctional" } : undefined;
}

function readGroup(text: string): Content[] {
  const [, name, inside] = /^(.+?) ?\(([^()]+)\)$/.exec(text) ?? [];
  const facts = inside?.split(",").map((one) => readFact(one.trim()));
  if (facts && !facts.includes(undefined)) return [Object.assign({ name }, ...facts) as Content];
  const kind = SPECIAL.test(fold(text)) ? { kind: "correctional" } : {};
  const years = readYears(text);
  if (years.length <= 1) return [{ name: text, ...(years[0] && { birth_year: years[0] }), ...kind }];
  return years.map((birth_year) => ({ name: /\p{L}{3}/u.test(text) ? text : String(birth_year), birth_year, ...kind }));
}

/** Reads a list of groups that semicolons, line breaks or commas separate. */
export const readGroups = (text: string): Content[] =>
  text.split(/[;\n]/.test(text) ? /[;\n]/ : /,(?![^()]*\))/).map(oneLine).filter(Boolean).flatMap(readGroup);

/** Returns the groups READ, each with what its STORED namesake has and a cell cannot express: translations and unknown keys. */
export function withStored(read: Content[], stored: Content[]): Content[] {
  const left = new Set(stored);
  return read.map((group) => {
    const namesakes = [...left].filter(({ name }) => versionsOf(name).includes(stringOf(group.name)));
    const old = namesakes.find(({ birth_year }) => birth_year === group.birth_year) ?? namesakes[0];
    if (!old) return group;
    left.delete(old);
    return { ...old, ...group, name: old.name };
  });
}
