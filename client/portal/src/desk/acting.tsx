// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { network } from "words";
import { attending as words, desk, renewal } from "words/desk";

import type { Application, Bulletins } from "../data/answers";
import { useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { drawCode, hashCode } from "../data/secret";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import type { Command } from "../record/record";
import { LongSelect } from "../staff/longSelect";
import { fullDate } from "../words/dates";
import { byName } from "../words/names";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { type Act, extendedDays, seenOf } from "./acts";
import { whyNotBetween } from "./applied";
import { becameOf, Consequence, moving, paragraphs, useTold } from "./consequence";
import { readDay } from "./day";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import type { Places } from "./places";
import type { Adverse } from "./reason";
import { freePlacesFor } from "./related";

type Simple = "claim" | "secret" | "withdraw" | "reinstate" | "extend" | "leave" | "renew";

/** What the clerk vouches for, where it is not the child's certificate. */
const SEEN: Partial<Record<Act, string>> = { extend: desk.seen_extend, leave: words.seen_leave, renew: renewal.seen, withdraw: desk.seen_withdraw };

const ADVERSE: Partial<Record<Act, Adverse>> = { withdraw: "ending", leave: "ending" };

/** One act: what it needs, what the clerk has seen, and one button. */
export function Acting({ act, ...form }: FormProps & { act: Simple }) {
  const { application, kindergartens, writing, onDone } = form;
  const [kindergarten, setKindergarten] = useState<number>();
  const [typed, setTyped] = useState("");
  const day = readDay(typed);
  const told = useTold(act === "reinstate" ? moving(application, application, application.category) : undefined);
  const duplicate = act === "reinstate" && application.family?.[`duplicate_${application.kind}`];
  const wrongDay = act === "extend" && whyNotBetween(day, extendedDays(application));
  const calendar = useAsk<Schemas["Calendar"]>(act === "extend" ? `territories/${application.territory}/calendar` : null).value;

  async function write({ request, ...decided }: Decided) {
    const code = act === "secret" ? drawCode() : undefined;
    const secret_hash = code ? await hashCode(code) : "";
    const number = application.application;
    const command: Command =
      act === "claim" ? { type: act, application: number, kindergarten: kindergarten! }
      : act === "secret" ? { type: act, application: number, secret_hash }
      : act === "extend" ? { type: act, application: number, last_day: day! }
      : act === "renew" ? { type: act, application: number, evidence: decided.mark!.evidence }
      : { type: act, application: number };
    const stated = seenOf(application, act === "secret" ? { code_tag: application.family?.code_tag } : {});
    const besides = act === "claim" ? {} : stated; // A claim cannot cost the family anything.
    const answer = await writing.send<Schemas["Changed"]>(`applications/${number}/${act}`, command, besides, request);
    const became = act === "renew" && answer.state === "referred" ? renewal.done_referred : told.joining && becameOf(application, answer.position);
    onDone({ ...decided, application: number, code, isReplaced: act === "secret", became });
  }

  return (
    <ActForm
      form={form}
      title={desk[act]}
      adverse={ADVERSE[act]}
      wrong={{ garden: act === "claim" && !kindergarten && desk.choose_kindergarten, date: wrongDay }}
      paper={act === "renew" && [renewal.paper, desk.renew]}
      then={[
        day && !wrongDay && <p class="bold">{t(desk.extend_then, { date: fullDate(day) })}</p>,
        day && !wrongDay && calendar?.days_off.includes(day) && <p class="bold">{desk.day_off}</p>,
        paragraphs(outcomeOf({ type: act }, form)),
        (told.joining || told.problem) && <Consequence application={application} told={told} />,
      ]}
      duplicate={duplicate !== application.application && duplicate}
      seen={SEEN[act] ?? desk.seen_child}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          {act === "claim" && <Gardens application={application} kindergartens={kindergartens} value={kindergarten} onChange={setKindergarten} />}
          {act === "extend" && <Field id="date" label={desk.new_last_day} hint={desk.date_form} value={typed} onInput={setTyped} error={errorOf("date")} maxLength={30} />}
        </>
      )}
    </ActForm>
  );
}

interface GardensProps {
  application: Application;
  kindergartens: Places;
  value?: number;
  onChange: (kindergarten: number) => void;
}

/** The kindergartens that have a place for this child now. */
function Gardens({ application, kindergartens, value, onChange }: GardensProps) {
  const bulletins = useAsk<Bulletins>(`bulletins?territory=${application.territory}`);
  const free = bulletins.value ? freePlacesFor(application, bulletins.value) : new Map<number, number>();
  const gardens = kindergartens.all
    .filter(({ kindergarten }) => free.has(kindergarten))
    .map(({ kindergarten }) => ({ value: kindergarten, label: `${kindergartens.labelOf(kindergarten)}: ${free.get(kindergarten)}` }))
    .sort((a, b) => byName(a.label, b.label));
  if (gardens.length === 0 && (bulletins.problem || kindergartens.problem)) return <Failed {...(bulletins.problem ? bulletins : kindergartens)} />;
  if (gardens.length === 0) return <p>{bulletins.value && kindergartens.value ? desk.no_places : network.loading}</p>;
  return <LongSelect id="garden" label={desk.kindergarten} value={value} options={gardens} onChange={onChange} />;
}
