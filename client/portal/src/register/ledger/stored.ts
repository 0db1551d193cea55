// SPDX-License-Identifier: Apache-2.0
/** Reads what the notifier stores for applications. The ledger does not show that a family has subscribed, and the end
 * of an application or a new code erases its addresses and its contact. */
import { losses as words } from "words/importing";

import { ask, Problem } from "../../data/ask";
import type { Schemas } from "../../data/schemas";
import type { Job, Ledger } from "../queue";
import type { Known, Stored } from "./known";

/** Returns what is stored now, by number, for at least the APPLICATIONS. Throws: a Problem if that is not known. */
export async function readStored(applications: Known[], { town, session }: Job): Promise<Map<number, Stored>> {
  const numbers = applications.map(({ application }) => application).sort((a, b) => a - b);
  const stored = new Map<number, Stored>();
  if (numbers.length === 0) return stored;
  try {
    for (let after: number | null = numbers[0] - 1; after !== null && after < numbers[numbers.length - 1]; ) {
      const path = `territories/${town.territory}/contacts/stored?after=${after}`;
      const page: Schemas["StoredContacts"] = await ask(path, { authorize: session.authorize });
      for (const row of page.applications) stored.set(row.application, row);
      after = page.next;
    }
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    // A portal without a notifier answers 404, and stores nothing.
    if (error.status !== 404) throw error.status < 500 ? error : new Problem("not_done", words.unknown);
  }
  return stored;
}

/** Sets `stored` of the APPLICATIONS. Throws: a Problem. */
export async function addStored(applications: Known[], job: Job): Promise<void> {
  const stored = await readStored(applications, job);
  for (const known of applications) known.stored = stored.get(known.application);
}

/** Returns the applications of those CHILDREN for which addStored() has found a contact. */
export const findWithContact = (children: { known: Known }[]): Set<number> =>
  new Set(children.filter(({ known }) => known.stored?.has_contact).map(({ known }) => known.application));

/** Completes a comparison. Children can be imported while the notifier is down, so that is no error here. */
export async function withStored(ledger: Ledger, job: Job): Promise<Ledger> {
  const matched = [...ledger.children, ...ledger.gone].flatMap(({ known }) => known ?? []);
  try {
    await addStored([...matched, ...ledger.missing], job);
    return ledger;
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    return { ...ledger, isNotifierDown: true };
  }
}
