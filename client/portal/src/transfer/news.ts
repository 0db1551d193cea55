// SPDX-License-Identifier: Apache-2.0
/** Finds in an enrolled child's history how its latest transfer or its attendance ended. */
import type { Changes } from "../data/answers";
import { linesOf } from "../number/moves";

export type Ending = "completed" | "declined" | "lapsed" | "revoked" | "destination_closed" | "cancelled" | "left" | "elsewhere";

/** The causes that are news, and with null those after which earlier news is out of date. */
const ENDINGS: Record<string, Ending | null | undefined> = {
  own_transfer_completed: "completed",
  own_transfer_declined: "declined",
  own_transfer_lapsed: "lapsed",
  own_transfer_revoked: "revoked",
  own_transfer_closed: "destination_closed",
  own_transfer_cancelled: "cancelled",
  own_left: "left",
  own_enrolled_elsewhere: "elsewhere",
  own_transfer_began: null,
  own_wished: null,
  own_enrolled: null,
  own_attended: null,
  own_place_recorded: null,
  own_reassigned: null,
};

export interface News {
  ending: Ending;
  date: string;
}

const findLatest = (changes?: Changes) => linesOf(changes?.days ?? []).find(({ move }) => ENDINGS[move.cause] !== undefined);

/** Returns true if the history has a transfer that has begun and not ended. */
export const isUnderWay = (changes?: Changes): boolean => findLatest(changes)?.move.cause === "own_transfer_began";

export function findNews(changes?: Changes): News | undefined {
  const line = findLatest(changes);
  const ending = line && ENDINGS[line.move.cause];
  return ending ? { ending, date: line.date } : undefined;
}
