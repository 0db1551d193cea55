// SPDX-License-Identifier: Apache-2.0
/** The parts that the pages of both reorganizations use. */
import { language } from "calendar";
import type { JSX } from "preact";
import { kind as kinds } from "words";
import { reorganising as words } from "words/reorganising";

import { newKey } from "../data/ask";
import { save } from "../data/files";
import { sheetOf } from "../register/sheet";
import { refusalOf } from "../staff/refused";
import type { Cell } from "../staff/table";
import type { Scope } from "../staff/territoryGate";
import { useWork, type Work, Working } from "../staff/working";
import { t } from "../words/say";
import type { Job, Refusals } from "./job";
import { groupBy, type QueueName } from "./listing";

const NUMBERS_SHOWN = 30;

export const queueName = ({ birth_year, kind }: QueueName): string => `${birth_year}, ${kinds[kind]}`;

export const saveSheet = (name: string, rows: Cell[][]): void => save(new Blob([sheetOf(rows)], { type: "text/csv" }), name);

/** Like useWork(), but gives ACT a job in the scope's territory. Calls ON_END after it, whether or not it succeeded. */
export function useJob({ session, actor }: Scope, onEnd: () => void): { work: Work; isBusy: boolean; start: (act: (job: Job) => Promise<void>) => void } {
  const work = useWork("register");
  const start = (act: (job: Job) => Promise<void>): void =>
    work.run((begin) => act({ session, actor, occasion: newKey(), begin, tell: work.tell }).finally(onEnd));
  return { work, isBusy: work.sentence !== undefined, start };
}

export const Running = ({ work }: { work: Work }): JSX.Element => (
  <section>
    <p role="status">{words.running}</p>
    <Working {...work} />
  </section>
);

/** Lists those of SENTENCES that apply. */
export const Points = ({ sentences }: { sentences: (string | false | undefined)[] }): JSX.Element => (
  <ul class="rows open points">{sentences.map((sentence) => sentence && <li key={sentence}>{sentence}</li>)}</ul>
);

/** A sentence about some applications, with links to the first of them. */
export function Applications({ sentence, numbers }: { sentence: string; numbers: number[] }): JSX.Element {
  return (
    <p>
      {sentence} {words.applications}{" "}
      {numbers.slice(0, NUMBERS_SHOWN).map((number, i) => [i > 0 && ", ", <a href={`/${language}/n/${number}`}>{number}</a>])}
      {numbers.length > NUMBERS_SHOWN && ` ${t(words.and_more, { n: numbers.length - NUMBERS_SHOWN })}`}
    </p>
  );
}

export function RefusedEntries({ refusals }: { refusals?: Refusals }): JSX.Element | null {
  if (!refusals?.size) return null;
  const reasons = groupBy([...refusals], ([, problem]) => (problem.type === "changed" ? words.changed : refusalOf(problem)));
  return (
    <div class="summary" role="alert">
      <h2>{t(words.refused, { n: refusals.size })}</h2>
      {[...reasons].map(([reason, refused]) => (
        <Applications key={reason} sentence={reason} numbers={refused.map(([number]) => number)} />
      ))}
    </div>
  );
}
