// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { desk, then } from "words/desk";

import type { Schemas } from "../data/schemas";
import { Field } from "../parts/field";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { provenAt, whyNot } from "./applied";
import { becameOf, Consequence, moving, useTold } from "./consequence";
import { readDay, readHour } from "./day";
import type { FormProps } from "./form";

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
export function Redating(form: FormProps) {
  const { application, born, writing, onDone } = form;
  const { as_of: now, category } = application;
  const [date, setDate] = useState("");
  const [hour, setHour] = useState("");
  const day = readDay(date);
  const wrongDay = whyNot(day, born, now);
  const wrongHour = whyNotHour(hour, day, now);
  const at = readHour(hour) ?? "";
  const applied_at = day && !wrongDay && !wrongHour ? provenAt(day, at, now) : undefined;
  const told = useTold(applied_at === undefined ? undefined : moving(application, application, category, applied_at));
  const asRead = day ? [fullDate(day), at].filter(Boolean).join(", ") : "";

  async function write({ request, ...decided }: Decided): Promise<void> {
    const number = application.application;
    const command = { type: "redate", application: number, applied_at: applied_at!, evidence: decided.mark!.evidence } as const;
    const answer = await writing.send<Schemas["Changed"]>(`applications/${number}/redate`, command, seenOf(application), request);
    onDone({ ...decided, application: number, became: becameOf(application, answer.position) });
  }

  return (
    <ActForm
      form={form}
      title={desk.redate}
      adverse={applied_at !== undefined && applied_at > Date.parse(application.applied_at) ? "change" : undefined}
      wrong={{ date: wrongDay, hour: wrongHour }}
      paper={[then.proof, t(desk.date, { date: asRead })]}
      then={
        applied_at !== undefined && (
          <>
            <p>{t(desk.date, { date: asRead })}</p>
            <Consequence application={application} told={told} />
          </>
        )
      }
      seen={then.seen_proof}
      isWaiting={applied_at !== undefined && !told.joining}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          <Field id="date" label={then.date} hint={desk.date_form} value={date} onInput={setDate} error={errorOf("date")} maxLength={30} />
          <Field id="hour" label={then.hour} hint={then.hour_form} value={hour} onInput={setHour} error={errorOf("hour")} maxLength={8} />
        </>
      )}
    </ActForm>
  );
}
