// SPDX-License-Identifier: Apache-2.0
/** A kindergarten cannot change its territory (R13). Each open one of the village therefore gets a counterpart in the town,
 * with a section for each of its open sections. Sections correspond by their languages. */
import { move as words } from "words/reorganising";

import { fromText } from "../bytes";
import { addSections } from "../kindergartens/addSections";
import { languagesOf } from "../kindergartens/content";
import { kindergartenCreator } from "../kindergartens/create";
import type { Content, StoredDetails, StoredKindergarten, StoredKindergartens } from "../kindergartens/stored";
import { partsOf, type Whole, wholesOf } from "../kindergartens/whole";
import { forAll } from "../staff/bulk";
import { type Job, writeDetails } from "./job";
import type { Destination } from "./plan";

const NAME_SIZE_MAX = 120;

export interface Counterpart {
  old: Whole;
  name: string;
  /** It is missing if it has not been created yet. */
  there?: Whole;
}

/** The village's name tells its "No. 1" from the town's. A name that would be too long has the old number instead. */
function nameInTown({ name, kindergarten }: StoredKindergarten, village: string): string {
  const fits = (text: string): boolean => fromText(text).length <= NAME_SIZE_MAX;
  if (fits(`${name} (${village})`)) return `${name} (${village})`;
  const letters = [...name];
  while (!fits(`${letters.join("")} (${kindergarten})`)) letters.pop();
  return `${letters.join("")} (${kindergarten})`;
}

/** Returns the counterparts that exist or are needed. One is recognized by `replaces` in its details or, if a run was
 * interrupted before they were written, by its name. VILLAGE_NAME must therefore be the same in every language. */
export function findCounterparts(village: StoredKindergarten[], town: StoredKindergarten[], villageName: string): Counterpart[] {
  const taken = new Set<Whole>();
  const candidates = wholesOf(town);
  return wholesOf(village).flatMap((old) => {
    const name = nameInTown(old.parent, villageName);
    const there =
      candidates.find(({ parent }) => partsOf(old).some(({ kindergarten }) => kindergarten === parent.content.replaces)) ??
      candidates.find((one) => old.open && one.parent.name === name && one.parent.content.replaces === undefined && !taken.has(one));
    if (there) taken.add(there);
    return (there ? there.open : old.open) ? [{ old, name: there?.parent.name ?? name, there }] : [];
  });
}

/** Returns the languages of the old open sections that the counterpart does not have yet. */
export const missingLanguages = ({ old, there }: Counterpart): string[] =>
  old.sections.filter(({ language, stored }) => stored.open && !there?.sections.some((one) => one.language === language)).map(({ language }) => language);

export const isComplete = (counterpart: Counterpart): boolean => counterpart.there?.parent.content.replaces !== undefined && missingLanguages(counterpart).length === 0;

/** The first open section keeps the number, so that the new parent is open. */
const keeperOf = (counterpart: Counterpart): string | undefined => counterpart.there?.keeper ?? missingLanguages(counterpart)[0];

/** Returns the first details of the counterpart with the number KINDERGARTEN. */
export function detailsOf(counterpart: Counterpart, kindergarten: number): Content {
  const { old, there } = counterpart;
  const language = keeperOf(counterpart);
  const closed = old.sections.filter(({ stored }) => !stored.open).map((one) => one.language);
  const languages = closed.length > 0 && { languages: languagesOf(old.parent.content).filter((code) => !closed.includes(code)) };
  const { kindergarten: replaces } = old.sections.find((one) => one.language === language)?.stored ?? old.parent;
  return { ...old.parent.content, ...languages, ...there?.parent.content, section: language && { parent: kindergarten, language }, replaces };
}

/** Returns the town's number for each number of the village that has or will get one. It is 0 until it is created. */
export function numbersOf(counterparts: Counterpart[]): Destination["counterparts"] {
  const numbers: Destination["counterparts"] = { ordinary: new Map(), correctional: new Map() };
  for (const counterpart of counterparts) {
    const { old, there } = counterpart;
    const parent = there?.parent.open === false ? undefined : (there?.parent.kindergarten ?? 0);
    if (parent !== undefined) for (const { kindergarten } of partsOf(old)) numbers.correctional.set(kindergarten, parent);
    if (parent !== undefined && old.sections.length === 0) numbers.ordinary.set(old.parent.kindergarten, parent);
    for (const { language, stored } of old.sections) {
      const found = there?.sections.find((one) => one.language === language)?.stored;
      if (found ? found.open : stored.open) numbers.ordinary.set(stored.kindergarten, found?.kindergarten ?? 0);
    }
  }
  return numbers;
}

/** Creates the missing COUNTERPARTS and sections in the TOWN, with the old details. Throws: a Problem. */
export async function createCounterparts(job: Job, counterparts: Counterpart[], town: StoredKindergartens): Promise<void> {
  const { territory } = town;
  const create = kindergartenCreator(job, town);
  const parents = new Map<Counterpart, number>();

  job.begin(words.creating);
  await forAll(counterparts, job, 1, async (counterpart) => {
    const { old, name, there } = counterpart;
    const kindergarten = there?.parent.kindergarten ?? parents.get(counterpart) ?? (await create(name));
    parents.set(counterpart, kindergarten);
    if (there?.parent.content.replaces !== undefined) return;
    const stored: StoredDetails = there?.parent ?? { ...old.parent, territory, kindergarten, entry: 0 };
    await writeDetails(job, old.parent.name, stored, detailsOf(counterpart, kindergarten));
  });
  await forAll(counterparts.filter((one) => missingLanguages(one).length > 0), job, 1, async (counterpart) => {
    await addSections(job, { territory, parent: parents.get(counterpart)!, keeper: keeperOf(counterpart)!, languages: missingLanguages(counterpart) });
  });
}
