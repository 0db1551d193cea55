// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { attending as words, desk } from "words/desk";

import type { Application, Bulletins } from "../data/answers";
import { useAsk } from "../data/ask";
import { type Kindergartens, useKindergartens } from "../data/kindergartens";
import { mayTake } from "../data/lists";
import type { Schemas } from "../data/schemas";
import { drawCode, hashCode } from "../data/secret";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import { LongSelect } from "../staff/longSelect";
import { fullDate } from "../words/dates";
import { byName } from "../words/names";
import { t } from "../words/say";
import { ActForm } from "./actForm";
import { type Act, commandOf, extendedDays, type OwnForm, postponedDays, seenOf } from "./acts";
import { becameOf, Consequence, moving, paragraphs, useTold } from "./consequence";
import { readDay } from "./day";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import type { Adverse, Decided } from "./reason";

/** Returns: why the family can not have until that day. */
function whyNotUntil(day: string | undefined, { first, last }: { first: string; last: string }): string | undefined {
  if (!day) return desk.wrong_date;
  return day < first || day > last ? t(desk.day_between, { first: fullDate(first), last: fullDate(last) }) : undefined;
}

/** What the clerk vouches for, where it is not the child's certificate. */
const SEEN: Partial<Record<Act, string>> = { extend: desk.seen_extend, leave: words.seen_leave, withdraw: desk.seen_withdraw };

/** The acts that ask for a day: the field's label, the days that the rules accept, and what follows. */
const DATED: Partial<Record<Act, { label: string; days: typeof extendedDays; then: string }>> = {
  extend: { label: desk.new_last_day, days: extendedDays, then: desk.extend_then },
  postpone: { label: words.until, days: postponedDays, then: words.until_then },
};

const ADVERSE: Partial<Record<Act, Adverse>> = { withdraw: "ending", leave: "ending", decline: "change", rest: "change", postpone: "change" };

/** One act: what it needs, what the clerk has seen, and one button. */
export function Acting({ act, ...form }: FormProps & { act: Exclude<Act, OwnForm> }) {
  const { application, settings, hasNotifier, writing, onDone } = form;
  const [kindergarten, setKindergarten] = useState<number>();
  const [typed, setTyped] = useState("");
  const day = readDay(typed);
  const told = useTold(act === "ready" || act === "reinstate" ? moving(application, application, application.category) : undefined);
  const kindergartens = useKindergartens(application.territory);
  const dated = DATED[act];
  const wrongDay = dated && whyNotUntil(day, dated.days(application));

  async function write({ request, ...decided }: Decided) {
    const code = act === "secret" ? drawCode() : undefined;
    const secret_hash = code ? await hashCode(code) : "";
    const number = application.application;
    const command = commandOf(act, number, { kindergarten: kindergarten ?? 0, secret_hash, day: day ?? "" });
    const besides = act === "claim" || act === "ready" ? {} : seenOf(application); // Neither can cost the family anything.
    const answer = await writing.send<Schemas["Changed"]>(`applications/${number}/${act}`, command, besides, request);
    if (answer) onDone({ ...decided, application: number, code, isReplaced: act === "secret", became: told.joining && becameOf(application, answer.position) });
  }

  return (
    <ActForm
      form={form}
      title={desk[act]}
      adverse={ADVERSE[act]}
      wrong={{ garden: act === "claim" && !kindergarten && desk.choose_kindergarten, date: wrongDay }}
      then={[
        dated && day && !wrongDay && <p class="bold">{t(dated.then, { date: fullDate(day) })}</p>,
        paragraphs(outcomeOf(act, { application, settings, kindergartens, hasNotifier })),
        (told.joining || told.problem) && <Consequence application={application} told={told} />,
      ]}
      seen={SEEN[act] ?? desk.seen_child}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          {act === "claim" && <Gardens application={application} kindergartens={kindergartens} value={kindergarten} onChange={setKindergarten} />}
          {dated && <Field id="date" label={dated.label} hint={desk.date_form} value={typed} onInput={setTyped} error={errorOf("date")} maxLength={30} />}
        </>
      )}
    </ActForm>
  );
}

interface GardensProps {
  application: Application;
  kindergartens: Kindergartens;
  value?: number;
  onChange: (kindergarten: number) => void;
}

/** The kindergartens that have a place for this child now. */
function Gardens({ application, kindergartens, value, onChange }: GardensProps) {
  const { territory, birth_year, kind } = application;
  const bulletins = useAsk<Bulletins>(`bulletins?territory=${territory}`);
  const lists = bulletins.value?.lists ?? [];
  const free = new Map<number, number>();
  for (const list of lists) {
    if (list.birth_year !== birth_year || list.kind !== kind || !mayTake(list, application)) continue;
    for (const place of list.places) free.set(place.kindergarten, (free.get(place.kindergarten) ?? 0) + place.free);
  }
  const gardens = kindergartens.all.filter((garden) => free.has(garden.kindergarten)).sort((a, b) => byName(a.name, b.name));
  if (gardens.length === 0 && (bulletins.problem || kindergartens.problem)) return <Failed {...(bulletins.problem ? bulletins : kindergartens)} />;
  if (gardens.length === 0) return <p>{desk.no_places}</p>;
  return (
    <LongSelect
      id="garden"
      label={desk.kindergarten}
      value={value}
      options={gardens.map(({ kindergarten, name }) => ({ value: kindergarten, label: `${name}: ${free.get(kindergarten)}` }))}
      onChange={onChange}
    />
  );
}
