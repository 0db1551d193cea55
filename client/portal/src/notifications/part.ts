// SPDX-License-Identifier: Apache-2.0
/** What the parts of the notifications section share. */
import { useRef, useState } from "preact/hooks";

import type { Addresses, Application } from "../data/answers";
import type { Child } from "../data/children";

export interface PartProps {
  application: Application;
  child: Child;
  answer: Addresses;
  onAnswer: (answer: Addresses) => void;
}

/** Runs one action at a time, so that a double tap does not use up two of the day's confirmation links. */
export function useOneAtATime() {
  const isRunning = useRef(false);
  const [isBusy, setBusy] = useState(false);
  async function run(action: () => Promise<void>) {
    if (isRunning.current) return;
    setBusy((isRunning.current = true));
    try {
      await action();
    } finally {
      setBusy((isRunning.current = false));
    }
  }
  return { isBusy, run };
}
