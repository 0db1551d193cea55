// SPDX-License-Identifier: Apache-2.0
/** Decides which lists of wished kindergartens an import writes. It performs no I/O. */
import { WISHES_MAX } from "../../wishes/wished";
import type { Compared } from "./known";

/** The answer for a name that is left out of the lists. */
export const SKIPPED = 0;

/** Returns the kindergarten or the sections that a wish of CHILD means, which are none if it is skipped, or undefined while they are
 * not known. */
export type WishOf = (text: string, child: Compared) => number[] | undefined;

/** Returns the child's kindergartens in order and each once, however many they are. It is empty while a name has no answer. */
export function wishedBy(child: Compared, wishOf: WishOf): number[] {
  const numbers = child.attends === undefined ? (child.wishes ?? []).flatMap((text) => wishOf(text, child)) : [];
  return numbers.includes(undefined) ? [] : [...new Set(numbers as number[])];
}

/** Whether the application's list is not the file's to set. A reinstatement, which changes `place`, empties the list (R16a), and a
 * `wish` would end a break (R31). */
export const hasOwnList = ({ known, isImported }: Compared): boolean =>
  known !== undefined && (!isImported || known.state !== "waiting" || known.changed.some((fact) => fact === "wishes" || fact === "place"));

/** Returns the list that is still to be written for CHILD, if any. An import never empties a list. */
export function listToWrite(child: Compared, wishOf: WishOf): number[] | undefined {
  const list = wishedBy(child, wishOf).slice(0, WISHES_MAX);
  return list.length === 0 || hasOwnList(child) || list.join() === child.known?.wishes?.join() ? undefined : list;
}
