// SPDX-License-Identifier: Apache-2.0
/** The ledger that the views explore, and the controls that several of them use. */
import { createContext } from "preact";
import { useContext, useMemo } from "preact/hooks";

import { Select } from "../../parts/select";
import { t } from "../../words/say";
import type { Commands } from "../commands";
import { numberedName } from "../format";
import { language, words } from "../language";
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

/** Warns if the nodes' signatures in a verified copy do not cover the entry INDEX. */
export function UnsignedWarning({ index }: { index: number }) {
  const { review } = useLedger();
  return review.level === "verified" && index > review.signed_up_to ? <small class="line back">{words.favour.unsigned}</small> : null;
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
