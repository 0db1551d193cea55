// SPDX-License-Identifier: Apache-2.0
/** A favour's queue before the author's first entry, beside the same queue just before the place was given. */
import { useState } from "preact/hooks";

import { Select } from "../../parts/select";
import { t } from "../../words/say";
import { formatDate, localTime, queueName } from "../format";
import { words } from "../language";
import type { Child, Favour, QueueState } from "../outputs";
import { useLedger } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { TaskStatus, useTask } from "../parts/task";
import { AsOf, QueueTable, Row } from "./queueTable";

const ROWS_PER_PAGE = 20;

/** Returns each gain, and each loss in a queue in which nobody gained. */
function placesOf({ gained, passed }: Favour): Child[] {
  const queues = new Set(gained.map(queueName));
  return [...gained, ...passed.filter((child) => !queues.has(queueName(child)))];
}

/** Returns the label of each application that the favour involves. */
function labelsOf({ entries, gained, passed }: Favour): Map<number, string> {
  const labels = new Map<number, string>();
  const gainers = new Set(gained.map(({ application }) => application));
  const text = words.favour;
  for (const { application } of entries) if (application > 0) labels.set(application, words.audit_findings.affected);
  for (const application of gainers) labels.set(application, text.gained);
  for (const { application } of passed) labels.set(application, gainers.has(application) ? `${text.gained} / ${text.passed}` : text.passed);
  return labels;
}

export function Comparison({ favour }: { favour: Favour }) {
  const { commands, review } = useLedger();
  const { territory } = favour;
  const text = words.audit_findings;
  const places = placesOf(favour);
  const [chosen, choose] = useState(0);
  const place = places[chosen];
  const first = favour.entries.reduce((least, { index }) => Math.min(least, index), place.index);
  const task = useTask((onProgress) => commands.queue({ ...place, territory }, [first - 1, place.index - 1], onProgress), [chosen]);
  const options = places.map(({ application, time }, value) => ({ value, label: `№ ${application}, ${formatDate(localTime(review, territory, time))}` }));
  return (
    <>
      {places.length > 1 && <Select id={`place-${favour.rank}`} label={text.place} value={chosen} options={options} onChange={choose} />}
      <p>{`${words.table.kind}: ${queueName(place)}`}</p>
      {task.value?.[1].rows.some(({ wishes }) => wishes.length > 0) && <p class="quiet">{text.by_wishes}</p>}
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

/** Shows the involved applications with their neighbours, and then those that have left the queue or not yet joined it. */
function Excerpt({ title, favour, place, state, other }: { title: string; favour: Favour; place: Child; state: QueueState; other: QueueState }) {
  const { territory } = favour;
  const { rows } = state;
  const labels = labelsOf(favour);
  const others = new Map(other.rows.map((row) => [row.application, row]));
  const absent = new Map([...labels].filter(([application]) => others.has(application) || application === place.application));
  const lines = [];
  let shownEnd = 0;
  for (const [i, row] of rows.entries()) {
    const { application } = row;
    const isNeighbour = row.position > 0 && [rows[i - 1], rows[i + 1]].some((near) => near?.position > 0 && labels.has(near.application));
    if (!isNeighbour && !labels.has(application)) continue;
    if (i > shownEnd) lines.push(<Gap count={i - shownEnd} />);
    lines.push(<Row territory={territory} application={application} row={row} other={others.get(application)} label={labels.get(application)} />);
    absent.delete(application);
    shownEnd = i + 1;
  }
  if (rows.length > shownEnd) lines.push(<Gap count={rows.length - shownEnd} />);
  for (const [application, label] of absent) lines.push(<Row territory={territory} application={application} label={label} />);
  return (
    <div>
      <h4>{title}</h4>
      <AsOf territory={territory} state={state} />
      <Paged items={lines} size={ROWS_PER_PAGE}>
        {(page) => <QueueTable>{page}</QueueTable>}
      </Paged>
    </div>
  );
}
