// SPDX-License-Identifier: Apache-2.0
/** The form that corrects a birth year and kind (R15a) or a category (R15), and cancels what the wrong fact obtained (R57). */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { category as categories } from "words";
import { correction as words, desk } from "words/desk";

import type { Schemas } from "../data/schemas";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { becameOf, Consequence, moving, paragraphs, useTold } from "./consequence";
import { type Correction, effectOf, type Facts } from "./correction";
import { NO_EVIDENCE } from "./evidence";
import { CategoryChoice, QueueChoice } from "./fields";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import { useYearCheck } from "./yearCheck";

export function Correcting({ act, ...form }: FormProps & { act: Correction }): JSX.Element {
  const { application, kindergartens, contacts, writing, onDone } = form;
  const { application: number, state, family } = application;
  const [facts, setFacts] = useState<Facts>(application);
  const { category, birth_year, kind } = facts;
  const { changesQueue, isAdverse, cancels, isRefused } = effectOf(act, application, facts);
  const yearCheck = useYearCheck(form.iin, birth_year === application.birth_year ? undefined : birth_year);
  const needsPaper = act === "reclassify" && category !== "general";
  const hasOffer = state === "called" || state === "referred";
  const moves = hasOffer ? cancels : changesQueue || category !== application.category;
  const told = useTold(moves ? moving(application, facts, category) : undefined);

  async function write({ request, ...decided }: Decided): Promise<void> {
    const fields = act === "correct" ? { type: act, birth_year, kind } : { type: act, category, evidence: decided.mark?.evidence ?? NO_EVIDENCE };
    const command = { ...fields, application: number, cancel: cancels || undefined };
    const answer = await writing.send<Schemas["Changed"]>(`applications/${number}/${act}`, command, seenOf(application), request);
    onDone({ ...decided, application: number, became: told.joining && becameOf(application, answer.position) });
  }

  return (
    <ActForm
      form={form}
      title={desk[act]}
      adverse={isAdverse ? "change" : undefined}
      wrong={{
        year: isRefused && act === "correct" && words.same_queue,
        born: yearCheck.wrong,
        category: isRefused && act === "reclassify" && words.not_lower,
      }}
      paper={needsPaper && [desk.paper, categories[category]]}
      then={[
        paragraphs(outcomeOf({ type: act, changesQueue, lowers: isAdverse, cancels }, form)),
        (told.joining || told.problem) && <Consequence application={application} told={told} />,
      ]}
      duplicate={kind !== application.kind && family?.[`duplicate_${kind}`]}
      seen={needsPaper ? desk.seen_privilege : desk.seen_child}
      label={hasOffer && cancels ? words[`write_${state}`] : undefined}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          {hasOffer && <p class="notice note bold">{t(words[`${act}_${state}`], { name: kindergartens.labelOf(family?.kindergarten ?? 0) })}</p>}
          {act === "correct" ? (
            <QueueChoice value={facts} now={application.as_of} onChange={(part) => setFacts({ ...facts, ...part })} error={errorOf("year")} />
          ) : (
            <CategoryChoice value={category} contacts={contacts} onChange={(next) => setFacts({ ...facts, category: next })} error={errorOf("category")} />
          )}
          {yearCheck.field(errorOf("born"))}
        </>
      )}
    </ActForm>
  );
}
