// SPDX-License-Identifier: Apache-2.0
/** The form in which a clerk enters a family's list of wishes (R31). The list is written for the child's twins too. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button, network } from "words";
import { list as words } from "words/desk";
import { desk } from "words/staff";

import type { Application } from "../data/answers";
import { useKindergartens } from "../data/kindergartens";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Errors, useErrors } from "../parts/field";
import { Refused } from "../staff/refused";
import { Changed } from "./changed";
import { paragraphs, Then } from "./consequence";
import { Seen } from "./fields";
import type { FormProps } from "./form";
import { useTwins } from "./related";
import { changedOf } from "./ring";
import { useSteps } from "./steps";
import { Unfinished } from "./unfinished";
import { commonList, WishFields, wishOutcome, wishSteps } from "./wishFields";

export function Wishing(props: FormProps) {
  const twins = useTwins(props.application, props.session);
  if (twins.value) return <WishForm {...props} sharing={[props.application, ...twins.value]} />;
  return (
    <>
      {twins.problem ? <Failed {...twins} /> : <p role="status">{network.loading}</p>}
      <Button onClick={() => props.onClose()}>{button.cancel}</Button>
    </>
  );
}

function WishForm({ application, sharing, town, settings, writing, onDone, onClose }: FormProps & { sharing: Application[] }) {
  const kindergartens = useKindergartens(application.territory);
  const [list, setList] = useState(commonList(sharing));
  const [isSeen, setSeen] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const { unfinished, write } = useSteps(writing, onDone);
  const steps = list ? wishSteps(sharing, list) : [];
  const { errors, errorOf, isRight } = useErrors([
    ...(list ? [] : [{ id: "whose", text: words.choose }]),
    ...(list && steps.length === 0 ? [{ id: "wishes", text: words.unchanged }] : []),
    ...(isSeen ? [] : [{ id: "seen", text: desk.seen_missing }]),
  ]);

  useLayoutEffect(() => heading.current?.focus(), []);

  function submit(event: Event) {
    event.preventDefault();
    if (isRight()) writing.once(() => write({ steps, printed: { application: application.application, isForFamily: true } }));
  }

  if (unfinished) return <Unfinished progress={unfinished} writing={writing} onFinish={write} onDone={onDone} />;
  const changed = changedOf(sharing, writing);
  if (changed) return <Changed {...changed} onClose={() => onClose(true)} />;
  return (
    <form class="card edged" onSubmit={submit} noValidate>
      <h3 tabIndex={-1} ref={heading}>
        {desk.wish}
      </h3>
      <Errors errors={errors} />
      <WishFields sharing={sharing} list={list} kindergartens={kindergartens} onChange={setList} error={errorOf("whose")} />
      <Then>{list && paragraphs(wishOutcome(sharing, list, kindergartens, settings))}</Then>
      <Seen text={desk.seen_child} value={isSeen} onChange={setSeen} error={errorOf("seen")} />
      <Refused problem={writing.problem} town={town} />
      <Button filled disabled={writing.isBusy}>
        {desk.write}
      </Button>
      <Button disabled={writing.isBusy} onClick={() => onClose()}>
        {button.cancel}
      </Button>
    </form>
  );
}
