// SPDX-License-Identifier: Apache-2.0
/** The ledger that the views explore, and the controls that several of them use. */
import { createContext } from "preact";
import { useContext, useMemo, useState } from "preact/hooks";

import { Select } from "../../parts/select";
import { t } from "../../words/say";
import type { Commands } from "../commands";
import { numberedName } from "../format";
import { language, words } from "../language";
import { type Lists, newFindings } from "../news";
import type { Findings, Review } from "../outputs";

interface OpenLedger {
  commands: Commands;
  review: Review;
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
  const { review, findings } = useLedger();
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
  const nothing = all.length > fresh.length ? words.audit_findings.nothing_new : words.notice.nothing;
  return { shown: showsAll ? all : fresh, toggle, nothing };
}

interface TerritorySelectProps {
  id: string;
  /** Offers all territories as the value 0. */
  hasAll?: boolean;
  value: number;
  onChange: (territory: number) => void;
}

/** Shows nothing if the ledger has only one territory. */
export function TerritorySelect({ hasAll, ...props }: TerritorySelectProps) {
  const { review } = useLedger();
  const options = useMemo(() => {
    const named = review.territories.map(({ territory, name }) => ({ value: territory, label: numberedName(name, territory) }));
    return named.sort((a, b) => a.label.localeCompare(b.label, language));
  }, [review]);
  if (options.length < 2) return null;
  return <Select {...props} label={words.table.territory} options={hasAll ? [{ value: 0, label: words.audit_page.all }, ...options] : options} />;
}
