// SPDX-License-Identifier: Apache-2.0
/** What a referral and a transfer have in common: where to go, by when, and with which documents. */
import type { VNode } from "preact";
import { referral } from "words";
import { standing } from "words/families";

import type { Application, Kind } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { About } from "../parts/about";
import { Failed } from "../parts/failed";
import { dayWeekday } from "../words/dates";
import { address, rich } from "../words/say";
import { LastDays } from "./days";

export const Deadline = ({ today, last }: { today: string; last: string }): VNode => (
  <>
    <p>{rich(standing.last_day, { date: <b>{dayWeekday(last)}</b> })}</p>
    <LastDays today={today} last={last} everyDay={false} few={2} />
  </>
);

interface WhereProps {
  application: Application;
  kindergarten: number | null;
  kindergartens: Kindergartens;
}

export function Where({ application, kindergarten, kindergartens }: WhereProps): VNode {
  const place = kindergartens.find(kindergarten);
  if (!place) return <Failed {...kindergartens} />;
  return (
    <div class="where">
      <b>{place.name}</b>
      {place.address && <span>{address(place.address)}</span>}
      {place.phone && <a href={`tel:${place.phone.replace(/[^+\d]/g, "")}`}>{place.phone}</a>}
      <About kindergarten={place} queue={application} />
    </div>
  );
}

export const Papers = ({ kind }: { kind: Kind }): VNode => (
  <>
    <h3>{referral.papers}</h3>
    <p>
      {referral.papers_list} {kind === "correctional" && referral.papers_special}
    </p>
  </>
);
