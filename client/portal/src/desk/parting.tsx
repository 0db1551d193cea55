// SPDX-License-Identifier: Apache-2.0
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { desk, then } from "words/staff";

import type { Application } from "../data/answers";
import { ask, type Problem } from "../data/ask";
import { Button } from "../parts/button";
import { Errors, useErrors } from "../parts/field";
import { Refused } from "../staff/refused";
import { Changed } from "./changed";
import { Then } from "./consequence";
import { markOf } from "./evidence";
import { Paper, Seen, textOf } from "./fields";
import type { FormProps } from "./form";
import { changedOf, partingOf, writeAll } from "./ring";

/** Takes a child out of those who go together (R35): a wrong pair, or one of three. */
export function Parting({ application: first, session, town, writing, onDone, onClose }: FormProps) {
  const [others, setOthers] = useState<Application[]>();
  const [problem, setProblem] = useState<Problem>();
  const [paper, setPaper] = useState("");
  const [isSeen, setSeen] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const numbers = first.family?.twins ?? [];
  const { errors, errorOf, isRight } = useErrors([
    ...(paper.trim() ? [] : [{ id: "paper", text: desk.certificates_missing }]),
    ...(isSeen ? [] : [{ id: "seen", text: desk.seen_missing }]),
  ]);

  useLayoutEffect(() => heading.current?.focus(), []);
  useEffect(() => {
    const { authorize } = session;
    Promise.all(numbers.map((number) => ask<Application>(`applications/${number}`, { authorize }))).then(setOthers, setProblem);
  }, []);

  const submit = (event: Event) => {
    event.preventDefault();
    if (!others || !isRight()) return;
    writing.once(async () => {
      const mark = await markOf(textOf(paper, `${first.application} | ${numbers.join(", ")}`, first.as_of));
      if (await writeAll(partingOf(first, others), mark.evidence, writing)) onDone({ application: first.application, mark });
    });
  };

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
      <Refused problem={writing.problem ?? problem} town={town} />
      <Button filled disabled={writing.isBusy || !others}>
        {desk.write}
      </Button>
      <Button disabled={writing.isBusy} onClick={() => onClose()}>
        {button.cancel}
      </Button>
    </form>
  );
}
