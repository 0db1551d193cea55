// SPDX-License-Identifier: Apache-2.0
/** The ranked list of the places that need an explanation. */
import { useState } from "preact/hooks";

import { Button } from "../../parts/button";
import { Field } from "../../parts/field";
import { begin, t } from "../../words/say";
import { DAYS_MAX } from "../commands";
import { authorName, entryName, formatDate, formatTime, kindergartenName, localTime, territoryName } from "../format";
import { words } from "../language";
import type { Child, Favour, PassedChild } from "../outputs";
import { HistoryLink, TerritorySelect, useLedger, useNewFindings } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { Comparison } from "./comparison";
import { EntryList } from "./entries";

const FAVOURS_PER_PAGE = 10;
const LINES_PER_PAGE = 6;

export function Favours({ onDays }: { onDays: (days: number) => void }) {
  const { findings } = useLedger();
  const [territory, setTerritory] = useState(0);
  const { shown, toggle, nothing } = useNewFindings("favours");
  const favours = shown.filter((favour) => territory === 0 || favour.territory === territory);
  return (
    <>
      <h2>{words.favour.title}</h2>
      {findings.places > 0 && <p>{t(words.favour.note, { n: findings.days })}</p>}
      <div class="columns controls screen">
        <TerritorySelect id="favours-territory" hasAll value={territory} onChange={setTerritory} />
        <Period days={findings.days} onDays={onDays} />
      </div>
      <p>{favours.length > 0 ? `${t(words.favour.count, { n: favours.length })} ${words.audit_findings.ask}` : nothing}</p>
      {toggle}
      <Paged key={`${territory} ${shown.length}`} items={favours} size={FAVOURS_PER_PAGE}>
        {(page) => page.map((favour) => <FavourCard key={favour.rank} favour={favour} />)}
      </Paged>
      <p class="quiet">{words.audit_findings.limits}</p>
    </>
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
      <h3>
        {favour.rank}. {begin(authorName(favour.author))}, <bdi>{territoryName(review, favour.territory)}</bdi>
      </h3>
      <ul class="signs">
        {favour.signs.map((sign) => (
          <li>{words.sign[sign]}</li>
        ))}
      </ul>
      <div class="columns">
        <div>
          <h4>{words.favour.gained}</h4>
          <ChildList territory={favour.territory} items={favour.gained} />
        </div>
        {favour.passed.length === 0 ? (
          <p>{words.favour.nobody_passed}</p>
        ) : (
          <div>
            <h4>{words.favour.passed}</h4>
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
      <details class="stack" onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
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
