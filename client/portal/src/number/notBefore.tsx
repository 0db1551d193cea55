// SPDX-License-Identifier: Apache-2.0
/** "Not before …": a rest that ends by itself on a date (R51). The date has three ordinary fields, because old browsers
 * have no date picker, and the others show it in the phone's language instead of the page's. */
import { monthsAlone } from "calendar";
import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { not_before as words } from "words/families";

import type { Application } from "../data/answers";
import type { Child } from "../data/children";
import { useSending } from "../data/sending";
import { Button, Way } from "../parts/button";
import { Errors, useErrors } from "../parts/errors";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { addDays, dayOf, fullDate } from "../words/dates";
import { begin, t } from "../words/say";
import { Outcome } from "./acts";
import { DAYS_MAX, findDateErrors, type TypedDate, writeDate } from "./startDate";

export const RestUntil = ({ until }: { until: string }): VNode => (
  <>
    <h2>{t(words.until, { date: fullDate(until) })}</h2>
    <p>{words.until_how}</p>
  </>
);

interface NotBeforeProps {
  application: Application;
  child: Child;
  again: () => void;
}

/** The way to set or change the date. It is absent before version 5 of the rules, where the gateway sends no `until`. */
export function NotBefore({ application, child, again }: NotBeforeProps): VNode | null {
  const { application: number, state, family } = application;
  const [isOpen, setOpen] = useState(false);
  const onDone = () => {
    again();
    scrollTo(0, 0); // The date is shown at the top.
  };
  const sending = useSending(`postpone.${number}`, onDone, again);
  if (family?.until === undefined) return null;

  const send = (until: string) => {
    setOpen(false);
    sending.send(`applications/${number}/postpone`, { until }, child.code);
  };
  if (isOpen) return <DateForm application={application} onDate={send} onCancel={() => setOpen(false)} />;
  const Opener = state === "resting" ? Button : Way;
  return (
    <>
      <Opener icon="calendar" disabled={sending.state !== "idle"} onClick={() => setOpen(true)}>
        {family.until ? words.change : words.open}
      </Opener>
      {(sending.state === "unsent" || sending.problem) && <Outcome sending={sending} />}
    </>
  );
}

interface DateFormProps {
  application: Application;
  onDate: (date: string) => void;
  onCancel: () => void;
}

function DateForm({ application: { as_of: today, state, family }, onDate, onCancel }: DateFormProps): VNode {
  const known = family?.until ? dayOf(family.until) : undefined;
  const [typed, setTyped] = useState<TypedDate>({ ...known, day: String(known?.day ?? "") });
  const { errors, errorOf, isRight } = useErrors(findDateErrors(typed, today));
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current!.focus(), []);

  const [first, last] = [1, DAYS_MAX].map((days) => dayOf(addDays(today, days)).year);
  const years = Array.from({ length: last - first + 1 }, (_, i) => ({ value: first + i, label: String(first + i) }));
  const months = monthsAlone.map((name, value) => ({ value, label: begin(name) }));
  const submit = (event: Event) => {
    event.preventDefault();
    if (isRight()) onDate(writeDate(typed));
  };
  return (
    <form class="start" onSubmit={submit} noValidate>
      <h2 tabIndex={-1} ref={heading}>
        {words.question}
      </h2>
      <p>
        {words.how} {state === "called" && words.called} {!!family?.twins?.length && words.twins}
      </p>
      <Errors errors={errors} />
      <Field id="start-day" label={words.day} error={errorOf("start-day")} value={typed.day} onInput={(day) => setTyped({ ...typed, day })} maxLength={2} digits />
      <Select id="start-month" label={words.month} error={errorOf("start-month")} value={typed.month} options={months} onChange={(month) => setTyped({ ...typed, month })} />
      <Select id="start-year" label={words.year} error={errorOf("start-year")} value={typed.year} options={years} onChange={(year) => setTyped({ ...typed, year })} />
      <Button>{words.save}</Button>
      <Button onClick={onCancel}>{button.cancel}</Button>
    </form>
  );
}
