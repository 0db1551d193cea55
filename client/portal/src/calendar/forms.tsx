// SPDX-License-Identifier: Apache-2.0
/** The three forms of the calendar page. Each produces a plan, which is written only after it has been confirmed. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { days as words, holiday as names } from "words/calendar";

import { readDay } from "../desk/day";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Choice } from "../parts/choice";
import { useErrors } from "../parts/errors";
import { Field } from "../parts/field";
import { dayMonth, fullDate } from "../words/dates";
import { t } from "../words/say";
import { type Calendar, nameOf, type Plan, planOf, planOfPeriod } from "./days";
import { type Holiday, holidaysBetween } from "./holidays";

export interface FormProps {
  calendar: Calendar;
  /** True if the device may change the calendar of all territories. */
  isGeneral: boolean;
  onPlan: (plan: Plan) => void;
}

/** Returns the error of the field ID, if TEXT is not a day that CALENDAR covers. */
function wrongDay(id: string, text: string, { from, to }: Calendar): { id: string; text: string }[] {
  const date = readDay(text);
  if (text.trim() && !date) return [{ id, text: t(words.no_date, { example: from.split("-").reverse().join(".") }) }];
  return date && date >= from && date <= to ? [] : [{ id, text: t(words.wrong_date, { first: fullDate(from), last: fullDate(to) }) }];
}

function remarkOn({ name, movedFrom }: Holiday): string {
  if (name === "kurban") return `${names[name]}. ${words.estimate}`;
  return movedFrom ? t(words.instead, { holiday: names[name], date: dayMonth(movedFrom) }) : names[name];
}

export function HolidaysForm({ calendar, isGeneral, onPlan }: FormProps): JSX.Element {
  const daysOff = isGeneral ? calendar.general_days_off : calendar.days_off;
  const missing = holidaysBetween(calendar.from, calendar.to).filter(({ date }) => !daysOff.includes(date));
  const [ticks, setTicks] = useState<Record<string, boolean>>({});
  const isTicked = ({ date, name }: Holiday): boolean => ticks[date] ?? name !== "kurban";

  function submit(event: Event): void {
    event.preventDefault();
    onPlan(planOf(calendar, missing.filter(isTicked).map(({ date }) => ({ date, working: false })), isGeneral));
  }
  if (missing.length === 0) return <p>{words.all_entered}</p>;
  return (
    <form onSubmit={submit}>
      <p>{words.holidays_how}</p>
      {missing.map((holiday) => (
        <Checkbox
          key={holiday.date}
          id={`holiday-${holiday.date}`}
          label={[<b>{nameOf(holiday.date)}</b>, <br />, remarkOn(holiday)]}
          isChecked={isTicked(holiday)}
          onChange={(isChecked) => setTicks({ ...ticks, [holiday.date]: isChecked })}
        />
      ))}
      <Button disabled={!missing.some(isTicked)}>{words.go_on}</Button>
    </form>
  );
}

export function DecreeForm({ calendar, isGeneral, onPlan }: FormProps): JSX.Element {
  const [off, setOff] = useState("");
  const [working, setWorking] = useState("");
  const [hasOff, hasWorking] = [off.trim() !== "", working.trim() !== ""];
  const { errorOf, isRight } = useErrors([
    ...(hasOff || !hasWorking ? wrongDay("off", off, calendar) : []),
    ...(hasWorking ? wrongDay("working", working, calendar) : []),
    ...(hasOff && readDay(off) && readDay(off) === readDay(working) ? [{ id: "working", text: words.same_day }] : []),
  ]);

  function submit(event: Event): void {
    event.preventDefault();
    if (!isRight()) return;
    const wanted = [...(hasWorking ? [{ date: readDay(working)!, working: true }] : []), ...(hasOff ? [{ date: readDay(off)!, working: false }] : [])];
    onPlan(planOf(calendar, wanted, isGeneral));
  }
  return (
    <form onSubmit={submit}>
      <p>{words.decree_how}</p>
      <Field id="off" label={words.becomes_off} hint={words.date_form} value={off} onInput={setOff} error={errorOf("off")} maxLength={30} />
      <Field id="working" label={words.becomes_working} value={working} onInput={setWorking} error={errorOf("working")} maxLength={30} />
      <Button>{words.go_on}</Button>
    </form>
  );
}

export function PeriodForm({ calendar, onPlan }: FormProps): JSX.Element {
  const [first, setFirst] = useState("");
  const [typedLast, setLast] = useState("");
  const [aim, setAim] = useState<"off" | "usual">("off");
  const last = typedLast.trim() || first;
  const { errorOf, isRight } = useErrors([
    ...wrongDay("first", first, calendar),
    ...(typedLast.trim() ? wrongDay("last", last, calendar) : []),
    ...((readDay(last) ?? "") < (readDay(first) ?? "") ? [{ id: "last", text: words.backwards }] : []),
  ]);

  function submit(event: Event): void {
    event.preventDefault();
    if (isRight()) onPlan(planOfPeriod(calendar, readDay(first)!, readDay(last)!, aim === "off"));
  }
  return (
    <form onSubmit={submit}>
      <p>{words.period_how}</p>
      <Field id="first" label={words.first} hint={words.date_form} value={first} onInput={setFirst} error={errorOf("first")} maxLength={30} />
      <Field id="last" label={words.last} hint={words.last_form} value={typedLast} onInput={setLast} error={errorOf("last")} maxLength={30} />
      <Choice
        id="aim"
        label={words.aim}
        value={aim}
        options={[
          { value: "off", label: words.aim_off },
          { value: "usual", label: words.aim_usual },
        ]}
        onChange={setAim}
        rows
      />
      <Button>{words.go_on}</Button>
    </form>
  );
}
