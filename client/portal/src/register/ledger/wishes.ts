// SPDX-License-Identifier: Apache-2.0
/** Decides which lists of wished kindergartens an import writes. It performs no I/O. */
import { WISHES_MAX } from "../../wishes/wished";
import type { Compared } from "./known";

/** The answer for a name that is left out of the lists. */
export const SKIPPED = 0;

/** What the names in a file's lists mean. */
export interface Wishing {
  /** Returns the kindergarten or the sections that a wish of CHILD means, which are none if it is skipped, or undefined
   * while they are not known. */
  wishOf: (text: string, child: Compared) => number[] | undefined;
  /** Returns the number of the whole kindergarten to which a section belongs. */
  wholeOf: (section: number) => number;
}

/** Returns the child's list in the file's order, and the wishes for which it has no room. Each kindergarten gets one
 * entry before any gets a second section. Both are empty while a name has no answer. */
export function wishedBy(child: Compared, { wishOf, wholeOf }: Wishing): { list: number[]; lost: number[] } {
  const numbers = child.attends === undefined ? (child.wishes ?? []).flatMap((text) => wishOf(text, child)) : [];
  const all = numbers.includes(undefined) ? [] : [...new Set(numbers as number[])];
  const firsts = all.filter((number) => number === all.find((other) => wholeOf(other) === wholeOf(number)));
  const kept = [...new Set([...firsts, ...all])].slice(0, WISHES_MAX);
  return { list: all.filter((number) => kept.includes(number)), lost: all.filter((number) => !kept.includes(number)) };
}

/** Whether the application's list is not the file's to set. A reinstatement, which changes `place`, empties the list (R16a), and a
 * `wish` would end a break (R31). */
export const hasOwnList = ({ known, isImported }: Compared): boolean =>
  known !== undefined && (!isImported || known.state !== "waiting" || known.changed.some((fact) => fact === "wishes" || fact === "place"));

/** Returns the list that is still to be written for CHILD, if any. An import never empties a list. */
export function listToWrite(child: Compared, wishing: Wishing): number[] | undefined {
  const { list } = wishedBy(child, wishing);
  return list.length === 0 || hasOwnList(child) || list.join() === child.known?.wishes?.join() ? undefined : list;
}
