// SPDX-License-Identifier: Apache-2.0
/** Children who go together name each other in a ring (R35): two, or three. */
import { act_step as step } from "words/desk";

import type { Application } from "../data/answers";
import type { Writing } from "../staff/writing";
import { t } from "../words/say";
import { seenOf } from "./acts";
import { isLive } from "./related";
import type { Step } from "./steps";

export interface Naming {
  child: Application;
  /** Whom it names from then on; 0: nobody. */
  twin: number;
}

/** What is written to let CHILDREN go together. Who names the next one already begins: so nobody's twins are other ones than
 * the clerk saw until it is its turn. */
export function ringOf(children: Application[]): Naming[] {
  const ring = children.map((child, i) => ({ child, twin: children[(i + 1) % children.length].application }));
  const first = ring.findIndex(({ child, twin }) => child.family?.twins?.[0] === twin);
  return first < 0 ? ring : [...ring.slice(first), ...ring.slice(0, first)];
}

/** What is written to take FIRST out of its ring: who named it names the next one, and it names nobody. OTHERS are the rest of
 * the ring. In this order it can be begun again. */
export function partingOf(first: Application, others: Application[]): Naming[] {
  const next = others.find(({ application }) => application === first.family?.twins?.[0]);
  const before = others.find((other) => isLive(other) && other.family?.twins?.[0] === first.application);
  const heir = next && next !== before && isLive(next) ? next.application : 0;
  return [...(before ? [{ child: before, twin: heir }] : []), { child: first, twin: 0 }];
}

export const twinSteps = (namings: Naming[], evidence: string): Step[] =>
  namings.map(({ child, twin }) => {
    const { application } = child;
    return {
      name: t(step.twin, { application: String(application) }),
      path: `applications/${application}/twin`,
      command: { type: "twin", application, twin, evidence },
      besides: seenOf(child),
    };
  });

/** Of CHILDREN the one that somebody else changed meanwhile, as it was seen, and as it is. */
export function changedOf(children: Application[], { problem }: Writing): { before: Application; now: Application } | undefined {
  const now = problem?.type === "changed" ? (problem.more.now as Application | undefined) : undefined;
  const before = children.find(({ application }) => application === now?.application);
  return now && before && { before, now };
}
