// SPDX-License-Identifier: Apache-2.0
import { position, state } from "words";

import type { Application, Changes } from "../data/answers";
import { Icon } from "../parts/icons";
import { dayMonth, hour } from "../words/dates";
import { count, t } from "../words/say";
import { isSetback, LastMove, linesOf } from "./moves";
import { standingOf } from "./standing";

/** The queue that an application is in: town, birth year, group. Below it is the application's number. */
export function QueueLine({ application, town }: { application: Application; town: string }) {
  const { application: number, birth_year: year, kind } = application;
  const name = t(kind === "ordinary" ? position.ordinary : position.correctional, { town, year: String(year) });
  return (
    <p class="queue">
      {name}
      <br />
      {position.number}: {number}
    </p>
  );
}

/** The one large thing: the number, how it changed, and when that was so. */
export function NumberCard({ application, changes }: { application: Application; changes?: Changes }) {
  // A family that lost a place and is back at its old number must not read that nothing has changed.
  const isBack = application.change?.by === 0 && linesOf(changes?.days ?? []).some(({ move }) => isSetback(move));
  return (
    <>
      <div class="place">
        <h1>
          <span class="label">{position.title}</span> <Large number={application.position} />
        </h1>
        {!isBack && <Change change={application.change} />}
      </div>
      <p class="bold">{application.owed ? state.owed : standingOf(application)}</p>
      <p class="quiet">
        {dayMonth(application.as_of)}, {hour(application.as_of)}
      </p>
      {changes && <LastMove days={changes.days} now={application.as_of} />}
    </>
  );
}

/** A page's one number. From a thousand on it is smaller, so that six digits fit into 320 px. */
export const Large = ({ number }: { number: number }) => (
  <span class={number < 1000 ? "number" : "number long"}>{count(number)}</span>
);

export function Change({ change }: Pick<Application, "change">) {
  if (!change) return null;
  const { by, days } = change;
  const time = t(position.lately, { n: days });
  if (by === 0) {
    return (
      <span class="change quiet">
        <b>{position.same}</b> <small>{time}</small>
      </span>
    );
  }
  const isForward = by < 0;
  return (
    <span class={isForward ? "change forward" : "change back"}>
      <b>
        <Icon name={isForward ? "up" : "down"} />
        {t(isForward ? position.forward : position.back, { n: Math.abs(by) })}
      </b>
      <small>{time}</small>
    </span>
  );
}
