// SPDX-License-Identifier: Apache-2.0
/** Saves the CSV files of kezek-audit, byte for byte. */
import { useLayoutEffect, useState } from "preact/hooks";

import { save } from "../../data/files";
import { Way } from "../../parts/button";
import { t } from "../../words/say";
import type { Table } from "../commands";
import { language, words } from "../language";
import { TerritorySelect, useLedger } from "../parts/ledger";
import { TaskStatus, useTask } from "../parts/task";

const EXCEL_ROW_COUNT_MAX = 1_048_576;

export function Tables() {
  const { review } = useLedger();
  const text = words.audit_tables;
  const [territory, setTerritory] = useState(0);
  return (
    <>
      <h2>{text.title}</h2>
      <p>{text.private}</p>
      {review.last >= EXCEL_ROW_COUNT_MAX && <p class="notice">{t(text.too_long, { rows: EXCEL_ROW_COUNT_MAX })}</p>}
      <SaveButton table="findings" territory={0} />
      <div class="columns controls">
        <TerritorySelect id="tables-territory" hasAll value={territory} onChange={setTerritory} />
      </div>
      <SaveButton table="table" territory={territory} />
      <SaveButton table="journal" territory={territory} />
    </>
  );
}

interface Request {
  table: Table;
  territory: number;
}

function SaveButton({ table, territory }: Request) {
  const [request, setRequest] = useState<Request>();
  return (
    <div>
      <Way icon="save" detail={words.audit_tables[`${table}_hint`]} onClick={() => setRequest({ table, territory })}>
        {words.audit_tables[table]}
      </Way>
      {request && <Download request={request} />}
    </div>
  );
}

function Download({ request }: { request: Request }) {
  const { commands } = useLedger();
  const { table, territory } = request;
  const name = `kezek-${table}${territory ? `-${territory}` : ""}.csv`;
  const task = useTask((onProgress) => commands.table(table, territory, language, onProgress), [request]);
  useLayoutEffect(() => task.value && save(task.value, name), [task.value]);
  if (!task.value) return <TaskStatus task={task} />;
  return (
    <p class="quiet" role="status">
      {t(words.audit_tables.saved, { name })}
    </p>
  );
}
