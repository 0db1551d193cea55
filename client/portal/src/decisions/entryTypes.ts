// SPDX-License-Identifier: Apache-2.0
/** Which events of a history are decisions of staff. The position page loads the rest of this folder only if it has one. */
import type { Move } from "../data/answers";

const ENTRY_TYPES = {
  own_withdrew: "withdraw",
  own_left: "leave",
  own_reassigned: "leave",
  own_declined: "decline",
  own_transfer_declined: "decline",
  own_revoked: "revoke",
  own_transfer_revoked: "revoke",
  own_owed: "revoke",
  own_rested: "rest",
  own_postponed: "postpone",
  own_start_date_set: "postpone",
  own_reclassified: "reclassify",
  own_corrected: "correct",
  own_redated: "redate",
  own_attended: "attend",
} as const;

export type DecisionType = (typeof ENTRY_TYPES)[keyof typeof ENTRY_TYPES];

export const isStaff = (author: Move["author"]): author is "department" | "kindergarten" =>
  author === "department" || author === "kindergarten";

/** Returns the type of the entry with which staff caused MOVE, if a family may want to object to it. */
export const decidedBy = ({ cause, author }: Move): DecisionType | undefined =>
  isStaff(author) ? ENTRY_TYPES[cause as keyof typeof ENTRY_TYPES] : undefined;
