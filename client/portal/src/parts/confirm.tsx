// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { button } from "words";

import { Button } from "./button";

interface ConfirmProps {
  question: string;
  children: ComponentChildren;
  /** What the button does, in its own words. */
  act: string;
  onYes: () => void;
  onNo: () => void;
}

/** Asks once more, in place of what was pressed. */
export function Confirm({ question, children, act, onYes, onNo }: ConfirmProps) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    heading.current!.focus({ preventScroll: true });
    // The buttons belong on the screen too, and must not move under a finger.
    heading.current!.parentElement!.scrollIntoView({ block: "nearest", behavior: "instant" });
  }, []);
  return (
    <div class="notice">
      <h2 tabIndex={-1} ref={heading}>
        {question}
      </h2>
      <div>{children}</div>
      <Button onClick={onYes}>{act}</Button>
      <Button onClick={onNo}>{button.cancel}</Button>
    </div>
  );
}
