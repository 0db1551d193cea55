// SPDX-License-Identifier: Apache-2.0
/** The referrals to a kindergarten that ended without an enrolment in the last month. */
import { useState } from "preact/hooks";
import { button } from "words";
import { kindergarten } from "words/staff";

import { Button } from "../parts/button";
import { dayMonth } from "../words/dates";
import { t } from "../words/say";
import type { Ended } from "./answers";
import { queueName } from "./report";

const FIRST_ROWS = 5;

export function EndedRows({ ended, now }: { ended: Ended[]; now: string }) {
  return (
    <ul class="rows ended">
      {ended.map((referral, i) => (
        <li key={i}>
          <b>{referral.application}</b> <span class="quiet">{queueName(referral)}</span>
          <p>{t(kindergarten[`ended_${referral.how}`], { date: dayMonth(referral.date, now) })}</p>
        </li>
      ))}
    </ul>
  );
}

export function EndedReferrals({ ended, now }: { ended: Ended[]; now: string }) {
  const [isWhole, setWhole] = useState(false);
  if (ended.length === 0) return null;
  return (
    <section class="screen">
      <h2>{t(kindergarten.ended, { n: ended.length })}</h2>
      <EndedRows ended={isWhole ? ended : ended.slice(0, FIRST_ROWS)} now={now} />
      {!isWhole && ended.length > FIRST_ROWS && <Button onClick={() => setWhole(true)}>{button.more}</Button>}
    </section>
  );
}
