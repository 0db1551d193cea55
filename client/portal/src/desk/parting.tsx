// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { desk, then } from "words/staff";

import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Errors, useErrors } from "../parts/field";
import { Refused } from "../staff/refused";
import { Changed } from "./changed";
import { Then } from "./consequence";
import { markOf } from "./evidence";
import { Paper, Seen, textOf } from "./fields";
import type { FormProps } from "./form";
import { useTwins } from "./related";
import { changedOf, partingOf, twinSteps } from "./ring";
import { useSteps } from "./steps";
import { Unfinished } from "./unfinished";

/** Takes a child out of those who go together (R35): a wrong pair, or one of three. */
export function Parting({ application: first, session, town, writing, onDone, onClose }: FormProps) {
  const twins = useTwins(first, session);
  const others = twins.value;
  const { unfinished, write } = useSteps(writing, onDone);
  const [paper, setPaper] = useState("");
  const [isSeen, setSeen] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const numbers = first.family?.twins ?? [];
  const { errors, errorOf, isRight } = useErrors([
    ...(paper.trim() ? [] : [{ id: "paper", text: desk.certificates_missing }]),
    ...(isSeen ? [] : [{ id: "seen", text: desk.seen_missing }]),
  ]);

  useLayoutEffect(() => heading.current?.focus(), []);

  const submit = (event: Event) => {
    event.preventDefault();
    if (!others || !isRight()) return;
    writing.once(async () => {
      const mark = await markOf(textOf(paper, `${first.application} | ${numbers.join(", ")}`, first.as_of));
      await write({ steps: twinSteps(partingOf(first, others), mark.evidence), printed: { application: first.application, mark } });
    });
  };

  if (unfinished) return <Unfinished progress={unfinished} writing={writing} onFinish={write} onDone={onDone} />;
  const changed = changedOf([first, ...(others ?? [])], writing);
  if (changed) return <Changed {...changed} onClose={() => onClose(true)} />;
  return (
    <form class="card edged" onSubmit={submit} noValidate>
      <h3 tabIndex={-1} ref={heading}>
        {desk.part}
      </h3>
      <Errors errors={errors} />
      <Paper label={desk.certificates} value={paper} onInput={setPaper} error={errorOf("paper")} />
      <Then>{numbers.length > 1 ? then.part_one : then.part}</Then>
      <Seen text={desk.seen_twins} value={isSeen} onChange={setSeen} error={errorOf("seen")} />
      <Failed {...twins} />
      <Refused problem={writing.problem} town={town} />
      <Button filled disabled={writing.isBusy || !others}>
        {desk.write}
      </Button>
      <Button disabled={writing.isBusy} onClick={() => onClose()}>
        {button.cancel}
      </Button>
    </form>
  );
}
