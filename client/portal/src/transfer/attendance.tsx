// SPDX-License-Identifier: Apache-2.0
/** The heading of an enrolled child's page, and the kindergarten that the child attends. */
import type { VNode } from "preact";
import { moving, standing } from "words/families";

import { Where } from "../number/place";
import type { Situation } from "../number/situation";
import { labelOf } from "../parts/teaching";
import { findNews } from "./news";

export function Attendance({ application, family: { kindergartens }, changes }: Situation): VNode {
  const { attends, transfer } = application.family ?? {};
  const hasLeft = attends === null && findNews(changes)?.ending === "left";
  // During a transfer, two screens have room only for the special groups of the destination.
  const nameOf = (number: number) => (application.kind === "ordinary" ? labelOf(kindergartens, number, application) : kindergartens.nameOf(number));
  return (
    <>
      <h1 class="word" aria-live="polite">
        {transfer ? moving.begun : hasLeft ? moving.left : standing.enrolled}
      </h1>
      {!!attends && (
        <div class="present">
          <p>{transfer ? moving.for_now : moving.present}</p>
          {transfer ? <p class="bold">{nameOf(attends)}</p> : <Where application={application} kindergarten={attends} kindergartens={kindergartens} />}
        </div>
      )}
    </>
  );
}
