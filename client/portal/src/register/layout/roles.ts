// SPDX-License-Identifier: Apache-2.0
/** Proposes which column of a table has which role, from the headings and from the data. A proposal is a guess only if no other
 * column could have that role with a different result. */
import { birthOf } from "../../data/iin";
import type { Column, Role } from "../model";
import { isDateLike, orderOf, readDate, readTime } from "./days";
import { hasLetters } from "./headings";
import { withoutIin } from "./remarks";
import type { Line, Table } from "./tables";
import { hasSign, isPlainHeading, NAME_PARTS, plainOf, type Topic, topicOf } from "./vocabulary";

/** What a column contains. */
export interface Profile {
  column: Column;
  topic?: Topic;
  /** The lines in which it is not empty. */
  filled: Line[];
  /** What most of its values are. */
  content?: "date" | "time" | "phone" | "integer" | "name";
  /** Most of its values differ from each other. */
  isVaried: boolean;
  /** It repeats a few values, as a column of codes does. */
  isCoded: boolean;
  /** The number of lines in which it has a child's identity number, and an adult's. */
  children: number;
  adults: number;
}

export interface Choice {
  /** The column's index, or NO_COLUMN. */
  index: number;
  isSure: boolean;
  candidates: Profile[];
}

export const NO_COLUMN = -1;
const NUMBER_SIGN = /№|#|номер|н.мір|number|п\/п/i;
const EXAMPLES = 3;
const SAMPLE_SIZE = 500;
const MOST = 0.8;
const CODES_MAX = 4;

