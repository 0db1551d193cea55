// SPDX-License-Identifier: Apache-2.0
/** Puts the languages and profiles of a place into words. The gateway sends the names of languages. */
import { profile as profiles } from "words";
import { teaching } from "words/families";

import type { Kindergarten } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { parentOf, wholeOf } from "../data/sections";
import { type ChildOf, type Option, optionsOf, specialGroupsOf } from "../data/teaching";
import { t } from "../words/say";

interface Detail {
  /** The family filters by language or profile, so it must see what is unknown. */
  isFiltered?: boolean;
  /** Omits the warning that the group cannot be chosen. */
  isBrief?: boolean;
  /** All kindergartens and sections of the town, from which a special queue gets the languages of a whole kindergarten. */
  town?: Kindergarten[];
}

/** Returns the languages of the ordinary groups. It is empty if they are unknown, or if a section's title has the language. */
const listLanguages = (one: Kindergarten): string => (one.section ? "" : optionsOf(one).map((option) => option.taught_in?.name).join(", "));

/** Returns the profile and language of each sort of special group. Unless IS_FILTERED, it is empty if nothing is known. */
function listSpecial(options: Option[], isFiltered?: boolean): string {
  if (!isFiltered && !options.some((option) => option.taught_in ?? option.profile)) return "";
  return options.map(({ taught_in: taught, profile }) => [profiles[profile!] ?? teaching.no_profile, taught?.name].filter(Boolean).join(", ")).join("; ");
}

function describe(sentence: string, names: string, options: Option[], { isFiltered, isBrief }: Detail): string {
  return [
    names && t(sentence, { names }),
    options.length > 1 && !isBrief && teaching.any,
    isFiltered && options.some((option) => !option.taught_in) && teaching.no_language,
  ]
    .filter(Boolean)
    .join(" ");
}

/** As describeTeaching(), for an ordinary place. */
export const describeLanguages = (one: Kindergarten, detail: Detail): string => describe(teaching.languages, listLanguages(one), optionsOf(one), detail);

/** Returns the sentences that follow the title of a kindergarten. They are empty if there is nothing to add to it. */
export function describeTeaching(one: Kindergarten, queue?: ChildOf, detail: Detail = {}): string {
  if (queue?.kind !== "correctional") return describeLanguages(one, detail);
  const { isFiltered, isBrief, town = [] } = detail;
  const options = optionsOf(one, queue);
  const groups = describe(teaching.special, listSpecial(options, isFiltered), options, { isBrief });
  if (options.every((option) => option.taught_in)) return groups;

  const parts = town.filter((part) => parentOf(part) === parentOf(one));
  const names = listLanguages(parts.length > 0 ? wholeOf(parts) : one);
  const sentence = specialGroupsOf(one, queue).length > 0 ? teaching.no_group_language : teaching.languages;
  return `${groups} ${names ? t(sentence, { names }) : teaching.no_language}`.trim();
}

/** Returns the name of a kindergarten with its languages and profiles, for use within a sentence. */
export function labelOf({ find, nameOf }: Kindergartens, number: number, queue: ChildOf): string {
  const one = find(number);
  const names = one && (queue.kind === "correctional" ? listSpecial(optionsOf(one, queue)) : listLanguages(one));
  return names ? `${nameOf(number)} (${names})` : nameOf(number);
}
