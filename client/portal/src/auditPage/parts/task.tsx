// SPDX-License-Identifier: Apache-2.0
/** Runs a command for a component, and shows its progress or its error. */
import { useLayoutEffect, useMemo, useState } from "preact/hooks";

import { t } from "../../words/say";
import { CommandError, type OnProgress } from "../commands";
import { ENTRY_COUNT_MAX, EngineError, LEDGER_SIZE_MAX, type Progress } from "../engine/engine";
import { escapeControls } from "../format";
import { words } from "../language";

export const LIMITS = { entries: ENTRY_COUNT_MAX, megabytes: LEDGER_SIZE_MAX / 2 ** 20 };

interface Task<T> {
  value?: T;
  error?: Error;
  progress?: Progress;
}

/** Calls RUN whenever INPUTS change. Each run writes to its own task, so a late answer to earlier inputs never shows. */
export function useTask<T>(run: (onProgress: OnProgress) => Promise<T>, inputs: unknown[]): Task<T> {
  const task = useMemo<Task<T>>(() => ({}), inputs);
  const [, redraw] = useState({});
  useLayoutEffect(() => {
    function update(change: Task<T>) {
      Object.assign(task, change);
      redraw({});
    }
    run((progress) => update({ progress })).then(
      (value) => update({ value }),
      (error) => update({ error }),
    );
  }, [task]);
  return task;
}

/** Shows a task that has no value. */
export function TaskStatus({ task: { error, progress } }: { task: Task<unknown> }) {
  if (error) return <Failure error={error} />;
  const label = words.audit_page[progress?.phase ?? "working"];
  return (
    <div>
      <p role="status">{label}</p>
      <progress aria-label={label} {...(progress && { value: progress.done, max: progress.total })} />
    </div>
  );
}

function Failure({ error }: { error: Error }) {
  const reason = error instanceof CommandError || error instanceof EngineError ? error.reason : "crashed";
  return (
    <div class="stack">
      <p role="alert">{t(words.audit_problem[reason], LIMITS)}</p>
      <details class="quiet">
        <summary>{words.audit_problem.details}</summary>
        <div lang="en">
          <Output text={error.message} />
        </div>
      </details>
    </div>
  );
}

/** Shows what a command printed, line by line. */
export const Output = ({ text }: { text: string }) => (
  <div class="output">
    {text
      .trimEnd()
      .split("\n")
      .map((line) => (
        <p class={line.includes("  ") ? "aligned" : undefined}>{escapeControls(line)}</p>
      ))}
  </div>
);
