// SPDX-License-Identifier: Apache-2.0
/** The frame of the desk's forms: the errors, the document, what follows, what the clerk has seen, and the buttons. */
import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { desk } from "words/desk";

import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Errors, useErrors } from "../parts/errors";
import { Refused } from "../staff/refused";
import type { Writing } from "../staff/writing";
import { oneLine } from "../words/line";
import { t } from "../words/say";
import { Paper } from "./fields";

export interface DeskFormProps {
  title: string;
  writing: Pick<Writing, "isBusy" | "problem" | "run">;
  /** The town that a refusal names. */
  town?: string;
  /** What is wrong at present, by the id of the field. It is shown when the clerk tries to write. */
  wrong?: Record<string, string | false | undefined>;
  /** The label of the field for a document, if the form needs one. */
  paper?: string | false;
  then?: ComponentChildren;
  /** The application that makes the act a duplicate. Its notice replaces `then`. */
  duplicate?: number | false;
  /** What the clerk vouches for. */
  seen?: string | false;
  /** Sentences that replace the gateway's, by the type of the refusal. */
  better?: Record<string, string>;
  /** Something that the act needs has not been read yet, so it cannot be written. */
  isWaiting?: boolean;
  /** Replaces the usual label of the button that writes. */
  label?: string;
  /** Gets what was typed about the document. If it throws a Problem, the form shows it. */
  onWrite: (paper: string) => Promise<void>;
  onClose: () => void;
  children?: (errorOf: (id: string) => string | undefined) => ComponentChildren;
}

export function DeskForm({ title, writing, town, wrong, paper, then, duplicate, seen, better, isWaiting, label = desk.write, onWrite, onClose, children }: DeskFormProps): JSX.Element {
  const [typed, setTyped] = useState("");
  const [isSeen, setSeen] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const mistakes = Object.entries({ ...wrong, ...(paper && { paper: !oneLine(typed) && desk.paper_missing }), seen: seen && !isSeen && desk.seen_missing });
  const { errors, errorOf, isRight } = useErrors(mistakes.flatMap(([id, text]) => (text ? { id, text } : [])));

  useLayoutEffect(() => heading.current?.focus(), []);
  // A form drops its statement when it no longer knows which children it is about.
  useLayoutEffect(() => {
    if (seen) return;
    setSeen(false);
    setTyped("");
  }, [!seen]);

  function submit(event: Event): void {
    event.preventDefault();
    if (!isWaiting && isRight()) void writing.run(() => onWrite(typed));
  }
  return (
    <form class="card edged" onSubmit={submit} noValidate>
      <h2 tabIndex={-1} ref={heading}>
        {title}
      </h2>
      <Errors errors={errors} />
      {children?.(errorOf)}
      {paper && <Paper label={paper} value={typed} onInput={setTyped} error={errorOf("paper")} />}
      <div id="then" role="status">
        <div class="notice">{duplicate ? <p>{t(desk.duplicate, { number: String(duplicate) })}</p> : then}</div>
      </div>
      {seen && <Checkbox id="seen" label={seen} isChecked={isSeen} onChange={setSeen} error={errorOf("seen")} />}
      <Refused problem={writing.problem} town={town} better={better} />
      <Button filled disabled={writing.isBusy || isWaiting || Boolean(duplicate)}>
        {label}
      </Button>
      <Button disabled={writing.isBusy} onClick={onClose}>
        {button.cancel}
      </Button>
    </form>
  );
}
