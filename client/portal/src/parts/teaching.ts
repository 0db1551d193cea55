// SPDX-License-Identifier: Apache-2.0
/** Puts the languages and profiles of a place into words. The gateway sends the names of languages. */
import { profile as profiles } from "words";
import { teaching } from "words/families";

import type { Kindergarten } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { isSection } from "../data/sections";
import { type ChildOf, optionsOf } from "../data/teaching";
import { t } from "../words/say";

interface Detail {
  /** The family filters by language or profile, so it must see what is unknown. */
  isFiltered?: boolean;
  /** Omits the warning that the group cannot be chosen. */
  isBrief?: boolean;
}

/** Returns the options as a list in words. It is empty if nothing is known, or if a section's title says it all. */
function listOptions(one: Kindergarten, queue?: ChildOf, isFiltered?: boolean): string {
  const options = optionsOf(one, queue);
  if (queue?.kind !== "correctional") return isSection(one, "ordinary") ? "" : options.map((option) => option.taught_in?.name).join(", ");
  if (!isFiltered && !options.some((option) => option.taught_in ?? option.profile)) return "";
  return options.map(({ taught_in: taught, profile }) => [profiles[profile!] ?? teaching.no_profile, taught?.name].filter(Boolean).join(", ")).join("; ");
}

/** Returns the sentences that follow the title of a kindergarten. They are empty if there is nothing to add to it. */
export function describeTeaching(one: Kindergarten, queue?: ChildOf, { isFiltered, isBrief }: Detail = {}): string {
  const options = optionsOf(one, queue);
  const names = listOptions(one, queue, isFiltered);
  return [
    names && t(queue?.kind === "correctional" ? teaching.special : teaching.languages, { names }),
    options.length > 1 && !isBrief && teaching.any,
    isFiltered && options.some((option) => !option.taught_in) && teaching.no_language,
  ]
    .filter(Boolean)
    .join(" ");
}

/** Returns the name of a kindergarten with its languages and profiles, for use within a sentence. */
export function labelOf({ find, nameOf }: Kindergartens, number: number, queue: ChildOf): string {
  const one = find(number);
  const names = one && listOptions(one, queue);
  return names ? `${nameOf(number)} (${names})` : nameOf(number);
}
