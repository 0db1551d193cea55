// SPDX-License-Identifier: Apache-2.0
/** The sections below the verdict of a ledger that did not fail. Hidden sections keep their state. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";

import type { Commands } from "../commands";
import { words } from "../language";
import type { Findings, Review } from "../outputs";
import { LedgerContext } from "../parts/ledger";
import { Entries } from "./entries";
import { Favours } from "./favours";
import { HistoryDialog, HistorySearch } from "./history";
import { Queue } from "./queue";
import { Tables } from "./tables";

interface SectionsProps {
  commands: Commands;
  review: Review;
  findings: Findings;
  statement: ComponentChildren;
  files: ComponentChildren;
  onDays: (days: number) => void;
}

export function Sections({ statement, files, onDays, ...ledger }: SectionsProps) {
  const sections = {
    favours: <Favours onDays={onDays} />,
    entries: <Entries />,
    queue: <Queue />,
    history: <HistorySearch />,
    tables: <Tables />,
    statement,
    files,
  };
  const names = Object.keys(sections) as (keyof typeof sections)[];
  const [current, setCurrent] = useState(names[0]);
  const [application, showHistory] = useState(0);
  return (
    <LedgerContext.Provider value={{ ...ledger, showHistory }}>
      <nav class="switch sections screen" aria-label={words.audit_page.sections}>
        {names.map((name) => (
          <button type="button" class="plain" aria-current={name === current} onClick={() => setCurrent(name)}>
            {words.audit_section[name]}
          </button>
        ))}
      </nav>
      {names.map((name) => (
        <section key={name} id={name} class="stack" hidden={name !== current}>
          {sections[name]}
        </section>
      ))}
      {application > 0 && <HistoryDialog key={application} application={application} onClose={() => showHistory(0)} />}
    </LedgerContext.Provider>
  );
}
