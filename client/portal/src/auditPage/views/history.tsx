// SPDX-License-Identifier: Apache-2.0
/** An application's history. A link opens it in a dialog, so that the list behind it keeps its place. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { t } from "../../words/say";
import { authorName, entryName, escapeControls, formatTime, localTime } from "../format";
import { language, words } from "../language";
import type { Move } from "../outputs";
import { ApplicationForm } from "../parts/applicationForm";
import { useLedger } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { TaskStatus, useTask } from "../parts/task";

const MOVES_PER_PAGE = 50;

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

function History({ application }: { application: number }) {
  const { commands } = useLedger();
  const task = useTask((onProgress) => commands.history(application, language, onProgress), [application, language]);
  if (task.value === undefined) return <TaskStatus task={task} />;
  if (task.value === null) return <p role="alert">{words.check.unknown}</p>;
  return (
    <>
      <p class="quiet">{words.audit_history.note}</p>
      <Paged items={task.value} size={MOVES_PER_PAGE}>
        {(page) => (
          <ul class="rows">
            {page.map((move) => (
              <MoveLine move={move} />
            ))}
          </ul>
        )}
      </Paged>
    </>
  );
}

function MoveLine({ move: { index, time, territory, before, after, text, author, acted } }: { move: Move }) {
  const { review } = useLedger();
  return (
    <li>
      <p class="quiet">{`${formatTime(localTime(review, territory, time))}, ${entryName(index)}`}</p>
      <p>{escapeControls(text)}</p>
      {before !== after && <small class="line">{`${words.table.position}: ${before || "—"} → ${after || "—"}`}</small>}
      {acted === "rules" && <small class="line">{words.audit_history.by_rules}</small>}
      {author && (
        <small class="line">
          {words.finding_column.author}: <b>{authorName(author)}</b>{" "}
          {author.new_code_index && <mark>{t(words.audit_history.new_code, { index: String(author.new_code_index) })}</mark>}
        </small>
      )}
    </li>
  );
}
