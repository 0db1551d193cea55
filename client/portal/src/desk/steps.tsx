// SPDX-License-Identifier: Apache-2.0
/** Writes an act that consists of several ledger entries, and remembers how far it got. */
import { useState } from "preact/hooks";

import type { Command } from "../record/record";
import type { Writing } from "../staff/writing";
import type { Printed } from "./form";
import { Unfinished } from "./unfinished";

export interface Step {
  /** Names the entry for the clerk. */
  name: string;
  path: string;
  command: Command;
  /** The other members of the request's body. */
  besides?: object;
  /** The request id, if a reason refers to it. */
  request?: string;
}

/** An act of which only the first `written` steps are in the ledger. */
export interface Progress {
  steps: Step[];
  written: number;
  printed: Printed;
}

/** `write` sends the steps in order and then calls ON_DONE. If a step fails after an earlier one was written, `unfinished`
 * is the card that replaces the form, and that continues with the step that failed. */
export function useSteps(writing: Writing, onDone: (printed: Printed) => void) {
  const [progress, setUnfinished] = useState<Progress>();

  async function write({ steps, printed, written = 0 }: Omit<Progress, "written"> & { written?: number }) {
    const wishPath = `applications/${printed.application}/wish`;
    const printedAfter = (count: number) => ({ ...printed, hasList: steps.slice(0, count).some(({ path }) => path === wishPath) });
    for (let next = written; next < steps.length; next++) {
      const { path, command, besides, request } = steps[next];
      await writing.send(path, command, besides, request).catch((problem) => {
        if (next > 0) setUnfinished({ steps, printed: printedAfter(next), written: next });
        throw problem;
      });
    }
    onDone(printedAfter(steps.length));
  }
  return { unfinished: progress && <Unfinished progress={progress} writing={writing} onFinish={write} onDone={onDone} />, write };
}
