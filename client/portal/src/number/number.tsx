// SPDX-License-Identifier: Apache-2.0
import { position, state } from "words";

import type { Application, Changes } from "../data/answers";
import { Icon } from "../parts/icons";
import { dayAndHour } from "../words/dates";
import { count, t } from "../words/say";
import { LastMove } from "./moves";
import { queueName, standingOf } from "./standing";

/** The queue that an application is in: town, birth year, group. Below it is the application's number. */
export function QueueLine({ application, town }: { application: Application; town: string }) {
  return (
    <p class="queue">
      {queueName(application, town)}
      <br />
      {position.number}: {application.application}
    </p>
  );
}

/** The one large thing: the number, how it changed, and when that was so. */
export function NumberCard({ application, changes }: { application: Application; changes?: Changes }) {
  return (
    <>
      <div class="place">
        <h1>
          <span class="label">{position.title}</span> <Large number={application.position} />
        </h1>
        <Change change={application.change} />
      </div>
      <p class="bold">{application.owed ? state.owed : standingOf(application)}</p>
      <p class="quiet">{dayAndHour(application.as_of)}</p>
      <LastMove days={changes?.days} now={application.as_of} />
    </>
  );
}

/** A page's one number. From a thousand on it is smaller, so that six digits fit into 320 px. */
export const Large = ({ number }: { number: number }) => (
  <span class={number < 1000 ? "number" : "number long"}>{count(number)}</span>
);

/** The move of the last 30 days, if it is a move back, which a later step forward must not hide. */
export function Change({ change }: Pick<Application, "change">) {
  if (!change || change.by <= 0) return null;
  return (
    <span class="change back">
      <b>
        <Icon name="down" />
        {t(position.back, { n: change.by })}
      </b>
      <small>{t(position.lately, { n: change.days })}</small>
    </span>
  );
}
