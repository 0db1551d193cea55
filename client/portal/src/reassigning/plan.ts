// SPDX-License-Identifier: Apache-2.0
/** A reassignment of attending children from one section of a kindergarten to another: its entries, and its outcome. */
import type { Schemas } from "../data/schemas";
import type { Mark } from "../desk/evidence";
import type { Command } from "../record/record";

export type Child = Schemas["Attendance"]["attending"][number];

/** The browser stores it from before the first entry until the user has seen the outcome. */
export interface Plan {
  /** A random text that is part of the request ids, so that a repeated run writes each entry once. */
  occasion: string;
  from: number;
  to: number;
  /** As the preview showed them, in the order of writing. */
  children: Child[];
  /** The rules accept a mover's list only while the territory has transfers (R47). */
  restoresWishes: boolean;
  mark: Mark;
  /** Whether every child has been written or refused. */
  isComplete?: boolean;
}

export const isMover = ({ wishes }: Child): boolean => wishes.length > 0;

/** Returns why CHILD cannot be reassigned, if there is a reason. */
export const obstacleOf = ({ kind, in_transfer }: Child): "special" | "in_transfer" | undefined =>
  kind !== "ordinary" ? "special" : in_transfer ? "in_transfer" : undefined;

/** A restored list puts a mover last (R47), so movers are written in their present order. */
export const inWritingOrder = (children: Child[]): Child[] => [...children].sort((a, b) => a.wish_entry - b.wish_entry || a.application - b.application);

/** Returns the wishes that CHILD still has a use for in the section TO. */
export const remainingWishes = ({ wishes }: Child, to: number): number[] => wishes.filter((wish) => wish !== to);

export function commandsOf(child: Child, { to, restoresWishes, mark }: Plan): { leave: Command; attend: Command; wish?: Command } {
  const { application } = child;
  const [first = 0, second = 0, third = 0, fourth = 0, fifth = 0] = restoresWishes ? remainingWishes(child, to) : [];
  return {
    leave: { type: "leave", application },
    attend: { type: "attend", application, kindergarten: to, evidence: mark.evidence },
    wish: first === 0 ? undefined : { type: "wish", application, first, second, third, fourth, fifth },
  };
}

/** The applications of a plan, by what the ledger now says about them. */
export interface Outcome {
  moved: number[];
  /** They attend a section other than the planned one, normally still their old one. */
  unmoved: number[];
  /** They attend no section. */
  unrecorded: number[];
  /** Those of `moved` who lack the list that they should have got back. */
  wishless: number[];
}

/** NOW are the children who attend any section of the kindergarten. */
export function outcomeOf(plan: Plan, now: Child[]): Outcome {
  const current = new Map(now.map((child) => [child.application, child]));
  const outcome: Outcome = { moved: [], unmoved: [], unrecorded: [], wishless: [] };
  for (const child of [...plan.children].sort((a, b) => a.application - b.application)) {
    const found = current.get(child.application);
    outcome[!found ? "unrecorded" : found.attends === plan.to ? "moved" : "unmoved"].push(child.application);
    if (found?.attends === plan.to && !isMover(found) && commandsOf(child, plan).wish) outcome.wishless.push(child.application);
  }
  return outcome;
}
