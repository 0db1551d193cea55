// SPDX-License-Identifier: Apache-2.0
/** Warns an administrator that holidays of the next months count as working days. */
import type { ComponentChildren, JSX } from "preact";
import { warning as words } from "words/calendar";

import { dayMonth } from "../words/dates";
import { t } from "../words/say";
import type { Calendar } from "./days";
import { forgottenHolidays } from "./holidays";

export function HolidayWarning({ calendar, children }: { calendar: Calendar; children?: ComponentChildren }): JSX.Element | null {
  const forgotten = forgottenHolidays(calendar);
  if (forgotten.length === 0) return null;
  return (
    <section class="notice" id="forgotten">
      <h2>{words.title}</h2>
      <p>{t(words.how, { dates: forgotten.map(({ date }) => dayMonth(date)).join(", ") })}</p>
      {children}
    </section>
  );
}
