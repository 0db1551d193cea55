// SPDX-License-Identifier: Apache-2.0
/** A break (R18b), which ends by itself if it has an end date (R51). The date has three ordinary fields, because old
 * browsers have no date picker, and the others show it in the phone's language instead of the page's. */
import { monthsAlone } from "calendar";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { act, button } from "words";
import { not_before as words } from "words/families";
import { giving_up } from "words/losses";

import { Losses } from "../losses/list";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Confirm } from "../parts/confirm";
import { Errors, useErrors } from "../parts/errors";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { addDays, dayOf, fullDate, nowOf } from "../words/dates";
import { begin, t } from "../words/say";
import type { OwnSituation } from "./situation";
import { DAYS_MAX, findDateErrors, type TypedDate, writeDate } from "./startDate";

export const BreakUntil = ({ until }: { until: string }): VNode => (
  <>
    <h2>{t(words.until, { date: fullDate(until) })}</h2>
    <p>{words.until_how}</p>
  </>
);

/** Asks once more before a break ends ahead of its date. */
export function BreakEnding({ application, child, sending }: OwnSituation): VNode {
  const close = (): void => location.assign("#");
  const confirm = (): void => {
    close();
    if (sending.state === "idle") sending.send(application, "ready", {}, child.code);
  };
  return (
    <section>
      <Confirm question={giving_up.ready_question} act={button.ready} onYes={confirm} onNo={close}>
        <Losses action={{ type: "ready" }} application={application} />
        <p>{giving_up.ready_how}</p>
      </Confirm>
    </section>
  );
}

/** Begins a break, or sets the end date of one. */
export function BreakForm({ application, child, sending }: OwnSituation): VNode {
  const { state, family } = application;
  const today = nowOf(application);
  const isResting = state === "resting";
  const known = family?.until ? dayOf(family.until) : undefined;
  const [hasDate, setHasDate] = useState(isResting);
  const [typed, setTyped] = useState<TypedDate>({ ...known, day: String(known?.day ?? "") });
  const { errors, errorOf, isRight } = useErrors(hasDate ? findDateErrors(typed, today) : []);

  const [first, last] = [1, DAYS_MAX].map((days) => dayOf(addDays(today, days)).year);
  const years = Array.from({ length: last - first + 1 }, (_, i) => ({ value: first + i, label: String(first + i) }));
  const months = monthsAlone.map((name, value) => ({ value, label: begin(name) }));
  const submit = (event: Event) => {
    event.preventDefault();
    if (!isRight()) return;
    sending.send(application, hasDate ? "postpone" : "rest", hasDate ? { until: writeDate(typed) } : {}, child.code);
    location.hash = "";
  };
  return (
    <form class="start" onSubmit={submit} noValidate>
      <Errors errors={errors} />
      <p>
        {!isResting && act.rest_how} {!!family?.twins?.length && words.twins}
      </p>
      <p>{words.advance}</p>
      {!isResting && <Checkbox id="has-date" label={words.has_date} isChecked={hasDate} onChange={setHasDate} />}
      {hasDate && (
        <>
          <p>{words.how}</p>
          <Field id="start-day" label={words.day} error={errorOf("start-day")} value={typed.day} onInput={(day) => setTyped({ ...typed, day })} maxLength={2} digits />
          <Select id="start-month" label={words.month} error={errorOf("start-month")} value={typed.month} options={months} onChange={(month) => setTyped({ ...typed, month })} />
          <Select id="start-year" label={words.year} error={errorOf("start-year")} value={typed.year} options={years} onChange={(year) => setTyped({ ...typed, year })} />
        </>
      )}
      <Losses action={{ type: hasDate ? "postpone" : "rest" }} application={application} />
      <Button filled disabled={sending.state !== "idle" || !family}>
        {isResting ? words.save : button.rest}
      </Button>
    </form>
  );
}
