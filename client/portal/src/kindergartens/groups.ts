// SPDX-License-Identifier: Apache-2.0
/** Languages and groups as one line of text, such as "Күншуақ (2022, Kazakh, 25); Ботақан (special, speech)". */
import { profile as profiles } from "words";
import { fact, preview } from "words/kindergartens";

import { NO_LAST_YEAR } from "../data/years";
import { begin, t } from "../words/say";
import { type Faults, groupsOf, isLanguageCode, isObject, languageName, languageNamesOf, languagesOf, PROFILES, shown, stringOf, versionsOf } from "./content";
import type { Content } from "./stored";

/** Returns the birth years in TEXT. "2020–2022" has three. */
export function readYears(text: string): number[] {
  return [...text.matchAll(/(?:^|\D)(20\d\d)(?: ?[-–—] ?(20\d\d))?(?!\d)/g)].flatMap(([, from, to = from]) =>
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
  if (key === "birth_years" && isObject(value))
    return `${stringOf(value.from)}–${value.to === NO_LAST_YEAR ? "…" : stringOf(value.to)}`;
  return versionsOf(value).join(" / ");
}

export const isSpecial = ({ kind }: Content): boolean => kind === "correctional";

/** Returns the languages of CONTENT in which it may have ordinary groups. If it lists only special groups, those account for theirs. */
export function ordinaryLanguagesOf(content: Content): string[] {
  const groups = groupsOf(content);
  return languagesOf(content).filter((code) => !groups.every(isSpecial) || !groups.some(({ language }) => language === code));
}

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
