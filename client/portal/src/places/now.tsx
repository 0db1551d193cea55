// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { button, places, position } from "words";
import { wishes } from "words/families";

import type { Application, Bulletins, List, Territory } from "../data/answers";
import { nextOpening } from "../data/lists";
import { Button } from "../parts/button";
import { Countdown } from "../parts/countdown";
import { NextHour } from "../parts/frame";
import { wishesOf } from "../wishes/wished";
import { dayMonth, hour, nearTime } from "../words/dates";
import { t } from "../words/say";

interface NowProps {
  answer: Bulletins;
  /** Those of the chosen queue. */
  lists: List[];
  /** This phone's child in that queue. */
  application?: Application;
  town?: Territory;
  again: () => void;
}

/** What can be done now, in one line, and the next hour that matters. */
export function Now({ answer, lists, application, town, again }: NowProps) {
  const { now } = answer;
  const next = !town?.contacts.closed && (
    <NextHour>{answer.halted ? places.halted : t(position.next_list, { when: nearTime(answer.next_evening, now) })}</NextHour>
  );
  const has = (state: List["state"]) => lists.find((list) => list.state === state);
  const published = has("published");
  const opening = nextOpening(lists);

  if (application?.state === "called") {
    return (
      <section class="card next">
        <h2>{places.your_turn}</h2>
        {wishesOf(application).length > 0 && (
          <Button filled href={`/${language}/n/${application.application}`}>
            {button.my_number}
          </Button>
        )}
      </section>
    );
  }
  if (published && !town) return null; // What happens in the morning depends on the town's settings.
  if (published?.choose_at && town?.settings.by_wishes) {
    return (
      <section class="card next">
        <p>{t(wishes.given, { when: nearTime(published.choose_at, now) })}</p>
      </section>
    );
  }
  if (published?.choose_at) {
    const at = published.choose_at;
    return (
      <section class="card next">
        <p>
          {places.opens}{" "}
          <b class="whole">
            {dayMonth(at)}, {hour(at)}
          </b>
        </p>
        <Countdown until={at} now={now} onZero={again} />
        <p class="quiet">{places.star_now}</p>
      </section>
    );
  }
  if (has("open")) {
    return (
      <section class="card next">
        <h2>{places.is_open}</h2>
        {next}
      </section>
    );
  }
  return (
    <section class="card next">
      <h2>{opening ? places.none_open : places.none}</h2>
      {opening ? <NextHour>{t(places.next_opening, { when: nearTime(opening, now) })}</NextHour> : next}
    </section>
  );
}
