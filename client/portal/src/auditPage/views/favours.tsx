// SPDX-License-Identifier: Apache-2.0
/** The ranked list of the places that need an explanation. */
import { useState } from "preact/hooks";

import { Button } from "../../parts/button";
import { Field } from "../../parts/field";
import { begin, t } from "../../words/say";
import { DAYS_MAX } from "../commands";
import { authorsOf } from "../favour";
import { entryName, formatDate, formatTime, kindergartenName, localTime, territoryName } from "../format";
import { words } from "../language";
import type { Child, Favour, PassedChild } from "../outputs";
import { HistoryLink, useLedger, useNewFindings } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { Chart } from "./chart";
import { Comparison } from "./comparison";
import { EntryList } from "./entries";
import { sentenceOf, Timeline } from "./timeline";

const FAVOURS_PER_PAGE = 10;
const LINES_PER_PAGE = 6;

export function Favours({ onDays }: { onDays: (days: number) => void }) {
  const { findings } = useLedger();
  const { shown, toggle, nothing } = useNewFindings("favours");
  return (
    <div class="beside">
      <h2 class="unseen">{words.favour.title}</h2>
      <div class="overview">
        {toggle}
        {shown.length > 0 && <Chart key={shown.length} favours={shown} />}
        {findings.places > 0 && <p class="quiet note">{t(words.favour.note, { n: findings.days })}</p>}
      </div>
      <div class="list">
        {shown.length === 0 && <p>{nothing}</p>}
        <Paged key={shown.length} items={shown} size={FAVOURS_PER_PAGE}>
          {(page) => page.map((favour) => <FavourCard key={favour.name} favour={favour} />)}
        </Paged>
      </div>
      <div class="stack quiet">
        {shown.length > 0 && <p>{`${t(words.favour.count, { n: shown.length })} ${words.audit_findings.ask}`}</p>}
        <Period days={findings.days} onDays={onDays} />
        <p>{words.audit_findings.limits}</p>
      </div>
    </div>
  );
}

function Period({ days, onDays }: { days: number; onDays: (days: number) => void }) {
  const text = words.audit_findings;
  const [typed, setTyped] = useState(String(days));
  const [isInvalid, setInvalid] = useState(false);
  function submit(event: Event) {
    event.preventDefault();
    const isValid = /^\d+$/.test(typed.trim()) && Number(typed) >= 1 && Number(typed) <= DAYS_MAX;
    setInvalid(!isValid);
    if (isValid) onDays(Number(typed));
  }
  return (
    <form class="asking" onSubmit={submit}>
      <Field id="days" digits label={text.days} value={typed} onInput={setTyped} error={isInvalid ? t(text.days_invalid, { max: String(DAYS_MAX) }) : undefined} />
      {typed !== String(days) && <Button filled>{text.recompute}</Button>}
    </form>
  );
}

function FavourCard({ favour }: { favour: Favour }) {
  const { review } = useLedger();
  const [isOpen, setOpen] = useState(false);
  return (
    <article class="favour stack">
      <header>
        <h3>{sentenceOf(favour)}</h3>
        <p class="quiet">
          <b>{favour.name}.</b> {begin(authorsOf(favour).join(", "))},{" "}
          <bdi>{territoryName(review, favour.territory)}</bdi>
        </p>
        <Timeline favour={favour} />
      </header>
      <ul class="signs">
        {favour.signs.map((sign) => (
          <li>{words.sign[sign]}</li>
        ))}
      </ul>
      <div class="columns">
        <div>
          <h4 class="gained">{words.favour.gained}</h4>
          <ChildList territory={favour.territory} items={favour.gained} />
        </div>
        {favour.passed.length === 0 ? (
          <p>{words.favour.nobody_passed}</p>
        ) : (
          <div>
            <h4 class="passed">{words.favour.passed}</h4>
            <ChildList territory={favour.territory} items={favour.passed} />
          </div>
        )}
      </div>
      <div>
        <h4>{words.audit_findings.entries}</h4>
        <EntryList entries={favour.entries} size={LINES_PER_PAGE} favour={favour} />
      </div>
      {favour.undone_by && (
        <p>
          {`${words.favour.undone_by}: ${formatTime(localTime(review, favour.territory, favour.undone_by.time))}, ${entryName(favour.undone_by.index)}`}
        </p>
      )}
      {favour.admissions.length > 0 && (
        <div>
          <h4>{words.audit_findings.admissions}</h4>
          <p class="quiet">{words.audit_findings.admissions_note}</p>
          <EntryList entries={favour.admissions} size={LINES_PER_PAGE} favour={favour} />
        </div>
      )}
      <details class="stack comparison" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary>{words.audit_findings.compare}</summary>
        {isOpen && <Comparison favour={favour} />}
      </details>
    </article>
  );
}

const outcomeText = ({ outcome, days }: PassedChild): string =>
  begin(t(words.favour[outcome === "placed" && days === 0 ? "placed_at_once" : outcome], { n: days }));

function ChildList({ territory, items }: { territory: number; items: (Child | PassedChild)[] }) {
  const { review } = useLedger();
  const line = (child: Child | PassedChild) => (
    <li>
      <HistoryLink application={child.application} />, {formatDate(localTime(review, territory, child.time))},{" "}
      {"outcome" in child && child.kindergarten > 0 && `${words.favour.missed_place}: `}
      <bdi>{child.kindergarten ? kindergartenName(review, child.kindergarten) : words.favour["outcome" in child ? "missed_call" : "call"]}</bdi>
      {"outcome" in child && <span class="line back">{outcomeText(child)}</span>}
    </li>
  );
  return (
    <Paged items={items} size={LINES_PER_PAGE}>
      {(page) => <ul>{page.map(line)}</ul>}
    </Paged>
  );
}
