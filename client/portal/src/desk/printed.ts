// SPDX-License-Identifier: Apache-2.0
/** Keeps what an earlier act left on the desk while the clerk goes on with the same application. */
import type { Mark } from "./evidence";
import type { Printed } from "./form";

export const marksOf = ({ mark, earlierMarks = [] }: Printed): Mark[] => (mark ? [mark, ...earlierMarks] : earlierMarks);

/** Whether something would be lost with PRINTED. */
export function isUnsaved(printed: Printed): boolean {
  const { code, isPrinted, unsentList, unsentContact, unsentReasons } = printed;
  return Boolean((!isPrinted && (code || marksOf(printed).length)) || unsentList || unsentContact || unsentReasons?.length);
}

/** A code and the salt of a mark exist only on their slips, and an unsent list, contact or reason only on this page, so NEXT inherits
 * them. An unsent list or contact is dropped if NEXT set that part itself, because sending it would undo the newer act. */
export function carryOver(last: Printed | undefined, next: Printed): Printed {
  if (last?.application !== next.application) return next;
  const { code, isReplaced, hasContact } = last;
  return {
    ...(code && !next.code ? { hasContact, ...next, code, isReplaced } : next),
    earlierMarks: marksOf(last),
    needsConsent: last.needsConsent,
    isPrinted: last.isPrinted && !next.code && !next.mark,
    unsentReasons: [...(last.unsentReasons ?? []), ...(next.unsentReasons ?? [])],
    unsentList: next.hasList ? undefined : last.unsentList,
    unsentContact: next.hasContact === undefined ? last.unsentContact : undefined,
  };
}
