// SPDX-License-Identifier: Apache-2.0
/** Keeps slips from being discarded before they are printed, because their codes and keys are stored nowhere. */
import type { JSX } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import { desk } from "words/desk";

import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";

/** Calls ON_PRINT also if the page is printed by another button, or from the browser's menu. */
export function PrintButton({ filled = true, onPrint }: { filled?: boolean; onPrint: () => void }): JSX.Element {
  useLayoutEffect(() => {
    addEventListener("afterprint", onPrint);
    return () => removeEventListener("afterprint", onPrint);
  });
  function press(): void {
    print();
    onPrint();
  }
  return (
    <Button filled={filled} icon="print" onClick={press}>
      {desk.print}
    </Button>
  );
}

interface Discarding {
  /** Calls DISCARD, after a confirmation if that is needed. */
  ask: (discard: () => void) => void;
  dismiss: () => void;
  question?: JSX.Element;
}

export function useDiscarding(needsConfirmation: boolean): Discarding {
  const [waiting, setWaiting] = useState<() => void>();
  const dismiss = (): void => setWaiting(undefined);
  function proceed(discard: () => void): void {
    dismiss();
    discard();
  }
  return {
    ask: (discard) => (needsConfirmation ? setWaiting(() => discard) : proceed(discard)),
    dismiss,
    question: waiting && (
      <div class="screen note" id="discarding">
        <Confirm question={desk.discard_sure} act={desk.discard} onYes={() => proceed(waiting)} onNo={dismiss}>
          {desk.discard_how}
        </Confirm>
      </div>
    ),
  };
}
