// SPDX-License-Identifier: Apache-2.0
/** Shows how a file differs from the ledger, and lets the administrator choose the corrections by kind and by child. */
import type { JSX } from "preact";
import { category as categories, listed } from "words";
import { corrections as words, doubt, effect, ledger as common, obstacle, subject as subjects } from "words/importing";

import { titleOf } from "../../data/sections";
import { queueName } from "../../reorganising/parts";
import { fullDate } from "../../words/dates";
import { count, t } from "../../words/say";
import { Confirming } from "../confirming";
import { SaveList } from "../faults";
import type { Ledger } from "../queue";
import { type Correction, erases, lowersCategory, type Subject, SUBJECTS } from "./differences";
import { type Known, localDay } from "./known";
import { type Line, Listing, nameOf, Paged, sheetOfLines, Tick } from "./listing";
import { Losses } from "./losses";
import { idOf, isPicked, pickAll, type Picks } from "./picks";

/** Returns the old value, the new value and the effect on the child. */
function describe({ subject, known, wanted, kindergarten }: Correction, { now, kindergartens }: Ledger): [string, string, string] {
  function attending(number: number): string {
    const place = kindergartens.find((one) => one.kindergarten === number);
    return t(words.attends, { name: place ? titleOf(place, known.kind) : "" });
  }
  const standing = known.attends ? attending(known.attends) : listed[known.state];
  if (!wanted) return known.attends ? [standing, words.no_place, effect.leaves] : [standing, listed.withdrawn, known.state === "referred" ? effect.returns_place : effect.withdraws];
  const moves = wanted.applied_ms < known.applied_ms ? effect.earlier : effect.later;
  if (subject === "date") return [fullDate(localDay(known.applied_ms, now)), fullDate(wanted.day), moves];
  if (subject === "order") return [t(words.old_order, { date: fullDate(wanted.day) }), words.new_order, effect.order];
  if (subject === "queue") return [queueName(known), queueName(wanted), effect.queue];
  if (subject === "returns") return [standing, listed.waiting, known.attends ? effect.loses_place : effect.returns];
  if (subject === "attends") return [standing, kindergarten ? attending(kindergarten) : words.has_place, known.state === "enrolled" ? effect.moves : effect.attends];
  return [categories[known.category], categories[wanted.category], lowersCategory(known, wanted) ? effect.lower : effect.higher];
}

const childOf = ({ known, wanted, gone }: Correction, { numbers }: Ledger): Omit<Line, "text"> => ({
  row: wanted ?? gone,
  iin: (wanted ?? gone)?.iin ?? numbers.get(known.child),
  application: known.application,
});

/** ENDING is a sentence that replaces the effect. */
export function lineOf(correction: Correction, ledger: Ledger, ending?: string): Line {
  const [before, after, result] = describe(correction, ledger);
  const last = ending ?? `${result} ${correction.doubt && correction.doubt !== "absent" ? doubt[correction.doubt] : ""}`.trim();
  return { ...childOf(correction, ledger), text: `${subjects[correction.subject]}: ${before} → ${after}. ${last}` };
}

interface GroupProps {
  subject: Subject;
  corrections: Correction[];
  ledger: Ledger;
  picks: Picks;
  onPicks: (picks: Picks) => void;
}

function Group({ subject, corrections, ledger, picks, onPicks }: GroupProps): JSX.Element {
  const picked = corrections.filter((correction) => isPicked(correction, picks)).length;
  const pick = (some: Correction[]) => (isOn: boolean) => onPicks({ ...picks, ...pickAll(some, isOn) });
  return (
    <div class="card edged note" role="group" aria-label={subjects[subject]}>
      <Tick id={`all-${subject}`} isOn={picked > 0} onChange={pick(corrections)}>
        <b>{t(words.group, { subject: subjects[subject], picked: count(picked), all: count(corrections.length) })}</b>
      </Tick>
      {subject === "missing" && <p class="note">{words.missing_how}</p>}
      {subject === "order" && <p class="note">{words.order_how}</p>}
      <Paged items={corrections}>
        {(correction) => {
          const [before, after, result] = describe(correction, ledger);
          const key = idOf(correction);
          return (
            <Tick key={key} id={key} isOn={isPicked(correction, picks)} onChange={pick([correction])}>
              {nameOf(childOf(correction, ledger))}
              <br />
              {before} → <b>{after}</b>
              <br />
              <small>
                {result} {correction.doubt && correction.doubt !== "absent" && <b>{doubt[correction.doubt]}</b>}
              </small>
            </Tick>
          );
        }}
      </Paged>
    </div>
  );
}

interface CorrectionsProps extends Pick<GroupProps, "corrections" | "ledger" | "picks" | "onPicks"> {
  town: string;
  /** Whether nothing else is left to write, so that correcting is the screen's main action. */
  isMain: boolean;
  onCorrect: (corrections: Correction[]) => void;
}

export function Corrections({ corrections, town, isMain, onCorrect, ...shared }: CorrectionsProps): JSX.Element {
  const { ledger, picks } = shared;
  const possible = corrections.filter((correction) => !correction.obstacle);
  const picked = possible.filter((correction) => isPicked(correction, picks));
  const grouped = (some: Correction[]): [Subject, Correction[]][] =>
    SUBJECTS.map((subject): [Subject, Correction[]] => [subject, some.filter((one) => one.subject === subject)]).filter(([, own]) => own.length > 0);
  const doubted = picked.filter((correction) => correction.doubt === "changed").length;
  const unmentioned = picked.filter(({ subject }) => subject === "missing").length;
  const applicationsOf = (some: Correction[]): Known[] => some.map(({ known }) => known);
  const impossible = corrections.flatMap((correction) => (correction.obstacle ? lineOf(correction, ledger, obstacle[correction.obstacle]) : []));
  return (
    <>
      {possible.length > 0 && (
        <section id="corrections">
          <h3>{t(words.title, { n: possible.length })}</h3>
          <p>{words.how}</p>
          {grouped(possible).map(([subject, own]) => (
            <Group key={subject} subject={subject} corrections={own} {...shared} />
          ))}
          <SaveList file="kezek-differences.csv" sheet={() => sheetOfLines(possible.map((one) => lineOf(one, ledger)))}>{common.save}</SaveList>
          {picked.length > 0 && (
            <Confirming filled={isMain} label={t(words.correct, { n: picked.length })} question={t(words.sure, { n: picked.length, town })} act={words.yes} onYes={() => onCorrect(picked)}>
              {grouped(picked).map(([subject, own]) => (
                <p key={subject}>{`${subjects[subject]}: ${count(own.length)}`}</p>
              ))}
              {doubted > 0 && <p class="bold">{t(words.undoes, { n: doubted })}</p>}
              {unmentioned > 0 && <p class="bold">{t(words.removes, { n: unmentioned })}</p>}
              <Losses
                changed={applicationsOf(picked)}
                ended={applicationsOf(picked.filter(erases))}
                voided={applicationsOf(picked.filter(({ wanted }) => !wanted))}
                isNotifierDown={ledger.isNotifierDown}
              />
              <p class="note">{words.recorded}</p>
            </Confirming>
          )}
        </section>
      )}
      <Listing title={words.impossible} lines={impossible} file="kezek-not-corrected.csv" />
    </>
  );
}
