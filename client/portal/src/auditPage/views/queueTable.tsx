// SPDX-License-Identifier: Apache-2.0
/** The table of a queue's applications. */
import type { ComponentChildren } from "preact";

import { begin, t } from "../../words/say";
import { formatDate, formatTime, kindergartenName, localTime } from "../format";
import { words } from "../language";
import type { QueueRow, QueueState } from "../outputs";
import { HistoryLink, useLedger } from "../parts/ledger";

export function AsOf({ territory, state: { index, time } }: { territory: number; state: QueueState }) {
  const { review } = useLedger();
  return (
    <p class="quiet">
      {t(words.audit_queue.as_of, { index: String(index), time: formatTime(localTime(review, territory, time)) })}
    </p>
  );
}

export const QueueTable = ({ children }: { children: ComponentChildren }) => (
  <table>
    <thead>
      <tr>
        <th>{words.audit_queue.position}</th>
        <th>{words.table.application}</th>
      </tr>
    </thead>
    <tbody>{children}</tbody>
  </table>
);

export interface Label {
  text: string;
  look?: "gained" | "passed";
}

interface RowProps {
  territory: number;
  application: number;
  /** Absent if the application is not in the queue. */
  row?: QueueRow;
  /** The same application at another time. The values that differ from it are marked. */
  other?: QueueRow;
  /** Highlights the row, and says why. */
  label?: Label;
}

export function Row({ territory, application, row, other, label }: RowProps) {
  return (
    <tr class={label && "highlighted"}>
      <td>{row?.position || "—"}</td>
      <td>
        <HistoryLink application={application} /> {label && <b class={label.look}>{label.text}</b>}
        {row ? <Values territory={territory} row={row} other={other ?? row} /> : <p>{words.audit_findings.absent}</p>}
      </td>
    </tr>
  );
}

function Values({ territory, row, other }: { territory: number; row: QueueRow; other: QueueRow }) {
  const { review } = useLedger();
  const text = words.audit_queue;
  const value = (name: keyof QueueRow, shown: string) => (String(row[name]) === String(other[name]) ? shown : <mark>{shown}</mark>);
  const date = formatDate(localTime(review, territory, row.applied_at));
  const names = row.wishes.map((number) => kindergartenName(review, number)).join("; ");
  return (
    <>
      {row.state !== "waiting" && (
        <p>
          {value("state", begin(words.listed[row.state]))}
          {row.kindergarten > 0 && `: ${kindergartenName(review, row.kindergarten)}`}
        </p>
      )}
      <p>
        {words.table.category}: {value("category", words.category[row.category])}, {value("applied_at", t(text.applied, { date }))}
      </p>
      {row.wishes.length + other.wishes.length > 0 && <p>{value("wishes", names ? t(text.wishes, { names }) : text.no_wishes)}</p>}
    </>
  );
}
