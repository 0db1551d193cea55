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
