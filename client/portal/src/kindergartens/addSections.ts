// SPDX-License-Identifier: Apache-2.0
/** Adds sections to a kindergarten. What is left to write is derived from the ledger, so a repeated call, from any browser,
 * finishes an interrupted one. Each write depends on the state that was read, so concurrent calls add each section once. */
import { network } from "words";
import { dividing as words } from "words/kindergartens";

import { Problem } from "../data/ask";
import { grantSections } from "../invitations/sectionRights";
import { readBack } from "../staff/session";
import { isLanguageCode, KINDERGARTEN_TEXTS, kindergartenFaults, languagesOf, tidy } from "./content";
import { type Author, createNext, readKindergartens } from "./create";
import { saveDetails, saveKindergarten } from "./saving";
import { type Content, type StoredKindergartens, storedPath } from "./stored";
import { findWhole, sectionName, sectionOf, type Whole } from "./whole";

export interface Addition {
  territory: number;
  parent: number;
  /** The language that has the parent's number. */
  keeper: string;
  /** The languages that need a section. KEEPER and those that have one are ignored. */
  languages: string[];
}

/** How often the list is read again because somebody else was quicker, or is writing the same kindergarten. */
const CONFLICTS_MAX = 10;

/** Returns the details of WHOLE's parent after ADDITION, or undefined if it has them. Throws: a Problem. */
function parentContent({ parent, unfinished }: Whole, { keeper, languages }: Addition): Content | undefined {
  const invalid = new Problem("invalid", words.bad_details, 400);
  if (![keeper, ...languages].every(isLanguageCode)) throw invalid;
  const named = languagesOf(parent.content);
  const all = languagesOf({ languages: [...named, keeper, ...languages, ...unfinished.map(({ language }) => language)] });
  if (sectionOf(parent.content) && all.length === named.length) return undefined;
  const content = { ...tidy(parent.content, KINDERGARTEN_TEXTS), languages: all, section: { parent: parent.kindergarten, language: keeper } };
  if (kindergartenFaults(content).length > 0) throw invalid;
  return content;
}

/** Creates the first kindergarten that ADDITION lacks. If it lacks none, writes the rest. Returns false if nothing was left. */
async function advance(author: Author, list: StoredKindergartens, whole: Whole, addition: Addition): Promise<boolean> {
  const { parent, sections, unfinished } = whole;
  const { keeper, languages } = addition;
  if ((whole.keeper ?? keeper) !== keeper) throw new Problem("other_choice", words.other_choice, 409);
  const missing = languages.find((code) => code !== keeper && ![...sections, ...unfinished].some(({ language }) => language === code));
  if (!missing && unfinished.length === 0) return false;

  const content = parentContent(whole, addition);
  if (missing) {
    await createNext(author, list, sectionName(parent, missing, keeper), false);
    return true;
  }
  if (content) await saveDetails(author, parent, content);
  for (const { language, stored } of unfinished)
    if (!sectionOf(stored.content)) await saveDetails(author, stored, { section: { parent: parent.kindergarten, language } });
  await grantSections(author, parent.territory, parent.kindergarten, unfinished.map(({ stored }) => stored.kindergarten));
  for (const { language, stored } of unfinished) await saveKindergarten(author, stored, { name: sectionName(parent, language), open: whole.open });
  return true;
}

/** Gives a kindergarten the sections of ADDITION, and finishes its unfinished ones. They are open if the kindergarten is.
 * Returns the kindergarten as it then is.
 *
 * Throws: a Problem. If isTemporary(), call it again. Its type is `other_choice` if the parent's number has another
 * language, and `invalid` if the parent's details are invalid. */
export async function addSections(author: Author, addition: Addition): Promise<Whole> {
  let list = await readKindergartens(author.session, addition.territory);
  for (let conflicts = 0; conflicts < CONFLICTS_MAX; ) {
    const whole = findWhole(list.kindergartens, addition.parent);
    if (!whole) break; // The gateway is behind.
    try {
      if (!(await advance(author, list, whole, addition))) return whole;
    } catch (problem) {
      if (!(problem instanceof Problem) || !["conflict", "changed", "busy"].includes(problem.type)) throw problem;
      if (problem.type === "busy") await new Promise((resolve) => setTimeout(resolve, 1000 * (problem.wait || 1)));
      conflicts++;
    }
    list = await readBack(author.session, storedPath(addition.territory));
  }
  throw new Problem("busy", network.busy, 503);
}
