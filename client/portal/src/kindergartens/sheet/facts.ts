// SPDX-License-Identifier: Apache-2.0
/** Applies the cells of a listing to a kindergarten's details. An empty or unreadable cell changes nothing. */
import { fold } from "../../words/names";
import { groupFault, groupsOf, isObject, isPhone, isSame, type Language, languageOf, LANGUAGES, languagesOf, oneLine, stringOf, textFault, versionsOf } from "../content";
import { factText, isSpecial, readGroups, readLanguages, readYears, withStored } from "../groups";
import type { Content } from "../stored";
import { TRANSLATED } from "./headings";
import type { Cell, Place, Row } from "./rows";

/** Something in a row that is not written, although the rest of the row is. */
export interface Remark extends Place {
  kind: "long" | "signs" | "spoiled" | "phone" | "languages" | "groups" | "stays_open" | "stays_closed";
  text: string;
}

type Remarking = (kind: Remark["kind"], text: string) => void;

/** Excel turns 25-03-12 into a date, and shortens a long number. */
const SPOILED = /^\d{4}-\d\d-\d\d( |$)|^\d\d\.\d\d\.\d{4}$|^\d[.,]\d+E\+\d+$|^#[A-ZА-Я/0]+[!?]?$/i;
const NO = /^(0|нет|жок|no|false|ложь|отсутству.т)$/;
const INCLUDING = /^.*?(в т\.? ?ч\.?|в том числе|из них|оның ішінде|including|of which)[\s,:]+/is;
const YES = /^(\d+|[+vx✓]|да|есть|иа|бар|yes|true|истина)$/;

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

/** Returns the groups that a row names. A row with one group may give its year and capacity in columns of their own. */
function namedGroups({ cells }: Row, remark: Remarking): Content[] {
  const textOf = (wanted: string): string => cells.filter(({ role }) => role === wanted).map(({ text }) => text).join("\n");
  const [text, years, capacity] = [textOf("groups"), readYears(textOf("birth_years")), textOf("capacity")];
  const isCount = /^\d{1,3}$/.test(text);
  let groups = isCount || NO.test(fold(text)) ? [] : readGroups(text);
  if (isCount) remark("groups", text);
  if (groups.length === 1 && years.length > 0) groups = years.map((birth_year) => ({ ...groups[0], birth_year }));
  if (groups.length === 1 && capacity) groups = [{ ...groups[0], capacity: Number(capacity) }];
  else if (capacity) remark("groups", capacity);
  if (!groups.some((group) => groupFault(group))) return groups;
  remark("groups", text);
  return [];
}

/** Returns the groups whose existence a row marks, without naming them. */
function markedGroups({ cells }: Row, remark: Remarking): Content[] {
  return cells.flatMap(({ role, heading, text: raw }): Content[] => {
    const text = oneLine(raw);
    if (!["birth_years", "year", "special"].includes(role) || NO.test(fold(text))) return [];
    const years = readYears(role === "year" ? heading : text);
    const name = YES.test(fold(text)) ? heading.replace(INCLUDING, "") || text : text;
    const groups = role === "special" ? [{ name, kind: "correctional" }] : years.map((birth_year) => ({ name: String(birth_year), birth_year }));
    if (groups.length > 0 && !groups.some((group) => groupFault(group))) return groups;
    remark("groups", text);
    return [];
  });
}

/** Named groups replace the stored ones. A marked group is added unless there is one of its year or kind. */
function applyGroups(content: Content, rows: Row[], remarkOn: (row: Row) => Remarking): void {
  const stored = groupsOf(content);
  const isAsStored = rows.length === 1 && rows[0].cells.some(({ role, text }) => role === "groups" && oneLine(text) === oneLine(factText(content, "groups")));
  const named = isAsStored ? [] : rows.flatMap((row) => namedGroups(row, remarkOn(row)));
  const groups = named.length > 0 ? withStored(named, stored) : [...stored];
  for (const marked of rows.flatMap((row) => markedGroups(row, remarkOn(row))))
    if (!groups.some((group) => (marked.kind ? isSpecial(group) : !isSpecial(group) && group.birth_year === marked.birth_year))) groups.push(marked);
  if (!isSame(groups, stored)) content.groups = groups;
}

function applyLanguages(content: Content, rows: Row[], remarkOn: (row: Row) => Remarking): void {
  const named = rows.flatMap((row) =>
    row.cells.filter(({ role }) => role === "languages").flatMap(({ text }) => readLanguages(text) ?? (remarkOn(row)("languages", oneLine(text)), [])),
  );
  const languages = languagesOf({ languages: named });
  if (languages.length > 0 && !isSame(languages, languagesOf(content))) content.languages = languages;
}

/** Returns STORED with the facts of ROWS, which describe one kindergarten. Appends to REMARKS. */
export function applyFacts(stored: Content, rows: Row[], remarks: Remark[]): Content {
  const content = { ...stored };
  const remarkOn = ({ sheet, row }: Row): Remarking => (kind, text) => void remarks.push({ sheet, row, kind, text });
  applyTexts(content, rows[0].cells, remarkOn(rows[0]));
  applyLanguages(content, rows, remarkOn);
  applyGroups(content, rows, remarkOn);
  return content;
}
