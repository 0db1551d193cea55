// SPDX-License-Identifier: Apache-2.0
/** The button that sends a list of wishes. It says what the new list ends, and asks once more before an empty one. */
import type { ComponentChildren, VNode } from "preact";
import { useState } from "preact/hooks";
import { giving_up as words } from "words/losses";

import type { Application } from "../data/answers";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Losses } from "./list";

interface SendingListProps {
  application: Application;
  list: number[];
  hasNotifier?: boolean;
  /** What the rules will do after the list. */
  coming?: ComponentChildren;
  disabled: boolean;
  onSend: () => void;
  children: ComponentChildren;
}

export function SendingList(props: SendingListProps): VNode {
  const { application, list, hasNotifier, coming, disabled, onSend, children } = props;
  const [isAsking, ask] = useState(false);
  const isEmpty = list.length === 0;
  const losses = <Losses action={{ type: "wish", list }} application={application} hasNotifier={hasNotifier} />;
  const confirm = (): void => {
    ask(false);
    onSend();
  };
  if (isAsking && isEmpty) {
    return (
      <Confirm question={words.empty_question} act={words.empty_act} onYes={confirm} onNo={() => ask(false)}>
        {losses}
        {coming}
      </Confirm>
    );
  }
  return (
    <>
      {!isEmpty && losses}
      {!isEmpty && coming}
      <Button filled disabled={disabled} onClick={isEmpty ? () => ask(true) : confirm}>
        {children}
      </Button>
    </>
  );
}
