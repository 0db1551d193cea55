// SPDX-License-Identifier: Apache-2.0
/** Closes the birth years that have reached school age. The ledger alone says what is left to do. */
import { reorganising as words, years as sentences } from "words/reorganising";

import type { Contacts, State, Territory } from "../data/answers";
import { Problem } from "../data/ask";
import { keep, recall } from "../data/store";
import { birthYears, isSchoolAge, lastSchoolYear, NO_LAST_YEAR } from "../data/years";
import { forAll, patiently, WRITES } from "../staff/bulk";
import { changeDetails, concernsOne, end, type Job, type Refusals, refusalsAmong } from "./job";
import { type Listed, readCurrent } from "./listing";

export interface Closing {
  /** This birth year and all earlier ones are closed. */
  year: number;
  keepsSpecial: boolean;
  /** Whether the children who attend are recorded as having left. */
  includesAttending: boolean;
  /** The numbers of the applications that stay. */
  kept: Set<number>;
}

/** A closing as an administrator has typed it. */
export interface Choices extends Omit<Closing, "kept"> {
  numbers: string;
}

const choicesKey = ({ territory, now }: Territory): string => `closing.${territory}.${lastSchoolYear(now)}`;

/** The choices are remembered on this device, so that a second run keeps the same children. They must not
 * enter the ledger. */
export const keepChoices = (town: Territory, choices: Choices): void => void keep(choicesKey(town), choices);

export function recallChoices(town: Territory): Choices {
  const year = lastSchoolYear(town.now);
  return recall(choicesKey(town)) ?? { year, keepsSpecial: true, includesAttending: false, numbers: "" };
}

/** Whether CLOSING ends the application. A child that is in a transfer cannot leave (R44). */
export function isClosed(one: Listed, { year, keepsSpecial, includesAttending, kept }: Closing): boolean {
  if (one.birth_year > year || kept.has(one.application) || (keepsSpecial && one.kind === "correctional")) return false;
  return !one.attends || (includesAttending && !one.in_transfer);
}

/** Those who could receive a place end before those who give one back. */
const STAGES: State[][] = [["waiting", "resting", "paused"], ["enrolled"], ["called"], ["referred"]];

/** Returns the applications among ALL that can be ended now, in any order. The latest are listed first, so that the
 * positions of the others hardly change meanwhile. */
export function nextStage(all: Listed[], closing: Closing): Listed[] {
  const left = all.filter((one) => isClosed(one, closing));
  const states = STAGES.find((stage) => left.some(({ state }) => stage.includes(state))) ?? [];
  return left.filter(({ state }) => states.includes(state)).sort((a, b) => b.applied_ms - a.applied_ms);
}

/** Returns the birth years that a territory takes once YEAR is closed. The range never grows towards older children.
 * If it includes this year's newborns, it loses its end, so that it includes next year's too. */
export function yearsAfter({ now, contacts }: Pick<Territory, "now" | "contacts">, year: number): NonNullable<Contacts["birth_years"]> {
  const { from = birthYears(now)[0], to = NO_LAST_YEAR } = contacts.birth_years ?? {};
  const keepsEnd = to > year && to < Number(now.slice(0, 4));
  return { from: Math.max(from, year + 1), to: keepsEnd ? to : NO_LAST_YEAR };
}

/** Reads application numbers that are separated by spaces, commas or semicolons. WRONG has each word that is not the
 * number of an application in ALL. */
export function readKept(text: string, all: Listed[]): { kept: Set<number>; wrong: string[] } {
  const known = new Set(all.map(({ application }) => String(application)));
  const typed = text.split(/[\s,;№]+/).filter(Boolean);
  return { kept: new Set(typed.filter((word) => known.has(word)).map(Number)), wrong: typed.filter((word) => !known.has(word)) };
}

/** Writes the range that the preview showed for TOWN, unless somebody has set other years since. Throws: a Problem. */
function writeYears(job: Job, town: Territory, year: number): Promise<void> {
  const shown = yearsAfter(town, year);
  return changeDetails(job, town, (contacts) => {
    const { from, to } = yearsAfter({ now: town.now, contacts }, year);
    if (from !== shown.from || to !== shown.to) throw new Problem("other_years", sentences.changed);
    return { birth_years: shown };
  });
}

/** Closes the years to new applications, and then ends the existing ones. Throws: a Problem. */
export async function closeYears(job: Job, town: Territory, closing: Closing): Promise<{ ended: number; refusals: Refusals }> {
  if (!isSchoolAge(closing.year, town.now)) throw new RangeError(`${closing.year} has not reached school age`);
  const refusals: Refusals = new Map();
  let ended = 0;

  job.begin(words.preparing);
  await writeYears(job, town, closing.year);
  for (let round = 0; ; round++) {
    job.begin(words.reading);
    const { applications } = await patiently(job, () => readCurrent(job.session, town.territory, closing.year));
    const stage = nextStage(applications.filter(({ application }) => !refusals.has(application)), closing);
    if (stage.length === 0) return { ended, refusals: refusalsAmong(refusals, applications) };
    // An application that was restored meanwhile needs a new request id, or its first withdrawal would be the answer.
    const thisRound = { ...job, occasion: `${job.occasion} ${round}` };
    job.begin(sentences.closing);
    await forAll(stage, job, WRITES, async (one) => {
      try {
        await end(thisRound, one);
        ended++;
      } catch (problem) {
        if (!concernsOne(problem)) throw problem;
        if (problem.type !== "changed") refusals.set(one.application, problem); // A changed one is listed again.
      }
    });
  }
}
