// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button, kind, listed } from "words";
import { desk, then } from "words/staff";

import type { Application } from "../data/answers";
import { Problem } from "../data/ask";
import { Button } from "../parts/button";
import { Facts } from "../parts/facts";
import { Errors, Field, useErrors } from "../parts/field";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { begin, t } from "../words/say";
import { Changed } from "./changed";
import { Then } from "./consequence";
import { markOf } from "./evidence";
import { Paper, Seen, textOf } from "./fields";
import type { FormProps } from "./form";
import { changedOf, isLive, ringOf, writeAll } from "./ring";
import { search } from "./search";

const queueOf = ({ birth_year, kind: its }: Application) => `${birth_year} · ${kind[its]}`;

/** Finds the child that somebody typed in FIRST's queue. Returns: why there is none, if so. */
async function findBeside(first: Application, typed: string, session: Session): Promise<Application | string> {
  try {
    const result = await search(typed, session);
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

/** Twins, or three: finds the others, says what follows, and lets each child name the next one (R35). */
export function Together({ application: first, session, town, writing, onDone, onClose }: FormProps) {
  const [typed, setTyped] = useState(["", ""]);
  /** For each field the child, or why there is none. */
  const [found, setFound] = useState<(Application | string)[]>();
  const [paper, setPaper] = useState("");
  const [isSeen, setSeen] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const others = found?.filter((one): one is Application => typeof one !== "string") ?? [];
  const isFound = found !== undefined && others.length === found.length;
  const { errors, errorOf, isRight } = useErrors([
    ...(paper.trim() ? [] : [{ id: "paper", text: desk.certificates_missing }]),
    ...(isSeen ? [] : [{ id: "seen", text: desk.seen_missing }]),
  ]);

  useLayoutEffect(() => heading.current?.focus(), []);

  function type(place: number, text: string) {
    setTyped(typed.map((old, i) => (i === place ? text : old)));
    setFound(undefined);
  }
  async function find() {
    const [second, third] = typed;
    const all = [await findBeside(first, second, session)];
    if (third.trim()) all.push(await findBeside(first, third, session));
    const [one, other] = all;
    if (typeof one !== "string" && typeof other === "object" && one.application === other.application) all[1] = desk.same_child;
    const ring = [first, ...all.filter((child): child is Application => typeof child !== "string")];
    const why = whyApart(first, ring);
    setFound(why ? [why] : all.map((child) => (typeof child === "string" ? child : (whyApart(child, ring) ?? child))));
  }
  async function write() {
    const ring = [first, ...others];
    const mark = await markOf(textOf(paper, ring.map(({ application }) => application).join(", "), first.as_of));
    if (await writeAll(ringOf(ring), mark.evidence, writing)) onDone({ application: first.application, mark });
  }
  function submit(event: Event) {
    event.preventDefault();
    if (!isFound) find();
    else if (isRight()) writing.once(write);
  }
  const wrong = (place: number) => {
    const one = found?.[place];
    return typeof one === "string" ? one : undefined;
  };

  const changed = changedOf([first, ...others], writing);
  if (changed) return <Changed {...changed} onClose={() => onClose(true)} />;
  return (
    <form class="card edged" onSubmit={submit} noValidate>
      <h3 tabIndex={-1} ref={heading}>
        {desk.twin}
      </h3>
      <Errors errors={errors} />
      <Field id="twin" label={desk.twin_number} value={typed[0]} onInput={(text) => type(0, text)} error={wrong(0)} digits />
      <Field id="third" label={desk.third_number} value={typed[1]} onInput={(text) => type(1, text)} error={wrong(1)} digits />
      {isFound && (
        <>
          <Facts facts={others.map(({ application, state }) => [`${desk.number} ${application}`, begin(listed[state])])} />
          <Paper label={desk.certificates} value={paper} onInput={setPaper} error={errorOf("paper")} />
          <Then>{desk.twin_then}</Then>
          <Seen text={desk.seen_twins} value={isSeen} onChange={setSeen} error={errorOf("seen")} />
        </>
      )}
      <Refused problem={writing.problem} town={town} />
      <Button filled disabled={writing.isBusy}>
        {isFound ? desk.write : desk.search}
      </Button>
      <Button disabled={writing.isBusy} onClick={() => onClose()}>
        {button.cancel}
      </Button>
    </form>
  );
}
