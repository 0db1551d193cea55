// SPDX-License-Identifier: Apache-2.0
/** The form in which a clerk enters a family's list of wishes (R31). The list is written for the child's twins too. */
import { useState } from "preact/hooks";
import { button } from "words";
import { desk, list as words } from "words/desk";

import type { Application } from "../data/answers";
import { Coming } from "../losses/coming";
import { mustActTogether, useOutlook } from "../losses/outlook";
import { Button } from "../parts/button";
import { Pending } from "../parts/failed";
import { ActForm } from "./actForm";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { takesWishes, useTwins } from "./related";
import { useSteps } from "./steps";
import { commonList, recipientsOf, signForTwins, wishCommand, WishFields, wishOutcome, wishSteps } from "./wishFields";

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
  const recipients = list ? recipientsOf(sharing, list) : [];
  const [first = application, ...twins] = recipients;
  const action = list && recipients.length > 0 ? ({ type: "wish", list } as const) : undefined;
  const named = [...twins, ...sharing.filter((child) => !takesWishes(child))];
  const asked = useOutlook(action, first, named, { authorize: form.session.authorize });
  const resting = sharing
    .filter((child) => child !== first && child.state === "resting" && (child.family?.until || !twins.includes(child)))
    .map((child) => child.application);

  async function writeAll(): Promise<void> {
    const printed = { application: application.application, isForFamily: true };
    if (!mustActTogether(recipients, asked)) return write({ steps, printed });
    const { path, command, besides } = steps[0];
    const signed = await signForTwins(form, twins, (twin) => wishCommand(twin, list!));
    await writing.send(`${path}/twins`, command, { ...besides, twins: signed });
    onDone({ ...printed, hasList: recipients.includes(application) });
  }

  if (unfinished) return unfinished;
  return (
    <ActForm
      form={form}
      sharing={sharing}
      title={desk.wish}
      wrong={{ whose: !list && words.choose, wishes: list && steps.length === 0 && words.unchanged }}
      then={
        list && [
          paragraphs(wishOutcome(sharing, list, kindergartens, settings)),
          action && (
            <Coming {...{ action, settings, asked, resting }} application={first} labelOf={kindergartens.labelOf} />
          ),
        ]
      }
      seen={desk.seen_child}
      onWrite={writeAll}
    >
      {(errorOf) => <WishFields sharing={sharing} list={list} kindergartens={kindergartens} onChange={setList} error={errorOf("whose")} />}
    </ActForm>
  );
}
