// SPDX-License-Identifier: Apache-2.0
/** The form that starts a break, with an end date (R51) or without one (R18b), or sets the end date of a present break. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { attending as words, desk } from "words/desk";

import { Field } from "../parts/field";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { postponedDays, seenOf } from "./acts";
import { whyNotBetween } from "./applied";
import { paragraphs } from "./consequence";
import { readDay } from "./day";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";

export function Resting(form: FormProps): JSX.Element {
  const { application, writing, onDone } = form;
  const [typed, setTyped] = useState("");
  const isOnBreak = application.state === "resting";
  const hasEnd = isOnBreak || typed.trim() !== "";
  const until = readDay(typed);
  const wrongDay = hasEnd && whyNotBetween(until, postponedDays(application));

  async function write({ request, ...decided }: Decided): Promise<void> {
    const number = application.application;
    const command = until ? ({ type: "postpone", application: number, until } as const) : ({ type: "rest", application: number } as const);
    await writing.send(`applications/${number}/${command.type}`, command, seenOf(application), request);
    onDone({ ...decided, application: number });
  }
  return (
    <ActForm
      form={form}
      title={isOnBreak ? desk.postpone : desk.rest}
      adverse="change"
      wrong={{ date: wrongDay }}
      then={[until && !wrongDay && <p class="bold">{t(words.until_then, { date: fullDate(until) })}</p>, paragraphs(outcomeOf({ type: hasEnd ? "postpone" : "rest" }, form))]}
      seen={desk.seen_child}
      onWrite={write}
    >
      {(errorOf) => <Field id="date" label={words.until} hint={`${words.return_early} ${isOnBreak ? desk.date_form : words.until_optional}`} value={typed} onInput={setTyped} error={errorOf("date")} maxLength={30} />}
    </ActForm>
  );
}
