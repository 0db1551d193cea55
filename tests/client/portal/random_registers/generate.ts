// SPDX-License-Identifier: Apache-2.0
/** Generates a register in a random layout, together with the truth about it. It knows nothing of how the page reads a layout. */
import type { Meaning, Position } from "../../../../client/portal/src/register/model";
import { Dice } from "../support/dice";
import { chooseFields, type Field } from "./fields";
import { type Cell, type Page, toCsv, toXlsx } from "./files";
import { makePeople, type Person, randomDay, Registry, type Topic, TOPICS } from "./people";
import { type Carrier, makePlan, Pen, type Plan } from "./plan";
import { type Fact, meaningOf, TITLES, VALUES, WORDS } from "./wordings";

export interface Table {
  sheet: string;
  top: number;
  bottom: number;
  left: number;
  fields: Field[];
}

/** A child and its row. The file tells the order of two children of one day only if their `run` is the same. */
export interface Entry extends Position {
  person: Person;
  table: Table;
  /** The titles of its table and its section. */
  titles: string[];
  run: unknown;
  wishes: string[];
}

export interface Register {
  bytes: Uint8Array;
  plan: Plan;
  pages: Page[];
  tables: Table[];
  /** In the order of the applications. */
  entries: Entry[];
  meanings: Map<string, Meaning>;
}

/** Children that stand under one title. */
interface Part {
  title: string;
  people: Person[];
  isOrdinary: boolean;
}

const COLOURS = { fill: ["#ffff00", "#92d050", "#ff9999", "#00b0f0"], colour: ["#ff0000", "#0070c0", "#00b050", "#7030a0"] };
const STRIPE = "#ddebf7";

class Generator {
  readonly pages: Page[] = [];
  readonly tables: Table[] = [];
  readonly entries: Entry[] = [];
  readonly people: Person[];
  private readonly registry = new Registry();
  private readonly codes: string[];
  private readonly colourShift: number;
  private readonly usualFields: Field[];
  /** A filter hides those who no longer wait, and other marks say why. */
  private readonly isFiltered: boolean;
  private readonly isStriped: boolean;
  private readonly hasRepeats: boolean;
  /** Which cells of a row the clerk colours or strikes out. */
  private readonly marked: "row" | "name" | "first";

  constructor(private readonly dice: Dice, private readonly plan: Plan, private readonly pen: Pen) {
    const { carriers } = plan;
    this.people = makePeople(dice, this.registry, Object.keys(carriers) as Topic[]);
    this.defineSingleMarks();
    this.codes = dice.pick([["3", "2", "1"], ["0", "1", "2"], ["", "1", "2"], ["О", "П", "В"]]);
    this.colourShift = dice.below(4);
    this.usualFields = this.newFields();
    this.isFiltered = carriers.state === "words" && !plan.isSideBySide && dice.chance(40);
    this.isStriped = !this.topicOf("fill") && dice.chance(10);
    this.hasRepeats = dice.chance(10);
    this.marked = dice.pick(["row", "row", "name", "first"] as const);
  }

  writeWorkbook(): void {
    const { dice, pen, plan } = this;
    for (const part of this.divide(this.people, "sheet")) this.writeSheet(plan.isWorkbook ? part.title || pen.say(WORDS.sheet) : "", part.people);
    if (!plan.isWorkbook) return;
    if (this.pages.length > 1 && dice.chance(20)) this.pages[this.pages.length - 1].isHidden = true;
    if (dice.chance(10)) this.pages[0].box = { row: this.pages[0].rows.length + 1, text: pen.say(WORDS.missing, this.strangerIin()) };
    if (dice.chance(10)) {
      const { rows } = this.addPage("Свод");
      rows.push([{ text: "Год" }, { text: pen.say(WORDS.total) }], [pen.number(2022), pen.number(14)], [pen.number(2023), pen.number(9)]);
    }
    if (dice.chance(10)) this.writeOldCopy();
  }

  /** Bold type, struck-out text and a hidden row can each express only one value. */
  private defineSingleMarks(): void {
    const { carriers } = this.plan;
    const state = carriers.state === "struck" ? "left" : this.dice.pick(["attends", "left"] as const);
    if (carriers.category === "bold") this.pen.define("bold", "first_priority");
    if (carriers.state === "struck" || carriers.state === "hidden") this.pen.define(carriers.state, state);
    for (const person of this.people) {
      if (carriers.category === "bold" && person.category !== "general") person.category = "first_priority";
      if ((carriers.state === "struck" || carriers.state === "hidden") && person.state !== "waits") person.state = state;
    }
  }

  private newFields(): Field[] {
    return chooseFields(this.pen, this.registry, this.people, this.codes);
  }

  private strangerIin(): string {
    return this.registry.iinOf(randomDay(this.dice, 2022));
  }

  private topicOf(carrier: Carrier): Topic | undefined {
    return (Object.keys(TOPICS) as Topic[]).find((topic) => this.plan.carriers[topic] === carrier);
  }

