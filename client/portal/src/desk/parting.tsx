// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { desk, then } from "words/desk";

import { Failed } from "../parts/failed";
import { ActForm } from "./actForm";
import { markOf } from "./evidence";
import { Paper, textOf } from "./fields";
import type { FormProps } from "./form";
import { useTwins } from "./related";
import { partingOf, twinSteps } from "./ring";
import { useSteps } from "./steps";
import { Unfinished } from "./unfinished";

/** Takes a child out of those who go together (R35): a wrong pair, or one of three. */
export function Parting(form: FormProps) {
  const { application: first, session, writing, onDone } = form;
  const twins = useTwins(first, session);
  const others = twins.value;
  const { unfinished, write } = useSteps(writing, onDone);
  const [paper, setPaper] = useState("");
  const numbers = first.family?.twins ?? [];

  async function part(): Promise<void> {
    const mark = await markOf(textOf(paper, `${first.application} | ${numbers.join(", ")}`, first.as_of));
    await write({ steps: twinSteps(partingOf(first, others!), mark.evidence), printed: { application: first.application, mark } });
  }

  if (unfinished) return <Unfinished progress={unfinished} writing={writing} onFinish={write} onDone={onDone} />;
  return (
    <ActForm
      form={form}
      sharing={[first, ...(others ?? [])]}
      title={desk.part}
      wrong={{ paper: !paper.trim() && desk.certificates_missing }}
      then={numbers.length > 1 ? then.part_one : then.part}
      seen={desk.seen_twins}
      isWaiting={!others}
      onWrite={part}
    >
      {(errorOf) => (
        <>
          <Failed {...twins} />
          <Paper label={desk.certificates} value={paper} onInput={setPaper} error={errorOf("paper")} />
        </>
      )}
    </ActForm>
  );
}
