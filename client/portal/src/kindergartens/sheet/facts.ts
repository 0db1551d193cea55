// SPDX-License-Identifier: Apache-2.0
/** Applies the cells of a listing to a kindergarten's details. An empty or unreadable cell changes nothing. */
import { isDenied, isNo } from "../../register/layout/vocabulary";
import { oneLine } from "../../words/line";
import { fold } from "../../words/names";
import { groupFault, groupsOf, isObject, isPhone, isSame, type Language, languageOf, LANGUAGES, NAMED_LANGUAGES, stringOf, textFault, versionsOf } from "../content";
import { factText, isSpecial, readYears } from "../groups";
import type { Content } from "../stored";
import type { Whole } from "../whole";
import { itemsOf, profilesIn, readGroups, readSpecial, SPECIAL, withStored } from "./groupWords";
import { TRANSLATED } from "./headings";
import { applyLanguages, languagesOfRow, ownNamesOf } from "./languages";
import type { OwnName } from "./languageWords";
import type { Account, Cell, Remark, Remarking, Row } from "./rows";

/** What the facts of all listings share. */
export interface Reading {
  account: Account;
  remarks: Remark[];
  /** The languages that the territory's kindergartens have named themselves. */
  ownNames: OwnName[];
}

/** A row with its languages, and the function that records its remarks. */
interface Line extends Row {
  languages: OwnName[];
  remark: Remarking;
}

