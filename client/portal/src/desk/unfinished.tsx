// SPDX-License-Identifier: Apache-2.0
/** Shows which entries of an act were written and which were not, and lets the clerk finish the act. */
import { useLayoutEffect, useRef } from "preact/hooks";
import { act_step as step } from "words/desk";

import { Button } from "../parts/button";
import { Facts } from "../parts/facts";
import { Refused } from "../staff/refused";
import type { FormProps } from "./form";
import type { Progress } from "./steps";

/** After these refusals, the same entry would be refused again. */
const FINAL = ["changed", "wrong_state", "no_place"];

interface UnfinishedProps extends Pick<FormProps, "writing" | "onDone"> {
  progress: Progress;
  onFinish: (progress: Progress) => Promise<void>;
}

export function Unfinished({ progress, writing, onFinish, onDone }: UnfinishedProps) {
  const { steps, written, printed } = progress;
  const heading = useRef<HTMLHeadingElement>(null);
  const isFinal = FINAL.includes(writing.problem?.type ?? "");
  useLayoutEffect(() => {
    heading.current?.focus();
    writing.setUnfinished(true);
    return () => writing.setUnfinished(false);
  }, []);
  return (
    <div class="card edged" id="unfinished">
      <h3 tabIndex={-1} ref={heading}>
        {step.unfinished}
      </h3>
      <Facts facts={steps.map(({ name }, i) => [name, i < written ? step.written : step.not_written])} />
      <Refused problem={writing.problem} />
      {isFinal ? (
        <p>{step.begin_again}</p>
      ) : (
        <Button filled disabled={writing.isBusy} onClick={() => writing.run(() => onFinish(progress))}>
          {step.finish}
        </Button>
      )}
      <Button disabled={writing.isBusy} onClick={() => onDone({ ...printed, outcome: step.unfinished })}>
        {step.close}
      </Button>
    </div>
  );
}
