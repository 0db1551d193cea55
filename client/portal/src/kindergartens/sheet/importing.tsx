// SPDX-License-Identifier: Apache-2.0
/** Imports kindergartens from a spreadsheet: chooses the file, shows the plan, and writes it. */
import type { JSX } from "preact";
import { useMemo, useRef, useState } from "preact/hooks";
import { kindergartens, sheet as words } from "words/kindergartens";

import { keep, recall } from "../../data/store";
import { Button } from "../../parts/button";
import { FileChooser, type Opened } from "../../register/fileChooser";
import { Refused } from "../../staff/refused";
import { useWork, type Work, Working } from "../../staff/working";
import { t } from "../../words/say";
import { type Author, readKindergartens } from "../create";
import { Heading } from "../heading";
import type { StoredKindergartens } from "../stored";
import { compare, hasNoTable, isSettled, makePlan, ROW_COUNT_MAX } from "./plan";
import { Columns, Questions } from "./questions";
import { Review, Totals } from "./review";
import type { Decisions } from "./rows";
import { findTables } from "./tables";
import { type Refusals, writePlan } from "./write";

export interface ImportProps {
  author: Author;
  list: StoredKindergartens;
  /** Receives the list as it is after the writing. */
  onRead: (list: StoredKindergartens) => void;
  onDone: (said?: string) => void;
}

export function Import(props: ImportProps): JSX.Element {
  const [opened, setOpened] = useState<Opened>();
  const work = useWork("kindergartens");
  const rowCount = opened?.sheets.reduce((sum, { rows }) => sum + rows.filter((row) => row.some(Boolean)).length, 0) ?? 0;
  return (
    <>
      <section hidden={work.sentence !== undefined}>
        <Heading title={kindergartens.import} onBack={props.onDone} />
        <p>{words.intro}</p>
        <FileChooser onOpened={setOpened} rowCountMax={ROW_COUNT_MAX} />
        {rowCount > ROW_COUNT_MAX && (
          <p class="error" role="alert">
            {t(words.too_many, { n: rowCount, most: ROW_COUNT_MAX })}
          </p>
        )}
      </section>
      <Working {...work} />
      {opened && rowCount <= ROW_COUNT_MAX && <File {...props} opened={opened} work={work} />}
    </>
  );
}

/** The decisions about the last file that was written. Its answers apply to no other file. */
type Kept = Decisions & { mark: string };

function File({ author, list, onRead, onDone, opened: { sheets, mark }, work }: ImportProps & { opened: Opened; work: Work }): JSX.Element | null {
  const keptName = `kindergartenImport.${list.territory}`;
  const [decisions, setDecisions] = useState((): Decisions => {
    const { roles = {}, answers = {}, written = {}, mark: last }: Partial<Kept> = recall<Kept>(keptName) ?? {};
    return { roles, answers: last === mark ? answers : {}, written };
  });
  const [names, setNames] = useState(decisions.written);
  const [refused, setRefused] = useState<Refusals>([]);
  const [isTried, setTried] = useState(false);
  const tables = useMemo(() => findTables(sheets), [sheets]);
  const comparison = useMemo(() => compare(tables, decisions, list), [tables, decisions, list]);
  const plan = useMemo(() => makePlan(comparison, names), [comparison, names]);
  const alerts = useRef<HTMLDivElement>(null);
  const decide = (part: Partial<Decisions>): void => setDecisions({ ...decisions, ...part });
  const hasWork = plan.added.length + plan.changed.length > 0;

  function write(): void {
    setTried(true);
    if (!isSettled(plan)) return document.querySelector<HTMLElement>("#questions select:invalid, [aria-invalid]")?.focus();
    keep(keptName, { ...decisions, written: names, mark } satisfies Kept);
    decide({ written: names });
    work.run(async (begin) => {
      try {
        const result = await writePlan(plan, list, author, begin, work.tell);
        setRefused(result);
        if (result.length === 0) onDone(t(words.done, { added: plan.added.length, changed: plan.changed.length }));
      } finally {
        // If this fails too, writing the outdated plan again is harmless: the gateway refuses what has been written.
        await readKindergartens(author.session, list.territory).then(onRead, () => {});
        requestAnimationFrame(() => alerts.current?.focus());
      }
    });
  }
  if (work.sentence !== undefined) return null;
  return (
    <>
      {hasNoTable(plan) && <p class="error" role="alert">{words.no_table}</p>}
      <div class="columns">
        <Columns tables={tables} decisions={decisions} onDecide={decide} />
        <div>
          <Questions questions={plan.questions} decisions={decisions} onDecide={decide} />
          <Totals plan={plan} />
        </div>
      </div>
      <Review plan={plan} sheets={sheets} names={names} onName={(id, name) => setNames({ ...names, [id]: name })} />
      <div tabIndex={-1} ref={alerts}>
        {hasWork && refused.length > 0 && (
          <p class="error" role="alert">
            {t(words.refused, { names: refused.map(({ name }) => name).join(", "), why: refused[0].problem.title })}
          </p>
        )}
        <Refused problem={work.problem} />
        {!isSettled(plan) && <p class={isTried ? "error bold" : "bold"}>{words.unsettled}</p>}
        {isSettled(plan) && !hasWork && !hasNoTable(plan) && <p class="bold">{plan.unchanged.length > 0 ? words.nothing : words.no_kindergartens}</p>}
        {hasWork && (
          <>
            <p class="quiet">{kindergartens.public}</p>
            <Button filled onClick={write}>
              {words.write}
            </Button>
          </>
        )}
      </div>
    </>
  );
}
