// SPDX-License-Identifier: Apache-2.0
/** A section is the part of a kindergarten that teaches in one language. The ledger gives each its own number. */
import type { Kind, Kindergarten } from "./answers";

/** Returns the number under which people know the whole kindergarten. */
export const parentOf = ({ kindergarten, section }: Kindergarten): number => section?.parent ?? kindergarten;

/** Returns the name for a place of KIND. It has a section's language, which does not apply to special groups. */
export const titleOf = ({ name, section }: Kindergarten, kind: Kind = "ordinary"): string =>
  section?.[kind === "ordinary" ? "title" : "name"] ?? name;

/** Returns true if the kindergarten can have places of KIND. Special groups are all under the parent's number. */
export const takesKind = (one: Kindergarten, kind: Kind): boolean => kind === "ordinary" || parentOf(one) === one.kindergarten;

/** Returns the name of the whole kindergarten, without a language. */
export const wholeNameOf = ({ name, section }: Kindergarten): string => section?.name ?? name;

/** Returns true if a place of KIND is in the groups of one section, and not anywhere in the kindergarten. */
export const isSection = (one: Kindergarten | undefined, kind: Kind): boolean => kind === "ordinary" && !!one?.section;

/** Returns true if any part of the kindergarten to which NUMBER belongs is open. ALL has the parts of the whole town. */
export function isWholeOpen(all: Kindergarten[], number: number): boolean {
  const own = all.find(({ kindergarten }) => kindergarten === number);
  return !!own && all.some((one) => one.open && parentOf(one) === parentOf(own));
}

/** Returns one list for each whole kindergarten, in the order in which its first part appears. */
export function byParent<T extends Kindergarten>(parts: T[]): T[][] {
  const wholes = new Map<number, T[]>();
  for (const part of parts) wholes.set(parentOf(part), [...(wholes.get(parentOf(part)) ?? []), part]);
  return [...wholes.values()];
}

/** Describes PARTS as one kindergarten. While one of them is open, the closed ones add no languages and no groups. */
export function wholeOf(parts: Kindergarten[]): Kindergarten {
  const open = parts.some((part) => part.open);
  const present = parts.filter((part) => part.open === open);
  return {
    ...present[0],
    kindergarten: parentOf(present[0]),
    name: wholeNameOf(present[0]),
    section: undefined,
    taught_in: present.flatMap((part) => part.taught_in ?? []),
    groups: present.flatMap((part) => part.groups ?? []),
  };
}
