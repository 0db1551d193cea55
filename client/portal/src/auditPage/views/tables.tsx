// SPDX-License-Identifier: Apache-2.0
/** Saves the CSV files of kezek-audit, byte for byte. */
import { useLayoutEffect, useState } from "preact/hooks";

import { save } from "../../data/files";
import { Way } from "../../parts/button";
import { t } from "../../words/say";
import { type Area, WHOLE_LEDGER } from "../areas";
import type { Table } from "../commands";
import { language, words } from "../language";
import { useLedger } from "../parts/ledger";
import { TaskStatus, useTask } from "../parts/task";

const EXCEL_ROW_COUNT_MAX = 1_048_576;

export function Tables() {
  const { review, area } = useLedger();
  const text = words.audit_tables;
  return (
    <>
      <h2>{`${text.title}. ${area.name}`}</h2>
      <p>{text.private}</p>
      {review.last >= EXCEL_ROW_COUNT_MAX && <p class="notice">{t(text.too_long, { rows: EXCEL_ROW_COUNT_MAX })}</p>}
      <SaveButton table="findings" area={area} />
      <SaveButton table="table" area={area} />
      <SaveButton table="journal" area={area} />
      <h2>{text.database}</h2>
      <SaveButton table="tables" area={area} />
    </>
  );
}

interface Request {
  /** `tables` is an archive, which always covers the whole ledger. */
  table: Table | "tables";
  area: Area;
}

function SaveButton({ table, area }: Request) {
  const [request, setRequest] = useState<Request>();
  return (
    <div>
      <Way icon="save" detail={words.audit_tables[`${table}_hint`]} onClick={() => setRequest({ table, area })}>
        {words.audit_tables[table]}
      </Way>
      {request && <Download request={request} />}
    </div>
  );
}

function Download({ request }: { request: Request }) {
  const { commands } = useLedger();
  const { table, area } = request;
  const suffix = area.id === WHOLE_LEDGER ? "" : `-${area.id}`;
  const name = table === "tables" ? "kezek-tables.zip" : `kezek-${table}${suffix}.csv`;
  const task = useTask(
    (onProgress) => (table === "tables" ? commands.tables(onProgress) : commands.table(table, area, language, onProgress)),
    [request],
  );
  useLayoutEffect(() => task.value && save(task.value, name), [task.value]);
  if (!task.value) return <TaskStatus task={task} />;
  return (
    <p class="quiet" role="status">
      {t(words.audit_tables.saved, { name })}
    </p>
  );
}
