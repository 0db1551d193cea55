// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { kind, listed } from "words";
import { desk, list as listWords, outcome, then } from "words/desk";

import type { Application } from "../data/answers";
import { Problem } from "../data/ask";
import { Facts } from "../parts/facts";
import { Field } from "../parts/field";
import type { Session } from "../staff/session";
import { begin, t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { isLive, takesWishes } from "./related";
import { ringOf, twinSteps } from "./ring";
import { search } from "./search";
import { useSteps } from "./steps";
import { commonList, WishFields, wishOutcome, wishSteps } from "./wishFields";

const queueOf = ({ birth_year, kind: its }: Application) => `${birth_year} · ${kind[its]}`;

/** Finds the child that somebody typed in FIRST's queue. Returns: why there is none, if so. */
async function findBeside(first: Application, typed: string, session: Session): Promise<Application | string> {
  try {
    const result = await search({ text: typed }, session);
    if (!result) return desk.wrong_number;
    const { territory } = first;
    const found = result.applications.find((one) => one.territory === territory && queueOf(one) === queueOf(first) && isLive(one));
    if (found?.application === first.application) return desk.same_child;
    return found ?? t(desk.other_queue, { queue: queueOf(first) });
  } catch (reason) {
    if (!(reason instanceof Problem)) throw reason;
    return reason.status === 404 ? desk.unknown : reason.title;
  }
}

/** Returns: why a child can not go with the others of RING; nothing when it can. */
function whyApart({ application, family }: Application, ring: Application[]): string | undefined {
  const strangers = (family?.twins ?? []).filter((twin) => ring.every((one) => one.application !== twin));
  if (strangers.length === 0) return undefined;
  return t(then.has_twins, { application: String(application), twins: strangers.join(", ") });
}

/** Twins, or three: finds the others, says what follows, and lets each child name the next one (R35). They also get
 * one list of wishes, because the rules place twins together only in a kindergarten that each of them wants (R32). */
export function Together(form: FormProps) {
  const { application: first, kindergartens, session, settings, writing, onDone } = form;
  const [typed, setTyped] = useState(["", ""]);
  const [answer, setAnswer] = useState<{ typed: string[]; found: (Application | string)[] }>();
  /** For each field the child, or why there is none. */
  const found = answer?.typed === typed ? answer.found : undefined;
  const [edited, setEdited] = useState<number[]>();
  const others = found?.filter((one): one is Application => typeof one !== "string") ?? [];
  const isFound = found !== undefined && others.length === found.length;
  const sharing = [first, ...others];
  const hasLists = Boolean(first.family?.wishes) && sharing.some(takesWishes);
  const list = hasLists ? (edited ?? commonList(sharing)) : [];
  const { unfinished, write } = useSteps(writing, onDone);

  function type(place: number, text: string) {
    setTyped(typed.map((old, i) => (i === place ? text : old)));
    writing.forget();
    setEdited(undefined);
  }
  async function find() {
    const [second, third] = typed;
    const all = [await findBeside(first, second, session)];
    if (third.trim()) all.push(await findBeside(first, third, session));
    const [one, other] = all;
    if (typeof one !== "string" && typeof other === "object" && one.application === other.application) all[1] = desk.same_child;
    const ring = [first, ...all.filter((child): child is Application => typeof child !== "string")];
    const why = whyApart(first, ring);
    setAnswer({ typed, found: why ? [why] : all.map((child) => (typeof child === "string" ? child : (whyApart(child, ring) ?? child))) });
  }
  /** The lists come last, because a list can lead to a referral at once. */
  const join = ({ mark }: Decided) => write({ steps: [...twinSteps(ringOf(sharing), mark!.evidence), ...wishSteps(sharing, list!)], printed: { application: first.application, mark } });
  const wrong = (place: number) => {
    const one = found?.[place];
    return typeof one === "string" ? one : undefined;
  };

  if (unfinished) return unfinished;
  const wishes = first.family?.wishes && list ? wishOutcome(sharing, list, kindergartens, settings) : [];
  return (
    <ActForm
      form={form}
      sharing={sharing}
      title={desk.twin}
      wrong={{ whose: isFound && !list && listWords.choose }}
      paper={isFound && [desk.certificates, sharing.map(({ application }) => application).join(", ")]}
      then={isFound && paragraphs([settings?.by_wishes ? outcome.twins_by_wishes : desk.twin_then, ...wishes])}
      seen={isFound && desk.seen_twins}
      label={isFound ? undefined : desk.search}
      onWrite={isFound ? join : find}
    >
      {(errorOf) => (
        <>
          <Field id="twin" label={desk.twin_number} value={typed[0]} onInput={(text) => type(0, text)} error={wrong(0)} readOnly={isFound && writing.isBusy} digits />
          <Field id="third" label={desk.third_number} value={typed[1]} onInput={(text) => type(1, text)} error={wrong(1)} readOnly={isFound && writing.isBusy} digits />
          {isFound && <Facts facts={others.map(({ application, state }) => [`${desk.number} ${application}`, begin(listed[state])])} />}
          {isFound && hasLists && <WishFields sharing={sharing} list={list} kindergartens={kindergartens} onChange={setEdited} error={errorOf("whose")} />}
        </>
      )}
    </ActForm>
  );
}