const CONTENTS: [Profile["content"], (cell: string) => boolean][] = [
  ["date", isDateLike],
  ["time", (cell) => /^\d\d?:/.test(cell) && readTime(cell) !== undefined],
  ["phone", (cell) => /^(\+?7|8)[\s(-]*7(?:[\s()-]*\d){8,9}(\D|$)/.test(cell)],
  ["integer", (cell) => /^\d+\.?$/.test(cell)],
  ["name", (cell) => /^\p{Lu}[\p{L}?-]+ \p{Lu}/u.test(withoutIin(cell))],
];

function sampleOf(lines: Line[]): Line[] {
  const size = Math.min(lines.length, SAMPLE_SIZE);
  return Array.from({ length: size }, (_, i) => lines[Math.floor((i * lines.length) / size)]);
}

/** Returns the columns that have a heading or a value. */
export function profile({ headings, lines }: Table): Profile[] {
  const filled: Line[][] = [];
  const counts = { children: [] as number[], adults: [] as number[] };
  headings.forEach((heading, index) => heading && (filled[index] = []));
  for (const line of lines) {
    for (let index = 0; index < line.cells.length; index++) if (line.cells[index]) (filled[index] ??= []).push(line);
    for (const { column, isAdult, form } of line.numbers) {
      const count = isAdult ? counts.adults : counts.children;
      // A column of other twelve-digit numbers must not outweigh the identity numbers.
      if (column >= 0) count[column] = (count[column] ?? 0) + (form === "wrong" && !isAdult ? 0.1 : 1);
    }
  }
  const sheets = [...new Set(lines.map(({ source }) => source))];
  return filled.flatMap((own, index) => {
    const values = sampleOf(own).map(({ cells }) => cells[index]);
    const distinct = [...new Set(values)];
    const heading = headings[index] ?? "";
    return {
      column: { index, heading, isHidden: sheets.some(({ hiddenColumns }) => hiddenColumns.has(index)), examples: distinct.slice(0, EXAMPLES) },
      topic: topicOf(heading),
      filled: own,
      content: CONTENTS.find(([, fits]) => values.length > 0 && values.filter(fits).length >= MOST * values.length)?.[0],
      isVaried: 2 * distinct.length > values.length,
      isCoded: distinct.length <= CODES_MAX && values.length > distinct.length,
      children: counts.children[index] ?? 0,
      adults: counts.adults[index] ?? 0,
    };
  });
}

/** A line's rank by one column, or NaN if the cell gives none. */
type Rank = (line: Line) => number;

const numberRank = ({ column }: Profile): Rank => ({ cells }) => parseInt(cells[column.index], 10);

function dateRank({ column, filled }: Profile): Rank {
  const order = orderOf(filled.map(({ cells }) => cells[column.index])) ?? "day";
  const ranks = new Map<string, number>();
  return ({ cells }) => {
    const cell = cells[column.index] ?? "";
    if (!ranks.has(cell)) {
      const { time_ms = 0, offset_ms = 0 } = readTime(cell) ?? {};
      ranks.set(cell, Date.parse(readDate(cell, order) ?? "") + time_ms - offset_ms);
    }
    return ranks.get(cell)!;
  };
}

/** Whether RIVAL puts some line of a section before another one that USED, followed by the row, puts first. */
function givesAnotherOrder(lines: Line[], used: Rank, rival: Rank): boolean {
  const sections = [...new Set(lines.map(({ section }) => section))];
  return sections.some((section) => {
    const ranks = section.lines.map((line) => [used(line), rival(line)]).filter(([a, b]) => !Number.isNaN(a + b));
    return ranks.sort((a, b) => a[0] - b[0]).some(([, rank], i) => i > 0 && rank < ranks[i - 1][1]);
  });
}

const choose = (candidates: Profile[], isSure: boolean): Choice => ({
  index: candidates[0]?.column.index ?? NO_COLUMN,
  isSure: isSure && !candidates[0]?.column.isHidden,
  candidates,
});

/** Columns with values come first, because a form can have columns that nobody fills in. */
const filledFirst = (columns: Profile[]): Profile[] => [...columns].sort((a, b) => Number(b.filled.length > 0) - Number(a.filled.length > 0));

class Proposer {
  private free: Profile[];

  constructor(
    private readonly lines: Line[],
    profiles: Profile[],
  ) {
    this.free = profiles;
  }

  take(choice: Choice): Choice {
    this.free = this.free.filter(({ column }) => column.index !== choice.index);
    return choice;
  }

  private headed(topic: Topic): Profile[] {
    return filledFirst(this.free.filter((column) => column.topic === topic));
  }

  /** The columns that are mostly filled with CONTENT, and whose heading announces nothing else. */
  private holding(content: Profile["content"]): Profile[] {
    const isOpen = ({ topic }: Profile): boolean => topic !== "born" && topic !== "harmless" && topic !== "wishes";
    return this.free.filter((column) => column.content === content && 2 * column.filled.length > this.lines.length && isOpen(column));
  }

  iin(): Choice {
    const weightOf = ({ children, topic }: Profile): number => children * (topic === "iin" ? 1.5 : 1);
    const ranked = this.free.filter(({ children, topic }) => children > 0 || topic === "iin").sort((a, b) => weightOf(b) - weightOf(a));
    const candidates = ranked.filter(({ children, topic }, i) => i === 0 || 2 * children > ranked[0].children || (topic === "iin" && children >= 1));
    return choose(candidates, candidates.length < 2);
  }

  /** The dates of birth are those that agree with the identity numbers. */
  born(iin: number): Choice {
    const agreementOf = ({ column, filled }: Profile): number => {
      const sample = sampleOf(filled);
      const scores = sample.map(({ cells, numbers }) => {
        const { year, date } = birthOf(numbers.find((number) => number.column === iin)?.text ?? "");
        const day = readDate(cells[column.index], "day") ?? cells[column.index];
        return day === date ? 2 : Number(day.startsWith(String(year)));
      });
      return scores.reduce((sum, score) => sum + score, 0) / (sample.length || 1);
    };
    const ranked = (columns: Profile[]): [Profile, number][] => columns.map((one): [Profile, number] => [one, agreementOf(one)]).sort((a, b) => b[1] - a[1]);
    const headed = ranked(this.headed("born")).map(([column]) => column);
    if (headed.length > 0) return choose(headed, true);
    const dates = ranked(this.holding("date").filter(({ topic }) => topic !== "applied"));
    const hasOther = dates.length + this.headed("applied").length > 1;
    const agreeing = dates.filter(([, score]) => score >= (hasOther ? MOST : 2 * MOST));
    return choose(agreeing.map(([column]) => column), agreeing.length < 2 || agreeing[0][1] > agreeing[1][1]);
  }

  applied(): Choice {
    const isPlain = ({ column, topic }: Profile): boolean => topic === "applied" && isPlainHeading(column.heading, "applied");
    const headed = this.headed("applied").sort((a, b) => Number(isPlain(b) && b.filled.length > 0) - Number(isPlain(a) && a.filled.length > 0));
    const all = [...new Set([...headed.filter(({ filled }, i) => i === 0 || filled.length > 0), ...this.holding("date")])];
    const [first] = all;
    // A heading such as "Дата зачисления" announces another event, so its column is offered but not suggested.
    if (first && hasSign(first.column.heading)) return { ...choose(all, false), index: NO_COLUMN };
    if (!first || !isPlain(first)) return choose(all, false);
    const rivals = all.slice(1).filter((rival) => rival.topic === "applied" || givesAnotherOrder(this.lines, dateRank(first), dateRank(rival)));
    return choose([first, ...rivals], rivals.length === 0);
  }

  time(): Choice {
    const isTime = ({ column, content, topic }: Profile): boolean => content === "time" || (topic === "time" && content !== "date" && readTime(column.examples[0] ?? "") !== undefined);
    const candidates = this.free.filter(isTime);
    return choose(candidates, candidates.length < 2 && candidates.every(({ column }) => isPlainHeading(column.heading, "applied")));
  }

  number(): Choice {
    const headed = this.headed("number").filter(({ column }) => column.examples.length === 0 || !column.examples.every(hasLetters));
    const used = headed.length > 0 ? numberRank(headed[0]) : ({ row }: Line) => row;
    const others = this.holding("integer").filter(({ isVaried, adults, children }) => isVaried && adults + children === 0);
    const rivals = [...new Set([...headed, ...others])].filter((rival) => rival !== headed[0] && givesAnotherOrder(this.lines, used, numberRank(rival)));
    if (rivals.length === 0) return choose(headed.slice(0, 1), !headed[0]?.isCoded || NUMBER_SIGN.test(headed[0].column.heading));
    // A second column that is called a number is more likely the queue's own than the count of rows at the left.
    return choose([...new Set([...rivals.filter(({ topic }) => topic === "number"), ...headed.slice(0, 1), ...rivals])], false);
  }

  /** For the roles that do not affect the queue. A column that is not taken gets a question of its own. */
  text(topic: Topic, content?: Profile["content"]): Choice {
    const unheaded = content ? this.holding(content).filter((column) => !column.topic && (content === "phone" || (column.isVaried && !column.column.examples.every(hasSign)))) : [];
    const headed = this.headed(topic).filter(({ column, isCoded }) => !isCoded || column.examples.some((text) => /\p{L}|\d{3}/u.test(text)));
    return { ...choose([...headed, ...unheaded], true), isSure: true };
  }
}

export function proposeRoles({ lines }: Table, profiles: Profile[]): Record<Role, Choice> {
  const proposer = new Proposer(lines, profiles);
  const iin = proposer.take(proposer.iin());
  const born = proposer.take(proposer.born(iin.index));
  const time = proposer.take(proposer.time());
  const applied = proposer.take(proposer.applied());
  const phone = proposer.take(proposer.text("phone", "phone"));
  const number = proposer.take(proposer.number());
  const own = proposer.take(proposer.text("name", "name"));
  const isWithIin = profiles.some(({ column, content }) => column.index === iin.index && content === "name");
  const name = isWithIin ? { ...own, index: iin.index } : own;
  return { iin, born, time, applied, phone, number, name, parent: proposer.text("parent") };
}

/** Returns the columns that make up the name in column INDEX: surname, given name and patronymic can be separate. */
export function nameColumnsOf(profiles: Profile[], index: number): number[] {
  const names = profiles.filter(({ topic }) => topic === "name");
  const parts = new Set(NAME_PARTS.flatMap((part) => names.find(({ column }) => part.test(plainOf(column.heading)))?.column.index ?? []));
  return parts.has(index) ? [...parts] : [index];
}
