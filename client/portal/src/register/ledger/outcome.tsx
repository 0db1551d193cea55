// SPDX-License-Identifier: Apache-2.0
/** The steps after a comparison with the ledger: the kindergartens, the check before anything is written, and the letters. */
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { button } from "words";
import { ledger as words, places as placeWords } from "words/importing";
import { register } from "words/register";

import { useNotifications } from "../../data/config";
import { titleOf } from "../../data/sections";
import { Button, Way } from "../../parts/button";
import type { Refusal } from "../../staff/batch";
import { refusalOf } from "../../staff/refused";
import { WISHES_MAX } from "../../wishes/wished";
import { t } from "../../words/say";
import { Confirming } from "../confirming";
import { Contacts } from "../contacts";
import { Done } from "../done";
import { markLetters } from "../history";
import type { Checked, Fault } from "../model";
import { codeKey, type Job, type Ledger } from "../queue";
import { Reconciliation } from "../reconciliation";
import { Screen, type Step } from "../step";
import { beginImport, endImports } from "../unfinished";
import { Corrections, lineOf } from "./corrections";
import { type Correction, findCorrections, isUnfinished, isUnrelated } from "./differences";
import { bring, correct, renew, wish } from "./entries";
import { type Compared, isActive, isCodeInUse, isLive, type Present } from "./known";
import { type Line, Listing } from "./listing";
import { Losses } from "./losses";
import { countSpread, countUnanswered } from "./naming";
import { isPicked, type Picks } from "./picks";
import { type Places, PlacesForm, usePlaces } from "./places";
import { Renew } from "./renewing";
import { findWithContact } from "./stored";
import { hasOwnList, listToWrite, wishedBy } from "./wishes";

/** Writes entries. BEGIN announces a stage, and COMPARE reads the ledger again. */
export type Act = (begin: (sentence: string) => void, compare: () => Promise<Ledger>) => Promise<void>;

/** Whether the queue lacks the child of such a row. */
const isLeftOut = ({ wrong }: Fault): boolean => !["twice", "overruled", "left", "skipped", "stray_iin"].includes(wrong);

/** Divides the children of the file by what is left to do for them. */
function divide({ children }: Ledger, places: Places) {
  const absent = children.filter((child) => !child.known || isUnfinished(child));
  const toBring = absent.filter((child) => child.child);
  const present = children.filter((child): child is Present => child.known !== undefined && isActive(child.known) && !isUnfinished(child));
  // A letter would tell a family whose place is not recorded yet that its child waits.
  const settled = present.filter(({ isImported, attends, known }) => isImported && (attends === undefined || !isLive(known)));
  return {
    toBring,
    ready: toBring.filter((child) => child.attends === undefined || places.kindergartenOf(child) !== undefined),
    barred: absent.filter((child) => !child.child).map((child): Line => ({ row: child, iin: child.iin, text: words.nobody })),
    wishing: children.filter((child) => child.child && listToWrite(child, places)),
    present,
    ours: settled.filter(({ code }) => code),
    codeless: settled.filter(({ code }) => !code),
    waiting: settled.filter(({ known }) => isLive(known)),
  };
}

/** Says what the import will not do, and why the file may be another territory's. */
function Warnings({ ledger, places, town, otherTown }: { ledger: Ledger; places: Places; town: string; otherTown?: string }): JSX.Element {
  const wishing = ledger.children.filter(({ wishes, attends }) => wishes && attends === undefined);
  const lists = wishing.map((child) => ({ child, ...wishedBy(child, places) })).filter(({ list }) => list.length > 0);
  const kindergartens = new Map(ledger.kindergartens.map((one) => [one.kindergarten, one]));
  const shortened = lists.flatMap(({ child, lost }): Line | [] => {
    if (lost.length === 0 || hasOwnList(child)) return [];
    const names = lost.map((number) => titleOf(kindergartens.get(number)!, child.kind)).join("; ");
    return { row: child, iin: child.iin, text: t(words.lost_wishes, { names }) };
  });
  const counts: [string, number][] = [
    [placeWords.place_unanswered, countUnanswered(places, "place")],
    [placeWords.wish_unanswered, countUnanswered(places, "wish")],
    [words.no_wishes, ledger.settings.by_wishes ? 0 : wishing.length],
    [words.spread_lists, countSpread(places)],
    [words.own_lists, lists.filter(({ child, list }) => hasOwnList(child) && list.join() !== child.known?.wishes?.join()).length],
  ];
  const doubt = otherTown ? t(words.other_town, { other: otherTown, town }) : isUnrelated(ledger) && t(words.unrelated, { town });
  return (
    <>
      {counts.map(([sentence, n]) => n > 0 && <p key={sentence} class="notice note">{t(sentence, { n, town })}</p>)}
      <Listing
        title={words.short_lists}
        how={t(words.short_lists_how, { max: WISHES_MAX })}
        lines={shortened}
        file="kezek-short-lists.csv"
        isOpen
      />
      {doubt && <p class="summary bold note" role="alert">{doubt}</p>}
    </>
  );
}

