// SPDX-License-Identifier: Apache-2.0
/** Decides which children an undo of their import leaves alone. It performs no I/O. */
import type { Imported } from "./imports";

/** An undo is for a mistake that is noticed soon. Later, families rely on their letters and positions. */
export const UNDO_DAYS = 14;
const DAY_MS = 86_400_000;

export const isRecent = ({ imported }: Imported, now: string): boolean =>
  Date.parse(now) - imported.time_ms < UNDO_DAYS * DAY_MS;

/** Returns the keys of the sentences that say why the child stays. It is empty if the child can be removed. */
export function whyStays(known: Imported, now: string): string[] {
  const { authors = [], stored } = known;
  return [...authors, ...(stored?.by_family ? ["subscribed"] : []), ...(isRecent(known, now) ? [] : ["old"])];
}
