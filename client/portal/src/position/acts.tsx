// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { button, position } from "words";
import { apply, help, how, standing } from "words/families";

import type { Application, Changes } from "../data/answers";
import { isLive } from "../data/application";
import { saveReminder } from "../number/reminder";
import type { Situation } from "../number/situation";
import { Way } from "../parts/button";
import { ReferralSlip } from "../parts/referral";
import { useShare } from "../parts/share";
import { placesOf } from "../places/address";
import { nearTime, nowOf } from "../words/dates";
import { t } from "../words/say";

/** What is seldom needed, and changes nothing in the application. */
export function Acts({ application, territory: town, child, changes, family }: Situation) {
  const { application: number, state, territory, birth_year: year, kind } = application;
  const isInQueue = state === "waiting" || state === "called";
  const [isCopied, share] = useShare(`${location.origin}/${language}/n/${number}`);
  const receipt = `/${language}/receipt/${number}`;
  const needsCode = state === "referred" && !child;
  const mayJoinOther = child && (isLive(application) || !!application.family?.attends) && !town?.contacts.closed;
  return (
    <div class="rows open acts">
      <Way icon="phone" href={receipt}>
        {position.receipt}
      </Way>
      {isInQueue && (
        <Way icon="check" href={`/${language}/check/${number}`} detail={describeProof(application, changes)}>
          {button.check}
        </Way>
      )}
      <Way icon="print" {...(needsCode ? { href: receipt } : { onClick: () => print() })}>
        {button.print}
      </Way>
      <Way icon={isCopied ? "check" : "share"} onClick={share}>
        <span role="status">{isCopied ? position.copied : position.share}</span>
      </Way>
      {isInQueue && (
        <Way icon="calendar" onClick={() => saveReminder(application)}>
          {state === "called" ? position.reminder_last : position.reminder}
        </Way>
      )}
      {(state === "resting" || state === "waiting") && (
        <Way icon="search" href={placesOf(application)}>
          {button.places}
        </Way>
      )}
      {state === "waiting" && (
        <Way icon="list" href={`/${language}/queue/${territory}/${year}/${kind}?application=${number}`}>
          {standing.order}
        </Way>
      )}
      {mayJoinOther && (
        <Way icon="plus" href={`/${language}/apply?with=${number}`}>
          {kind === "ordinary" ? apply.also_correctional : apply.also_ordinary}
        </Way>
      )}
      {application.family?.twins?.map((twin) => (
        <Way key={twin} icon="forward" href={`/${language}/n/${twin}`}>
          {t(standing.twin, { n: String(twin) })}
        </Way>
      ))}
      <Way icon="info" href={`/${language}/how`}>
        {how.title}
      </Way>
      <Way icon="help" href={`/${language}/help`}>
        {help.title}
      </Way>
      <ReferralSlip {...{ application, town }} kindergartens={family.kindergartens} />
    </div>
  );
}

function describeProof(application: Application, changes?: Changes): string {
  const { proven } = application;
  /** The nodes sign a large queue's numbers in the evening and in the morning: this one may be newer. */
  const isProven = proven && !changes?.days.some(({ moves }) => moves.some((move) => move.by !== 0 && (move.last_index ?? 0) > proven.index));
  return isProven ? `${standing.check} ${t(standing.proven, { when: nearTime(proven.time, nowOf(application)) })}` : standing.check;
}
