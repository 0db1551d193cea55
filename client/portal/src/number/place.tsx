// SPDX-License-Identifier: Apache-2.0
/** What a referral and a transfer have in common: where to go, by when, and with which documents. */
import type { VNode } from "preact";
import { position, referral } from "words";
import { standing } from "words/families";

import type { Application } from "../data/answers";
import { destinationOf } from "../data/application";
import type { Kindergartens } from "../data/kindergartens";
import { About } from "../parts/about";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { ReferralSlip } from "../parts/referral";
import { describeTeaching } from "../parts/teaching";
import { dayWeekday } from "../words/dates";
import { address, rich } from "../words/say";
import { LastDays } from "./days";
import { saveReminder } from "./reminder";
import type { OwnSituation } from "./situation";

export const Deadline = ({ application, last }: { application: Application; last: string }): VNode => (
  <>
    <p>{rich(standing.last_day, { date: <b>{dayWeekday(last)}</b> })}</p>
    <LastDays application={application} last={last} everyDay={false} few={2} />
  </>
);

interface WhereProps {
  application: Application;
  kindergarten: number | null;
  kindergartens: Kindergartens;
  /** Adds the legal name and the groups, which can be long. */
  isFull?: boolean;
}

export function Where({ application, kindergarten, kindergartens, isFull }: WhereProps): VNode {
  const place = kindergartens.find(kindergarten);
  if (!place) return <Failed {...kindergartens} />;
  const isBrief = !isFull && !!application.family?.attends;
  // The page of a family that waits for a transfer is long, and it knows the kindergarten that it wants to leave.
  const isLeaving = !isFull && application.family?.attends === kindergarten && !!application.family.wishes?.length;
  const teaching = describeTeaching(place, application, { isBrief, town: kindergartens.all });
  return (
    <div class="where">
      <b>{kindergartens.nameOf(place.kindergarten)}</b>
      {teaching && <small>{teaching}</small>}
      {place.address && !isLeaving && <span>{address(place.address)}</span>}
      {place.phone && !isLeaving && <a href={`tel:${place.phone.replace(/[^+\d]/g, "")}`}>{place.phone}</a>}
      {isFull && <About kindergarten={place} queue={application} />}
    </div>
  );
}

/** What to bring where, and by when. Only the slip is printed. */
export function Details({ application, territory: town, family: { kindergartens } }: OwnSituation): VNode {
  const { transfer, last_day: lastDay } = application.family!;
  return (
    <div class="destination">
      <Where {...{ application, kindergartens }} kindergarten={destinationOf(application)!} isFull />
      {!transfer?.confirmed && (
        <section>
          <Deadline application={application} last={transfer?.last_day ?? lastDay!} />
          <h2>{referral.papers}</h2>
          <p>
            {referral.papers_list} {application.kind === "correctional" && referral.papers_special}
          </p>
          <Button filled icon="calendar" onClick={() => saveReminder(application)}>
            {position.reminder_last}
          </Button>
        </section>
      )}
      <ReferralSlip {...{ application, town, kindergartens }} />
    </div>
  );
}
