// SPDX-License-Identifier: Apache-2.0
/** Shows the coming year as a grid of months. */
import { monthsAlone, weekdays, weekdaysShort } from "calendar";
import type { JSX } from "preact";
import { year as words } from "words/calendar";

import { partsOf } from "../staff/bulk";
import { dayOf } from "../words/dates";
import { begin } from "../words/say";
import { type Calendar, datesFrom, isWeekend } from "./days";

const WEEK = 7;

/** `weekend` is an ordinary day off. The others differ from the usual week. */
type Mark = "weekend" | "holiday" | "local" | "worked";

function markOf(date: string, { days_off, general_days_off }: Calendar): Mark | undefined {
  if (!days_off.includes(date)) return isWeekend(date) ? "worked" : undefined;
  if (isWeekend(date)) return "weekend";
  return general_days_off.includes(date) ? "holiday" : "local";
}

export function Year({ calendar }: { calendar: Calendar }): JSX.Element {
  const dates = datesFrom(calendar.from, calendar.to);
  const months = [...new Set(dates.map((date) => date.slice(0, 7)))];
  return (
    <section id="year">
      <h2>{words.title}</h2>
      <ul class="marks">
        {(["holiday", "local", "worked"] as const).map((mark) => (
          <li key={mark}>
            <span class={mark} aria-hidden="true">
              15
            </span>
            {words[mark]}
          </li>
        ))}
      </ul>
      <div class="months">
        {months.map((month) => (
          <Month key={month} dates={dates.filter((date) => date.startsWith(month))} calendar={calendar} />
        ))}
      </div>
    </section>
  );
}

function Month({ dates, calendar }: { dates: string[]; calendar: Calendar }): JSX.Element {
  const { year, month, weekday } = dayOf(dates[0]);
  const weeks = partsOf([...Array<string>(weekday).fill(""), ...dates], WEEK);
  return (
    <table>
      <caption>{`${begin(monthsAlone[month])} ${year}`}</caption>
      <thead>
        <tr>
          {weekdaysShort.map((name, i) => (
            <th key={name} scope="col" abbr={weekdays[i]}>
              {name}
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {weeks.map((week, row) => (
          <tr key={row}>
            {week.map((date, column) => {
              const mark = date ? markOf(date, calendar) : undefined;
              const meaning = mark && mark !== "weekend" ? words[mark] : undefined;
              return (
                <td key={column} class={mark} title={meaning}>
                  {date && dayOf(date).day}
                </td>
              );
            })}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
