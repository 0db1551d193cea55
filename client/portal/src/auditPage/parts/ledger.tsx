// SPDX-License-Identifier: Apache-2.0
/** The ledger that the views explore, and the controls that several of them use. */
import { createContext } from "preact";
import { useContext, useState } from "preact/hooks";

import { t } from "../../words/say";
import type { Area } from "../areas";
import type { Commands } from "../commands";
import { words } from "../language";
import { type Lists, newFindings } from "../news";
import type { Findings, Review } from "../outputs";

export interface OpenLedger {
  commands: Commands;
  review: Review;
  area: Area;
  findings: Findings;
  showHistory(application: number): void;
}

export const LedgerContext = createContext<OpenLedger | undefined>(undefined);
export const useLedger = (): OpenLedger => useContext(LedgerContext)!;

/** Opens an application's history. Its text is the number, or with IS_LONG the history's title. */
export function HistoryLink({ application, isLong }: { application: number; isLong?: boolean }) {
  const { showHistory } = useLedger();
  const title = t(words.audit_history.of, { application: String(application) });
  return (
    <button type="button" class="plain" title={isLong ? undefined : title} aria-haspopup="dialog" onClick={() => showHistory(application)}>
      {isLong ? title : `№\u00a0${application}`}
    </button>
  );
}

/** Returns the findings of LIST to show. With an earlier copy these are the new ones, and TOGGLE offers them all. */
export function useNewFindings<List extends keyof Lists>(list: List) {
  const { review, area, findings } = useLedger();
  const [showsAll, setShowsAll] = useState(false);
  const [fresh, all] = [newFindings(review, findings), findings].map((lists: Lists) => lists[list]);
  const button = (isAll: boolean, label: string) => (
    <button type="button" class="plain" aria-current={isAll === showsAll} onClick={() => setShowsAll(isAll)}>
      {label}
    </button>
  );
  const toggle = review.earlier_up_to > 0 && (
    <p class="switch">
      {button(false, t(words.audit_findings.only_new, { n: fresh.length }))}
      {button(true, t(words.audit_findings.all, { n: all.length }))}
    </p>
  );
  const scope = `${words.notice.examined}: 1–${review.last}. ${words.audit_findings.days}: ${findings.days}.`;
  const result = all.length > fresh.length ? words.audit_findings.nothing_new : words.notice.nothing;
  const nothing = `${result} ${area.name}. ${scope} ${words.notice.no_proof}`;
  return { shown: showsAll ? all : fresh, toggle, nothing };
}
