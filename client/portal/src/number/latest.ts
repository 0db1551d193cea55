// SPDX-License-Identifier: Apache-2.0
/** Decides what an application's page shows as its latest change. */
import type { Day, Move } from "../data/answers";

export interface Latest {
  date: string;
  /** The day's net move. A move back is positive. */
  by: number;
  /** The largest cause in that direction, or what happened to the child. It is omitted if the moves cancel out. */
  cause?: Move;
}

/** The causes by which a family lost a turn or a place. They matter even if the number is the same as before. */
export const isSetback = ({ cause }: Move): boolean =>
  /^own_(transfer_|call_|referral_)?(unused|lapsed|revoked|owed|declined|closed|cancelled)$/.test(cause);

const isOwnNews = (move: Move): boolean => isSetback(move) || move.cause.startsWith("own_lapse_undone");

/** With such a move, the child got a position that cannot be compared with an earlier one. */
const isEntering = ({ before, after, cause }: Move): boolean => (before === 0 && after > 0) || cause === "own_corrected";

function sumUp({ date, moves }: Day): Latest | undefined {
  const start = moves.map(isEntering).lastIndexOf(true);
  const counted = moves.slice(start + 1).filter((move) => move.by !== 0);
  const by = counted.reduce((sum, move) => sum + move.by, 0);
  const own = moves.filter(isOwnNews).pop();
  if (own && (start >= 0 || by === 0)) return { date, by: 0, cause: own };
  if (counted.length === 0) return start < 0 ? undefined : { date, by, cause: moves[start] };
  const causes = counted.filter((move) => move.by * by > 0);
  return { date, by, cause: causes.sort((a, b) => Math.abs(b.by) - Math.abs(a.by))[0] };
}

/** DAYS are the newest first. The child's arrival in its first queue is no change. */
export function latestChange(days: Day[]): Latest | undefined {
  const latest = days.map(sumUp).find(Boolean);
  return /^own_(joined|imported|moved_in)$/.test(latest?.cause?.cause ?? "") ? undefined : latest;
}
