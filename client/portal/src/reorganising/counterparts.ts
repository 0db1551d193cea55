// SPDX-License-Identifier: Apache-2.0
/** A kindergarten cannot change its territory (R13). Each open one of the village therefore gets a counterpart in the town. */
import { move as words } from "words/reorganising";

import { fromText } from "../bytes";
import { kindergartenCreator } from "../kindergartens/create";
import type { StoredDetails, StoredKindergarten, StoredKindergartens } from "../kindergartens/stored";
import { forAll } from "../staff/bulk";
import { type Job, writeDetails } from "./job";

const NAME_SIZE_MAX = 120;

export interface Counterpart {
  old: StoredKindergarten;
  name: string;
  /** It is missing if it has not been created yet. */
  there?: StoredKindergarten;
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
  const taken = new Set<StoredKindergarten>();
  return village.flatMap((old) => {
    const name = nameInTown(old, villageName);
    const there =
      town.find(({ content }) => content.replaces === old.kindergarten) ??
      town.find((one) => old.open && one.name === name && one.content.replaces === undefined && !taken.has(one));
    if (there) taken.add(there);
    return (there ? there.open : old.open) ? [{ old, name: there?.name ?? name, there }] : [];
  });
}

/** Creates the missing COUNTERPARTS in the TOWN, with the old details. Returns the new number for each old one.
 * Throws: a Problem. */
export async function createCounterparts(job: Job, counterparts: Counterpart[], town: StoredKindergartens): Promise<Map<number, number>> {
  const create = kindergartenCreator(job, town);
  const numbers = new Map<number, number>();

  job.begin(words.creating);
  await forAll(counterparts, job, 1, async ({ old, name, there }) => {
    const kindergarten = there?.kindergarten ?? numbers.get(old.kindergarten) ?? (await create(name));
    numbers.set(old.kindergarten, kindergarten);
    if (there?.content.replaces === old.kindergarten) return;
    const stored: StoredDetails = there ?? { ...old, territory: town.territory, kindergarten, entry: 0 };
    await writeDetails(job, old.name, stored, { ...old.content, ...there?.content, replaces: old.kindergarten });
  });
  return numbers;
}
