// SPDX-License-Identifier: Apache-2.0
/** Makes children of a register's rows, and says which rows are not right. What could be read in two ways is a question, asked
 * once for all its rows. */
import type { Category, Kind } from "../data/answers";
import { birthOf, isAdult, readIin } from "../data/iin";
import { birthYears } from "../data/years";
import { type Cells, readCells, type Role, type Table } from "./columns";
import { type Order, orderOf, readDate } from "./days";
import { guessCategory, guessKind, plainOf } from "./privileges";

export interface Child {
  /** Its place in the file, from 0. */
  row: number;
  /** What the file has, for letters. */
  number: string;
  name: string;
  phone: string;
  parent: string;
  iin: string;
  birth_year: number;
  kind: Kind;
  category: Category;
  /** The day of the application. */
  day: string;
  /** Milliseconds within that day: who comes first among those of one day. */
  order: number;
}

export type Wrong =
  | "no_iin"
  | "wrong_iin"
  | "short_iin"
  | "adult_iin"
  | "wrong_born"
  | "school"
  | "no_applied"
  | "wrong_applied"
  | "future"
  | "ancient"
  | "before_birth"
  | "other_row"
  | "twice"
  | "nobody"
  | "in_queue"
  | "other_day"
  | "ended"
  | "refused";

export interface Fault {
  row: number;
  wrong: Wrong;
  /** What the sentence names: a day, the other row, an application, the ledger's reason. */
  day?: string;
  other?: number;
  application?: number;
  why?: string;
}

/** `privilege`, `group`: what a word means. `order`: whether 05/03 is in March or in May. `born`: which year counts when the
 * column and the identity number differ. `twice`: which category counts when the rows of one child differ. */
export type About = "privilege" | "group" | "order" | "born" | "twice";

export interface Question {
  about: About;
  /** The name of its answer. A word means the same in every file; any other answer holds for one file. */
  key: string;
  /** The word that is asked about, or an example. For `twice`: the categories with spaces between, the earliest row's first. */
  text: string;
  rows: number;
  /** For `twice`: a row to look at. */
  row?: number;
  /** What the page would take; nothing: people have to say. */
  guess?: string;
  /** What counts: what people said, else the guess. */
  answer?: string;
}

/** By the question's key. */
export type Answers = Record<string, string>;

export interface Checked {
  children: Child[];
  faults: Fault[];
  questions: Question[];
  /** The rows of the children that have no № of their own. */
  unnumbered: number[];
}

const OLDEST = "2000-01-01";
/** Milliseconds of a day that are behind every №. */
const UNNUMBERED_MS = 10_000_000;

/** Tells one file's rows from another's: FNV-1a. */
function hashOf(rows: string[][]): string {
  const text = rows.join("\n");
  let hash = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
  return (hash >>> 0).toString(16);
}

class Reader {
  readonly faults: Fault[] = [];
  readonly questions = new Map<string, Question>();
  private readonly order: Order;
  private readonly oldest: number;

  constructor(
    private readonly cells: Map<number, Cells>,
    private readonly file: string,
    private readonly answers: Answers,
    private readonly today: string,
  ) {
    const days = [...cells.values()].flatMap(({ born, applied }) => [born, applied]).filter((text) => text.includes("/"));
    this.order = orderOf(days) ?? (this.ask("order", days[0], { rows: days.length }) as Order) ?? "day";
    this.oldest = birthYears(today)[0];
  }

  private cell(row: number, role: Role): string {
    return this.cells.get(row)![role];
  }

  private ask(about: About, text: string, { guess, row, rows = 1 }: Partial<Question> = {}): string | undefined {
    const { file } = this;
    const key = `${about}.${{ privilege: text, group: text, order: file, born: file, twice: `${file}.${text}` }[about]}`;
    const question = this.questions.get(key) ?? { about, key, text, row, guess, answer: this.answers[key] ?? guess, rows: 0 };
    question.rows += rows;
    this.questions.set(key, question);
    return question.answer;
  }

  private readIin(row: number): string | Wrong {
    const text = this.cell(row, "iin");
    if (!text) return "no_iin";
    if (/^\d([.,]\d+)?e\+?\d+$/i.test(text)) return "short_iin";
    const iin = readIin(text);
    return !iin ? "wrong_iin" : isAdult(iin) ? "adult_iin" : iin;
  }

  /** Returns: the day, or the year alone. */
  private readBorn(row: number, iin: string): string | undefined {
    const text = this.cell(row, "born");
    const told = birthOf(iin);
    if (!text) return told.date;
    const born = /^20\d\d( ?г\.?| ?ж\.?)?$/.test(text) ? text.slice(0, 4) : readDate(text, this.order);
    if (!born || !told.date || born.slice(0, 4) === told.date.slice(0, 4)) return born;
    return this.ask("born", `${text} · ${iin}`) === "iin" ? told.date : born;
  }

