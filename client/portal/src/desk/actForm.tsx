// SPDX-License-Identifier: Apache-2.0
/** A form that changes an application. It asks for the reason of an adverse action, and shows a concurrent change. */
import type { JSX } from "preact";

import type { Application } from "../data/answers";
import { Changed } from "./changed";
import { paragraphs } from "./consequence";
import { DeskForm, type DeskFormProps } from "./deskForm";
import { markOf } from "./evidence";
import { textOf } from "./fields";
import type { FormProps, Printed } from "./form";
import { type Adverse, type Reasoned, useReason } from "./reason";
import { changedOf } from "./ring";

/** It has a mark if the form asked for a document. */
export type Decided = Reasoned & Pick<Printed, "mark">;

interface ActFormProps extends Omit<DeskFormProps, "writing" | "town" | "paper" | "onWrite" | "onClose"> {
  form: FormProps;
  /** The applications that the act changes, if there are more than one. */
  sharing?: Application[];
  /** Set if the act takes something from the family. */
  adverse?: Adverse;
  /** The label of the field for a document, and what the document proves. */
  paper?: [label: string, proves: string] | false;
  onWrite: (decided: Decided) => Promise<void>;
}

export function ActForm({ form, sharing, adverse, paper, wrong, then, label, onWrite, children, ...frame }: ActFormProps): JSX.Element {
  const { application, town, writing, onClose } = form;
  const reason = useReason(form, adverse);

  async function write(typed: string): Promise<void> {
    const reasoned = await reason.decide();
    await onWrite({ ...reasoned, mark: paper ? await markOf(textOf(typed, paper[1], application.as_of)) : undefined });
  }
  const changed = changedOf(sharing ?? [application], writing);
  if (changed) return <Changed {...changed} onClose={onClose} />;
  return (
    <DeskForm
      {...frame}
      writing={writing}
      town={town}
      wrong={{ ...wrong, reason: reason.wrong }}
      paper={paper && paper[0]}
      then={[then, paragraphs(reason.sentences)]}
      label={reason.label ?? label}
      onWrite={write}
      onClose={() => onClose()}
    >
      {(errorOf) => [children?.(errorOf), reason.fields?.(errorOf("reason"))]}
    </DeskForm>
  );
}
