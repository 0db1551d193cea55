// SPDX-License-Identifier: Apache-2.0
/** Derives the past imports of a territory from its applications. The ledger has no entry for an import as a whole. */
import { NO_EVIDENCE } from "../../desk/evidence";
import { groupBy } from "../layout/marks";
import { type Known, localDay } from "./known";

export type Imported = Known & Required<Pick<Known, "imported">>;

/** Returns the applications that each file created. Earlier releases marked only the children with a privilege, so a day with an
 * unmarked application counts as one import. */
export function groupByImport(applications: Known[], now: string): Map<string, Imported[]> {
  const all = applications.filter((known): known is Imported => known.imported !== undefined);
  const dayOf = ({ imported }: Imported): string => localDay(imported.time_ms, now);
  const unmarked = new Set(all.filter(({ imported }) => imported.evidence === NO_EVIDENCE).map(dayOf));
  return groupBy(all, (known) => (unmarked.has(dayOf(known)) ? dayOf(known) : known.imported.evidence));
}
