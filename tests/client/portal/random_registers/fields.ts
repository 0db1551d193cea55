// SPDX-License-Identifier: Apache-2.0
/** Chooses the columns of a generated table, and writes their cells. */
import type { Role, Use } from "../../../../client/portal/src/register/model";
import type { Cell } from "./files";
import { pad, type Person, randomDay, randomName, type Registry, type Topic, TOPICS } from "./people";
import type { Pen } from "./plan";
import { type Fact, HEADINGS, LOWER_HEADINGS, meaningOf, UPPER_HEADINGS, VALUES, WORDS } from "./wordings";

export interface Field {
  heading: string;
  /** In headings of two rows: what stands above this column and its neighbours, and what then stands below. */
  upper?: string;
  lower?: string;
  /** How a clerk would explain the column. */
  roles?: Role[];
  use?: Use;
  /** The topic whose values the column has. */
  topic?: Topic;
  /** SERIAL counts the rows of the table or section from 1. */
  cell(person: Person, serial: number): Cell;
}

function writtenIin({ iin, mistake }: Person): string {
  if (mistake === "no_iin") return "";
  return mistake === "wrong_iin" ? iin.slice(0, 11) + ((Number(iin[11]) + 1) % 10) : iin;
}

function childFields(pen: Pen): Field[] {
  const { names } = pen.plan;
  const upper = pen.say(UPPER_HEADINGS.child);
  if (names === "with iin") {
    const pattern = pen.dice.pick(["N, I", "N\nI", "N (I)", "I N"]);
    const cell = (person: Person) => ({ text: pattern.replace("N", person.name).replace("I", writtenIin(person)) });
    return [{ heading: pen.say(HEADINGS.nameAndIin), roles: ["name", "iin"], cell }];
  }
  const iin: Field = {
    heading: pen.say(HEADINGS.iin),
    upper,
    lower: pen.say(LOWER_HEADINGS.iin),
    roles: ["iin"],
    cell: (person) => (writtenIin(person) ? pen.iin(writtenIin(person)) : { text: "" }),
  };
  if (names === "whole") {
    return [{ heading: pen.say(HEADINGS.name), upper, lower: pen.say(LOWER_HEADINGS.name), roles: ["name"], cell: ({ name }) => ({ text: name }) }, iin];
  }
  const partOf = (heading: string, i: number): Field => ({ heading, upper, roles: i === 0 ? ["name"] : [], cell: ({ name }) => ({ text: name.split(" ")[i] }) });
  return [...[pen.say(HEADINGS.surname), pen.say(HEADINGS.given)].map(partOf), iin];
}

function dateFields(pen: Pen): Field[] {
  const { order } = pen.plan;
  const upper = pen.say(UPPER_HEADINGS.date);
  const born: Field = { heading: pen.say(HEADINGS.born), upper, lower: pen.say(LOWER_HEADINGS.born), roles: ["born"], cell: (person) => pen.date(person.born) };
  const applied: Field = {
    heading: pen.say(HEADINGS.applied),
    upper,
    lower: pen.say(LOWER_HEADINGS.applied),
    roles: ["applied"],
    cell: ({ day, minute, mistake }) => (mistake === "wrong_day" ? { text: "31.02.2025" } : pen.date(day, order === "moment" ? minute : undefined)),
  };
  const time: Field = { heading: pen.say(HEADINGS.time), roles: ["time"], cell: ({ minute }) => pen.time(minute) };
  return [...(pen.dice.chance(85) ? [born] : []), applied, ...(order === "time" ? [time] : [])];
}

/** A column that is filled only for the children of whom FACT is true. It has ticks, dates or kindergartens. */
function tickField(pen: Pen, topic: Topic, fact: Exclude<Fact, "general" | "waits" | "ordinary">): Field {
  const [tick, noTick] = [pen.say(WORDS.tick), pen.say(WORDS.noTick)];
  const content = topic === "state" ? pen.dice.pick(["tick", "date", fact === "attends" ? "kindergarten" : "date"]) : "tick";
  const filled = (): Cell =>
    content === "date" ? pen.date(randomDay(pen.dice, 2026)) : { text: content === "tick" ? tick : pen.say(WORDS.kindergarten) };
  return {
    heading: pen.say(HEADINGS[fact]),
    use: content === "kindergarten" ? "attends" : "values",
    cell: (person) => (person[topic] === fact ? { ...filled(), meaning: fact } : { text: content === "tick" ? noTick : "" }),
  };
}

