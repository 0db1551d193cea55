// SPDX-License-Identifier: Apache-2.0
/** The stairs of a number as lines and labels, for a drawing of a given width. No part of this knows the page. */
import type { Day } from "../data/answers";
import { addDays, daysBetween } from "../words/dates";

export interface Step {
  /** From which day to which day the number was the same; figures are pixels. */
  from: number;
  to: number;
  y: number;
  position: number;
}

export interface Stairs {
  steps: Step[];
  /** A pixel for each month that begins in between, and its number from 0. */
  months: { x: number; month: number }[];
}

/** What is left free: above for the last number, on the right for the dot. */
const TOP = 42;
const RIGHT = 14;

/** Place 1 is on top, so a higher step is a nearer turn. DAYS are the newest first. A number that is 0 (not waiting)
 * leaves a gap. */
export function makeStairs(days: Day[], from: string, today: string, width: number, height: number): Stairs {
  const oldest = days[days.length - 1];
  if (!oldest) return { steps: [], months: [] };
  const start = oldest.before === 0 || from < oldest.date ? (oldest.before === 0 ? oldest.date : from) : oldest.date;
  const length = Math.max(daysBetween(start, today), 1);
  const x = (date: string) => (Math.min(Math.max(daysBetween(start, date), 0), length) / length) * (width - RIGHT);

  const numbers = [{ date: start, position: oldest.before }];
  for (const { date, after } of [...days].reverse()) numbers.push({ date, position: after });
  const seen = numbers.map(({ position }) => position).filter((position) => position > 0);
  const best = Math.min(...seen);
  const worst = Math.max(...seen, best + 1);
  const y = (position: number) => TOP + ((position - best) / (worst - best)) * (height - TOP - 18);

  const steps = numbers.map(({ date, position }, i) => ({
    from: x(date),
    to: i + 1 < numbers.length ? x(numbers[i + 1].date) : width - RIGHT,
    y: y(position),
    position,
  }));
  return { steps: steps.filter(({ position }) => position > 0), months: monthsIn(start, today, x) };
}

function monthsIn(start: string, today: string, x: (date: string) => number): Stairs["months"] {
  const months = [];
  for (let date = addDays(`${start.slice(0, 7)}-01`, 31); ; date = addDays(date, 31)) {
    const first = `${date.slice(0, 7)}-01`;
    if (first > today) return start.endsWith("-01") ? [{ x: 0, month: Number(start.slice(5, 7)) - 1 }, ...months] : months;
    months.push({ x: x(first), month: Number(first.slice(5, 7)) - 1 });
    date = first;
  }
}

/** Which steps have room for their number: those wider than it, away from the last one's. */
export function labelled(steps: Step[], widthOf: (position: number) => number, lastWidth: number): Step[] {
  const end = steps[steps.length - 1];
  return steps.slice(0, -1).filter((step) => {
    const half = widthOf(step.position) / 2;
    const middle = (step.from + step.to) / 2;
    const isWide = step.to - step.from >= 2 * half + 2;
    const isUnderLast = middle + half > end.to + RIGHT - lastWidth - 4 && step.y - end.y < 12;
    const isAtDot = middle + half > end.to - 10 && step.y - end.y < 28;
    return isWide && !isUnderLast && !isAtDot;
  });
}
