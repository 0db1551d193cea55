// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { desk, then } from "words/staff";

import { Button } from "../parts/button";
import { Errors, Field, useErrors } from "../parts/field";
import { Refused } from "../staff/refused";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { seenOf } from "./acts";
import { provenAt, whyNot } from "./applied";
import { Changed } from "./changed";
import { becameOf, Consequence, moving, Then, useTold } from "./consequence";
import { readDay, readHour } from "./day";
import { markOf } from "./evidence";
import { Paper, Seen, textOf } from "./fields";
import type { FormProps } from "./form";
import { changedOf } from "./ring";

/** Returns: why HOUR, as somebody typed it, is none of DAY's that has been; nothing when it is, or need not be known. */
function whyNotHour(hour: string, day: string | undefined, now: string): string | undefined {
  const read = readHour(hour);
  if (hour.trim() && !read) return then.wrong_hour;
  if (day !== now.slice(0, 10)) return undefined;
  if (!read) return then.today;
  return read > now.slice(11, 16) ? then.future : undefined;
}

/** A family proves with a paper that it applied at another time (R38): an administrator's act. BORN is the child's day of birth,
 * or its year. */
export function Redating({ application, born, town, writing, onDone, onClose }: FormProps) {
  const { as_of: now, category } = application;
  const [date, setDate] = useState("");
  const [hour, setHour] = useState("");
  const [paper, setPaper] = useState("");
  const [isSeen, setSeen] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const day = readDay(date);
  const wrongDay = whyNot(day, born, now);
  const wrongHour = whyNotHour(hour, day, now);
  const at = readHour(hour) ?? "";
  const applied_at = day && !wrongDay && !wrongHour ? provenAt(day, at, now) : undefined;
  const told = useTold(applied_at === undefined ? undefined : moving(application, application, category, applied_at));
  const { errors, errorOf, isRight } = useErrors([
    ...(wrongDay ? [{ id: "date", text: wrongDay }] : []),
    ...(wrongHour ? [{ id: "hour", text: wrongHour }] : []),
    ...(paper.trim() ? [] : [{ id: "paper", text: desk.paper_missing }]),
    ...(isSeen ? [] : [{ id: "seen", text: desk.seen_missing }]),
  ]);
  const asRead = day ? [fullDate(day), at].filter(Boolean).join(", ") : "";

  useLayoutEffect(() => heading.current?.focus(), []);

  const submit = (event: Event) => {
    event.preventDefault();
    if (!isRight() || applied_at === undefined) return;
    writing.once(async () => {
      const number = application.application;
      const mark = await markOf(textOf(paper, t(desk.date, { date: asRead }), now));
      const command = { type: "redate", application: number, applied_at, evidence: mark.evidence } as const;
      const answer = await writing.send<{ position?: number }>(`applications/${number}/redate`, command, seenOf(application));
      if (answer) onDone({ application: number, mark, became: becameOf(application, answer.position) });
    });
  };

  const changed = changedOf([application], writing);
  if (changed) return <Changed {...changed} onClose={() => onClose(true)} />;
  return (
    <form class="card edged" onSubmit={submit} noValidate>
      <h3 tabIndex={-1} ref={heading}>
        {desk.redate}
      </h3>
      <Errors errors={errors} />
      <Field id="date" label={then.date} hint={desk.date_form} value={date} onInput={setDate} error={errorOf("date")} maxLength={30} />
      <Field id="hour" label={then.hour} hint={then.hour_form} value={hour} onInput={setHour} error={errorOf("hour")} maxLength={8} />
      <Paper label={then.proof} value={paper} onInput={setPaper} error={errorOf("paper")} />
      <Then>
        {applied_at !== undefined && (
          <>
            <p>{t(desk.date, { date: asRead })}</p>
            <Consequence application={application} told={told} />
          </>
        )}
      </Then>
      <Seen text={then.seen_proof} value={isSeen} onChange={setSeen} error={errorOf("seen")} />
      <Refused problem={writing.problem} town={town} />
      <Button filled disabled={writing.isBusy || (applied_at !== undefined && !told.joining)}>
        {desk.write}
      </Button>
      <Button disabled={writing.isBusy} onClick={() => onClose()}>
        {button.cancel}
      </Button>
    </form>
  );
}
