// SPDX-License-Identifier: Apache-2.0
/** Asks about the columns of one table: which has which role, what the others are, and what their values mean. Every column with
 * a value either has a role or gets a question. */
import { lookAt } from "../grid";
import { type Role, ROLES, type Unused, type Use, USES } from "../model";
import { type Asker, keyOf } from "./asking";
import { hasLetters } from "./headings";
import { type Marked, markOf } from "./marks";
import { REMARKS } from "./remarks";
import { type Choice, nameColumnsOf, NO_COLUMN, profile, type Profile, proposeRoles } from "./roles";
import { groupSimilar } from "./similar";
import { type Line, SMALL_TABLE, type Table } from "./tables";
import { fromAttendance, hasSign, isDoubtful, isLanguageHeading, isPlainHeading, mentionsWishes, type Proposal, proposeForValue, suggestMeaning } from "./vocabulary";
import { byChoice, remarkInWishes } from "./wishes";

/** What the answers make of a table's columns. */
export interface Reading {
  /** The column of each role, or NO_COLUMN. */
  roles: Record<Role, number>;
  nameColumns: number[];
  marks: Marked[];
  /** The columns that name a kindergarten. */
  kindergartens: { index: number; use: Use }[];
  /** The columns of wishes, the first choice first. */
  wishes: number[];
  /** The columns of the language of instruction. */
  languages: number[];
  /** The columns whose values are marks. */
  valued: Set<number>;
  unused: Unused[];
}

/** It keeps what does not depend on the answers, so that answering a question is fast. */
export class TableColumns {
  readonly profiles: Profile[];
  readonly choices: Record<Role, Choice>;
  private readonly marks = new Map<string, Marked[]>();
  private readonly uses = new Map<Profile, { guess?: Use; suggestion?: Use }>();

  constructor(readonly table: Table) {
    this.profiles = profile(table);
    this.choices = proposeRoles(table, this.profiles);
  }

  /** With tables side by side, a column may describe the other table's child. */
  private get isShared(): boolean {
    return this.choices.iin.candidates.length > 1 || this.profiles.filter(({ topic, adults }) => topic === "iin" && adults === 0).length > 1;
  }

  private askRole(role: Role, asker: Asker): number {
    const { key, headings, lines } = this.table;
    const { index, isSure, candidates } = this.choices[role];
    const others = this.profiles.filter((column) => !candidates.includes(column));
    const answer = asker.ask({
      about: "role",
      key: keyOf(headings.length > 0 ? "role" : "unheaded", role, key),
      text: role,
      rows: lines,
      options: [NO_COLUMN, ...this.profiles.map(({ column }) => column.index)].map(String),
      columns: [...candidates, ...others].map(({ column }) => column),
      candidates: candidates.length,
      context: key,
      [isSure ? "guess" : "suggestion"]: isSure || index !== NO_COLUMN ? String(index) : undefined,
    });
    return answer === undefined ? index : Number(answer);
  }

  private proposeUse({ column, topic, filled, content, isVaried, adults }: Profile): { guess?: Use; suggestion?: Use } {
    const { index, heading, isHidden } = column;
    if (topic === "wishes") return isHidden || this.isShared ? { suggestion: "wishes" } : { guess: "wishes" };
    const isAnnounced = (topic === "privilege" || topic === "group") && isPlainHeading(heading, topic);
    if (isAnnounced || topic === "status") return isHidden || this.isShared ? { suggestion: "values" } : { guess: "values" };
    if (hasSign(heading) || topic === "privilege" || filled.some(({ cells }) => hasSign(cells[index]))) return { suggestion: "values" };
    if (isLanguageHeading(heading)) return isHidden || this.isShared ? { suggestion: "language" } : { guess: "language" };
    if (topic === "kindergarten") return { suggestion: mentionsWishes(heading) ? "wishes" : undefined };

    const { length } = this.table.lines;
    const isLarge = length > SMALL_TABLE;
    const isNumeric = !filled.some(({ cells }) => hasLetters(cells[index]));
    // The questions about roles have covered the order that these would give.
    const isSequence = content === "date" ? topic === "applied" || isLarge : isVaried && (topic === "number" || (content === "integer" && isLarge));
    const isHarmless = topic === "parent" || topic === "born" || isPlainHeading(heading, "harmless");
    const isDismissed = isHarmless || (isNumeric && (content === "phone" || adults >= filled.length || (isSequence && filled.length === length)));
    if (isDismissed) return isHidden ? { suggestion: "ignore" } : { guess: "ignore" };
    return { suggestion: isVaried ? undefined : "values" };
  }

