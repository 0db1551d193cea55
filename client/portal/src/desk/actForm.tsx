// SPDX-License-Identifier: Apache-2.0
/** The frame of a form that writes one act: its errors, what follows, what the clerk has seen, and the buttons. */
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { desk } from "words/desk";

import type { Application } from "../data/answers";
import type { Problem } from "../data/ask";
import { Button } from "../parts/button";
import { Errors, useErrors } from "../parts/errors";
import { Refused } from "../staff/refused";
import { Changed } from "./changed";
import { paragraphs, Then } from "./consequence";
import { Seen } from "./fields";
import type { FormProps } from "./form";
import { type Adverse, type Decided, useReason } from "./reason";
import { changedOf } from "./ring";

interface ActFormProps {
  form: FormProps;
  /** The applications that the act changes, if there are more than one. */
  sharing?: Application[];
  title: string;
  /** Set if the act takes something from the family. The form then asks for a reason. */
  adverse?: Adverse;
  /** What is wrong at present, by the id of the field. It is shown when the clerk tries to write. */
  wrong?: Record<string, string | false | undefined>;
  then: ComponentChildren;
  /** What the clerk vouches for. */
  seen: string;
  /** A failure that came before the command was sent. */
  problem?: Problem;
  /** Sentences that replace the gateway's, by the type of the refusal. */
  better?: Record<string, string>;
  /** Something that the act needs has not been read yet, so it cannot be written. */
  isWaiting?: boolean;
  /** Replaces the usual label of the button that writes. */
  label?: string;
  onWrite: (decided: Decided) => Promise<void>;
  children: (errorOf: (id: string) => string | undefined) => ComponentChildren;
}

export function ActForm({ form, sharing, title, adverse, wrong, then, seen, problem, better, isWaiting, label = desk.write, onWrite, children }: ActFormProps) {
  const { application, town, writing, onClose } = form;
  const [isSeen, setSeen] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const reason = useReason(form, adverse);
  const mistakes = Object.entries({ ...wrong, reason: reason.wrong, seen: !isSeen && desk.seen_missing });
  const { errors, errorOf, isRight } = useErrors(mistakes.flatMap(([id, text]) => (text ? { id, text } : [])));

  useLayoutEffect(() => heading.current?.focus(), []);

  function submit(event: Event): void {
    event.preventDefault();
    if (isWaiting || !isRight()) return;
    writing.once(async () => {
      const decided = await reason.decide();
      if (decided) await onWrite(decided);
    });
  }

  const changed = changedOf(sharing ?? [application], writing);
  if (changed) return <Changed {...changed} onClose={() => onClose(true)} />;
  return (
    <form class="card edged" onSubmit={submit} noValidate>
      <h3 tabIndex={-1} ref={heading}>
        {title}
      </h3>
      <Errors errors={errors} />
      {children(errorOf)}
      {reason.fields?.(errorOf("reason"))}
      <Then>
        {then}
        {paragraphs(reason.sentences)}
      </Then>
      <Seen text={seen} value={isSeen} onChange={setSeen} error={errorOf("seen")} />
      <Refused problem={problem ?? writing.problem} town={town} better={better} />
      {reason.failure && (
        <p class="error note" role="alert">
          {reason.failure}
        </p>
      )}
      <Button filled disabled={writing.isBusy || isWaiting}>
        {reason.label ?? label}
      </Button>
      <Button disabled={writing.isBusy} onClick={() => onClose()}>
        {button.cancel}
      </Button>
    </form>
  );
}
