// SPDX-License-Identifier: Apache-2.0
/** Decides which lists of wished kindergartens an import writes. It performs no I/O. */
import { WISHES_MAX } from "../../wishes/wished";
import type { Compared } from "./known";

/** The answer for a name that is left out of the lists. */
export const SKIPPED = 0;

/** Returns the kindergarten that a wish names, or SKIPPED, or undefined while that is not known. */
export type WishOf = (text: string) => number | undefined;

/** Returns the child's kindergartens in order and each once, however many they are. It is empty while a name has no answer. */
export function wishedBy({ wishes = [], attends }: Compared, wishOf: WishOf): number[] {
  const numbers = attends === undefined ? wishes.map(wishOf) : [];
  return numbers.includes(undefined) ? [] : [...new Set(numbers as number[])].filter((number) => number !== SKIPPED);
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
