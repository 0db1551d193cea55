// SPDX-License-Identifier: Apache-2.0
/** Writes a plan to the ledger. Whatever remains after an interruption is in the next plan for the same file. */
import { newKey, Problem } from "../../data/ask";
import { forAll, isRefusal, type Tell, WRITES } from "../../staff/bulk";
import { type Author, kindergartenCreator } from "../create";
import { saveDetails, saveKindergarten } from "../saving";
import type { StoredKindergartens } from "../stored";
import type { Item, Plan } from "./plan";

/** The kindergartens that were refused, normally because somebody else has changed them. */
export type Refusals = { name: string; problem: Problem }[];

/** SEEN is the list from which PLAN was made. Throws: a Problem that would recur for every kindergarten. */
export async function writePlan({ added, changed }: Plan, seen: StoredKindergartens, author: Author, tell: Tell): Promise<Refusals> {
  const { territory } = seen;
  const create = kindergartenCreator(author, seen);
  const occasion = newKey();
  const created = new Map<Item, number>();
  const refused: Refusals = [];

  async function write(item: Item): Promise<void> {
    const { stored, name, content } = item;
    try {
      const kindergarten = stored?.kindergarten ?? created.get(item) ?? (await create(name));
      created.set(item, kindergarten);
      if (stored && name !== stored.name) await saveKindergarten(author, stored, { name }, occasion);
      if (item.changed.length > 0) await saveDetails(author, stored ?? { territory, kindergarten, entry: 0 }, content, occasion);
    } catch (problem) {
      if (!(problem instanceof Problem) || !(problem.type === "changed" || isRefusal(problem))) throw problem;
      refused.push({ name, problem });
    }
  }
  const all = changed.length + added.length;
  await forAll(changed, { tell: (progress) => tell({ ...progress, all }) }, WRITES, write);
  // One at a time, so that an interruption leaves at most one kindergarten without the details that identify it.
  await forAll(added, { tell: (progress) => tell({ ...progress, done: changed.length + progress.done, all }) }, 1, write);
  return refused;
}
