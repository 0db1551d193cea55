// SPDX-License-Identifier: Apache-2.0
/** Finds the entries to which a slip can belong, by the application's number that is printed on it. */
import { useState } from "preact/hooks";

import { language, words } from "../language";
import { ApplicationForm } from "../parts/applicationForm";
import { useLedger } from "../parts/ledger";
import { TaskStatus, useTask } from "../parts/task";
import { EntryList } from "./entries";

const ENTRIES_PER_PAGE = 20;

export function SlipSearch() {
  const [application, setApplication] = useState<number>();
  return (
    <>
      <h2>{words.audit_slip.title}</h2>
      <p>{words.audit_slip.intro}</p>
      <ApplicationForm id="slip-application" onChoice={setApplication} />
      {application && <Documents application={application} />}
    </>
  );
}

function Documents({ application }: { application: number }) {
  const { commands } = useLedger();
  const task = useTask((onProgress) => commands.documents(application, language, onProgress), [application, language]);
  if (!task.value) return <TaskStatus task={task} />;
  if (task.value.length === 0) return <p role="alert">{words.check.unknown}</p>;
  return <EntryList entries={task.value} size={ENTRIES_PER_PAGE} opensSlips />;
}
