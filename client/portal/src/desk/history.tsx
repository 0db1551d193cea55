// SPDX-License-Identifier: Apache-2.0
/** An application's own events with their authors, and the reasons that staff gave. */
import { language } from "calendar";
import type { JSX } from "preact";
import { button } from "words";
import { desk, stored_reasons as words } from "words/desk";

import type { Application, Changes } from "../data/answers";
import { useAsk } from "../data/ask";
import { findDecisions } from "../decisions/decisions";
import { useReasons } from "../decisions/reasons";
import { Moves } from "../number/history";
import { causeOf } from "../number/moves";
import { Button, Way } from "../parts/button";
import type { Session } from "../staff/session";
import { fullDate, hour } from "../words/dates";
import { t } from "../words/say";

interface HistoryProps {
  application: Application;
  session: Session;
  /** Only the clerks of the application's territory may read its decisions. */
  isOurs: boolean;
}

export function History({ application: { application, as_of }, session: { authorize }, isOurs }: HistoryProps): JSX.Element {
  const { value } = useAsk<Changes>(`applications/${application}/changes?from=all&causes=3`, { authorize });
  const { all: reasons = [], problem, again } = useReasons(application, { authorize }, isOurs);
  const decisionAt = (index: number): string => `/${language}/decision/${application}/${index}?staff`;
  const decisions = value ? findDecisions(value, reasons) : [];
  /** Several actions write the same type of entry, so the title says what the entry did, as the printed decision does. */
  function titleAt(index: number): string {
    const decision = decisions.find((one) => one.index === index);
    return decision ? causeOf(decision.effects[0]) : words.decision;
  }
  const days = (value?.days ?? []).map((day) => ({ ...day, moves: day.moves.filter(({ cause }) => cause.startsWith("own_")) })).filter(({ moves }) => moves.length > 0);
  return (
    <>
      {(reasons.length > 0 || problem) && (
        <section class="screen" id="reasons">
          <h2>{words.title}</h2>
          {reasons.map(({ index, time, reason, quiet, kept_until }) => (
            <div key={index} class="card edged note">
              <h3>{titleAt(index)}</h3>
              <p class="quiet">{`${fullDate(time)}, ${hour(time)}`}</p>
              <p class="verbatim note">{reason}</p>
              {quiet && <p class="bold note">{words.quiet}</p>}
              <p class="quiet note">{t(words.kept, { date: fullDate(kept_until) })}</p>
              <Way icon="print" href={decisionAt(index)}>
                {words.open}
              </Way>
            </div>
          ))}
          {problem && <p>{words.failed}</p>}
          {problem && <Button onClick={again}>{button.again}</Button>}
        </section>
      )}
      {days.length > 0 && (
        <section class="screen">
          <h2>{desk.history}</h2>
          <Moves days={days} most={Infinity} now={as_of} decisionAt={isOurs ? decisionAt : undefined} />
        </section>
      )}
    </>
  );
}
