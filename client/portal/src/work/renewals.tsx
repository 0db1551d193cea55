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
import type { Schemas } from "../data/schemas";
import { type Mark, markOf } from "../desk/evidence";
import { Paper, Seen, textOf } from "../desk/fields";
import { FileSlip } from "../desk/fileSlip";
import { Button } from "../parts/button";
import { Errors, useErrors } from "../parts/errors";
import { Facts } from "../parts/facts";
import { forAll, isRefusal, writeOnce, WRITES } from "../staff/bulk";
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

export function Renewals({ rows, scope, onClose }: RenewalsProps): JSX.Element {
  const { territory, now } = scope.territory;
  const { date } = rows[0].lapse;
  const numbers = rows.map(({ application }) => application);
  const work = useWork("register");
  const [mark, setMark] = useState<Mark>();
  /** The state in which each renewal left its application. */
  const renewed = useRef(new Map<number, string>()).current;
  const marking = useRef<Promise<Mark>>(undefined);
  const heading = useRef<HTMLHeadingElement>(null);
  const isBusy = work.sentence !== undefined;
  const skipped = numbers.filter((number) => !renewed.has(number));
  useLayoutEffect(() => heading.current?.focus(), [mark]);

  async function renewAll(begin: (sentence: string) => void): Promise<void> {
    const made = await marking.current!;
    const occasion = newKey();
    setMark(made);
    begin(words.running);
    const pages = await readAll<Schemas["Lapses"]>(`territories/${territory}/work/lapses`, scope.session);
    const left = pages.flatMap(({ applications }) => applications).filter(({ application, lapse }) => lapse.date === date && numbers.includes(application));
    await forAll(left, work, WRITES, async ({ application }) => {
      try {
        const command = { type: "renew", application, evidence: made.evidence } as const;
        renewed.set(application, (await writeOnce<Schemas["Changed"]>(`applications/${application}/renew`, command, scope, occasion)).state);
      } catch (problem) {
        if (!isRefusal(problem)) throw problem;
      }
    });
  }
  function start(paper: string): void {
    if (marking.current) return;
    marking.current = markOf(textOf(paper, desk.renew, now));
    work.run(renewAll);
  }

  return (
    <section id="renewals">
      <h2 tabIndex={-1} ref={heading}>
        {t(words.morning, { date: fullDate(date) })}
      </h2>
      {!mark && <Confirmation rows={rows} onConfirm={start} />}
      <Working {...work} />
      {mark && !isBusy && (
        <div role="status">
          <p class="bold">{t(words.done, { n: renewed.size, referred: [...renewed.values()].filter((state) => state === "referred").length })}</p>
          {!work.problem && skipped.length > 0 && <p>{t(words.skipped, { applications: skipped.join(", ") })}</p>}
        </div>
      )}
      <Refused problem={work.problem} />
      {work.problem && <Button onClick={() => work.run(renewAll)}>{button.again}</Button>}
      {mark && (
        <div class="slips">
          <FileSlip numbers={numbers} mark={mark} />
          <Button filled icon="print" onClick={() => print()}>
            {desk.print}
          </Button>
        </div>
      )}
      <Button disabled={isBusy} onClick={onClose}>
        {words.back}
      </Button>
    </section>
  );
}

function Confirmation({ rows, onConfirm }: { rows: Lapsed[]; onConfirm: (paper: string) => void }): JSX.Element {
  const [paper, setPaper] = useState("");
  const [isSeen, setSeen] = useState(false);
  const { errors, errorOf, isRight } = useErrors([...(paper.trim() ? [] : [{ id: "paper", text: desk.paper_missing }]), ...(isSeen ? [] : [{ id: "seen", text: desk.seen_missing }])]);
  function submit(event: Event): void {
    event.preventDefault();
    if (isRight()) onConfirm(paper);
  }
  return (
    <form onSubmit={submit} noValidate>
      <Errors errors={errors} />
      <Facts facts={OUTCOMES.map((outcome) => [outcomes[outcome], rows.filter(({ lapse }) => lapse.outcome === outcome).length])} />
      <p class="notice note">
        {words.all} {renewal.once}
      </p>
      <Paper label={renewal.paper} value={paper} onInput={setPaper} error={errorOf("paper")} />
      <Seen text={renewal.seen} value={isSeen} onChange={setSeen} error={errorOf("seen")} />
      <Button filled>{t(words.undo, { n: rows.length })}</Button>
    </form>
  );
}
