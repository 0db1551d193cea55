// SPDX-License-Identifier: Apache-2.0
/** The languages of a listing, and the sections that they call for. */
import { oneLine } from "../../words/line";
import { groupsOf, isSame, languageName, languageNamesOf, languagesOf, NAMED_LANGUAGES, shown, stringOf, versionsOf } from "../content";
import { isSpecial, ordinaryLanguagesOf } from "../groups";
import { keyOf } from "../names";
import type { Content } from "../stored";
import { languagesWithoutSection, partsOf, type Whole } from "../whole";
import { findLanguages, languagesInName, type OwnName, readLanguages } from "./languageWords";
import type { Account, Remarking, Row } from "./rows";

/** The answer for a language that the catalogue does not name, and the one that adds no sections. No code is as long. */
export const UNLISTED = "unlisted";
export const UNDIVIDED = "undivided";

/** Returns the names under which CONTENT has languages that the catalogue does not name. */
export const ownNamesOf = (content: Content): OwnName[] => [
  ...languageNamesOf(content).flatMap(({ language, name }) => versionsOf(name).map((text) => ({ language: stringOf(language), name: text }))),
  ...languagesOf(content).filter((code) => languageName(code, content) === code).map((language) => ({ language, name: language })),
];

/** Makes a row about a section, such as "Балапан (рус.)", a row about its kindergarten in that language. A stored kindergarten may
 * have such a name of its own, and then keeps it. */
export function liftSections(rows: Row[], wholes: Whole[]): void {
  const names = new Set(wholes.map(({ parent }) => keyOf(parent.name)));
  const parents = new Map(wholes.flatMap((whole) => partsOf(whole).map(({ kindergarten }) => [String(kindergarten), String(whole.parent.kindergarten)])));
  for (const { cells } of rows) {
    for (const cell of [...cells]) {
      if (cell.role === "number") cell.text = parents.get(cell.text) ?? cell.text;
      const [, name, inside] = (cell.role === "name" && /^(.+?) ?\(([^()]+)\)$/.exec(oneLine(cell.text))) || [];
      if (!inside || names.has(keyOf(cell.text)) || languagesInName(inside).length !== 1 || !readLanguages(inside)) continue;
      cell.text = name;
      cells.push({ role: "languages", heading: "", text: inside });
    }
  }
}

/** Asks which language TEXT is. Returns undefined if it is none, or while an answer is missing. */
function askLanguage(text: string, row: Row, account: Account, remark: Remarking): string | undefined {
  const answer = account.ask({ kind: "language", subject: text, options: ["skip", UNLISTED, ...NAMED_LANGUAGES] }, row);
  if (answer === UNLISTED) return account.ask({ kind: "code", subject: text, options: [] }, row);
  if (answer === "skip") remark("languages", text);
  return answer === "skip" ? undefined : answer;
}

/** Returns the languages of ROW, each with the text that names it. OWN are the languages that the territory has named itself. */
export function languagesOfRow(row: Row, own: OwnName[], account: Account, remark: Remarking): OwnName[] {
  function read(text: string, isPart: boolean): OwnName[] {
    const { languages, others } = findLanguages(text, own);
    if (others.length === 0) return languages.map((language) => ({ language, name: own.find((one) => one.language === language)?.name ?? text }));
    if (!isPart) return text.split(/[,;/+\n()]|\s(?:и|және|мен|and)\s/i).map(oneLine).flatMap((part) => read(part, true));
    const language = askLanguage(text, row, account, remark);
    return language ? [{ language, name: text }] : [];
  }
  return row.cells.filter(({ role }) => role === "languages").flatMap(({ text }) => (/\p{L}/u.test(text) ? read(text, false) : (remark("languages", oneLine(text)), [])));
}

/** Sets the languages of CONTENT to those that the file NAMES, or else keeps the stored ones. The language of a section always stays,
 * and changed groups add theirs. */
export function applyLanguages(content: Content, named: OwnName[], whole: Whole | undefined, remark: Remarking): void {
  const stored = whole?.parent.content ?? {};
  const before = languagesOf(stored);
  const listed = named.length > 0 ? named.map(({ language }) => language) : before;
  const staying = (whole?.sections ?? []).filter(({ language }) => before.includes(language) && !listed.includes(language));
  const ofGroups = content.groups === stored.groups ? [] : groupsOf(content).filter((group) => !isSpecial(group)).map(({ language }) => language);
  const languages = languagesOf({ languages: [...listed, ...staying.map(({ language }) => language), ...ofGroups] });

  for (const { language } of staying.filter((section) => section.stored.open)) remark("section_stays", languageName(language, stored));
  // One group in some language does not show that the kindergarten has no others.
  if (!isSame(languages, before) && (named.length > 0 || languages.length > 1)) content.languages = languages;
  for (const one of named) {
    if (languageName(one.language, content) === one.language && one.name !== one.language) content.language_names = [...languageNamesOf(content), one];
  }
}

/** The sections that an item gets. */
export interface Division {
  /** The language that has the kindergarten's own number. */
  keeper: string;
  /** The languages of the added sections. */
  languages: string[];
}

/** Returns the sections to add to a kindergarten that will have CONTENT. WHOLE is undefined for a new one, which needs no decision.
 * Neither does an addition that was interrupted. */
export function divisionOf(whole: Whole | undefined, content: Content, row: Row, account: Account): Division | undefined {
  const all = languagesOf(content);
  const isMixed = ordinaryLanguagesOf(content).length > 1;
  if (!whole) return isMixed ? { keeper: all[0], languages: all.slice(1) } : undefined;

  const { parent, sections, unfinished, keeper } = whole;
  // A parent without other sections is a new kindergarten whose import stopped after its details.
  const intended = sections.length === 1 ? languagesWithoutSection(whole).filter((code) => all.includes(code)) : [];
  const begun = [...new Set([...unfinished.map(({ language }) => language), ...intended])];
  const missing = languagesWithoutSection({ ...whole, parent: { ...parent, content } }).filter((code) => code !== keeper && !begun.includes(code));
  const finishing = begun.length > 0 ? { keeper: keeper!, languages: begun } : undefined;
  if (missing.length === 0 || !whole.open) return finishing;

  const about = { subject: `${parent.name} (${parent.kindergarten})`, other: missing.map((code) => languageName(code, content)).join(", ") };
  const before = languagesOf(parent.content);
  const guess = isSame(all, before) || (!keeper && !isMixed) ? UNDIVIDED : undefined;
  // The present wishes and children are for a language that the kindergarten has taught in so far.
  const taught = missing.filter((code) => before.includes(code));
  const keepers = keeper ? [keeper] : taught.length > 0 ? taught : missing;
  const answer = account.ask({ ...about, kind: keeper ? "extend" : "divide", options: [...keepers, UNDIVIDED] }, row, guess);
  return answer && answer !== UNDIVIDED ? { keeper: answer, languages: [...begun, ...missing.filter((code) => code !== answer)] } : finishing;
}

/** Returns the languages of the sections that a kindergarten will have, the parent's first. */
export const sectionsAfter = (whole: Whole | undefined, division: Division | undefined): string[] => [
  ...new Set([...(division ? [division.keeper] : []), ...(whole?.sections ?? []).map(({ language }) => language), ...(division?.languages ?? [])]),
];

/** Returns the names of the ordinary groups of CONTENT that belong to none of its SECTIONS. */
export const strayGroups = (content: Content, sections: string[]): string[] =>
  groupsOf(content).filter((group) => sections.length > 0 && !isSpecial(group) && !sections.includes(stringOf(group.language))).map(({ name }) => shown(name));
