// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { button, position } from "words";
import { standing } from "words/families";

import type { Application, Changes } from "../data/answers";
import { Button } from "../parts/button";
import { addDays, fullDate } from "../words/dates";
import { t } from "../words/say";
import { Moves } from "./history";
import { linesOf } from "./moves";
import { Stairs } from "./stairs";

/** The length of a history, unless the request names its start. */
const HISTORY_DAYS = 90;

interface WhyProps {
  application: Application;
  changes: Changes;
  /** How many lines of the list are shown. */
  most: number;
  onMore: (isAll: boolean) => void;
}

/** The stairs and the list of moves: the same steps, drawn and in words. */
export function Why({ application, changes, most, onMore }: WhyProps) {
  const { days } = changes;
  const { state, ahead } = application;
  const privileged = ahead ? ahead.out_of_turn + ahead.first_priority : 0;
  const isAll = linesOf(days).length <= most;
  const decisionAt = application.family && ((index: number) => `/${language}/decision/${application.application}/${index}`);
  return (
    <section id="why">
      <h2>{state === "waiting" ? position.why : standing.history}</h2>
      <p class="quiet">
        {t(position.applied, { date: fullDate(application.applied_at) })}.{" "}
        {privileged > 0 && t(standing.privileged, { n: privileged })} {!!ahead?.owed && t(standing.owed, { n: ahead.owed })}
      </p>
      {state === "waiting" && days.length === 0 && <p class="quiet">{position.none}</p>}
      {state === "waiting" && days.some(({ before, after }) => before > 0 && before !== after) && (
        <>
          <p class="quiet">{position.higher}</p>
          <Stairs
            days={days}
            from={changes.from ?? addDays(application.as_of, -HISTORY_DAYS)}
            today={application.as_of.slice(0, 10)}
          />
        </>
      )}
      <Moves days={days} most={most} now={application.as_of} decisionAt={decisionAt} />
      {(!isAll || changes.more) && <Button onClick={() => onMore(isAll)}>{button.more}</Button>}
    </section>
  );
}
