// SPDX-License-Identifier: Apache-2.0
/** The entries to review, grouped by their kind. */
import { count } from "../../words/say";
import { isByCode } from "../favour";
import { authorName, entryName, escapeControls, formatTime, localTime, territoryName } from "../format";
import { words } from "../language";
import type { Entry, Favour } from "../outputs";
import { HistoryLink, useLedger, useNewFindings } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { SlipCheck } from "./slipCheck";

const ENTRIES_PER_PAGE = 20;

export function Entries() {
  const { shown: entries, toggle, nothing } = useNewFindings("entries");
  const kinds = [...new Set(entries.map(({ kind }) => kind))];
  // The shared titles omit days off and calls, but programs read them in the output of kezek-audit.
  const { off_hours, declined } = words.audit_findings;
  const titles = { ...words.notice, off_hours, declined };
  return (
    <>
      <h2>{words.audit_section.entries}</h2>
      <p>{entries.length > 0 ? words.notice.note : nothing}</p>
      {toggle}
      {kinds.map((kind) => {
        const group = entries.filter((entry) => entry.kind === kind);
        return (
          <details key={kind}>
            <summary>{`${titles[kind]}: ${count(group.length)}`}</summary>
            <EntryList key={group.length} entries={group} size={ENTRIES_PER_PAGE} />
          </details>
        );
      })}
    </>
  );
}

interface EntryListProps {
  entries: Entry[];
  size: number;
  favour?: Favour;
  /** Opens the check of each entry's slip, even if the entry has no evidence. */
  opensSlips?: boolean;
}

/** Lists the entries of FAVOUR, or without one, entries of any author and territory. */
export function EntryList({ entries, size, favour, opensSlips }: EntryListProps) {
  const { review } = useLedger();
  function origin({ time, index, author, territory }: Entry): string {
    const parts = [formatTime(localTime(review, territory, time)), entryName(index)];
    if (author.actor > 0 || author.unsigned || author.restore) parts.push(authorName(author));
    if (!favour && territory > 0) parts.push(territoryName(review, territory));
    return parts.join(", ");
  }
  const line = (entry: Entry) => (
    <li key={entry.index}>
      <p class="quiet">
        {entry.name && <b>{entry.name}. </b>}
        {origin(entry)}
      </p>
      <p>{escapeControls(entry.text)}</p>
      {favour && isByCode(favour, entry) && <small class="line back">{words.favour.entry_with_code}</small>}
      {entry.application > 0 && (
        <small class="screen">
          <HistoryLink application={entry.application} isLong />
        </small>
      )}
      {opensSlips && <SlipCheck entry={entry} />}
      {!opensSlips && entry.evidence && (
        <details class="screen">
          <summary>{words.audit_slip.title}</summary>
          <SlipCheck entry={entry} />
        </details>
      )}
      {entry.entries && (
        <details>
          <summary>{`${words.audit_findings.moves}: ${count(entry.entries.length)}`}</summary>
          <EntryList entries={entry.entries} size={size} />
        </details>
      )}
    </li>
  );
  return (
    <Paged items={entries} size={size}>
      {(page) => <ul class="rows open">{page.map(line)}</ul>}
    </Paged>
  );
}
