// SPDX-License-Identifier: Apache-2.0
/** Makes children of the lines. Each line becomes exactly one child or one fault, and each further identity number in it becomes
 * a fault or is counted as an adult's. */
import type { Category } from "../../data/answers";
import { birthOf, isPlaceholder } from "../../data/iin";
import { birthYears } from "../../data/years";
import type { Child, Fault, Gone, Role, Unidentified, Wrong } from "../model";
import { type Asker, keyOf } from "./asking";
import type { Reading } from "./columns";
import { type Order, orderOf, readDate, readTime, type Time, toLocal } from "./days";
import { hasLetters } from "./headings";
import { groupBy } from "./marks";
import type { Found } from "./numbers";
import type { Applicant } from "./order";
import { withoutIin } from "./remarks";
import type { Standing } from "./standings";
import { distinctOf, type Line, type Table } from "./tables";
import { isNothing, isSerialHeading, isWishedFor } from "./vocabulary";
import { wishesIn } from "./wishes";

/** A line with the cells and the number that count for it. */
interface Row {
  line: Line;
  cells: string[];
  standing: Standing;
  number?: Found;
  /** The identity number as the file has it, if the cell has any digit. */
  iin?: string;
  name: string;
}

type Entry = Row & Partial<Applicant>;

/** A merged row differs from the one above in its date, and at most in its privilege and group. */
const DIFFERING_MAX = 3;
const OLDEST = "2000-01-01";

/** Whether TEXT is a made-up number, whose zeros Excel may have dropped, or the number of another document. */
const standsInForNumber = (text: string): boolean =>
  /^0+$/.test(text) || (/^\d{12}$/.test(text) ? isPlaceholder(text) : hasLetters(text.replace(/\d[eе]\+?\d/i, "")) && text.replace(/\D/g, "").length < 10);

/** Appends the WISHES that CHILD does not have yet. */
function addWishes(child: Child, wishes: string[] = []): void {
  if (wishes.length > 0) child.wishes = [...new Set([...(child.wishes ?? []), ...wishes])];
}

export class ChildReader {
  readonly faults: Fault[] = [];
  readonly gone: Gone[] = [];
  readonly unidentified: Unidentified[] = [];
  adults = 0;
  /** Identity numbers that the scan did not count: garbled ones, and those that a merged row takes from the row above. */
  unscanned = 0;
  private order: Order = "day";
  private readonly days = new Map<string, string | undefined>();
  /** For each valid number, a line that has it and another mistake. */
  private readonly faulty = new Map<string, Line>();
  private readonly oldest: number;
  private readonly now: Required<Time>;
  private readonly serial = new Set<Table>();

  constructor(
    private readonly readings: Map<Table, Reading>,
    private readonly asker: Asker,
    private readonly today: string,
  ) {
    this.oldest = birthYears(today)[0];
    this.now = { offset_ms: 0, ...readTime(today)! };
    for (const [table, { roles }] of readings) if (isSerialHeading(table.headings[roles.number] ?? "")) this.serial.add(table);
  }

  private cell({ line, cells }: Pick<Row, "line" | "cells">, role: Role): string {
    return cells[this.readings.get(line.table)!.roles[role]] ?? "";
  }

  private writtenDayOf(text: string): string | undefined {
    if (!this.days.has(text)) this.days.set(text, readDate(text, this.order));
    return this.days.get(text);
  }

  /** Returns the day of TEXT and the time of CLOCK in the territory's time, or undefined if either is invalid. */
  private momentOf(text: string, clock = text): ReturnType<typeof toLocal> | undefined {
    const day = this.writtenDayOf(text);
    const time = clock !== text || /:|^\d{5}[.,]/.test(text) ? readTime(clock) : { time_ms: 0 };
    return day && time ? toLocal(day, time, this.now.offset_ms) : undefined;
  }

