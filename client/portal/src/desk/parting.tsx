// SPDX-License-Identifier: Apache-2.0
import { desk, then } from "words/desk";

import { Failed } from "../parts/failed";
import { ActForm, type Decided } from "./actForm";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import { useTwins } from "./related";
import { partingOf, twinSteps } from "./ring";
import { useSteps } from "./steps";

/** Takes a child out of those who go together (R35): a wrong pair, or one of three. */
export function Parting(form: FormProps) {
  const { application: first, session, writing, onDone } = form;
  const twins = useTwins(first, session);
  const others = twins.value;
  const { unfinished, write } = useSteps(writing, onDone);
  const numbers = first.family?.twins ?? [];

  const part = ({ mark }: Decided) => write({ steps: twinSteps(partingOf(first, others!), mark!.evidence), printed: { application: first.application, mark } });

  if (unfinished) return unfinished;
  return (
    <ActForm
      form={form}
      sharing={[first, ...(others ?? [])]}
      title={desk.part}
      paper={[desk.certificates, `${first.application} | ${numbers.join(", ")}`]}
      then={paragraphs([...outcomeOf({ type: "part" }, form), numbers.length > 1 ? then.part_one : then.part])}
      seen={desk.seen_twins}
      isWaiting={!others}
      onWrite={part}
    >
      {() => <Failed {...twins} />}
    </ActForm>
  );
}
