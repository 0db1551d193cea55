// SPDX-License-Identifier: Apache-2.0
/** Writes a change only if the ledger still has the version that the user saw. Otherwise the Problem has the type `changed`,
 * so repeating a write whose response was lost can never apply it twice. */
import { newKey } from "../data/ask";
import { writeOnce } from "../staff/bulk";
import type { Author } from "./create";
import type { Content, StoredDetails, StoredKindergarten } from "./stored";
import { sectionName, type Whole } from "./whole";

/** Calls with the same OCCASION are one request. Throws: a Problem. */
export function saveKindergarten(author: Author, seen: StoredKindergarten, change: { name?: string; open?: boolean }, occasion = newKey()): Promise<unknown> {
  const { kindergarten, territory, name, open } = seen;
  return writeOnce("kindergartens", { type: "kindergarten", kindergarten, territory, name, open, ...change }, author, occasion, { seen: { name, open } });
}

/** Renames a kindergarten and its sections. The parent comes last, so an interrupted renaming is still to be done.
 * Throws: a Problem. */
export async function renameWhole(author: Author, { parent, sections }: Pick<Whole, "parent" | "sections">, name: string, occasion = newKey()): Promise<void> {
  for (const { language, stored } of sections.slice(1)) {
    const own = sectionName({ ...parent, name }, language);
    if (stored.name !== own) await saveKindergarten(author, stored, { name: own }, occasion);
  }
  if (parent.name !== name) await saveKindergarten(author, parent, { name }, occasion);
}

/** Calls with the same OCCASION are one request. Throws: a Problem. */
export function saveDetails(author: Author, seen: Pick<StoredDetails, "territory" | "kindergarten" | "entry">, content: Content, occasion = newKey()): Promise<unknown> {
  const { territory, kindergarten, entry } = seen;
  return writeOnce("details", { type: "details", territory, kindergarten, content: JSON.stringify(content) }, author, occasion, { seen: { entry } });
}