  private addPage(name: string): Page {
    const page: Page = { name, isHidden: false, rows: [], hiddenRows: new Set(), hiddenColumns: new Set() };
    this.pages.push(page);
    return page;
  }

  private put(page: Page, row: number, left: number, cells: (Cell | undefined)[]): void {
    cells.forEach((cell, i) => ((page.rows[row] ??= [])[left + i] = cell));
  }

  private divide(people: Person[], level: "sheet" | "table" | "section"): Part[] {
    const { dice, pen, plan } = this;
    const topic = this.topicOf(level);
    if (!topic && plan.years !== level) return [{ title: "", people, isOrdinary: true }];
    const keyOf = (person: Person): string => (topic ? person[topic] : person.born.slice(0, 4));
    return dice.shuffled([...new Set(people.map(keyOf))]).map((key) => ({
      title: topic ? pen.define(pen.say(TITLES[key as Fact]), meaningOf(key as Fact)) : pen.say(WORDS.year, key),
      people: people.filter((person) => keyOf(person) === key),
      isOrdinary: topic !== undefined && meaningOf(key as Fact) === "general",
    }));
  }

  private writeSheet(name: string, people: Person[]): void {
    const { dice, pen, plan } = this;
    const page = this.addPage(name);
    let top = dice.below(2);
    let left = dice.chance(15) ? 1 : 0;
    if (dice.chance(60)) this.put(page, top++, left, [{ text: pen.say(WORDS.title), isBold: true, across: 3 }]);
    top += dice.below(2);
    this.divide(people, "table").forEach((part, i) => {
      const fields = dice.chance(70) ? this.usualFields : this.newFields();
      const isUntitled = i === 0 && part.isOrdinary && !plan.isSideBySide && dice.chance(50);
      const table = { sheet: name, top, bottom: top, left, fields };
      if (part.title && !isUntitled) this.put(page, table.bottom++, left, [{ text: part.title, isBold: true }]);
      this.writeTable(page, table, part);
      if (plan.isSideBySide) left += fields.length + dice.below(2);
      else top = table.bottom + dice.below(4);
    });
    if (dice.chance(15)) page.hiddenColumns.add(dice.below(this.usualFields.length));
    if (this.topicOf("fill") && dice.chance(40)) this.put(page, page.rows.length + 1, 0, [{ text: "", fill: COLOURS.fill[0] }, { text: pen.say(WORDS.legend) }]);
    if (dice.chance(8)) this.put(page, page.rows.length + 1, 1, [{ text: pen.say(WORDS.missing, this.strangerIin()) }]);
    if (dice.chance(30)) this.put(page, page.rows.length + 1, 1, [{ text: pen.say(WORDS.signature) }, undefined, { text: "Тестов Б." }]);
  }

  /** Writes from `table.bottom` on, and leaves it at the first row below the table. */
  private writeTable(page: Page, table: Table, { title, people }: Part): void {
    const { dice, pen, plan } = this;
    const { left, fields } = table;
    const restartsSerial = dice.chance(50);
    const repeatsHeadings = dice.chance(12);
    const [titleColumn, across] = dice.pick([[0, fields.length - 1], [0, 0], [1, 0]]);
    let serial = 0;
    this.tables.push(table);
    this.writeHeadings(page, table);
    if (plan.headings !== "none" && dice.chance(15)) this.put(page, table.bottom++, left, fields.map((_, i) => pen.number(i + 1)));
    this.divide(people, "section").forEach((section, i) => {
      const isUntitled = i === 0 && section.isOrdinary && dice.chance(50);
      if (section.title && !isUntitled) this.put(page, table.bottom++, left + titleColumn, [{ text: section.title, isBold: true, across }]);
      if (restartsSerial) serial = 0;
      let above: Person | undefined;
      for (const person of this.sorted(section.people)) {
        const top = table.bottom;
        if (above && repeatsHeadings && serial % 7 === 0) this.writeHeadings(page, table);
        if (above && dice.chance(2)) table.bottom++;
        const run = plan.order === "moment" || plan.order === "time" ? plan : section;
        const row = table.bottom;
        const wishes = this.writeChild(page, table, person, ++serial);
        this.entries.push({ sheet: page.name, row, person, table, titles: [title, section.title], run, wishes });
        if (plan.carriers.category === "merged" && table.bottom === top + 1 && above?.category === person.category) this.mergeUpwards(page, table);
        above = person;
      }
      // A family applied once more, and the first application counts.
      if (this.hasRepeats && above && !above.mistake) this.entries.at(-1)!.wishes.push(...this.writeChild(page, table, { ...above, day: "2025-12-01" }, ++serial));
      if (dice.chance(15)) this.put(page, table.bottom++, left, [{ text: pen.say(WORDS.total) }, pen.number(section.people.length)]);
    });
  }