  private readApplied(row: number, born: string): string | Fault {
    const text = this.cell(row, "applied");
    const day = readDate(text, this.order);
    if (!text) return { row, wrong: "no_applied" };
    if (!day) return { row, wrong: "wrong_applied" };
    if (day > this.today.slice(0, 10)) return { row, wrong: "future", day };
    if (day < OLDEST) return { row, wrong: "ancient", day };
    if (day < born) return { row, wrong: "before_birth", day };
    return day;
  }

  /** Returns: nothing when the row is not right; then its fault is noted. */
  private read(row: number): Child | undefined {
    const iin = this.readIin(row);
    if (!/^\d/.test(iin)) return this.note({ row, wrong: iin as Wrong });
    const born = this.readBorn(row, iin);
    if (!born || born > this.today) return this.note({ row, wrong: "wrong_born" });
    const birth_year = Number(born.slice(0, 4));
    if (birth_year < this.oldest) return this.note({ row, wrong: "school", day: born });
    const day = this.readApplied(row, born);
    if (typeof day !== "string") return this.note(day);

    const privilege = plainOf(this.cell(row, "privilege"));
    const group = plainOf(this.cell(row, "group"));
    const category = privilege ? this.ask("privilege", privilege, { guess: guessCategory(privilege) }) : "general";
    const kind = group ? this.ask("group", group, { guess: guessKind(group) }) : "ordinary";
    const [number, name, phone, parent] = (["number", "name", "phone", "parent"] as const).map((role) => this.cell(row, role));
    const queue = { birth_year, kind: (kind ?? "ordinary") as Kind, category: (category ?? "general") as Category };
    return { row, number, name, phone, parent, iin, day, order: 0, ...queue };
  }

  private note(fault: Fault): undefined {
    this.faults.push(fault);
  }

  /** A row that is not right may have the child's earliest date. So the child waits until that row is corrected. */
  private holdBack(children: Child[]): Child[] {
    const faulty = new Map(this.faults.map(({ row }) => [readIin(this.cell(row, "iin")), row]));
    return children.flatMap((child) => {
      const other = faulty.get(child.iin);
      return (other === undefined ? child : this.note({ row: child.row, wrong: "other_row", other })) ?? [];
    });
  }

  /** Makes one child of its rows: the earliest date counts, and people say which privilege does. */
  private unite(rows: Child[]): Child {
    const [first, ...later] = rows.sort((a, b) => a.day.localeCompare(b.day) || a.row - b.row);
    for (const { row } of later) this.note({ row, wrong: "twice", other: first.row, day: first.day });
    const categories = [...new Set(rows.map(({ category }) => category))];
    const answer = categories.length > 1 ? this.ask("twice", categories.join(" "), { row: first.row, rows: rows.length }) : undefined;
    return answer ? { ...first, category: answer as Category } : first;
  }

  /** Returns: the children that can come in, in the order of their rows. One may stand in the queues of both kinds. */
  readAll(): Child[] {
    const alike = new Map<string, Child[]>();
    for (const child of this.holdBack([...this.cells.keys()].flatMap((row) => this.read(row) ?? []))) {
      const key = `${child.iin} ${child.kind}`;
      if (!alike.has(key)) alike.set(key, []);
      alike.get(key)!.push(child);
    }
    return [...alike.values()].map((rows) => this.unite(rows)).sort((a, b) => a.row - b.row);
  }
}

const queueOf = ({ birth_year, kind, category, day }: Child) => `${birth_year} ${kind} ${category} ${day}`;

/** № orders the children of one day. Those without a № of their own come behind, by their rows in the register. One child's
 * missing № changes nothing for the others, so a row that is corrected later finds its place among them. Returns: the rows
 * without a №. */
function giveOrder(children: Child[], cells: Map<number, Cells>): number[] {
  const taken = new Set<string>();
  return children.flatMap((child) => {
    const number = Number(/^(\d+)\.?$/.exec(child.number)?.[1]);
    const place = `${queueOf(child)} ${number}`;
    const isOwn = number < UNNUMBERED_MS && !taken.has(place);
    taken.add(place);
    child.order = isOwn ? number : UNNUMBERED_MS + Number(cells.get(child.row)!.origin);
    return isOwn ? [] : [child.row];
  });
}

/** TODAY is the town's time. */
export function check(table: Table, answers: Answers, today: string): Checked {
  const cells = readCells(table);
  const reader = new Reader(cells, hashOf(table.rows), answers, today);
  const children = reader.readAll();
  const unnumbered = giveOrder(children, cells);
  const faults = reader.faults.sort((a, b) => a.row - b.row);
  const questions = [...reader.questions.values()].sort((a, b) => b.about.localeCompare(a.about) || b.rows - a.rows);
  return { children, faults, questions, unnumbered };
}