  /** An invalid time leaves the day as it is written. */
  private dayOf(text: string): string | undefined {
    return this.momentOf(text)?.day ?? this.writtenDayOf(text);
  }

  private note({ line, iin, name }: Pick<Row, "line" | "iin" | "name">, wrong: Wrong, day?: string, other?: Line): undefined {
    this.faults.push({ sheet: line.sheet, row: line.row, wrong, iin, name, day, other: other && { sheet: other.sheet, row: other.row } });
  }

  /** Excel merges the cells of a child that has two rows. Saved as CSV, the second row has only what differs. */
  private continues(line: Line, above?: Row): above is Row {
    const cell = (role: Role): string => this.cell({ line, cells: line.cells }, role);
    if (above?.line.section !== line.section || cell("iin") || cell("number") || cell("name") || line.numbers.length > 0) return false;
    const differing = line.cells.filter((text, i) => text && text !== above.cells[i]).length;
    return Boolean(cell("applied")) && differing <= DIFFERING_MAX && (!cell("born") || cell("born") === this.cell(above, "born"));
  }

  private rowOf(line: Line, standing: Standing, above?: Row): Row {
    if (this.continues(line, above)) {
      const cells = Array.from({ length: Math.max(line.cells.length, above.cells.length) }, (_, i) => line.cells[i] || above.cells[i] || "");
      const { category, kind } = standing;
      if (above.iin !== undefined) this.unscanned++;
      const own = { category: category === "general" ? above.standing.category : category, kind: kind === "ordinary" ? above.standing.kind : kind };
      return { ...above, line, cells, standing: { ...(standing.state === "waits" ? above.standing : standing), ...own } };
    }
    const { roles, nameColumns } = this.readings.get(line.table)!;
    const name = nameColumns.map((index) => line.cells[index] ?? "").map(withoutIin).join(" ").trim();
    const text = line.cells[roles.iin] ?? "";
    const inCell = text ? distinctOf(line.numbers.filter(({ column }) => column === roles.iin)) : [];
    const ofChildren = inCell.filter((found) => !found.isAdult);
    // With two children in one cell, the row is nobody's.
    const number = ofChildren.length > 1 ? undefined : (ofChildren[0] ?? inCell[0]);
    const isGarbled = inCell.length === 0 && /\d/.test(text);
    if (isGarbled) this.unscanned++;
    for (const other of distinctOf(line.numbers)) {
      if (other.text === number?.text) continue;
      if (other.isAdult) this.adults++;
      else this.note({ line, iin: other.text, name }, "stray_iin");
    }
    const shown = name || (number ? "" : (line.cells.find(hasLetters) ?? ""));
    return { line, cells: line.cells, standing, number, iin: isGarbled ? text : number?.text, name: shown };
  }

  private checkNumber({ number, iin, line }: Row): Wrong | undefined {
    if (iin !== undefined && standsInForNumber(iin)) return "placeholder";
    if (!number) return iin === undefined ? "no_iin" : /^\d([.,]\d+)?e\+?\d+$/i.test(iin) ? "short_iin" : "wrong_iin";
    if (number.form !== "valid") return number.form === "short" ? "short_iin" : "wrong_iin";
    return line.table.numbered.size === 0 ? "adult_iin" : undefined;
  }

  /** A parent's number may have been typed for the child's, so the user decides if the row has a child's date of birth. */
  private belongsToAdult(row: Row): boolean {
    if (!row.number!.isAdult) return false;
    const { line, name, iin } = row;
    const born = this.readBorn(row);
    if (!born || born > this.today || born < String(this.oldest)) return true;
    const key = keyOf("whose", line.sheet, line.id);
    return this.asker.ask({ about: "whose", key, text: `${name} ${iin}`.trim(), rows: [line], options: ["child", "adult"], group: "whose" }) !== "child";
  }