  private sorted(people: Person[]): Person[] {
    const byName = this.plan.isAlphabetical ? [...people].sort((a, b) => a.name.localeCompare(b.name)) : people;
    return this.plan.carriers.category === "merged" ? [...byName].sort((a, b) => b.category.localeCompare(a.category)) : byName;
  }

  /** Merges the category's cell in the last row of TABLE with the one above it. */
  private mergeUpwards({ rows }: Page, { left, bottom, fields }: Table): void {
    const column = left + fields.findIndex(({ topic }) => topic === "category");
    let top = bottom - 2;
    while (!rows[top][column]) top--;
    rows[top][column]!.down = bottom - 1 - top;
    rows[bottom - 1][column] = undefined;
  }

  private writeHeadings(page: Page, table: Table): void {
    const { left, fields } = table;
    if (this.plan.headings === "none") return;
    if (this.plan.headings === "one row") return this.put(page, table.bottom++, left, fields.map(({ heading }) => ({ text: heading, isBold: true })));
    const sizeOf = ({ upper }: Field) => (upper ? fields.filter((field) => field.upper === upper).length : 1);
    const upper = fields.map((field, i): Cell | undefined => {
      if (sizeOf(field) === 1) return { text: field.heading, isBold: true, down: 1 };
      return fields[i - 1]?.upper === field.upper ? undefined : { text: field.upper!, isBold: true, across: sizeOf(field) - 1 };
    });
    this.put(page, table.bottom++, left, upper);
    this.put(page, table.bottom++, left, fields.map((field) => (sizeOf(field) > 1 ? { text: field.lower ?? field.heading, isBold: true } : undefined)));
  }

  /** Returns the wishes that the row names. */
  private writeChild(page: Page, table: Table, person: Person, serial: number): string[] {
    const { dice, pen, plan } = this;
    const row = table.bottom++;
    const cells = table.fields.map((field) => field.cell(person, serial));
    const name = cells[table.fields.findIndex(({ roles }) => roles?.includes("name"))];
    if (this.isStriped && row % 2 === 1) for (const cell of cells) cell.fill = STRIPE;
    if (this.isFiltered && person.state !== "waits") page.hiddenRows.add(row);
    for (const [topic, carrier] of Object.entries(plan.carriers) as [Topic, Carrier][]) {
      const fact = person[topic];
      const meaning = meaningOf(fact);
      if (meaning === "general") continue;
      // Only a fill can be seen in an empty cell. A merged cell belongs to several children, so it stays unmarked.
      const own = cells.filter((_, i) => plan.carriers.category !== "merged" || table.fields[i].topic !== "category");
      const marked = { row: own, name: [name], first: [carrier === "fill" ? own[0] : name] }[this.marked];
      if (carrier === "remark") Object.assign(name, { text: name.text + dice.pick([" (R)", " - R", ", R"]).replace("R", pen.say(VALUES[fact])), meaning });
      if (carrier === "comment") name.comment = pen.define(pen.say(VALUES[fact]), meaning);
      if (carrier === "hidden") page.hiddenRows.add(row);
      for (const cell of marked) {
        if (carrier === "bold") cell.isBold = true;
        if (carrier === "struck") cell.isStruck = true;
        if (carrier !== "fill" && carrier !== "colour") continue;
        cell[carrier] = pen.define(COLOURS[carrier][((TOPICS[topic] as readonly Fact[]).indexOf(fact) + this.colourShift) % 4], meaning);
      }
    }
    this.put(page, row, table.left, cells);
    return cells.flatMap(({ wishes = [] }) => wishes);
  }

  /** An outdated list, in which some children have no privilege yet and one has long left. */
  private writeOldCopy(): void {
    const { dice, pen } = this;
    const page = this.addPage(pen.define(pen.say(WORDS.copy), "skip"));
    const table = { sheet: page.name, top: 0, bottom: 0, left: 0, fields: this.usualFields };
    page.isHidden = dice.chance(60);
    this.tables.push(table);
    this.writeHeadings(page, table);
    [...this.people.slice(0, 4), { ...this.people[0], iin: this.registry.iinOf(this.people[0].born) }].forEach((person, i) =>
      this.writeChild(page, table, { ...person, category: "general", state: "waits", mistake: undefined }, i + 1),
    );
  }
}

export function generate(seed: number): Register {
  const dice = new Dice(seed);
  const plan = makePlan(dice);
  const pen = new Pen(dice, plan, new Pen(new Dice(-seed), plan));
  const generator = new Generator(dice, plan, pen);
  generator.writeWorkbook();
  const { pages, tables, people } = generator;
  const entries = generator.entries.sort((a, b) => people.indexOf(a.person) - people.indexOf(b.person));
  const bytes = plan.isWorkbook ? toXlsx(pages) : toCsv(pages[0], dice.pick([";", ";", ",", "\t"]));
  return { bytes, plan, pages, tables, entries, meanings: pen.meanings };
}
