// SPDX-License-Identifier: Apache-2.0
/** The form that undoes all lapses of one morning (R56), with one document as the evidence for all.
 *
 * The rules renew an application only once, and each run reads from the ledger what is left, so a retry from any device
 * is safe. */
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { desk, renewal, renewal_outcome as outcomes } from "words/desk";
import { lapses as words } from "words/work";

import { newKey } from "../data/ask";
import { callingOrder, type Ratio } from "../data/callingOrder";
import type { Schemas } from "../data/schemas";
import { useWrite } from "../data/write";
import { DeskForm } from "../desk/deskForm";
import { type Mark, markOf } from "../desk/evidence";
import { textOf } from "../desk/fields";
import { FileSlip } from "../desk/fileSlip";
import { PrintButton, useDiscarding } from "../desk/unprinted";
import { Button } from "../parts/button";
import { Facts } from "../parts/facts";
import { useLeaveWarning } from "../parts/leaving";
import { groupBy, queueKey } from "../reorganising/listing";
import { forLanes, isRefusal, writeOnce, WRITES } from "../staff/bulk";
import { Refused } from "../staff/refused";
import type { Scope } from "../staff/territoryGate";
import { useWork, Working } from "../staff/working";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import type { Lapsed } from "./lapses";
import { readAll } from "./pages";

const OUTCOMES = ["referred", "owed", "called", "waiting"] as const;

interface RenewalsProps {
  /** The lapses that the clerk was shown. They have the same date. */
  rows: Lapsed[];
  scope: Scope;
  onClose: () => void;
}

/** Returns the ROWS of each queue in calling order (R6), because the first renewal gets a kindergarten's last place. */
function inQueueOrder(rows: Lapsed[], ratio: Ratio): Lapsed[][] {
  const byDate = rows.map((row) => ({ kind: "ordinary", category: "general", applied_at: "", ...row }) as const);
  byDate.sort((a, b) => Date.parse(a.applied_at) - Date.parse(b.applied_at) || a.application - b.application);
  return [...groupBy(byDate, queueKey).values()].map((queue) => callingOrder(queue, ratio));
}

export function Renewals({ rows, scope, onClose }: RenewalsProps): JSX.Element {
  const { territory, now } = scope.territory;
  const { date } = rows[0].lapse;
  const numbers = rows.map(({ application }) => application);
  const work = useWork("register");
  const starting = useWrite();
  const [mark, setMark] = useState<Mark>();
  /** The state in which each renewal left its application. */
  const renewed = useRef(new Map<number, string>()).current;
  const marking = useRef<Promise<Mark>>(undefined);
  const heading = useRef<HTMLHeadingElement>(null);
  const isBusy = work.sentence !== undefined;
  const skipped = numbers.filter((number) => !renewed.has(number));
  /** The number of applications on the slip that was printed. */
  const [printedCount, setPrintedCount] = useState(0);
  const isPrinted = printedCount === renewed.size;
  const discarding = useDiscarding(!isPrinted);
  useLeaveWarning(isBusy || !isPrinted);
  useLayoutEffect(() => heading.current?.focus(), [mark]);

  async function renewAll(begin: (sentence: string) => void): Promise<void> {
    const made = await marking.current!;
    const occasion = newKey();
    setMark(made);
    begin(words.running);
    const pages = await readAll<Schemas["Lapses"]>(`territories/${territory}/work/lapses`, scope.session);
    const left = pages.flatMap(({ applications }) => applications).filter(({ application, lapse }) => lapse.date === date && numbers.includes(application));
    await forLanes(inQueueOrder(left, scope.territory.settings), work, WRITES, async ({ application }) => {
      try {
        const command = { type: "renew", application, evidence: made.evidence } as const;
        renewed.set(application, (await writeOnce<Schemas["Changed"]>(`applications/${application}/renew`, command, scope, occasion)).state);
      } catch (problem) {
        if (!isRefusal(problem)) throw problem;
      }
    });
  }
  async function start(paper: string): Promise<void> {
    if (marking.current) return;
    marking.current = markOf(textOf(paper, desk.renew, now));
    work.run(renewAll);
  }

  const title = t(words.morning, { date: fullDate(date) });
  if (!mark) {
    return (
      <DeskForm title={title} writing={{ ...starting, isBusy }} paper={renewal.paper} then={`${words.all} ${renewal.once}`} seen={renewal.seen} label={t(words.undo, { n: rows.length })} onWrite={start} onClose={onClose}>
        {() => [<Facts facts={OUTCOMES.map((outcome) => [outcomes[outcome], rows.filter(({ lapse }) => lapse.outcome === outcome).length])} />, <Working {...work} />]}
      </DeskForm>
    );
  }
  return (
    <section id="renewals">
      <h2 tabIndex={-1} ref={heading}>
        {title}
      </h2>
      <Working {...work} />
      {!isBusy && (
        <div role="status">
          <p class="bold">{t(words.done, { n: renewed.size, referred: [...renewed.values()].filter((state) => state === "referred").length })}</p>
          {!work.problem && skipped.length > 0 && <p>{t(words.skipped, { applications: skipped.join(", ") })}</p>}
        </div>
      )}
      <Refused problem={work.problem} />
      {work.problem && <Button onClick={() => work.run(renewAll)}>{button.again}</Button>}
      {renewed.size > 0 && (
        <div class="slips">
          <FileSlip numbers={numbers.filter((number) => renewed.has(number))} mark={mark} />
          <PrintButton onPrint={() => setPrintedCount(renewed.size)} />
        </div>
      )}
      {discarding.question}
      <Button disabled={isBusy} onClick={() => discarding.ask(onClose)}>
        {words.back}
      </Button>
    </section>
  );
}
