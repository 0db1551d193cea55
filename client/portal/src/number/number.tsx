// SPDX-License-Identifier: Apache-2.0
import { position, state } from "words";

import type { Application, Changes } from "../data/answers";
import { Icon } from "../parts/icons";
import { dayMonth, daysBetween, hour } from "../words/dates";
import { count, t } from "../words/say";
import { isNews, LastMove, linesOf } from "./moves";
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
  const { change, as_of: now } = application;
  const last = linesOf(changes?.days ?? []).find(({ move }) => isNews(move));
  // A number that moved and came back must not look as if nothing had happened.
  const isBack = change?.by === 0 && !!last && daysBetween(last.date, now) <= change.days;
  return (
    <>
      <div class="place">
        <h1>
          <span class="label">{position.title}</span> <Large number={application.position} />
        </h1>
        {!isBack && <Change change={change} />}
      </div>
      <p class="bold">{application.owed ? state.owed : standingOf(application)}</p>
      <p class="quiet">
        {dayMonth(application.as_of)}, {hour(application.as_of)}
      </p>
      {last && <LastMove {...last} now={now} />}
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
  if (by === 0) {
    return (
      <span class="change quiet">
        <b>{position.same}</b> <small>{t(position.ago, { n: days })}</small>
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
      <small>{t(position.lately, { n: days })}</small>
    </span>
  );
}
