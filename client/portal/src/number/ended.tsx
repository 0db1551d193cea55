// SPDX-License-Identifier: Apache-2.0
/** The page of an application that the department moved, closed at school age, or ended by undoing an import. */
import { language } from "calendar";
import type { VNode } from "preact";
import { ending as titles, position } from "words";
import { authors, ended as words } from "words/families";

import type { Application, Territory } from "../data/answers";
import { allChildren, type Child, childOf, keepChild } from "../data/children";
import { keep } from "../data/store";
import { useTerritory } from "../data/territories";
import { FinalDecision } from "../decisions/notices";
import { Button } from "../parts/button";
import { Frame } from "../parts/frame";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { QueueLine } from "./number";

interface EndedProps {
  application: Application;
  town?: Territory;
  /** It is omitted if this phone has no valid code. */
  child?: Child;
}

/** Gives the code and the name of CHILD to its new NUMBER, and removes the old number from this phone. */
function carryOver({ application, code, name }: Child, number: number): void {
  if (childOf(number) || keepChild({ application: number, code, name })) {
    keep("children", allChildren().filter((child) => child.application !== application));
  }
}

export function Ended({ application, town, child }: EndedProps): VNode {
  const { reason, territory, application: successor } = application.ending!;
  const newTown = useTerritory(territory ?? undefined).value;
  const schoolAge = <p>{application.state === "enrolled" ? words.school_age_left : words.school_age}</p>;
  const hasDecision = reason === "school_age" && !!child; // The decision names its author.
  return (
    <Frame
      territory={newTown ?? town}
      band={
        <div class="sides">
          <div>
            {town && <QueueLine application={application} town={town.name} />}
            <h1 class="word">{titles[reason]}</h1>
            {application.ended_by && !hasDecision && <p>{authors[application.ended_by]}</p>}
            <p class="quiet">{t(position.applied, { date: fullDate(application.applied_at) })}</p>
          </div>
          <section class="card next">
            {newTown && <h2>{newTown.name}</h2>}
            {reason === "school_age" && (child ? <FinalDecision {...{ application, child }} territory={town} children={schoolAge} /> : schoolAge)}
            {reason === "moved" && !successor && <p>{words.merged}</p>}
            {reason === "import_undone" && !successor && <p>{territory ? words.imported_again : words.import_undone}</p>}
            {successor && (
              <>
                <p>{t(reason === "moved" ? words.moved : words.same_code, { number: String(successor) })}</p>
                <Button filled href={`/${language}/n/${successor}`} onClick={() => child && carryOver(child, successor)}>
                  {t(words.open, { number: String(successor) })}
                </Button>
                {application.state === "withdrawn" && <p>{words.add_again}</p>}
              </>
            )}
          </section>
        </div>
      }
    />
  );
}
