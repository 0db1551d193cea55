// SPDX-License-Identifier: Apache-2.0
/** The referrals to a kindergarten that ended without an enrolment in the last month. */
import { useState } from "preact/hooks";
import { button } from "words";
import { kindergarten } from "words/staff";

import { Button } from "../parts/button";
import { dayMonth, daysBetween } from "../words/dates";
import { t } from "../words/say";
import type { Ended } from "./answers";
import { queueName } from "./report";
import type { InPart, Whole } from "./whole";

const FIRST_ROWS = 5;
/** A lapse can be undone for this many days (R56). */
const RENEWAL_DAYS = 14;

export function EndedRows({ ended, own: { now, referred, attending } }: { ended: InPart<Ended>[]; own: Whole }) {
  const isBack = (number: number) => [...referred, ...attending].some(({ application }) => application === number);
  const hasLapse = ended.some(({ application, how, date }) => how === "lapsed" && !isBack(application) && daysBetween(date, now) <= RENEWAL_DAYS);
  return (
    <>
      <ul class="rows ended">
        {ended.map((referral, i) => (
          <li key={i}>
            <b>{referral.application}</b> <span class="quiet">{queueName(referral)}</span>
            <p>{t(kindergarten[`ended_${referral.cancelled ? "cancelled" : referral.how}`], { date: dayMonth(referral.date, now) })}</p>
          </li>
        ))}
      </ul>
      {hasLapse && (
        <p class="notice note">
          {kindergarten.after_lapse} {kindergarten.ask_renewal}
        </p>
      )}
    </>
  );
}

export function EndedReferrals({ own }: { own: Whole }) {
  const { ended } = own;
  const [isWhole, setWhole] = useState(false);
  if (ended.length === 0) return null;
  return (
    <section class="screen">
      <h2>{t(kindergarten.ended, { n: ended.length })}</h2>
      <EndedRows ended={isWhole ? ended : ended.slice(0, FIRST_ROWS)} own={own} />
      {!isWhole && ended.length > FIRST_ROWS && <Button onClick={() => setWhole(true)}>{button.more}</Button>}
    </section>
  );
}
