// SPDX-License-Identifier: Apache-2.0
/** The form in which a clerk enters a family's list of wishes (R31). The list is written for the child's twins too. */
import { useState } from "preact/hooks";
import { button } from "words";
import { desk, list as words } from "words/desk";

import type { Application } from "../data/answers";
import { Button } from "../parts/button";
import { Pending } from "../parts/failed";
import { ActForm } from "./actForm";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { useTwins } from "./related";
import { useSteps } from "./steps";
import { commonList, WishFields, wishOutcome, wishSteps } from "./wishFields";

export function Wishing(props: FormProps) {
  const twins = useTwins(props.application, props.session);
  if (twins.value) return <WishForm {...props} sharing={[props.application, ...twins.value]} />;
  return (
    <>
      <Pending {...twins} />
      <Button onClick={() => props.onClose()}>{button.cancel}</Button>
    </>
  );
}

function WishForm({ sharing, ...form }: FormProps & { sharing: Application[] }) {
  const { application, kindergartens, settings, writing, onDone } = form;
  const [list, setList] = useState(commonList(sharing));
  const { unfinished, write } = useSteps(writing, onDone);
  const steps = list ? wishSteps(sharing, list) : [];

  if (unfinished) return unfinished;
  return (
    <ActForm
      form={form}
      sharing={sharing}
      title={desk.wish}
      wrong={{ whose: !list && words.choose, wishes: list && steps.length === 0 && words.unchanged }}
      then={list && paragraphs(wishOutcome(sharing, list, kindergartens, settings))}
      seen={desk.seen_child}
      onWrite={() => write({ steps, printed: { application: application.application, isForFamily: true } })}
    >
      {(errorOf) => <WishFields sharing={sharing} list={list} kindergartens={kindergartens} onChange={setList} error={errorOf("whose")} />}
    </ActForm>
  );
}