interface BringProps {
  children: Compared[];
  /** The children whose lists are written. */
  wishing: Compared[];
  town: string;
  ledger: Ledger;
  onYes: () => void;
}

/** A register was closed so that nobody gets an old date unnoticed, so adding to it asks first. */
function Bring({ children, wishing, town, ledger, onYes }: BringProps): JSX.Element {
  const [lists, existing] = [wishing.length, wishing.flatMap(({ known }) => known ?? [])];
  const replaced = existing.filter(({ wishes }) => wishes?.length).length;
  const [placed, unfinished] = [children.filter(({ attends }) => attends !== undefined).length, children.filter(isUnfinished).length];
  const label = `${children.length > 0 ? t(register.bring, { n: children.length }) : t(register.bring_lists, { n: lists })} (${town})`;
  return (
    <section>
      <h3>{t(words.into, { town })}</h3>
      {unfinished > 0 && <p class="error">{t(words.unfinished, { n: unfinished })}</p>}
      {children.length > 0 && <p>{t(words.new, { waiting: children.length - placed, placed })}</p>}
      {lists > 0 && <p>{t(words.lists, { n: lists })}</p>}
      {replaced > 0 && <p>{t(words.replaced_lists, { n: replaced })}</p>}
      {existing.length > 0 && <Losses changed={existing} isNotifierDown={ledger.isNotifierDown} />}
      {ledger.settings.register_closed && children.length > 0 ? (
        <Confirming filled label={label} question={words.closed} act={words.closed_yes} onYes={onYes}>{words.closed_how}</Confirming>
      ) : (
        <Button filled onClick={onYes}>{label}</Button>
      )}
    </section>
  );
}

interface OutcomeProps {
  checked: Checked;
  ledger: Ledger;
  /** The other territory that the file's titles name. */
  otherTown?: string;
  job: Job;
  file: File;
  isBusy: boolean;
  /** The letters are shown first, because the page was reloaded there. */
  isResuming: boolean;
  picks: Picks;
  onPicks: (picks: Picks) => void;
  /** Runs ACT, and then compares again. */
  onAct: (act: Act) => void;
  onBack: () => void;
  onPast: () => void;
}

/** Marks the history entry for as long as it is mounted. */
function Reloadable({ territory, file }: { territory: number; file: File }): null {
  useEffect(() => {
    markLetters({ territory, file });
    return () => markLetters();
  }, []);
  return null;
}

/** Returns the actions that write entries, and what the ledger refused in the last one. `refused` is undefined before the first. */
function useWrites({ ledger, job, file, onAct }: OutcomeProps, places: Places) {
  const [refused, setRefused] = useState<Line[]>();
  const [refusedChildren, setRefusedChildren] = useState(new Set<string>());
  const why = ({ problem }: Refusal<unknown>): string => refusalOf(problem, undefined, { changed: words.changed, duplicate: words.duplicate });
  function report(refusals: Refusal<Compared>[]): void {
    setRefusedChildren(new Set(refusals.map(({ item }) => codeKey(job, item))));
    setRefused(refusals.map((refusal) => ({ row: refusal.item, iin: refusal.item.iin, text: why(refusal) })));
  }
  // The lists follow when all children are in the queue, because their order depends on the positions.
  const bringAll = (children: Compared[], hasLists: boolean): void =>
    onAct(async (begin, compare) => {
      const { mark, town: { territory } } = job;
      const isClosed = ledger.settings.register_closed;
      const hasMore = hasLists || isClosed || children.some(({ attends }) => attends !== undefined);
      begin(register.bringing);
      beginImport(territory, { mark, fileName: file.name, hasMore });
      let refusals = await bring(children, places.kindergartenOf, isClosed, job);
      if (hasLists && !job.signal.aborted) {
        begin(register.comparing);
        const current = await compare();
        begin(words.wishing);
        refusals = refusals.concat(await wish(current.children, places, job));
      }
      if (!job.signal.aborted) endImports(territory, mark);
      report(refusals);
    });
  // A family may have begun to use its code while the page was open.
  const renewAll = (children: Present[]): void =>
    onAct(async (begin, compare) => {
      begin(register.comparing);
      const used = new Set((await compare()).children.map(({ known }) => known && isCodeInUse(known) && known.application));
      begin(register.bringing);
      report(await renew(children.filter(({ known }) => !used.has(known.application)), job));
    });
  const correctAll = (picked: Correction[]): void =>
    onAct(async (begin) => {
      begin(words.correcting);
      setRefused((await correct(picked, job)).flatMap((refusal) => refusal.item.map((one) => lineOf(one, ledger, why(refusal)))));
    });
  return { refused, refusedChildren, bringAll, renewAll, correctAll };
}

