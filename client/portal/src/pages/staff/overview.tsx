// SPDX-License-Identifier: Apache-2.0
/** The department's overview of a territory: its questions, each answered in words, by a chart and by a table. */
import { language } from "calendar";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo } from "preact/hooks";
import { button, network } from "words";
import { overview as words } from "words/overview";

import { useAsk } from "../../data/ask";
import { sum, withDistinctNames } from "../../overview/answer";
import { Patterns } from "../../overview/charts";
import type { Figures } from "../../overview/figures";
import { Section } from "../../overview/section";
import { SHORTAGE_QUESTIONS } from "../../overview/shortage";
import { countSilent, UNUSED_QUESTIONS } from "../../overview/unused";
import { WAITING_QUESTIONS } from "../../overview/waiting";
import { WitnessNotices } from "../../overview/witnesses";
import { Failed } from "../../parts/failed";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";
import { fullDate } from "../../words/dates";
import { count, t } from "../../words/say";

export const title = words.title;

const QUESTIONS = [...WAITING_QUESTIONS, ...SHORTAGE_QUESTIONS, ...UNUSED_QUESTIONS];

export function Page(): JSX.Element {
  useLayoutEffect(() => document.documentElement.classList.add("broad"), []);
  return (
    <TerritoryGate role="clerk" title={title} intro={words.intro}>
      {(scope) => <Overview {...scope} />}
    </TerritoryGate>
  );
}

function Overview({ session, territory }: Scope): JSX.Element {
  const asked = useAsk<Figures>(`territories/${territory.territory}/overview?lang=${language}`, { authorize: session.authorize });
  const figures = useMemo(() => asked.value && withDistinctNames(asked.value), [asked.value]);
  const isEmpty = figures && figures.queues.length + figures.kindergartens.length + sum(Object.values(figures.states)) === 0;
  return (
    <>
      <WitnessNotices territory={territory.territory} />
      <Failed {...asked} />
      {asked.problem && <p class="note">{figures ? words.stale : words.failed}</p>}
      {!figures && !asked.problem && <p role="status">{network.loading}</p>}
      {isEmpty && <p class="notice">{words.empty}</p>}
      {figures && !isEmpty && (
        <>
          <KeyFigures figures={figures} />
          {QUESTIONS.map((question) => (
            <Section key={question.id} {...{ question, figures, territory }} />
          ))}
        </>
      )}
    </>
  );
}

/** Leaves the address as it is, because the fragment of a staff page names the actor. */
function goTo(event: Event, id: string): void {
  event.preventDefault();
  const section = document.getElementById(id)!;
  section.focus({ preventScroll: true });
  section.scrollIntoView();
}

/** Each key figure leads to its question. */
function KeyFigures({ figures }: { figures: Figures }): JSX.Element {
  const tiles: [string, number | null, string][] = [
    ["waiting", figures.waiting.count, words.key_waiting],
    ["wait", figures.waiting.median_days, words.key_median],
    ["empty", figures.supply.open, words.key_empty],
    ["silent", countSilent(figures), words.key_silent],
    ["lapsed", figures.referrals.lapsed, words.key_lapsed],
  ];
  return (
    <div>
      <Patterns />
      <p class="legend">
        <span class="whole">{t(words.as_of, { date: fullDate(figures.date) })}</span>
        <button type="button" class="plain screen" onClick={() => print()}>
          {button.print}
        </button>
      </p>
      <p class="tiles">
        {tiles.map(([id, value, label]) => (
          <a class="notice" href={`#${id}`} onClick={(event) => goTo(event, id)}>
            <b class="found">{value === null ? "—" : count(value)}</b> <small class="own-line">{label}</small>
          </a>
        ))}
      </p>
      <p class="quiet note">{words.internal}</p>
    </div>
  );
}