  /** A row without any date may be a label, and one with several numbers in its cell does not lack a number. */
  private noteUnidentified(row: Row): void {
    const { line, name } = row;
    const day = this.dayOf(this.cell(row, "applied"));
    const hasSeveral = row.iin === undefined && /\d/.test(this.cell(row, "iin"));
    if ((day || /\d/.test(this.cell(row, "born"))) && !hasSeveral) this.unidentified.push({ sheet: line.sheet, row: line.row, name, day });
  }

  /** Returns the day of birth, or the year alone. It is a day of the calendar, so no offset applies to it. */
  private readBorn(row: Row): string | undefined {
    const text = this.cell(row, "born");
    if (!text) return birthOf(row.iin!).date;
    const born = /^20\d\d( ?г\.?| ?ж\.?)?$/.test(text) ? text.slice(0, 4) : this.writtenDayOf(text);
    if (!born || born.startsWith(`20${row.iin!.slice(0, 2)}`)) return born;
    const { date } = birthOf(row.iin!);
    if (!date || row.number!.isAdult) return born;
    const answer = this.asker.ask({ about: "born", key: "born", text: `${text} · ${row.iin}`, rows: [row.line], options: ["column", "iin"] });
    return answer === "iin" ? date : born;
  }

  /** The language that a family once asked for does not say in which one its child has a place. */
  private readLanguage({ line: { table }, cells, standing }: Row): string {
    const columns = this.readings.get(table)!.languages.filter((index) => standing.state !== "attends" || !isWishedFor(table.headings[index] ?? ""));
    return [...new Set(columns.map((index) => cells[index] ?? "").filter((text) => !isNothing(text)))].join(" / ");
  }

  /** Returns the child, or the reason against it with the day that the reason names. */
  private readChild(row: Row): Applicant | [Wrong, string?] {
    const { line, standing, name } = row;
    const today = this.today.slice(0, 10);
    const born = this.readBorn(row);
    if (!born || born > today) return ["wrong_born"];
    const birth_year = Number(born.slice(0, 4));
    if (birth_year < this.oldest) return ["school", born];

    const [applied, hour] = [this.cell(row, "applied"), this.cell(row, "time")];
    const isUndated = !applied && standing.state === "attends";
    if (!applied && !isUndated) return ["no_applied"];
    // A column of times without offsets is in the territory's time, so only the date beside it may need converting.
    const isLocalHour = /\d/.test(hour) && readTime(hour)?.offset_ms === undefined;
    const date = isUndated ? today : isLocalHour ? (this.dayOf(applied) ?? "") : applied;
    const moment = this.momentOf(date, /\d/.test(hour) ? hour : date);
    if (!moment) return [this.writtenDayOf(date) ? "wrong_time" : "wrong_applied"];
    const { day, time_ms: time } = moment;
    if (day > today || (day === today && time > this.now.time_ms)) return ["future", day];
    if (day < OLDEST) return ["ancient", day];
    if (day < born) return ["before_birth", day];

    const [number, phone, parent] = [this.cell(row, "number"), this.cell(row, "phone"), this.cell(row, "parent")];
    const { kind, category } = standing;
    const child: Child = { sheet: line.sheet, row: line.row, number, name, phone, parent, iin: row.iin!, birth_year, kind, category, day, order: 0 };
    if (standing.state === "attends") child.attends = standing.kindergarten;
    if (isUndated) child.isUndated = true;
    const language = this.readLanguage(row);
    if (language) child.language = language;
    for (const index of this.readings.get(line.table)!.wishes) addWishes(child, wishesIn(row.cells[index] ?? ""));
    return { child, line, time: time || undefined, isSerial: this.serial.has(line.table) };
  }

  /** Returns undefined if the row is left out; its fault is then noted. */
  private readEntry(row: Row): Entry | undefined {
    const { state } = row.standing;
    if (state === "skip") return this.note(row, "skipped");
    const wrong = this.checkNumber(row) ?? (this.belongsToAdult(row) ? "adult_iin" : undefined);
    if (state !== "left" && (wrong === "no_iin" || wrong === "placeholder")) this.noteUnidentified(row);
    if (wrong) return this.note(row, state === "left" ? "left" : wrong);
    if (state === "left") return row;
    const read = this.readChild(row);
    if (!Array.isArray(read)) return Object.assign(row, read);
    this.faulty.set(row.iin!, row.line);
    return this.note(row, ...read);
  }

