// SPDX-License-Identifier: Apache-2.0
/** Finds the languages and profiles that a place in a kindergarten can have, and compares them with a family's needs. */
import type { Group, Kind, Kindergarten } from "./answers";

export interface ChildOf {
  birth_year: number;
  kind: Kind;
}

/** One sort of group in which a place can be. An absent member is unknown. */
export type Option = Pick<Group, "taught_in" | "profile">;

/** An empty member accepts everything. */
export interface Needs {
  languages: string[];
  profile: string;
}

export type Fit = "yes" | "unknown" | "no";

/** Returns the listed special groups that a child of QUEUE could join. A kindergarten need not list all its groups. */
export const specialGroupsOf = ({ groups = [] }: Kindergarten, queue: ChildOf): Group[] =>
  groups.filter(({ kind, birth_year: year = queue.birth_year }) => kind === queue.kind && year === queue.birth_year);

/** Returns at least one option, and no duplicates. Without QUEUE, the place is an ordinary one. */
export function optionsOf(one: Kindergarten, queue?: ChildOf): Option[] {
  const { taught_in: languages = [], section } = one;
  let options: Option[] = languages.map((language) => ({ taught_in: language }));
  if (queue?.kind === "correctional") {
    // A section's language does not apply to special groups.
    const only = !section && languages.length === 1 ? languages[0] : undefined;
    options = specialGroupsOf(one, queue).map(({ taught_in: language = only, profile }) => ({ taught_in: language, profile }));
  }
  const distinct = new Map(options.map((option) => [`${option.taught_in?.language} ${option.profile}`, option]));
  return distinct.size > 0 ? [...distinct.values()] : [{}];
}

/** One and the same group must have both the language and the profile. */
export function fitOf(options: Option[], { languages, profile: needed }: Needs): Fit {
  const possible = options.filter(
    ({ taught_in: taught, profile }) =>
      (languages.length === 0 || !taught || languages.includes(taught.language)) && (!needed || !profile || profile === needed),
  );
  if (possible.length === 0) return "no";
  return possible.some(({ taught_in: taught, profile }) => (languages.length === 0 || taught) && (!needed || profile)) ? "yes" : "unknown";
}
