// SPDX-License-Identifier: Apache-2.0
/** The next step of a family that waits and has its code. */
import { button, network, position, state } from "words";
import { next } from "words/families";

import type { Application, Territory } from "../data/answers";
import { Button } from "../parts/button";
import { Countdown } from "../parts/countdown";
import { NextHour } from "../parts/frame";
import { placesOf } from "../places/address";
import { nearTime } from "../words/dates";
import { t } from "../words/say";
import { type Family, useForms } from "./family";

interface WaitingProps {
  application: Application;
  territory?: Territory;
  family: Family;
  again: () => void;
}

export function Waiting({ application, territory, family, again }: WaitingProps) {
  const { reach } = family;
  const byWishes = territory?.settings.by_wishes;
  const mayBeCalled = application.sentence === "first_tomorrow";
  const forms = useForms(!mayBeCalled && (family.hasList || family.hasNotifications));
  const idle = (
    <>
      <h2>{mayBeCalled ? state.first_tomorrow : next.wait}</h2>
      {!byWishes && reach === "reached" && <p>{next.told_how}</p>}
      {reach === "not_offered" && <p>{next.look_how}</p>}
      {!byWishes && (
        <Button filled href={placesOf(application)}>
          {button.places}
        </Button>
      )}
    </>
  );
  return (
    <section class="card next">
      {forms && <forms.Tasks {...{ application, family }}>{idle}</forms.Tasks>}
      {!forms && (byWishes ? <p>{forms === null ? network.offline : network.loading}</p> : idle)}
      <Outlook {...{ application, territory, again }} />
    </section>
  );
}

/** When the next places come. Where places go by wishes, no hour matters to the family. */
export function Outlook({ application, territory, again }: Omit<WaitingProps, "family">) {
  const { sentence, next_morning: morning, next_evening: evening, as_of: now } = application;
  if (sentence === "first_tomorrow") {
    return (
      <>
        <NextHour>{t(position.choosing, { when: nearTime(morning, now) })}</NextHour>
        <Countdown until={morning} now={now} onZero={again} />
      </>
    );
  }
  if (application.halted ?? territory?.settings.halted) return <NextHour>{next.halted}</NextHour>;
  if (!territory || territory.settings.by_wishes) return null;
  return <NextHour>{t(position.next_list, { when: nearTime(evening, now) })}</NextHour>;
}