/** Excel turns 25-03-12 into a date, and shortens a long number. */
const SPOILED = /^\d{4}-\d\d-\d\d( |$)|^\d\d\.\d\d\.\d{4}$|^\d[.,]\d+E\+\d+$|^#[A-ZА-Я/0]+[!?]?$/i;
const INCLUDING = /^.*?(в т\.? ?ч\.?|в том числе|из них|оның ішінде|including|of which)[\s,:]+/is;
const YES = /^(\d+|[+*vxyх✓✔√☑]|да|есть|име.тся|и[ая]|бар|yes|true|истина)$/;
const NAME = /^[«"]?\p{Lu}\p{Ll}{2}/u;

/** Returns STORED with TEXT as its version in LANGUAGE. The versions in other languages are kept. */
function withText(stored: unknown, text: string, language?: Language): unknown {
  const versions = versionsOf(stored).map(oneLine);
  if (isObject(stored) && language) return oneLine(stringOf(stored[language])) === text ? stored : { ...stored, [language]: text };
  if (versions.includes(text)) return stored;
  if (isObject(stored)) return { ...stored, [/\p{L}/u.test(text) ? languageOf(text) : LANGUAGES.find((one) => stored[one]) ?? "kk"]: text };
  if (!language) return text;
  return { ...(versions.length > 0 && { [languageOf(versions[0])]: stored }), [language]: text };
}

function applyTexts(content: Content, cells: Cell[], remark: Remarking): void {
  for (const key of TRANSLATED) {
    for (const language of [undefined, ...LANGUAGES]) {
      const parts = cells.filter(({ role }) => role === (language ? `${key}:${language}` : key)).map(({ text }) => oneLine(key === "phone" ? text.replace(/[,;]?\s*\n/g, ", ") : text));
      const text = parts.join(", ");
      if (!text || versionsOf(content[key]).map(oneLine).includes(text) && !language) continue;
      const fault = parts.some((part) => SPOILED.test(part)) ? "spoiled" : (textFault(text) as "long" | "signs" | undefined);
      if (fault || (key === "phone" && !isPhone(text))) remark(fault ?? "phone", text);
      else content[key] = withText(content[key], text, language);
    }
  }
}

/** Returns the groups that a row names. A row with one group may give its year, capacity and profile in columns of their own. */
function namedGroups({ cells, remark }: Line, own: OwnName[]): Content[] {
  const textOf = (wanted: string): string => cells.filter(({ role }) => role === wanted).map(({ text }) => text).join("\n");
  const [text, years, capacity] = [textOf("groups"), readYears(textOf("birth_years")), textOf("capacity")];
  const isCount = /^\d{1,3}$/.test(text);
  let groups = isCount || isNo(text) ? [] : readGroups(text, own);
  if (isCount) remark("groups", text);
  if (groups.length === 1) groups = [{ ...groups[0], ...readSpecial(oneLine(textOf("profile"))) }];
  if (groups.length === 1 && years.length > 0) groups = years.map((birth_year) => ({ ...groups[0], birth_year }));
  if (groups.length === 1 && capacity) groups = [{ ...groups[0], capacity: Number(capacity) }];
  else if (capacity) remark("groups", capacity);
  if (!groups.some((group) => groupFault(group))) return groups;
  remark("groups", text);
  return [];
}

/** Returns a special group for each profile that a cell names, or else that its heading names. */
function specialGroups({ heading, text }: Cell): Content[] {
  const name = YES.test(fold(oneLine(text))) ? heading.replace(INCLUDING, "") || oneLine(text) : oneLine(text);
  const groupsIn = (words: string, as: string): Content[] => profilesIn(words).map((profile) => ({ name: as, kind: "correctional", profile }));
  const candidates = [itemsOf(text).flatMap((item) => groupsIn(item, item)), groupsIn(heading, name), [{ name, kind: "correctional" }]];
  return candidates.find(({ length }) => length > 0)!;
}

const isEvidentMark = (text: string): boolean =>
  !isDenied(text) &&
  (YES.test(fold(text).split(/[ .,]/)[0]) || /^[1-9]/.test(text) || SPECIAL.test(fold(text)) || profilesIn(text).length > 0);

/** Returns the groups whose existence a row marks, without naming them. It asks about a mark that it does not know. */
function markedGroups(line: Line, account: Account): Content[] {
  const { cells, remark } = line;
  return cells.flatMap((cell): Content[] => {
    const [{ role, heading }, text] = [cell, oneLine(cell.text)];
    // A column of profiles also has values such as "общеразвивающая".
    const isSpecialMark = role === "special" || (role === "profile" && itemsOf(cell.text).some(readSpecial));
    if (!(isSpecialMark || role === "birth_years" || role === "year") || isNo(text)) return [];
    const isKnown = role === "birth_years" || isEvidentMark(text);
    // Some lists have the names of their groups under the years.
    const guess = role === "year" && NAME.test(text) && !isDenied(text) ? "yes" : undefined;
    if (!isKnown && account.ask({ kind: "mark", subject: text, options: ["yes", "no"] }, line, guess) !== "yes") return [];
    const groups = isSpecialMark ? specialGroups(cell) : readYears(role === "year" ? heading : text).map((birth_year) => ({ name: String(birth_year), birth_year }));
    if (groups.length > 0 && !groups.some((group) => groupFault(group))) return groups;
    remark("groups", text);
    return [];
  });
}

/** Adds MARKED to GROUPS unless one of them has its year or its profile. A special namesake without a profile gets the profile. */
function addMarked(groups: Content[], marked: Content): void {
  const { name, profile, birth_year, language } = marked;
  const hasLanguage = (group: Content): boolean => !language || (group.language ?? language) === language;
  const covers = (group: Content): boolean =>
    isSpecial(marked) ? isSpecial(group) && (!profile || group.profile === profile) : !isSpecial(group) && group.birth_year === birth_year && hasLanguage(group);
  if (groups.some(covers)) return;
  const at = groups.findIndex((group) => profile && isSpecial(group) && !group.profile && versionsOf(group.name).includes(stringOf(name)));
  if (at < 0) groups.push(marked);
  else groups[at] = { ...groups[at], profile };
}

/** Named groups replace the stored ones. Where the rows differ in their languages, a row's only language is that of its groups. */
function applyGroups(content: Content, lines: Line[], own: OwnName[], account: Account): void {
  const stored = groupsOf(content);
  const codesOf = (some: Line[]): string[] => [...new Set(some.flatMap(({ languages }) => languages.map(({ language }) => language)))];
  const isMixed = codesOf(lines).length > 1;
  const gather = (read: (line: Line) => Content[]): Content[] =>
    lines.flatMap((line) => read(line).map((group) => (isMixed && codesOf([line]).length === 1 ? { ...group, language: group.language ?? codesOf([line])[0] } : group)));

  const isAsStored = lines.length === 1 && lines[0].cells.some(({ role, text }) => role === "groups" && oneLine(text) === oneLine(factText(content, "groups")));
  const named = isAsStored ? [] : gather((line) => namedGroups(line, own));
  const groups = named.length > 0 ? withStored(named, stored) : [...stored];
  for (const marked of gather((line) => markedGroups(line, account))) addMarked(groups, marked);
  if (!isSame(groups, stored)) content.groups = groups;
}

/** Returns the details of WHOLE, which is undefined for a new kindergarten, with the facts of ROWS. */
export function applyFacts(whole: Whole | undefined, rows: Row[], { account, remarks, ownNames }: Reading): Content {
  const content = { ...whole?.parent.content };
  const own = [...ownNamesOf(content), ...ownNames];
  const lines = rows.map((one): Line => {
    const remark: Remarking = (kind, text) => void remarks.push({ sheet: one.sheet, row: one.row, kind, text });
    return { ...one, remark, languages: languagesOfRow(one, own, account, remark) };
  });
  const named = lines.flatMap(({ languages }) => languages);
  applyTexts(content, lines[0].cells, lines[0].remark);
  applyGroups(content, lines, [...own, ...named.filter(({ language }) => !NAMED_LANGUAGES.includes(language))], account);
  applyLanguages(content, named, whole, lines[0].remark);
  return content;
}