export function Outcome(props: OutcomeProps): JSX.Element | null {
  const { checked, ledger, otherTown, job, job: { town }, file, isBusy, isResuming, picks, onPicks, onBack, onPast } = props;
  const hasNotifier = useNotifications();
  const places = usePlaces(ledger, town.territory);
  const { toBring, ready, barred, wishing, present, ours, codeless, waiting } = useMemo(() => divide(ledger, places), [places]);
  const corrections = useMemo(() => findCorrections(ledger, places.kindergartenOf), [places]);
  const { refused, refusedChildren, bringAll, renewAll, correctAll } = useWrites(props, places);
  const [reachable, setReachable] = useState<Set<number>>();
  const [chosen, setChosen] = useState<{ step: Step; of: Ledger } | undefined>(isResuming ? { step: "letters", of: ledger } : undefined);
  // Another device may have finished an import that was interrupted here.
  const isComplete = toBring.length + wishing.length === 0;
  useEffect(() => void (isComplete && endImports(town.territory, job.mark)), [isComplete]);
  if (isBusy) return null;

  const hasNames = places.names.length > 0;
  const hasNew = ready.length + wishing.length > 0;
  const hasPicked = corrections.some((correction) => !correction.obstacle && isPicked(correction, picks));
  const unsettled = countUnanswered(places, "place") + countUnanswered(places, "wish");
  const isSame = present.length > 0 && toBring.length + wishing.length + corrections.length + barred.length + unsettled === 0;
  // A comparison leads to the first step that has something to show.
  const hasWarnings = !refused && (otherTown !== undefined || checked.children.some(({ wishes }) => wishes));
  const first = hasNames && !refused ? "kindergartens" : isSame && !hasWarnings && !refused?.length ? "letters" : "check";
  const step = chosen?.of === ledger ? chosen.step : first;
  const goTo = (next: Step) => () => setChosen({ step: next, of: ledger });
  const placed = present.filter(({ known }) => known.attends).length;
  const progress = present.length > 0 && (
    <p role="status">
      <b>{t(register.done, { n: present.length })}.</b> {placed > 0 && t(words.placed, { n: placed })} {isSame && words.same}
    </p>
  );

  if (step === "kindergartens") {
    return (
      <Screen step={step} depth={2} onBack={onBack}>
        <PlacesForm places={places} topic="place" />
        <PlacesForm places={places} topic="wish" />
        <Button filled onClick={goTo("check")}>
          {button.continue}
        </Button>
      </Screen>
    );
  }
  if (step === "check") {
    return (
      <Screen step={step} depth={hasNames ? 3 : 2} onBack={hasNames ? goTo("kindergartens") : onBack}>
        {progress}
        <Listing title={words.refused} lines={refused ?? []} file="kezek-refused.csv" isOpen />
        <Reconciliation checked={checked} settings={ledger.settings} />
        <Listing title={words.barred} lines={barred} file="kezek-not-imported.csv" isOpen />
        <Warnings ledger={ledger} places={places} town={town.name} otherTown={otherTown} />
        {hasNew && <Bring children={ready} wishing={wishing} town={town.name} ledger={ledger} onYes={() => bringAll(ready, wishing.length > 0)} />}
        <Corrections corrections={corrections} ledger={ledger} town={town.name} isMain={!hasNew} picks={picks} onPicks={onPicks} onCorrect={correctAll} />
        {present.length > 0 && (
          <Button filled={!hasNew && !hasPicked} onClick={goTo("letters")}>
            {register.to_letters}
          </Button>
        )}
        {present.some(({ known }) => known.imported) && (
          <Way icon="undo" onClick={onPast}>
            {register.past}
          </Way>
        )}
      </Screen>
    );
  }
  // Children that the rules have just refused must not keep the register open for ever.
  const missing = toBring.filter((child) => !refusedChildren.has(codeKey(job, child))).length;
  const counts = { present: present.length, missing, left: checked.faults.filter(isLeftOut).length + barred.length + toBring.length - missing };
  return (
    <Screen step={step} depth={hasNames ? 4 : 3} onBack={goTo("check")}>
      {progress}
      <Reloadable territory={town.territory} file={file} />
      {hasNotifier && waiting.length > 0 && <Contacts imported={waiting} job={job} onSaved={(saved) => setReachable(new Set(saved))} />}
      {codeless.length > 0 && <Renew children={codeless} isNotifierDown={ledger.isNotifierDown} onYes={renewAll} />}
      <Done children={ours} reachable={reachable ?? findWithContact(ours)} counts={counts} ledger={ledger} job={job} />
    </Screen>
  );
}