  /** The meaning of a word in a column of privileges or groups holds for later files too, so its key has no table in it. */
  private valueMarks({ column, topic, filled }: Profile): Marked[] {
    const { index, heading } = column;
    const group = keyOf("column", this.table.key, index);
    const isAnnounced = (topic === "privilege" || topic === "group") && isPlainHeading(heading, topic) && !this.isShared;
    const isGeneric = isAnnounced && ["general", undefined].includes(proposeForValue("+", heading).guess);
    const textOf = ({ cells }: Line): string => cells[index];
    const isStruck = ({ source, row, numbers }: Line): boolean =>
      Boolean(lookAt(source, row, index)?.isStruck) && !numbers.some((number) => lookAt(source, row, number.column)?.isStruck);
    const more = { group, columns: [column], textOf };

    const marks = groupSimilar(filled.filter((line) => !isStruck(line)), textOf).map(({ pattern, example, items }) => {
      const { guess, suggestion }: Proposal = proposeForValue(example, heading);
      const isLasting = isGeneric && /\p{L}{4}/u.test(pattern) && !isDoubtful(pattern);
      const key = isLasting ? `${topic}.${pattern}` : keyOf("value", group, pattern);
      return markOf("value", key, example, items, this.isShared ? { ...more, suggestion: guess ?? suggestion } : { ...more, guess, suggestion });
    });
    const struck = groupSimilar(filled.filter(isStruck), textOf).map(({ pattern, example, items }) =>
      markOf("value", keyOf("struck", group, pattern), example, items, { ...more, isMasked: true, suggestion: "general" }),
    );
    // Below "В очереди", it is the empty cell that marks a child.
    const empty = isAnnounced ? [] : this.table.lines.filter(({ cells }) => !cells[index]);
    const proposal = 2 * empty.length > this.table.lines.length ? { guess: "general" } : { suggestion: "general" };
    return [...marks, ...struck, ...(empty.length > 0 ? [markOf("value", keyOf("value", group), "", empty, { ...more, textOf: undefined, ...proposal })] : [])];
  }

  private remarkMarks({ column, filled }: Profile, role: Role | "wishes"): Marked[] {
    const group = keyOf("remark", this.table.key, column.index);
    const remarkOf = ({ cells }: Line): string => (role === "wishes" ? remarkInWishes : REMARKS[role])(cells[column.index]);
    const textOf = role === "wishes" ? (line: Line) => fromAttendance(remarkOf(line)) : remarkOf;
    // A row without an identity number is not imported, whatever it says.
    return groupSimilar(filled.filter(({ numbers }) => numbers.length > 0), remarkOf).map(({ pattern, example, items }) =>
      markOf("remark", keyOf("remark", group, pattern), example, items, { group, columns: [column], textOf, suggestion: suggestMeaning(example) }),
    );
  }

  private marksOf(column: Profile, role?: Role | "wishes"): Marked[] {
    const name = `${column.column.index} ${role}`;
    if (!this.marks.has(name)) this.marks.set(name, role ? this.remarkMarks(column, role) : this.valueMarks(column));
    return this.marks.get(name)!;
  }

  private askUse(one: Profile, asker: Asker): Use {
    const { column, filled } = one;
    if (!this.uses.has(one)) this.uses.set(one, this.proposeUse(one));
    const key = keyOf("column", this.table.key, column.index);
    const answer = asker.ask({ about: "column", key, text: column.heading, rows: filled, options: USES, columns: [column], group: "column", ...this.uses.get(one) });
    return (answer ?? "ignore") as Use;
  }

  read(asker: Asker): Reading {
    const roles = Object.fromEntries(ROLES.map((role) => [role, this.askRole(role, asker)])) as Record<Role, number>;
    const nameColumns = nameColumnsOf(this.profiles, roles.name);
    const reading: Reading = { roles, nameColumns, marks: [], kindergartens: [], wishes: [], languages: [], valued: new Set(), unused: [] };
    for (const one of this.profiles.filter(({ filled }) => filled.length > 0)) {
      const { column, filled } = one;
      const role = nameColumns.includes(column.index) ? "name" : ROLES.find((name) => roles[name] === column.index);
      const use = role ? undefined : this.askUse(one, asker);
      if (role || use === "values") reading.marks = reading.marks.concat(this.marksOf(one, role));
      if (use === "wishes") reading.marks = reading.marks.concat(this.marksOf(one, use));
      if (use === "wishes") reading.wishes.push(column.index);
      if (use === "language") reading.languages.push(column.index);
      if (use === "values") reading.valued.add(column.index);
      if (use === "attends" || use === "kindergarten") reading.kindergartens.push({ index: column.index, use });
      if (use === "ignore") reading.unused.push({ what: "column", sheet: filled[0].sheet, row: filled[0].row, text: column.heading, count: filled.length, column });
    }
    return { ...reading, wishes: byChoice(reading.wishes, this.table.headings) };
  }
}
