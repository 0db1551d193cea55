// SPDX-License-Identifier: Apache-2.0
/** For administrators: brings a register from Excel into the queue of a town. */
import { useEffect, useMemo, useState } from "preact/hooks";
import { allow, staff } from "words/staff";
import { register } from "words/register";

import { sha256, toHex } from "../../bytes";
import type { Territory } from "../../data/answers";
import { keep, recall } from "../../data/store";
import { useTerritories } from "../../data/territories";
import { Frame } from "../../parts/frame";
import { Select } from "../../parts/select";
import { Bringing } from "../../register/bringing";
import { type Answers, check } from "../../register/check";
import { chooseSheet, type Columns, readTable, type Table } from "../../register/columns";
import type { Sheet, Unreadable } from "../../register/file";
import { ColumnsForm, Questions } from "../../register/guess";
import { recallAll } from "../../register/kept";
import type { Actor } from "../../staff/answers";
import { Gate } from "../../staff/gate";
import type { Session } from "../../staff/session";
import { begin, t } from "../../words/say";

export const title = register.title;

export function Page() {
  return (
    <Gate role="administrator" title={title}>
      {(session, actor) => <Register session={session} actor={actor} />}
    </Gate>
  );
}

/** A file that was read. */
interface Opened {
  sheets: Sheet[];
  /** The first half of its hash. */
  mark: string;
}

/** The libraries that read files come with the first one. */
async function openFile(file: File): Promise<Opened | Unreadable> {
  const [{ readFile }, buffer] = await Promise.all([import("../../register/file"), file.arrayBuffer()]);
  const bytes = new Uint8Array(buffer);
  const sheets = readFile(bytes);
  return typeof sheets === "string" ? sheets : { sheets, mark: toHex((await sha256(bytes)).slice(0, 16)) };
}

function Register({ session, actor }: { session: Session; actor: Actor }) {
  const all = useTerritories().value?.territories ?? [];
  const towns = all.filter(({ territory }) => actor.territory === 0 || actor.territory === territory);
  const [chosen, setTown] = useState<number>();
  const town = towns.find(({ territory }) => territory === chosen) ?? (towns.length === 1 ? towns[0] : undefined);
  const [opened, setOpened] = useState<Opened | Unreadable | "reading">();
  const [kept, setKept] = useState(0);

  useEffect(() => void recallAll("codes").then(({ size }) => setKept(size), () => {}), []);

  async function open(input: HTMLInputElement) {
    const file = input.files?.[0];
    if (!file) return;
    setOpened("reading");
    setOpened(await openFile(file));
    input.value = ""; // The same file can be chosen again, corrected.
  }
  return (
    <Frame
      territory={town}
      band={
        <>
          <p class="quiet">{town?.name ?? begin(allow.everywhere)}</p>
          <h1>{title}</h1>
          <p>{register.intro}</p>
          {kept > 0 && !opened && <p class="bold">{t(register.interrupted, { n: kept })}</p>}
          {towns.length > 1 && (
            <Select
              id="town"
              label={staff.town}
              value={town?.territory}
              options={towns.map(({ territory, name }) => ({ value: territory, label: name }))}
              onChange={setTown}
            />
          )}
          {town && (
            <div class="field">
              <label for="file">{register.file}</label>
              <input id="file" type="file" accept=".xlsx,.csv,.txt" onChange={({ currentTarget }) => open(currentTarget)} />
            </div>
          )}
          <p role="status">{opened === "reading" && register.reading}</p>
          {typeof opened === "string" && opened !== "reading" && (
            <p class="error" role="alert">
              {register[opened === "old" || opened === "empty" ? opened : "other"]}
            </p>
          )}
        </>
      }
    >
      {town && typeof opened === "object" && <File key={opened.mark} {...opened} session={session} actor={actor} town={town} />}
    </Frame>
  );
}

/** What people said about earlier files with the same headings and words. */
interface Said {
  columns: Record<string, Columns>;
  answers: Answers;
}

const headingsOf = ({ rows, header }: Table) => (rows[header] ?? []).join("|");

function File({ sheets, mark, session, actor, town }: Opened & { session: Session; actor: Actor; town: Territory }) {
  const [sheet, setSheet] = useState(() => chooseSheet(sheets));
  const [said, setSaid] = useState(() => recall<Said>("register") ?? { columns: {}, answers: {} });
  const guessed = useMemo(() => readTable(sheets[sheet].rows), [sheet]);
  const headings = headingsOf(guessed);
  const table = useMemo(() => ({ ...guessed, columns: said.columns[headings] ?? guessed.columns }), [guessed, said]);
  const checked = useMemo(() => check(table, said.answers, town.now), [table, town.territory]);
  const hasColumns = table.columns.iin !== undefined && table.columns.applied !== undefined;

  function say(part: Partial<Said>) {
    const next = { ...said, ...part };
    keep("register", next);
    setSaid(next);
  }
  return (
    <>
      {sheets.length > 1 && (
        <Select id="sheet" label={register.sheet} value={sheet} options={sheets.map(({ name }, value) => ({ value, label: name }))} onChange={setSheet} />
      )}
      <ColumnsForm table={table} onChange={(columns) => say({ columns: { ...said.columns, [headings]: columns } })} />
      {hasColumns ? (
        <>
          <Questions questions={checked.questions} answers={said.answers} onChange={(answers) => say({ answers })} />
          <Bringing session={session} actor={actor} town={town} table={table} checked={checked} mark={mark} />
        </>
      ) : (
        <p class="error">{register.needed}</p>
      )}
    </>
  );
}
