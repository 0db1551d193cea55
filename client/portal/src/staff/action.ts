// SPDX-License-Identifier: Apache-2.0
/** The state of the requests that a button starts. */
import { useRef, useState } from "preact/hooks";

import { Problem } from "../data/ask";

/** `run` calls ACT, unless an earlier one is still running, and keeps the Problem that it throws. */
export function useAction(): { isBusy: boolean; problem?: Problem; run: (act: () => Promise<unknown>) => Promise<void> } {
  const [state, setState] = useState<{ isBusy: boolean; problem?: Problem }>({ isBusy: false });
  const isRunning = useRef(false);

  async function run(act: () => Promise<unknown>): Promise<void> {
    if (isRunning.current) return;
    isRunning.current = true;
    setState({ isBusy: true });
    const error = await act().then(() => undefined, (thrown: unknown) => thrown);
    isRunning.current = false;
    setState({ isBusy: false, problem: error instanceof Problem ? error : undefined });
    if (error && !(error instanceof Problem)) throw error;
  }
  return { ...state, run };
}
