// SPDX-License-Identifier: Apache-2.0
/** A territory's own calendar: the days that differ from the usual week, and the form that changes one (R53). */
import { useState } from "preact/hooks";
import { button, network } from "words";
import { days as words } from "words/settings";

import { useAsk } from "../data/ask";
import { readDay } from "../desk/day";
import { Button } from "../parts/button";
import { Facts } from "../parts/facts";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import type { Actor } from "../staff/answers";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { useWriting } from "../staff/writing";
import { addDays, dayOf, daysBetween, fullDate, shortWeekday } from "../words/dates";
import { t } from "../words/say";

interface Calendar {
  from: string;
  to: string;
  /** It includes the weekends. */
  days_off: string[];
}

/** What a date is to become. */
interface Change {
  date: string;
  working: boolean;
}

const SATURDAY = 5;

const nameOf = (date: string): string => `${fullDate(date)}, ${shortWeekday(date)}`;
const kindOf = (working: boolean): string => (working ? words.working : words.off);

/** Returns the weekdays that are days off, and the Saturdays and Sundays that are working days. */
function unusualDays({ from, to, days_off }: Calendar): Change[] {
  const dates = Array.from({ length: daysBetween(from, to) + 1 }, (_, i) => addDays(from, i));
  const days = dates.map((date) => ({ date, working: !days_off.includes(date) }));
  return days.filter(({ date, working }) => working !== dayOf(date).weekday < SATURDAY);
}

export function LocalDays({ session, actor, territory }: { session: Session; actor: Actor; territory: number }) {
  const path = `territories/${territory}/calendar`;
  const asked = useAsk<Calendar>(path, { authorize: session.authorize });
  const writing = useWriting(session, actor);
  const [typed, setTyped] = useState("");
  const [error, setError] = useState<string>();
  /** It is fixed when it is shown, so a calendar that is read again cannot turn it into its opposite. */
  const [change, setChange] = useState<Change>();
  const [done, setDone] = useState("");
  const calendar = asked.value;
  const unusual = calendar ? unusualDays(calendar) : [];

  function edit(text: string): void {
    if (writing.isBusy) return;
    setTyped(text);
    setError(undefined);
    setChange(undefined);
    setDone("");
    writing.forget();
  }
  function preview(event: Event): void {
    event.preventDefault();
    if (change) return;
    const { from, to, days_off } = calendar!;
    const date = readDay(typed);
    if (date && date >= from && date <= to) setChange({ date, working: days_off.includes(date) });
    else setError(t(words.wrong_date, { first: fullDate(from), last: fullDate(to) }));
  }
  async function write({ date, working }: Change): Promise<void> {
    if (!(await writing.send(path, { type: "local_calendar", territory, date, working }))) return;
    const others = calendar!.days_off.filter((day) => day !== date);
    asked.take({ ...calendar!, days_off: working ? others : [...others, date] });
    asked.again();
    setTyped("");
    setChange(undefined);
    setDone(t(words.written, { date: nameOf(date), what: kindOf(working).toLowerCase() }));
  }
  return (
    <section id="days">
      <h2>{words.title}</h2>
      <p>{words.intro}</p>
      {!calendar && (asked.problem ? <Failed {...asked} /> : <p role="status">{network.loading}</p>)}
      {calendar && (
        <form onSubmit={preview}>
          <p class="quiet note">{unusual.length > 0 ? words.unusual : words.usual}</p>
          {unusual.length > 0 && <Facts facts={unusual.map(({ date, working }) => [nameOf(date), kindOf(working)])} />}
          <Field id="day" label={words.date} hint={words.date_form} value={typed} onInput={edit} error={error} maxLength={30} />
          {!change && <Button>{words.go_on}</Button>}
          <div class="note" role="status">
            {done && <p class="forward bold">{done}</p>}
            {change && (
              <div class="notice">
                <p>{nameOf(change.date)}</p>
                <p class="bold">{`${kindOf(!change.working)} → ${kindOf(change.working)}`}</p>
                <p>{change.working ? words.working_how : words.off_how}</p>
              </div>
            )}
          </div>
          <Refused problem={writing.problem} />
          {change && (
            <>
              <Button disabled={writing.isBusy} onClick={() => writing.once(() => write(change))}>
                {change.working ? words.make_working : words.make_off}
              </Button>
              <Button disabled={writing.isBusy} onClick={() => edit("")}>
                {button.cancel}
              </Button>
            </>
          )}
        </form>
      )}
    </section>
  );
}
