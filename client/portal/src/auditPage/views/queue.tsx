// SPDX-License-Identifier: Apache-2.0
/** Any queue at the end of any day. */
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";

import { Button } from "../../parts/button";
import { Field } from "../../parts/field";
import { Select } from "../../parts/select";
import { t } from "../../words/say";
import { readApplication } from "../applicationNumber";
import { formatDate, localTime, numberedName, queueName, territoryName } from "../format";
import { language, words } from "../language";
import type { QueueKey, QueueRow } from "../outputs";
import { HistoryLink, useLedger } from "../parts/ledger";
import { Paged } from "../parts/paged";
import { TaskStatus, useTask } from "../parts/task";
import { AsOf, QueueTable, Row } from "./queueTable";

const ROWS_PER_PAGE = 25;

interface Request {
  queue: QueueKey;
  day: string;
  application?: number;
}

export function Queue() {
  const [request, setRequest] = useState<Request>();
  return (
    <>
      <h2>{words.audit_queue.title}</h2>
      <QueueForm onRequest={setRequest} />
      {request && <QueueOnDay {...request} />}
    </>
  );
}

/** Calls `onRequest` without a request if the submitted form is invalid. */
function QueueForm({ onRequest }: { onRequest: (request?: Request) => void }) {
  const { review, area } = useLedger();
  const text = words.audit_queue;
  const towns = useMemo(() => {
    const hasQueue = new Set(review.queues.map(({ territory }) => territory));
    return area.territories
      .filter(({ territory }) => hasQueue.has(territory))
      .map(({ territory, name }) => ({ value: territory, label: numberedName(name, territory) }))
      .sort((a, b) => a.label.localeCompare(b.label, language));
  }, [area]);
  const [{ territory, ordinal }, choose] = useState({ territory: towns[0]?.value ?? 0, ordinal: 0 });
  const queues = review.queues.filter((queue) => queue.territory === territory).sort((a, b) => b.kind.localeCompare(a.kind) || a.birth_year - b.birth_year);
  const [first, last] = [review.first_time, review.last_time].map((time) => localTime(review, territory, time).slice(0, 10));
  const [day, setDay] = useState(last);
  const [typed, setTyped] = useState("");
  const [invalid, setInvalid] = useState({ day: false, number: false });
  function submit(event: Event) {
    event.preventDefault();
    const application = readApplication(typed);
    const found = { day: day.length !== last.length || day < first || day > last, number: typed.trim() !== "" && !application };
    setInvalid(found);
    onRequest(found.day || found.number ? undefined : { queue: queues[ordinal], day, application });
  }
  const options = queues.map((queue, value) => ({ value, label: queueName(queue) }));
  return (
    <form class="screen" noValidate onSubmit={submit}>
      <div class="columns controls">
        {towns.length > 1 && (
          <Select
            id="queue-territory"
            label={words.table.territory}
            options={towns}
            value={territory}
            onChange={(chosen) => choose({ territory: chosen, ordinal: 0 })}
          />
        )}
        <Select id="queue-name" label={words.table.kind} value={ordinal} options={options} onChange={(chosen) => choose({ territory, ordinal: chosen })} />
        <div class="field">
          <label for="day">{text.day}</label>
          <span class="error" id="day-error">
            {invalid.day && t(text.day_invalid, { first: formatDate(first), last: formatDate(last) })}
          </span>
          <input id="day" type="date" min={first} max={last} value={day} aria-invalid={invalid.day} aria-describedby="day-error" onInput={({ currentTarget }) => setDay(currentTarget.value)} />
        </div>
        <Field id="queue-application" digits label={text.find} value={typed} onInput={setTyped} error={invalid.number ? words.audit_history.invalid : undefined} />
      </div>
      <Button filled disabled={queues.length === 0}>
        {words.audit_page.show}
      </Button>
    </form>
  );
}

function QueueOnDay({ queue, day, application }: Request) {
  const { commands, review } = useLedger();
  const text = words.audit_queue;
  const { territory } = queue;
  const task = useTask((onProgress) => commands.queue(queue, [day], onProgress), [queue, day]);
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current?.querySelector<HTMLElement>(".highlighted button, [role=alert]")?.focus(), [task.value, application]);
  if (!task.value) return <TaskStatus task={task} />;

  const [state] = task.value;
  const found = state.rows.findIndex((row) => row.application === application);
  const attending = state.attending.find((row) => row.application === application);
  const line = (row: QueueRow) => <Row territory={territory} application={row.application} row={row} label={row.application === application ? { text: text.found } : undefined} />;
  return (
    <div class="stack" ref={box}>
      <h3>
        {formatDate(day)}. <bdi>{territoryName(review, territory)}</bdi>. {queueName(queue)}
      </h3>
      <AsOf territory={territory} state={state} />
      {attending && <QueueTable>{line({ ...attending, position: 0 })}</QueueTable>}
      {application && found < 0 && !attending && (
        <p class="notice" role="alert" tabIndex={-1}>
          {t(text.not_found, { application: String(application) })} <HistoryLink application={application} isLong />
        </p>
      )}
      <Paged key={application} items={state.rows} size={ROWS_PER_PAGE} start={Math.max(found, 0)}>
        {(page) => (page.length > 0 ? <QueueTable>{page.map(line)}</QueueTable> : <p>{text.empty}</p>)}
      </Paged>
    </div>
  );
}
