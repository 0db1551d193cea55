// SPDX-License-Identifier: Apache-2.0
/** One verification of the chosen files: its progress, and then its error or its result. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { Button } from "../../parts/button";
import { Commands, type Result } from "../commands";
import { Chooser } from "../files/chooser";
import type { FileState } from "../files/useFiles";
import { language, words } from "../language";
import { Frame } from "../parts/frame";
import { TaskStatus, useTask } from "../parts/task";
import { Sections } from "../views/sections";
import { Statement } from "./statement";
import { headline, Verdict } from "./verdict";

interface AuditProps {
  state: FileState;
  days: number;
  onDays: (days: number) => void;
  areaId: string;
  onArea: (id: string) => void;
  onCancel: () => void;
}

export function Audit({ state, days, onCancel, ...choices }: AuditProps) {
  const { areaId } = choices;
  const [commands] = useState(() => new Commands(state.files, days));
  useLayoutEffect(() => () => commands.close(), []);
  const task = useTask((onProgress) => commands.verify(language, areaId, onProgress), [language, areaId]);
  // The result stays while its language or area changes, so that the user keeps their place.
  const shown = useRef<Result | undefined>(undefined);
  const result = (shown.current = task.value ?? shown.current);
  const chooser = <Chooser state={state} isPrimary={Boolean(task.error)} />;

  if (task.error) {
    return (
      <Frame sky="bad" title={words.audit_problem.title} band={<TaskStatus task={task} />}>
        {chooser}
      </Frame>
    );
  }
  if (!result) {
    return (
      <Frame title={words.check.checking} band={<TaskStatus task={task} />}>
        <Button onClick={onCancel}>{words.button.cancel}</Button>
      </Frame>
    );
  }
  const { ledger } = result;
  const statement = task.value ? <Statement result={result} files={state.files} /> : <TaskStatus task={task} />;
  return (
    <Frame {...headline(result)} band={<Verdict result={result} files={state.files} refused={state.refused} />}>
      {ledger?.findings ? (
        <Sections
          ledger={{ ...ledger, findings: ledger.findings, commands }}
          statement={statement}
          files={chooser}
          {...choices}
        />
      ) : (
        <>
          <details class="stack screen">
            <summary>{words.audit_section.files}</summary>
            {chooser}
          </details>
          {statement}
        </>
      )}
    </Frame>
  );
}
