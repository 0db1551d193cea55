// SPDX-License-Identifier: Apache-2.0
/** Selects the findings that the earlier copy did not have, or that have grown since. */
import { t } from "../words/say";
import { formatDate, localTime } from "./format";
import { words } from "./language";
import type { Entry, Favour, Findings, Review } from "./outputs";

export type Lists = Pick<Findings, "favours" | "entries">;

/** Without an earlier copy, all findings are new. */
export function newFindings(review: Review, { favours, entries }: Lists): Lists {
  const isLater = (event?: { index: number }) => event !== undefined && event.index > review.earlier_up_to;
  const isNewFavour = (favour: Favour) => [...favour.entries, ...favour.gained, favour.undone_by].some(isLater);
  const isNewEntry = (entry: Entry) => [entry, ...(entry.entries ?? [])].some(isLater);
  return { favours: favours.filter(isNewFavour), entries: entries.filter(isNewEntry) };
}

/** Counts the new findings and all findings, or returns "" without an earlier copy. */
export function newsText(review: Review, all: Lists): string {
  if (!review.earlier_up_to) return "";
  const { favours, entries } = newFindings(review, all);
  return t(words.audit_verdict.news, {
    date: formatDate(localTime(review, 0, review.earlier_time)),
    favours: favours.length,
    all_favours: all.favours.length,
    entries: entries.length,
    all_entries: all.entries.length,
  });
}
