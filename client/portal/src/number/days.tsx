// SPDX-License-Identifier: Apache-2.0
import { turn, when } from "words";

import { addDays, dayOf, daysBetween, shortWeekday } from "../words/dates";

const MOST = 6;

/** The days that are left, a box for each: today dark, the last one named. Nothing when they are too many. Up to FEW
 * boxes have room for "today" and "tomorrow". */
export function LastDays({ today, last, everyDay, few = 4 }: { today: string; last: string; everyDay: boolean; few?: number }) {
  const days = Array.from({ length: Math.max(daysBetween(today, last), 0) + 1 }, (_, i) => addDays(today, i)).filter(
    (day) => everyDay || dayOf(day).weekday < 5 || day === last.slice(0, 10),
  );
  if (days.length > MOST) return null;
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
