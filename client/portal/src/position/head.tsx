// SPDX-License-Identifier: Apache-2.0
/** How an application stands: its position or its state, and the latest change. */
import type { VNode } from "preact";
import { authors, standing } from "words/families";

import type { Application, Move, Territory } from "../data/answers";
import { isStaff } from "../decisions/entryTypes";
import { LastDays } from "../number/days";
import { isSetback } from "../number/latest";
import { linesOf } from "../number/moves";
import { NumberCard, QueueLine } from "../number/number";
import type { Situation } from "../number/situation";
import { standingOf } from "../number/standing";
import { dayMonth, dayWeekday } from "../words/dates";
import { rich } from "../words/say";
import type { Forms } from "./loader";

/** A break follows either a setback or a request. */
const isCauseOfBreak = (move: Move): boolean => isSetback(move) || /^own_(rested|postponed)$/.test(move.cause);

/** If a break began with a lost turn or place, that loss is the news. */
const LOSSES: Partial<Record<string, string>> = {
  own_unused: standing.unused,
  own_lapsed: standing.lapsed,
  own_declined: standing.declined,
};

/** "Your turn!", until when, and the days that are left. */
function TurnHead({ application, territory }: { application: Application; territory?: Territory }) {
  const last = application.last_day;
  return (
    <>
      <h1 class="huge">{standing.called}</h1>
      {last && (
        <>
          <p class="until">{rich(standing.last_day, { date: <b>{dayWeekday(last)}</b> })}</p>
          <LastDays application={application} last={last} everyDay={territory?.settings.access_unit === "calendar"} />
        </>
      )}
    </>
  );
}

export function Head({ forms, ...situation }: Situation & { forms?: Forms | null }): VNode {
  const { application, territory, child, changes } = situation;
  const { state, ended_by: endedBy } = application;
  const cause = state === "resting" ? linesOf(changes?.days ?? []).find(({ move }) => isCauseOfBreak(move)) : undefined;
  const loss = cause && LOSSES[cause.move.cause];
  // With the code, the card beside the heading has the decision and its author.
  const author = state === "withdrawn" && !(child && isStaff(endedBy)) && endedBy;
  return (
    <div>
      {territory && <QueueLine application={application} town={territory.name} />}
      {state === "waiting" ? (
        <NumberCard application={application} changes={changes} />
      ) : state === "called" ? (
        <TurnHead application={application} territory={territory} />
      ) : state === "enrolled" && forms ? (
        <forms.Attendance {...situation} />
      ) : (
        <h1 class="word">{loss ?? standingOf(application)}</h1>
      )}
      {author && <p>{authors[author]}</p>}
      {loss && <p class="quiet">{dayMonth(cause.date, application.as_of)}</p>}
    </div>
  );
}
