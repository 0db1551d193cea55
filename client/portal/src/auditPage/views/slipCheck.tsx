// SPDX-License-Identifier: Apache-2.0
/** The form that checks a desk's paper slip against one entry. */
import { useId, useState } from "preact/hooks";

import { Button } from "../../parts/button";
import { Field } from "../../parts/field";
import { t } from "../../words/say";
import { words } from "../language";
import type { Entry } from "../outputs";
import { TaskStatus, useTask } from "../parts/task";
import { checkSlip, whyNoSlip } from "../slip";

interface Slip {
  line: string;
  salt: string;
}

export function SlipCheck({ entry }: { entry: Entry }) {
  const text = words.audit_slip;
  const id = useId();
  const [slip, setSlip] = useState<Slip>({ line: "", salt: "" });
  const [submitted, setSubmitted] = useState<Slip>();
  const reason = whyNoSlip(entry.evidence);
  if (reason) return <p class="notice">{text[reason]}</p>;
  function submit(event: Event) {
    event.preventDefault();
    setSubmitted(slip);
  }
  return (
    <form class="stack" onSubmit={submit}>
      <p>
        {text.mark}: <code>{entry.evidence}</code>
        <span class="line quiet">{text.mark_hint}</span>
      </p>
      <Field
        id={`${id}-line`}
        long
        label={text.line}
        hint={text.line_hint}
        value={slip.line}
        onInput={(line) => setSlip({ ...slip, line })}
      />
      <Field
        id={`${id}-salt`}
        long
        label={text.salt}
        value={slip.salt}
        onInput={(salt) => setSlip({ ...slip, salt })}
      />
      <Button>{text.check}</Button>
      {submitted === slip && <Answer entry={entry} slip={slip} />}
    </form>
  );
}

function Answer({ entry, slip }: { entry: Entry; slip: Slip }) {
  const task = useTask(() => checkSlip(entry.evidence!, slip.line, slip.salt), [entry.evidence, slip]);
  if (!task.value) return <TaskStatus task={task} />;
  return (
    <p role="alert" class={task.value === "matches" ? "notice" : "summary"}>
      {t(words.audit_slip[task.value], { index: String(entry.index) })}
    </p>
  );
}
