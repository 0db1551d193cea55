// SPDX-License-Identifier: Apache-2.0
/** Asks a family to confirm a break or a withdrawal, and sends it. */
import type { VNode } from "preact";
import { act, button } from "words";

import type { Child } from "../data/children";
import type { Sending } from "../data/sending";
import { Confirm } from "../parts/confirm";

const QUESTIONS = {
  rest: [act.rest, act.rest_how, button.rest],
  withdraw: [act.leave, act.leave_how, button.leave],
};

export type Asking = keyof typeof QUESTIONS;

export function ActQuestion({ asking, child, sending, onClose }: { asking: Asking; child: Child; sending: Sending; onClose: () => void }): VNode {
  const [question, text, name] = QUESTIONS[asking];
  const confirm = () => {
    onClose();
    sending.send(`applications/${child.application}/${asking}`, {}, child.code);
  };
  return (
    <Confirm question={question} act={name} onYes={confirm} onNo={onClose}>
      {text}
    </Confirm>
  );
}
