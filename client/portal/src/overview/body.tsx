// SPDX-License-Identifier: Apache-2.0
/** The body of an overview, of a territory or of an area: the state of its request, its key figures, and its questions. */
import type { JSX } from "preact";
import { button, network } from "words";
import { overview as words } from "words/overview";

import type { Asked } from "../data/ask";
import { Failed } from "../parts/failed";
import { fullDate } from "../words/dates";
import { count, t } from "../words/say";
import type { Question, Subject } from "./answer";
import { Patterns } from "./charts";
import type { LastReports, Totals } from "./figures";
import { Section } from "./section";
import { countSilent } from "./unused";

export function Progress({ asked }: { asked: Pick<Asked<unknown>, "value" | "problem" | "again"> }): JSX.Element {
  return (
    <>
      <Failed {...asked} />
      {asked.problem && <p class="note">{asked.value ? words.stale : words.failed}</p>}
      {!asked.value && !asked.problem && <p role="status">{network.loading}</p>}
    </>
  );
}

interface KeyFiguresProps<F> {
  figures: F;
  reports: LastReports;
  /** The lower bounds of the ranges of weeks in `reports`. */
  bounds: number[];
}

export function Answers<F extends Totals>({ questions, subject, figures, ...rest }: KeyFiguresProps<F> & { questions: Question<F>[]; subject: Subject }): JSX.Element {
  return (
    <>
      <KeyFigures figures={figures} {...rest} />
      {questions.filter(({ isAsked }) => isAsked?.(figures) ?? true).map((question) => (
        <Section key={question.id} {...{ question, figures, subject }} />
      ))}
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
function KeyFigures({ figures, reports, bounds }: KeyFiguresProps<Totals>): JSX.Element {
  const empty = figures.supply.open + figures.supply.unreported;
  const tiles: [string, number | null, string][] = [
    ["waiting", figures.waiting.count, words.key_waiting],
    ["wait", figures.waiting.median_days, words.key_median],
    ["empty", empty === 0 && figures.room_unknown > 0 ? null : empty, words.key_empty],
    ["silent", countSilent(bounds, reports), words.key_silent],
    ["silent", reports.never, words.key_never],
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
      <div class="tiles note">
        {tiles.map(([id, value, label]) => (
          <a class="notice" href={`#${id}`} onClick={(event) => goTo(event, id)}>
            <b class="found">{value === null ? "—" : count(value)}</b> <small class="own-line">{label}</small>
          </a>
        ))}
      </div>
      <p class="quiet note">{words.internal}</p>
    </div>
  );
}
