// SPDX-License-Identifier: Apache-2.0
/** Puts the languages and profiles of a place into words. The gateway sends the names of languages. */
import { profile as profiles } from "words";
import { teaching } from "words/families";

import type { Kindergarten } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { type ChildOf, type Option, optionsOf, specialGroupsOf } from "../data/teaching";
import { t } from "../words/say";

interface Detail {
  /** The family filters by language or profile, so it must see what is unknown. */
  isFiltered?: boolean;
  /** Omits the warning that the group cannot be chosen. */
  isBrief?: boolean;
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
  if (specialGroupsOf(one, queue).length === 0) return detail.isFiltered ? teaching.no_special : "";
  const options = optionsOf(one, queue);
  return describe(teaching.special, listSpecial(options, detail.isFiltered), options, detail);
}

/** Returns the name of a kindergarten with its languages and profiles, for use within a sentence. */
export function labelOf({ find, nameOf }: Kindergartens, number: number, queue: ChildOf): string {
  const one = find(number);
  const names = one && (queue.kind === "correctional" ? listSpecial(optionsOf(one, queue)) : listLanguages(one));
  return names ? `${nameOf(number)} (${names})` : nameOf(number);
}
