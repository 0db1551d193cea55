// SPDX-License-Identifier: Apache-2.0
/** The sections below the verdict of a ledger that did not fail. Hidden sections keep their state. */
import type { ComponentChildren } from "preact";
import { useMemo, useState } from "preact/hooks";

import { Select } from "../../parts/select";
import { areasOf } from "../areas";
import { language, words } from "../language";
import { LedgerContext, type OpenLedger } from "../parts/ledger";
import { Entries } from "./entries";
import { Favours } from "./favours";
import { HistoryDialog, HistorySearch } from "./history";
import { Queue } from "./queue";
import { SlipSearch } from "./slipSearch";
import { Tables } from "./tables";

interface SectionsProps {
  ledger: Omit<OpenLedger, "showHistory">;
  statement: ComponentChildren;
  files: ComponentChildren;
  onDays: (days: number) => void;
  areaId: string;
  onArea: (id: string) => void;
}

export function Sections({ ledger, statement, files, onDays, areaId, onArea }: SectionsProps) {
  const { review, area } = ledger;
  const areas = useMemo(() => areasOf(review).map(({ id, name }) => ({ value: id, label: name })), [review, language]);
  const sections = {
    favours: <Favours key={area.id} onDays={onDays} />,
    entries: <Entries key={area.id} />,
    queue: <Queue key={area.id} />,
    history: <HistorySearch />,
    slip: <SlipSearch />,
    tables: <Tables />,
    statement,
    files,
  };
  const names = Object.keys(sections) as (keyof typeof sections)[];
  const [current, setCurrent] = useState(names[0]);
  const [application, showHistory] = useState(0);
  return (
    <LedgerContext.Provider value={{ ...ledger, showHistory }}>
      <div class="toolbar screen">
        <nav class="switch sections" aria-label={words.audit_page.sections}>
          {names.map((name) => (
            <button type="button" class="plain" aria-current={name === current} onClick={() => setCurrent(name)}>
              {words.audit_section[name]}
            </button>
          ))}
        </nav>
        {review.territories.length > 1 && (
          <Select id="area" label={words.audit_page.area} value={areaId} options={areas} onChange={onArea} />
        )}
      </div>
      {names.map((name) => (
        <section key={name} id={name} class="stack" hidden={name !== current}>
          {sections[name]}
        </section>
      ))}
      {application > 0 && <HistoryDialog key={application} application={application} onClose={() => showHistory(0)} />}
    </LedgerContext.Provider>
  );
}
