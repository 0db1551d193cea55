// SPDX-License-Identifier: Apache-2.0
/** Orders the children who applied on the same day, by the time of day and by the register's №.
 *
 * Without a time of day, a child's `order` depends only on its own № or row, unless another section has the same. A register
 * that an earlier version imported thus compares as unchanged, and a row that is corrected later finds its place. */
import type { Child, Position } from "../model";
import type { Asker } from "./asking";
import { DAY_MS } from "./days";
import { groupBy } from "./marks";
import type { Line } from "./tables";

/** A child with what else its row says about its position. */
export interface Applicant {
  child: Child;
  line: Line;
  /** Milliseconds since midnight. Midnight itself counts as no time. */
  time?: number;
  /** Its № is only a count of the rows. */
  isSerial: boolean;
}

/** This many milliseconds of a day come after every №. */
const UNNUMBERED_MS = 10_000_000;

const queueOf = ({ child }: Applicant): string => `${child.birth_year} ${child.kind} ${child.category}`;
const isNumbered = ({ child }: Applicant): boolean => child.order < UNNUMBERED_MS;
const byNumber = (a: Applicant, b: Applicant): number => a.child.order - b.child.order;
const byTime = (a: Applicant, b: Applicant): number => (a.time ?? DAY_MS) - (b.time ?? DAY_MS) || byNumber(a, b);

/** Children without a № of their own follow the others, in the order of their rows. */
function orderByNumber(sameDay: Applicant[]): void {
  const taken = new Set<string>();
  for (const { child, line } of sameDay) {
    const number = Number(/^(\d+)\.?$/.exec(child.number)?.[1]);
    const place = `${number} ${line.section.lines[0].id}`;
    child.order = number < UNNUMBERED_MS && !taken.has(place) ? number : UNNUMBERED_MS + child.row + 1;
    // Those who have a place are often numbered in a list of their own.
    if (child.attends === undefined) taken.add(place);
  }
  // Sheets and sections can be numbered separately. Of equal numbers, the earlier one's comes first, and the later ones move up.
  let last = -1;
  for (const { child } of sameDay.filter((one) => one.child.attends === undefined).sort(byNumber)) child.order = last = Math.max(child.order, last + 1);
}

function contradicts(sameDay: Applicant[]): boolean {
  const both = sameDay.filter((one) => one.time !== undefined && isNumbered(one)).sort(byNumber);
  return both.some((one, i) => i > 0 && one.time! < both[i - 1].time!);
}

/** Each child gets its time, or the next free millisecond. A child without a time is placed by its № if the numbers agree with
 * the times, and otherwise last. */
function orderByTime(sameDay: Applicant[]): void {
  const sorted = [...sameDay].sort(sameDay.every(isNumbered) && !contradicts(sameDay) ? byNumber : byTime);
  let last = -1;
  for (const { child, time = 0 } of sorted) child.order = last = Math.min(Math.max(time, last + 1), DAY_MS - 1);
}

function findMisnumbered(applicants: Applicant[]): Line[] {
  const numbered = applicants.filter((one) => isNumbered(one) && !one.isSerial && one.child.attends === undefined);
  const queues = [...groupBy(numbered, ({ line }) => line.section).values()].flatMap((section) => [...groupBy(section, queueOf).values()]);
  const misnumbered = queues.flatMap((queue) => queue.sort(byNumber).filter(({ child }, i) => i > 0 && child.day < queue[i - 1].child.day));
  return misnumbered.map(({ line }) => line).sort((a, b) => a.id - b.id);
}

/** Sets the `order` of each child. APPLICANTS are in the order of the file. */
export function giveOrder(applicants: Applicant[], asker: Asker): { unnumbered: Position[]; misnumbered: Position[] } {
  const dated = applicants.filter(({ child }) => !child.isUndated);
  const days = [...groupBy(dated, (one) => `${queueOf(one)} ${one.child.day}`).values()];
  days.forEach(orderByNumber);
  const unnumbered = dated.filter((one) => !isNumbered(one) && one.time === undefined && one.child.attends === undefined).map(({ line }) => line);
  const misnumbered = findMisnumbered(dated);

  const timed = days.filter((sameDay) => sameDay.some(({ time }) => time !== undefined));
  const disputed = timed.filter(contradicts).flat();
  const rows = disputed.map(({ line }) => line).sort((a, b) => a.id - b.id);
  const proposal = disputed.every(({ isSerial }) => isSerial) ? { guess: "time" } : { suggestion: "time" };
  const within = rows.length > 0 && asker.ask({ about: "within", key: "within", text: "", rows, options: ["time", "number"], ...proposal });
  if (within !== "number") timed.forEach(orderByTime);
  return { unnumbered, misnumbered };
}
