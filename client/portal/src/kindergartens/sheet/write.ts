// SPDX-License-Identifier: Apache-2.0
/** Writes a plan to the ledger. Whatever remains after an interruption is in the next plan for the same file. */
import { sheet as words } from "words/kindergartens";

import { newKey, Problem } from "../../data/ask";
import { forAll, isRefusal, patiently, type Tell, WRITES } from "../../staff/bulk";
import { addSections } from "../addSections";
import { type Author, kindergartenCreator, readKindergartens } from "../create";
import { type Goal, recordImport } from "../interruptions";
import { renameWhole, saveDetails } from "../saving";
import type { StoredKindergartens } from "../stored";
import { wholesOf } from "../whole";
import type { Item, Plan } from "./plan";

/** The kindergartens that were refused, normally because somebody else has changed them. */
export type Refusals = { name: string; problem: Problem }[];

const goalOf = ({ whole, name, changed, division }: Item): Goal => ({
  name,
  replacedEntry: changed.length > 0 ? (whole?.parent.entry ?? 0) : undefined,
  languages: division?.languages,
});

/** SEEN is the list from which PLAN was made. BEGIN announces a stage. Throws: a Problem that would recur for every kindergarten. */
export async function writePlan({ added, changed }: Plan, seen: StoredKindergartens, author: Author, begin: (sentence: string) => void, tell: Tell): Promise<Refusals> {
  const { territory } = seen;
  const create = kindergartenCreator(author, seen);
  const occasion = newKey();
  const numbers = new Map<Item, number>();
  const refused = new Map<Item, Problem>();

  async function write(item: Item): Promise<void> {
    const { whole, name, content, division } = item;
    const kindergarten = whole?.parent.kindergarten ?? numbers.get(item) ?? (await create(name));
    numbers.set(item, kindergarten);
    if (whole && name !== whole.parent.name) await renameWhole(author, whole, name, occasion);
    // A new kindergarten is a parent at once, so that the next plan finishes its sections without asking.
    const section = !whole && division && { section: { parent: kindergarten, language: division.keeper } };
    if (item.changed.length > 0) await saveDetails(author, whole?.parent ?? { territory, kindergarten, entry: 0 }, { ...content, ...section }, occasion);
  }
  const divide = (item: Item): Promise<unknown> => addSections(author, { territory, parent: numbers.get(item)!, ...item.division! });
  const recordingRefusals = (act: (item: Item) => Promise<unknown>) => async (item: Item): Promise<void> => {
    try {
      await act(item);
    } catch (problem) {
      if (!(problem instanceof Problem) || !(problem.type === "changed" || isRefusal(problem))) throw problem;
      refused.set(item, problem);
    }
  };

  const all = changed.length + added.length;
  recordImport(territory, [...changed, ...added].map(goalOf));
  begin(words.writing);
  await forAll(changed, { tell: (progress) => tell({ ...progress, all }) }, WRITES, recordingRefusals(write));
  // One at a time, so that an interruption leaves at most one kindergarten without the details that identify it.
  await forAll(added, { tell: (progress) => tell({ ...progress, done: changed.length + progress.done, all }) }, 1, recordingRefusals(write));
  // Another administrator may have just written the same file. The sections are then still due, and either of the two adds them.
  const { kindergartens } = refused.size > 0 ? await patiently({ tell: () => {} }, () => readKindergartens(author.session, territory)) : seen;
  const keepers = new Map(wholesOf(kindergartens).map(({ parent, keeper }) => [parent.kindergarten, keeper]));
  const isDue = (item: Item): boolean => !refused.has(item) || (!item.whole && keepers.get(numbers.get(item)!) === item.division!.keeper);
  const dividing = [...changed, ...added].filter((item) => item.division && isDue(item));
  if (dividing.length > 0) {
    begin(words.dividing);
    await forAll(dividing, { tell }, 1, recordingRefusals(divide));
  }
  if (refused.size === 0) recordImport(territory);
  return [...refused].map(([{ name }, problem]) => ({ name, problem }));
}
