// SPDX-License-Identifier: Apache-2.0
/** Finds the work on kindergartens that was interrupted.
 *
 * The ledger alone shows unfinished sections. It cannot show the rows of a file that were never written, or that the
 * open sections of a kindergarten were meant to close too. The device therefore records its intention before it writes,
 * and compares that with the ledger, so the work also counts as done if another device has finished it. */
import { keep, recall } from "../data/store";
import type { StoredKindergartens } from "./stored";
import { isUnfinished, partsOf, type Whole, wholesOf } from "./whole";

/** What an import intends for one kindergarten. */
export interface Goal {
  name: string;
  /** The `details` entry that it replaces, which is 0 if there is none. It is missing if the details do not change. */
  replacedEntry?: number;
  /** The languages that get a section. */
  languages?: string[];
}

export interface Interruptions {
  /** The names of the open kindergartens with unfinished sections. */
  divisions: string[];
  /** The names of the kindergartens of which only some sections were closed or reopened. */
  closures: string[];
  /** The number of kindergartens that an import has not written completely. */
  unwrittenCount: number;
}

const importKey = (territory: number): string => `unfinishedImport.${territory}`;
const closureKey = ({ parent }: Whole): string => `unfinishedClosure.${parent.kindergarten}`;

/** Records the GOALS of an import that begins. Without goals, records that it has ended. */
export const recordImport = (territory: number, goals?: Goal[]): void => void keep(importKey(territory), goals);

/** Records whether the closing or reopening of all sections of WHOLE is under way. */
export const recordClosure = (whole: Whole, isRunning: boolean): void =>
  void keep(closureKey(whole), isRunning || undefined);

const fulfils = ({ parent, sections }: Whole, { name, replacedEntry, languages = [] }: Goal): boolean =>
  parent.name === name &&
  parent.entry !== replacedEntry &&
  languages.every((code) => sections.some(({ language }) => language === code));

const isPartlyOpen = (whole: Whole): boolean => whole.open && partsOf(whole).some(({ open }) => !open);

/** Returns what is unfinished in LIST, which must be current. */
export function findInterruptions(list: Pick<StoredKindergartens, "territory" | "kindergartens">): Interruptions {
  const wholes = wholesOf(list.kindergartens);
  const namesOf = (applies: (whole: Whole) => unknown): string[] =>
    wholes.filter(applies).map(({ parent }) => parent.name);
  const goals = recall<Goal[]>(importKey(list.territory)) ?? [];
  const unwrittenCount = goals.filter((goal) => !wholes.some((whole) => fulfils(whole, goal))).length;

  // A later, deliberate change must not make finished work look unfinished.
  if (unwrittenCount === 0) recordImport(list.territory);
  for (const whole of wholes) if (!isPartlyOpen(whole)) recordClosure(whole, false);
  return {
    divisions: namesOf((whole) => whole.open && isUnfinished(whole)),
    closures: namesOf((whole) => isPartlyOpen(whole) && recall(closureKey(whole))),
    unwrittenCount,
  };
}
