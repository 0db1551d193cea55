// SPDX-License-Identifier: Apache-2.0
/** The habits of the department that keeps a generated register: how it expresses each topic, and how it spells things. */
import type { Meaning } from "../../../../client/portal/src/register/model";
import type { Dice } from "../support/dice";
import type { Cell } from "./files";
import { pad, type Topic } from "./people";
import { type Language, MONTHS, type Wordings } from "./wordings";

/** Where a topic is expressed. `words`, `codes` and `merged` are one column; `ticks` is a column for each value; `remark` is text
 * after the child's name. */
export type Carrier =
  | "words" | "codes" | "ticks" | "remark" | "section" | "table"
  | "sheet" | "merged" | "comment" | "fill" | "colour" | "bold" | "struck" | "hidden";

const IN_TEXT: Carrier[] = ["words", "words", "words", "ticks", "section", "table", "remark"];
const IN_WORKBOOK: Carrier[] = ["sheet", "sheet", "comment", "fill", "colour"];
const CARRIERS: Record<Topic, [text: Carrier[], workbook: Carrier[]]> = {
  category: [[...IN_TEXT, "codes"], [...IN_WORKBOOK, "merged", "bold"]],
  state: [IN_TEXT, [...IN_WORKBOOK, "struck", "struck", "hidden"]],
  kind: [IN_TEXT, IN_WORKBOOK],
};
const SHARES: Record<Topic, number> = { category: 85, state: 65, kind: 25 };
const SPELLINGS = ["dots", "dots", "dots", "suffix", "short", "iso", "slashes", "american", "words"] as const;

export interface Plan {
  isWorkbook: boolean;
  language: Language;
  carriers: Partial<Record<Topic, Carrier>>;
  /** What is divided by the year of birth. */
  years?: "sheet" | "table" | "section";
  isSideBySide: boolean;
  /** What orders the children of one day: the rows, a column of positions, or the time in the date's cell or in its own column. */
  order: "rows" | "position" | "moment" | "time";
  isAlphabetical: boolean;
  headings: "one row" | "two rows" | "none";
  dates: (typeof SPELLINGS)[number] | "numbers";
  names: "whole" | "parts" | "with iin";
  iins: "number" | "text" | "spaced";
}

export function makePlan(dice: Dice): Plan {
  const isWorkbook = dice.chance(75);
  const carriers: Plan["carriers"] = {};
  const isFree = (carrier: Carrier) => carrier === "words" || carrier === "ticks" || !Object.values(carriers).includes(carrier);
  for (const topic of dice.shuffled(["category", "state", "kind"] as const)) {
    const [text, workbook] = CARRIERS[topic];
    if (dice.chance(SHARES[topic])) carriers[topic] = dice.pick([...text, ...(isWorkbook ? workbook : [])].filter(isFree));
  }
  const years = dice.pick([undefined, undefined, undefined, "table", "section", isWorkbook ? "sheet" : undefined] as const);
  const order = dice.pick(["rows", "rows", "position", "moment", "time"] as const);
  return {
    isWorkbook,
    language: dice.pick(["ru", "ru", "kk"] as const),
    carriers,
    years: years && isFree(years) ? years : undefined,
    isSideBySide: carriers.state !== "hidden" && dice.chance(25),
    order,
    isAlphabetical: order !== "rows" && dice.chance(70),
    headings: dice.chance(8) ? "none" : dice.chance(20) ? "two rows" : "one row",
    dates: isWorkbook && dice.chance(65) ? "numbers" : dice.pick(SPELLINGS),
    names: dice.chance(8) ? "with iin" : dice.chance(15) ? "parts" : "whole",
    iins: dice.chance(8) ? "spaced" : dice.pick(["number", "text"] as const),
  };
}

const timeOf = (minute: number): string => `${pad(Math.floor(minute / 60))}:${pad(minute % 60)}`;

/** Writes cells in the department's language and spelling, and remembers what its words mean. */
export class Pen {
  /** The meaning of each title, sheet name, comment and colour. Whatever is absent says nothing about a child. */
  readonly meanings = new Map<string, Meaning>();

  /** WISH_PEN has dice of its own, so that the rest of a seed's register does not depend on how wishes are written. */
  constructor(readonly dice: Dice, readonly plan: Plan, readonly wishPen?: Pen) {}

  /** Picks a wording, and fills in NUMBER or a random one. */
  say(wordings: Wordings, number?: string): string {
    const { dice } = this;
    return dice
      .pick(wordings[this.plan.language])
      .replace(/#/g, () => number ?? String(1 + dice.below(900)))
      .replace("@", () => `${pad(1 + dice.below(28))}.${pad(1 + dice.below(9))}.2026`);
  }

  /** Returns TEXT. */
  define(text: string, meaning: Meaning): string {
    this.meanings.set(text, meaning);
    return text;
  }

  number(value: number): Cell {
    return { text: String(value), number: { value, format: 0 } };
  }

  iin(iin: string): Cell {
    const { iins } = this.plan;
    return iins === "number" && iin[0] !== "0" ? this.number(Number(iin)) : { text: iins === "spaced" ? `${iin.slice(0, 6)} ${iin.slice(6)}` : iin };
  }

  time(minute: number): Cell {
    return { text: timeOf(minute), number: this.plan.dates === "numbers" ? { value: minute / 1440, format: 20 } : undefined };
  }

  date(iso: string, minute?: number): Cell {
    const { dates, language } = this.plan;
    const [year, month, day] = iso.split("-");
    const text = {
      numbers: iso,
      iso,
      dots: `${day}.${month}.${year}`,
      suffix: `${day}.${month}.${year} ${language === "ru" ? "г." : "ж."}`,
      short: `${day}.${month}.${year.slice(2)}`,
      slashes: `${day}/${month}/${year}`,
      american: `${Number(month)}/${Number(day)}/${year}`,
      words: `${Number(day)} ${MONTHS[language][Number(month) - 1]} ${year}`,
    }[dates];
    const value = Date.parse(iso) / 86_400_000 + 25_569 + (minute ?? 0) / 1440;
    const number = dates === "numbers" ? { value, format: minute === undefined ? 14 : 22 } : undefined;
    return { text: minute === undefined ? text : `${text} ${timeOf(minute)}`, number };
  }
}