function topicFields(pen: Pen, topic: Topic, codes: string[]): Field[] {
  const carrier = pen.plan.carriers[topic];
  const [ordinary, ...others] = TOPICS[topic];
  if (carrier === "ticks") return others.map((fact) => tickField(pen, topic, fact));
  if (carrier !== "words" && carrier !== "codes" && carrier !== "merged") return [];
  const isOrdinarySaid = pen.dice.chance(50);
  const cell = (person: Person): Cell => {
    const fact = person[topic];
    const meaning = meaningOf(fact);
    if (carrier === "codes") return { text: codes[TOPICS.category.indexOf(person.category)], meaning };
    if (fact !== ordinary || isOrdinarySaid) return { text: pen.say(VALUES[fact]), meaning };
    // A privilege that was withdrawn is struck out.
    const isWithdrawn = topic === "category" && carrier === "words" && pen.plan.isWorkbook && pen.dice.chance(4);
    return isWithdrawn ? { text: pen.say(VALUES.first_priority), isStruck: true } : { text: "" };
  };
  return [{ heading: pen.say(HEADINGS[topic]), use: "values", topic, cell }];
}

/** Returns one column that lists all wishes, or a numbered column for each of two. */
function wishFields(pen: Pen): Field[] {
  const own = pen.wishPen!;
  const heading = pen.say(HEADINGS.wish);
  const cellOf = (first: string, count: number): Cell => {
    const wishes = Array.from({ length: count }, (_, i) => (i === 0 ? first : own.say(WORDS.furtherWish)));
    return { text: count > 0 ? wishes.join(own.say(WORDS.or)) : own.say(WORDS.noWish), wishes };
  };
  if (own.dice.chance(75)) return [{ heading, use: "wishes", cell: () => cellOf(pen.say(WORDS.kindergarten), own.dice.below(4)) }];
  const numbered = own.say(HEADINGS.choice, "#");
  return [pen, own].map((one, i) => ({ heading: numbered.replace("#", String(i + 1)), use: "wishes", cell: () => cellOf(one.say(WORDS.kindergarten), own.dice.below(2)) }));
}

/** Columns that say nothing about a child's place in the queue, although several look as if they did. */
function idleFields(pen: Pen, registry: Registry): Field[][] {
  const { dice } = pen;
  const upper = pen.say(UPPER_HEADINGS.parent);
  const parent: Field = { heading: pen.say(HEADINGS.parent), upper, lower: pen.say(LOWER_HEADINGS.name), roles: ["parent"], cell: () => ({ text: randomName(dice) }) };
  const parentIin: Field = {
    heading: pen.say(HEADINGS.parentIin),
    upper,
    lower: pen.say(LOWER_HEADINGS.iin),
    cell: () => pen.iin(registry.iinOf(`${1985 + dice.below(19)}-99-99`)),
  };
  const remark = () => (dice.chance(70) ? "" : dice.chance(60) ? pen.say(WORDS.harmless) : pen.say(WORDS.sibling, registry.iinOf(randomDay(dice, 2020))));
  const all: Field[][] = [
    dice.pick([[parent], [parent, parentIin], [parent, parentIin]]),
    [{ heading: pen.say(HEADINGS.phone), roles: ["phone"], cell: () => ({ text: `${dice.pick(["8 700 000 00 ", "+770000000", "870000000"])}${pad(dice.below(100))}` }) }],
    [{ heading: pen.say(HEADINGS.address), cell: () => ({ text: pen.say(WORDS.address) }) }],
    [{ heading: pen.say(HEADINGS.sex), cell: () => ({ text: pen.say(WORDS.sexes) }) }],
    wishFields(pen),
    [{ heading: pen.say(HEADINGS.updated), cell: () => pen.date(randomDay(dice, 2026)) }],
    [{ heading: pen.say(HEADINGS.receipt), cell: () => pen.number(1000 + dice.below(9000)) }],
    [{ heading: pen.say(HEADINGS.remarks), cell: () => ({ text: remark() }) }],
  ];
  return all.filter(() => dice.chance(25));
}

/** PEOPLE are all children of the register, in the order of their applications. CODES stand for the three categories. */
export function chooseFields(pen: Pen, registry: Registry, people: Person[], codes: string[]): Field[] {
  const { dice, plan } = pen;
  const serial: Field = { heading: pen.say(HEADINGS.serial), roles: plan.order === "rows" ? ["number"] : [], cell: (_, number) => pen.number(number) };
  const position: Field = {
    heading: pen.say(HEADINGS.position),
    roles: ["number"],
    cell: (person) => pen.number(1 + people.findIndex(({ iin }) => iin === person.iin)),
  };
  const groups = [
    childFields(pen),
    dateFields(pen),
    plan.order === "position" ? [position] : [],
    ...(["category", "kind", "state"] as const).map((topic) => topicFields(pen, topic, codes)),
    ...idleFields(pen, registry),
  ];
  return [...(dice.chance(80) ? [serial] : []), ...(dice.chance(40) ? dice.shuffled(groups) : groups).flat()];
}
