// SPDX-License-Identifier: Apache-2.0
import { button, listed, position, state } from "words";
import { wishes } from "words/families";

import type { Application } from "../data/answers";
import { Button } from "../parts/button";
import { Countdown } from "../parts/countdown";
import { NextHour } from "../parts/frame";
import { placesOf } from "../places/address";
import { dayWeekday, nearTime } from "../words/dates";
import { begin, t } from "../words/say";

/** The catalogue's sentence that says what is next. A last day that only the family may see is left out for others. */
export function sentenceOf(application: Application): string {
  const date = application.family?.last_day ?? application.last_day;
  const sentence = state[application.sentence];
  if (sentence.includes("{date}") && !date) return `${begin(listed[application.state])}.`;
  return t(sentence, { n: application.position - 1, date: date ? dayWeekday(date) : "" });
}

interface NextProps {
  application: Application;
  /** Places go by wishes: then no hour matters to the family. */
  byWishes?: boolean;
  again: () => void;
}

/** While a child waits: who is ahead, the places, the next list. */
export function NextStep({ application, byWishes, again }: NextProps) {
  const known = application.family?.wishes;
  const { ahead } = application;
  const mayComeTomorrow = application.sentence === "first_tomorrow";
  return (
    <section class="card next">
      <h2>{sentenceOf(application)}</h2>
      {ahead && ahead.owed + ahead.out_of_turn + ahead.first_priority > 0 && (
        <p class="quiet">
          {ahead.owed > 0 && `${t(position.owed, { n: ahead.owed })} `}
          {t(position.ahead, { a: ahead.out_of_turn, b: ahead.first_priority, c: ahead.general })}
        </p>
      )}
      {byWishes && known && <p>{known.length > 0 ? wishes.nothing : wishes.say}</p>}
      <Button filled={!byWishes} href={placesOf(application)}>
        {button.places}
      </Button>
      {!byWishes && (
        <NextHour>
          {mayComeTomorrow
            ? t(position.choosing, { when: nearTime(application.next_morning, application.as_of) })
            : t(position.next_list, { when: nearTime(application.next_evening, application.as_of) })}
        </NextHour>
      )}
      {mayComeTomorrow && <Countdown until={application.next_morning} now={application.as_of} onZero={again} />}
    </section>
  );
}
