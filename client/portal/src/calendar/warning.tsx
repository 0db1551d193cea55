// SPDX-License-Identifier: Apache-2.0
/** Warns an administrator that holidays of the next months count as working days. */
import type { JSX } from "preact";
import { warning as words } from "words/calendar";

import { dayMonth } from "../words/dates";
import { t } from "../words/say";
import type { Calendar } from "./days";
import { forgottenHolidays } from "./holidays";

/** Returns the sentence that names the missing holidays, or nothing if none is missing. */
export function describeForgotten(calendar: Calendar): string | undefined {
  const dates = forgottenHolidays(calendar).map(({ date }) => dayMonth(date));
  return dates.length > 0 ? t(words.how, { dates: dates.join(", ") }) : undefined;
}

export function HolidayWarning({ calendar }: { calendar: Calendar }): JSX.Element | null {
  const sentence = describeForgotten(calendar);
  if (!sentence) return null;
  return (
    <section class="notice" id="forgotten">
      <h2>{words.title}</h2>
      <p>{sentence}</p>
    </section>
  );
}
