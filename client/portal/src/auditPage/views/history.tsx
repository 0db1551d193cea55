// SPDX-License-Identifier: Apache-2.0
/** An application's history. A link opens it in a dialog, so that the list behind it keeps its place. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { t } from "../../words/say";
import { entryName, formatDate, formatTime } from "../format";
import { language, words } from "../language";
import { ApplicationForm } from "../parts/applicationForm";
import { HistoryLink, useLedger } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { Output, TaskStatus, useTask } from "../parts/task";

const ROWS_PER_PAGE = 50;

const titleOf = (application: number): string => t(words.audit_history.of, { application: String(application) });

export function HistorySearch() {
  const [application, setApplication] = useState<number>();
  return (
    <>
      <h2>{application ? titleOf(application) : words.audit_history.title}</h2>
      <ApplicationForm id="application" onChoice={setApplication} />
      {application && <History application={application} />}
    </>
  );
}

export function HistoryDialog({ application, onClose }: { application: number; onClose: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current!.showModal(), []);
  return (
    <dialog ref={dialog} class="stack" aria-labelledby="dialog-title" onClose={onClose}>
      <form method="dialog" class="spread">
        <h2 id="dialog-title">{titleOf(application)}</h2>
        <button class="plain">{words.audit_page.close}</button>
      </form>
      <History application={application} />
    </dialog>
  );
}

/** The columns of `explain`: an entry's index if it has one, the date or time, two positions, and the causes. */
const COLUMNS = /^ *(\d+ )? *(\S+(?: \S+)?) +(\S+) +(\S+) +(.*)/s;
/** A row about a move ends with the child's other number. */
const OTHER_NUMBER = /^(.*)№ (\d+)$/;

function History({ application, day }: { application: number; day?: string }) {
  const { commands } = useLedger();
  const task = useTask((onStep) => commands.history(application, language, onStep, day), [application, language]);
  if (task.value === undefined) return <TaskStatus task={task} />;
  if (task.value === null) return <p role="alert">{words.check.unknown}</p>;
  return (
    <Paged items={task.value} size={ROWS_PER_PAGE}>
      {(page) => (
        <ul class="rows">
          {page.map((row) => (
            <Row key={row} application={application} row={row} />
          ))}
        </ul>
      )}
    </Paged>
  );
}

function Row({ application, row }: { application: number; row: string }) {
  const [isOpen, setOpen] = useState(false);
  const [, index, time, before, after, causes] = COLUMNS.exec(row)!;
  const [, sentence, other] = OTHER_NUMBER.exec(causes) ?? [];
  return (
    <li>
      <p class="quiet">{index ? `${formatTime(time)}, ${entryName(Number(index))}` : formatDate(time)}</p>
      {before !== after && <b>{`${words.table.position}: ${before} → ${after}`.replace(/ -/g, " —")}</b>}
      {other ? (
        <p>
          {sentence}
          <HistoryLink application={Number(other)} />
        </p>
      ) : (
        <Output text={causes} />
      )}
      {!index && (
        <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
          <summary>{words.audit_tables.journal}</summary>
          {isOpen && <History application={application} day={time} />}
        </details>
      )}
    </li>
  );
}