  private askAbout(about: "state" | "twice", entries: Entry[], values: string[]): string {
    const options = [...new Set(values)];
    if (options.length === 1) return options[0];
    const text = options.join(" ");
    return this.asker.ask({ about, key: keyOf(about, text), text, rows: entries.map(({ line }) => line), options }) ?? options[0];
  }

  /** Makes one child of its rows in one kind of queue. The earliest date counts, and the user says which privilege does. */
  private unite(entries: Entry[]): Applicant {
    const rows = entries as (Row & Applicant)[];
    const [first, ...later] = rows.sort((a, b) => a.child.day.localeCompare(b.child.day) || (a.time && b.time ? a.time - b.time : 0));
    for (const row of later) {
      this.note(row, "twice", first.child.day, first.line);
      addWishes(first.child, row.child.wishes);
      const { language } = row.child;
      if (language && language !== first.child.language) first.child.language = [first.child.language, language].filter(Boolean).join(" / ");
    }
    first.child.category = this.askAbout("twice", rows, rows.map(({ child }) => child.category)) as Category;
    if (first.child.attends === "") first.child.attends = rows.find(({ child }) => child.attends)?.child.attends ?? "";
    return first;
  }

  /** ENTRIES are the rows of one child, which may wait in the queues of both kinds. */
  private settle(entries: Entry[]): Applicant[] {
    // A row with a mistake may have the child's earliest date, so the child is held back until that row is corrected.
    const faulty = this.faulty.get(entries[0].iin!);
    if (faulty) return entries.flatMap((entry) => this.note(entry, "other_row", undefined, faulty) ?? []);
    if (entries.length === 1 && entries[0].child) return entries as Applicant[];

    const state = this.askAbout("state", entries, entries.map(({ standing }) => standing.state));
    const counting = entries.filter(({ standing }) => standing.state === state);
    for (const entry of entries) if (entry.standing.state !== state) this.note(entry, "overruled", undefined, counting[0].line);
    const kinds = [...groupBy(counting, ({ standing }) => standing.kind).values()];
    if (state !== "left") return kinds.map((alike) => this.unite(alike));
    for (const [{ line, iin, name, standing }] of kinds) this.gone.push({ sheet: line.sheet, row: line.row, iin: iin!, name, kind: standing.kind });
    return counting.flatMap((entry) => this.note(entry, "left") ?? []);
  }

  private askOrder(rows: Row[]): Order {
    const slashed = rows.filter((row) => this.cell(row, "born").includes("/") || this.cell(row, "applied").includes("/"));
    const days = slashed.flatMap((row) => [this.cell(row, "born"), this.cell(row, "applied")]).filter((text) => text.includes("/"));
    const lines = slashed.map(({ line }) => line);
    return orderOf(days) ?? (this.asker.ask({ about: "order", key: "order", text: days[0], rows: lines, options: ["day", "month"] }) as Order) ?? "day";
  }

  /** Returns the children to import, in the order of the file. STANDINGS are indexed by the lines' ids. */
  readAll(lines: Line[], standings: Standing[]): Applicant[] {
    const rows: Row[] = [];
    for (const line of lines) rows.push(this.rowOf(line, standings[line.id], rows[rows.length - 1]));
    this.order = this.askOrder(rows.filter(({ iin }) => iin !== undefined));
    const entries = rows.flatMap((row) => this.readEntry(row) ?? []);
    const applicants = [...groupBy(entries, ({ iin }) => iin).values()].flatMap((alike) => this.settle(alike));
    return applicants.sort((a, b) => a.line.id - b.line.id);
  }
}
