// SPDX-License-Identifier: Apache-2.0
/** A favour's queue before the author's first entry, beside the same queue just before the place was given. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";

import { Select } from "../../parts/select";
import { t } from "../../words/say";
import { formatDate, localTime, queueName } from "../format";
import { words } from "../language";
import type { Child, Favour, QueueRow, QueueState } from "../outputs";
import { useLedger } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { TaskStatus, useTask } from "../parts/task";
import { AsOf, type Label, QueueTable, Row } from "./queueTable";

const ROWS_PER_PAGE = 20;

/** Returns each gain, and each loss in a queue in which nobody gained. */
function placesOf({ gained, passed }: Favour): Child[] {
  const queues = new Set(gained.map(queueName));
  return [...gained, ...passed.filter((child) => !queues.has(queueName(child)))];
}

/** Returns the label of each application that the favour involves. */
function labelsOf({ entries, gained, passed }: Favour): Map<number, Label> {
  const labels = new Map<number, Label>();
  const gainers = new Set(gained.map(({ application }) => application));
  const text = words.favour;
  for (const { application } of entries) if (application > 0) labels.set(application, { text: words.audit_findings.affected });
  for (const application of gainers) labels.set(application, { text: text.gained, look: "gained" });
  for (const { application } of passed) {
    const isBoth = gainers.has(application);
    labels.set(application, isBoth ? { text: `${text.gained} / ${text.passed}` } : { text: text.passed, look: "passed" });
  }
  return labels;
}

const involves = (rows: QueueRow[], labels: Map<number, Label>): boolean => rows.some(({ application }) => labels.has(application));

const byApplication = ({ rows, attending }: QueueState): Map<number, QueueRow> => new Map([...rows, ...attending].map((row) => [row.application, row]));

export function Comparison({ favour }: { favour: Favour }) {
  const { commands, review } = useLedger();
  const { territory } = favour;
  const text = words.audit_findings;
  const places = placesOf(favour);
  const [chosen, choose] = useState(0);
  const place = places[chosen];
  const first = favour.entries.reduce((least, { index }) => Math.min(least, index), place.index);
  const task = useTask((onProgress) => commands.queue({ ...place, territory }, [first - 1, place.index - 1], onProgress), [chosen]);
  const labels = labelsOf(favour);
  const waiting = task.value?.[1].rows ?? [];
  const isByWishes = involves(waiting, labels) && waiting.some(({ wishes }) => wishes.length > 0);
  const options = places.map(({ application, time }, value) => ({ value, label: `№ ${application}, ${formatDate(localTime(review, territory, time))}` }));
  return (
    <>
      {places.length > 1 && <Select id={`place-${favour.name}`} label={text.place} value={chosen} options={options} onChange={choose} />}
      <p>{`${words.table.kind}: ${queueName(place)}`}</p>
      {isByWishes && <p class="quiet">{text.by_wishes}</p>}
      {task.value ? (
        <div class="columns">
          <Excerpt title={text.before} favour={favour} place={place} state={task.value[0]} other={task.value[1]} />
          <Excerpt title={text.after} favour={favour} place={place} state={task.value[1]} other={task.value[0]} />
        </div>
      ) : (
        <TaskStatus task={task} />
      )}
    </>
  );
}

const Gap = ({ count }: { count: number }) => (
  <tr class="quiet">
    <td>…</td>
    <td>{t(words.audit_findings.skipped, { n: count })}</td>
  </tr>
);

/** Returns the lines of the involved applications among ROWS and of their neighbours, or none if nobody is involved. */
function excerptOf(rows: QueueRow[], favour: Favour, others: Map<number, QueueRow>): JSX.Element[] {
  const labels = labelsOf(favour);
  const lines = [];
  let shownEnd = 0;
  for (const [i, row] of rows.entries()) {
    const { application } = row;
    const isNeighbour = row.position > 0 && [rows[i - 1], rows[i + 1]].some((near) => near?.position > 0 && labels.has(near.application));
    if (!isNeighbour && !labels.has(application)) continue;
    if (i > shownEnd) lines.push(<Gap count={i - shownEnd} />);
    lines.push(<Row territory={favour.territory} application={application} row={row} other={others.get(application)} label={labels.get(application)} />);
    shownEnd = i + 1;
  }
  if (lines.length > 0 && rows.length > shownEnd) lines.push(<Gap count={rows.length - shownEnd} />);
  return lines;
}

const Lines = ({ lines }: { lines: JSX.Element[] }) => (
  <Paged items={lines} size={ROWS_PER_PAGE}>
    {(page) => <QueueTable>{page}</QueueTable>}
  </Paged>
);

/** Shows the involved applications: those in the queue, those that have left it or not yet joined it, and those that attend. */
function Excerpt({ title, favour, place, state, other }: { title: string; favour: Favour; place: Child; state: QueueState; other: QueueState }) {
  const { territory } = favour;
  const [present, others] = [state, other].map(byApplication);
  const [queued, attending] = [state.rows, state.attending].map((rows) => excerptOf(rows, favour, others));
  for (const [application, label] of labelsOf(favour)) {
    const belongsHere = others.has(application) || application === place.application;
    if (belongsHere && !present.has(application)) queued.push(<Row territory={territory} application={application} label={label} />);
  }
  return (
    <div>
      <h4>{title}</h4>
      <AsOf territory={territory} state={state} />
      {queued.length > 0 && <Lines lines={queued} />}
      {attending.length > 0 && (
        <>
          <p>{words.audit_findings.attending}</p>
          <Lines lines={attending} />
        </>
      )}
    </div>
  );
}
