// SPDX-License-Identifier: Apache-2.0
import { turn, when } from "words";

import type { Application } from "../data/answers";
import { useKept } from "../data/kept";
import type { Schemas } from "../data/schemas";
import { addDays, dayOf, daysBetween, shortWeekday, nowOf } from "../words/dates";

const MOST = 6;

interface DaysProps {
  application: Application;
  last: string;
  /** Days off count too. */
  everyDay: boolean;
  /** Up to this many boxes have room for "today" and "tomorrow". */
  few?: number;
}

/** The days that are left, a box for each: today dark, the last one named. It shows nothing if there are none or
 * too many, or while the territory's days off are unknown. */
export function LastDays({ application, last, everyDay, few = 4 }: DaysProps) {
  const { territory } = application;
  const today = nowOf(application);
  const calendar = useKept<Schemas["Calendar"]>(everyDay ? null : `territories/${territory}/calendar`).value;
  const daysOff = everyDay ? [] : calendar?.days_off;
  if (!daysOff) return null;
  const days = Array.from({ length: daysBetween(today, last) + 1 }, (_, i) => addDays(today, i)).filter(
    (day) => !daysOff.includes(day) || day === last.slice(0, 10),
  );
  if (days.length === 0 || days.length > MOST) return null;
  const areFew = days.length <= few;
  return (
    <ol class={areFew ? "days" : "days many"}>
      {days.map((day) => {
        const distance = daysBetween(today, day);
        const near = distance === 0 ? when.today : distance === 1 ? when.tomorrow : "";
        const name = day === last.slice(0, 10) ? turn.last : areFew && near;
        return (
          <li key={day} class={distance === 0 ? "today" : undefined} aria-current={distance === 0 ? "date" : undefined}>
            {shortWeekday(day)} <b>{dayOf(day).day}</b> {name}
          </li>
        );
      })}
    </ol>
  );
}
