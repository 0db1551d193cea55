// SPDX-License-Identifier: Apache-2.0
/** The invented children of a generated register. They are the truth with which the page's result is compared. */
import type { Category, Kind } from "../../../../client/portal/src/data/answers";
import { readIin } from "../../../../client/portal/src/data/iin";
import type { Dice } from "../support/dice";
import { NAMES, SURNAMES } from "./wordings";

export const TODAY = "2026-11-24T10:00:00+05:00";

export interface Person {
  iin: string;
  name: string;
  born: string;
  day: string;
  /** The minute of the day at which the application was filed. No two children have the same. */
  minute: number;
  category: Category;
  kind: Kind;
  state: "waits" | "attends" | "left";
  /** The file has a mistake in the child's row, so the child must be listed and not imported. */
  mistake?: "no_iin" | "wrong_iin" | "wrong_day";
}

/** The properties of a child that a register can express in many ways, and their values. The first value is the ordinary one. */
export const TOPICS = {
  category: ["general", "first_priority", "out_of_turn"],
  state: ["waits", "attends", "left"],
  kind: ["ordinary", "correctional"],
} as const;
export type Topic = keyof typeof TOPICS;

export const pad = (number: number, length = 2): string => String(number).padStart(length, "0");

export const randomDay = (dice: Dice, year: number): string => `${year}-${pad(1 + dice.below(10))}-${pad(1 + dice.below(28))}`;

export const randomName = (dice: Dice): string => `${dice.pick(SURNAMES)} ${dice.pick(NAMES)}`;

/** Issues identity numbers, each of them once. */
export class Registry {
  private serial = 9000;

  iinOf(born: string): string {
    const start = `${born.replace(/-/g, "").slice(2)}${born < "2000" ? 4 : 6}${this.serial++}`;
    return [..."0123456789"].map((digit) => readIin(start + digit)).find(Boolean) ?? this.iinOf(born);
  }
}

/** Returns the children in the order of their applications. Many apply on one day, so that the order within a day matters. Only the
 * TOPICS that the register expresses vary. */
export function makePeople(dice: Dice, registry: Registry, topics: Topic[]): Person[] {
  const days = Array.from({ length: 2 + dice.below(8) }, () => randomDay(dice, 2025));
  const years = dice.shuffled([2021, 2022, 2023, 2024]).slice(0, 1 + dice.below(3));
  const hasMistakes = dice.chance(25);
  const valueOf = <T>(topic: Topic, values: readonly T[]): T => (topics.includes(topic) && dice.chance(55) ? dice.pick(values) : values[0]);
  const count = 6 + dice.below(30);
  const people = dice.shuffled(Array.from({ length: count }, (_, i) => i)).map((turn): Person => {
    const born = randomDay(dice, dice.pick(years));
    return {
      iin: registry.iinOf(born),
      name: randomName(dice),
      born,
      day: dice.pick(days),
      minute: 8 * 60 + turn * 15 + dice.below(15),
      category: valueOf("category", TOPICS.category),
      kind: valueOf("kind", TOPICS.kind),
      state: valueOf("state", TOPICS.state),
      mistake: hasMistakes && dice.chance(10) ? dice.pick(["no_iin", "wrong_iin", "wrong_day"] as const) : undefined,
    };
  });
  return people.sort((a, b) => a.day.localeCompare(b.day) || a.minute - b.minute);
}
