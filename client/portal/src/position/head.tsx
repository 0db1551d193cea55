// SPDX-License-Identifier: Apache-2.0
/** How an application stands: its position or its state, and the latest change. */
import type { VNode } from "preact";
import { authors } from "words/families";

import type { Day } from "../data/answers";
import { isSetback, LastMove } from "../number/moves";
import { NumberCard, QueueLine } from "../number/number";
import type { Situation } from "../number/situation";
import { standingOf } from "../number/standing";
import { TurnHead } from "../number/turn";
import type { Forms } from "./loader";

/** A break or a pause follows either a setback, which the page explains, or a request. */
const hasCauseOfBreak = ({ moves }: Day) => moves.some((move) => isSetback(move) || /^own_(rested|postponed)$/.test(move.cause));

export function Head({ forms, ...situation }: Situation & { forms?: Forms | null }): VNode {
  const { application, territory, changes } = situation;
  const { state } = application;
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
        <h1 class="word">{standingOf(application)}</h1>
      )}
      {state === "withdrawn" && application.ended_by && <p>{authors[application.ended_by]}</p>}
      {state === "resting" && changes && <LastMove days={changes.days.filter(hasCauseOfBreak).slice(0, 1)} now={application.as_of} isOwn />}
    </div>
  );
}
