// SPDX-License-Identifier: Apache-2.0
/** Shows what a comparison with the ledger leaves to do: the children to bring in, the corrections, and then codes and letters. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { ledger as words, obstacle } from "words/importing";
import { register } from "words/register";

import type { Territory } from "../../data/answers";
import { useNotifications } from "../../data/config";
import { Button } from "../../parts/button";
import { Confirm } from "../../parts/confirm";
import { refusalOf } from "../../staff/refused";
import { t } from "../../words/say";
import { Contacts } from "../contacts";
import { Done } from "../done";
import { codeKey, type Job, type Ledger } from "../queue";
import { Corrections, lineOf } from "./corrections";
import { type Correction, findCorrections, isUnfinished, isUnrelated, type KindergartenOf } from "./differences";
import { bring, correct, type Refusal, renew } from "./entries";
import { type Compared, isActive, isLive, type Present } from "./known";
import { type Line, Listing } from "./listing";
import type { Picks } from "./picks";
import { PlacesForm, usePlaces } from "./places";

/** Divides the children of the file by what is left to do for them. */
function divide({ children, hasAttendance }: Ledger, kindergartenOf: KindergartenOf) {
  const lacksRules = (child: Compared): boolean => child.attends !== undefined && !hasAttendance;
  const absent = children.filter((child) => !child.known || isUnfinished(child));
  const toBring = absent.filter((child) => child.child && !lacksRules(child));
  const present = children.filter((child): child is Present => child.known !== undefined && isActive(child.known) && !isUnfinished(child));
  // A letter would tell a family whose place is not recorded yet that its child waits.
  const settled = present.filter(({ isImported, attends, known }) => isImported && (attends === undefined || !isLive(known)));
  const reasonOf = (child: Compared): string => (child.child ? obstacle.rules : words.nobody);
  return {
    toBring,
    ready: toBring.filter((child) => child.attends === undefined || kindergartenOf(child) !== undefined),
    barred: absent.filter((child) => !child.child || lacksRules(child)).map((child): Line => ({ row: child, iin: child.iin, text: reasonOf(child) })),
    present,
    ours: settled.filter(({ code }) => code),
    elsewhere: settled.filter(({ code }) => !code),
    waiting: settled.filter(({ known }) => isLive(known)),
  };
}

/** New codes end those that families may have on paper, so this asks. The question stands below, where a double click does not
 * reach its answer. */
function Renew({ n, hasNotifier, onYes }: { n: number; hasNotifier: boolean; onYes: () => void }): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  return (
    <>
      <section class="notice">
        <h2>{t(register.elsewhere, { n })}</h2>
        <p>{register.elsewhere_how}</p>
        <Button onClick={() => setAsking(true)}>{t(register.new_codes, { n })}</Button>
      </section>
      {isAsking && (
        <Confirm question={t(register.renew_sure, { n })} act={register.renew_yes} onYes={onYes} onNo={() => setAsking(false)}>
          {register.renew_ends} {hasNotifier && register.renew_erases}
        </Confirm>
      )}
    </>
  );
}

/** A register was closed so that nobody gets an old date unnoticed, so adding to it asks first. */
function Bring({ children, isClosed, onYes }: { children: Compared[]; isClosed: boolean; onYes: () => void }): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  const [placed, unfinished] = [children.filter(({ attends }) => attends !== undefined).length, children.filter(isUnfinished).length];
  return (
    <>
      <section>
        {unfinished > 0 && <p class="error">{t(words.unfinished, { n: unfinished })}</p>}
        <p>{t(words.new, { waiting: children.length - placed, placed })}</p>
        <Button filled onClick={isClosed ? () => setAsking(true) : onYes}>
          {t(register.bring, { n: children.length })}
        </Button>
      </section>
      {isAsking && (
        <Confirm question={words.closed} act={words.closed_yes} onYes={onYes} onNo={() => setAsking(false)}>
          {words.closed_how}
        </Confirm>
      )}
    </>
  );
}

interface OutcomeProps {
  ledger: Ledger;
  job: Job;
  town: Territory;
  /** The number of rows that the file's own mistakes keep out. */
  leftOut: number;
  isBusy: boolean;
  /** Runs ACT with the progress SENTENCE, and then compares again. */
  onAct: (sentence: string, act: () => Promise<void>) => void;
}

export function Outcome({ ledger, job, town, leftOut, isBusy, onAct }: OutcomeProps): JSX.Element | null {
  const hasNotifier = useNotifications();
  const places = usePlaces(ledger, town.territory);
  const { kindergartenOf } = places;
  const { toBring, ready, barred, present, ours, elsewhere, waiting } = useMemo(() => divide(ledger, kindergartenOf), [places]);
  const corrections = useMemo(() => findCorrections(ledger, kindergartenOf), [places]);
  const [picks, setPicks] = useState<Picks>({});
  const [refused, setRefused] = useState<Line[]>([]);
  const [refusedChildren, setRefusedChildren] = useState(new Set<string>());
  const [reachable, setReachable] = useState(new Set<number>());
  if (isBusy) return null;

  const why = ({ problem }: Refusal<unknown>): string => refusalOf(problem, undefined, { changed: words.changed, duplicate: words.duplicate });
  const enter = (write: () => Promise<Refusal<Compared>[]>): void =>
    onAct(register.bringing, async () => {
      setRefused([]);
      const refusals = await write();
      setRefusedChildren(new Set(refusals.map(({ item }) => codeKey(job, item))));
      setRefused(refusals.map((refusal) => ({ row: refusal.item, iin: refusal.item.iin, text: why(refusal) })));
    });
  const correctAll = (picked: Correction[]): void =>
    onAct(words.correcting, async () => {
      setRefused([]);
      setRefused((await correct(picked, job)).flatMap((refusal) => refusal.item.map((one) => lineOf(one, ledger, why(refusal)))));
    });
  // Children that the rules have just refused must not keep the register open for ever.
  const missing = toBring.filter((child) => !refusedChildren.has(codeKey(job, child))).length;
  const isUnsettled = ledger.hasAttendance && places.questions.some((question) => places.answerOf(question) === undefined);
  const counts = { present: present.length, missing, left: leftOut + barred.length + toBring.length - missing };
  return (
    <>
      {isUnrelated(ledger) && <p class="notice">{t(words.unrelated, { town: town.name })}</p>}
      {ledger.hasAttendance && <PlacesForm places={places} />}
      <Listing title={words.barred} lines={barred} file="kezek-not-imported.csv" />
      <Listing title={words.refused} lines={refused} file="kezek-refused.csv" />
      {ready.length > 0 && <Bring children={ready} isClosed={ledger.isClosed} onYes={() => enter(() => bring(ready, kindergartenOf, ledger.isClosed, job))} />}
      <Corrections corrections={corrections} ledger={ledger} picks={picks} onPicks={setPicks} onCorrect={correctAll} />
      {toBring.length + corrections.length + barred.length === 0 && !isUnsettled && <p class="bold note">{words.same}</p>}
      {elsewhere.length > 0 && <Renew n={elsewhere.length} hasNotifier={hasNotifier} onYes={() => enter(() => renew(elsewhere, job))} />}
      {hasNotifier && waiting.length > 0 && <Contacts imported={waiting} job={job} onSaved={(saved) => setReachable(new Set(saved))} />}
      {ours.length > 0 && <Done children={ours} reachable={reachable} counts={counts} ledger={ledger} session={job.session} actor={job.actor} town={town} />}
    </>
  );
}
