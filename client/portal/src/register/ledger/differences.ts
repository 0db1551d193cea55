// SPDX-License-Identifier: Apache-2.0
/** Turns the differences between a register and the ledger into corrections. It performs no I/O. */
import { isLower } from "../../data/callingOrder";
import { groupBy } from "../layout/marks";
import type { Gone } from "../model";
import { type Compared, type Fact, isActive, isLive, type Known, localDay, looksImported, type Present, usesPortal } from "./known";

/** The kinds of correction, in the order in which they are shown. `returns`: the file has a child waiting whose application has
 * ended. `missing`: an earlier import entered a child that this file lacks. */
export const SUBJECTS = ["date", "order", "category", "queue", "attends", "left", "returns", "missing"] as const;
export type Subject = (typeof SUBJECTS)[number];

/** Why a correction is not selected by default. `changed`: somebody changed this fact after the import. `entered`: no import
 * created the application. `offered`: the child is being offered a place. `absent`: the file does not mention the child.
 * `ended`: the file may be older than the end of the application. `placed`: the child would lose its place, about which a register
 * of the queue may know nothing. `used`: the family uses the portal, and would lose its list or its notifications. */
export type Doubt = "changed" | "entered" | "offered" | "absent" | "ended" | "placed" | "used";

/** Why the rules would refuse a correction. `cancels`: it ends a call or a referral (R57), which needs a reason for the family and
 * is therefore done at the desk. `notifier`: it is not known what the correction would erase. */
export type Obstacle = "cancels" | "called" | "referred" | "paused" | "enrolled" | "transfer" | "notifier";

export interface Correction {
  subject: Subject;
  known: Known;
  /** The child as the file has it. It is absent for `left` and `missing`. */
  wanted?: Compared;
  gone?: Gone;
  /** For `attends`. */
  kindergarten?: number;
  doubt?: Doubt;
  obstacle?: Obstacle;
}

/** The result of reading the ledger for one file. */
export interface Comparison {
  children: Compared[];
  /** The live or attending applications of the children that have left. */
  gone: { gone: Gone; known: Known }[];
  /** The live or attending applications of earlier imports that the file does not mention. */
  missing: Known[];
  now: string;
  /** The notifier did not answer, so no application has `stored`. */
  isNotifierDown?: boolean;
}

/** Returns the kindergarten that the file means for a child with a place, or undefined while that is not known. */
export type KindergartenOf = (child: Compared) => number | undefined;

const FACTS: Record<Subject, Fact> = {
  date: "date",
  order: "date",
  category: "category",
  queue: "queue",
  attends: "place",
  left: "place",
  returns: "place",
  missing: "place",
};

/** Whether the correction ends the child's wait or takes its place. That erases its list, addresses and contact. */
export const erases = ({ subject, known }: Pick<Correction, "subject" | "known">): boolean =>
  FACTS[subject] === "place" && isActive(known);

function doubtOf(subject: Subject, known: Known, isImported: boolean): Doubt | undefined {
  const isUsed = erases({ subject, known }) && usesPortal(known);
  if (subject === "missing") return isUsed ? "used" : "absent";
  if (known.changed.includes(FACTS[subject])) return "changed";
  if (!isImported) return "entered";
  if (isUsed && known.state !== "called" && known.state !== "referred") return "used";
  if ((subject === "returns" || subject === "left") && known.attends) return "placed";
  if (subject === "returns") return "ended";
  return FACTS[subject] === "place" && (known.state === "called" || known.state === "referred") ? "offered" : undefined;
}

/** Follows R15, R15a, R16, R38, R43, R44 and R45. A child that got its place in another way than by an import is not put back into
 * the queue from a file, although the rules would allow it. */
function obstacleOf(subject: Subject, { state, in_transfer, changed }: Known): Obstacle | undefined {
  if (in_transfer && FACTS[subject] === "place") return "transfer";
  if (subject === "left" || subject === "missing") return undefined;
  if (subject === "returns") return state === "enrolled" && changed.includes("place") ? "enrolled" : undefined;
  if (subject === "attends") return state === "referred" || state === "paused" ? state : undefined;
  if (state === "called") return subject === "category" ? undefined : state;
  return state === "referred" || state === "enrolled" ? state : undefined;
}

export const lowersCategory = (known: Known, wanted: Compared): boolean => isLower(wanted.category, known.category);

const cancels = (subject: Subject, known: Known, wanted: Compared): boolean =>
  (known.state === "called" || known.state === "referred") && (subject === "queue" || (subject === "category" && lowersCategory(known, wanted)));

const correctionOf = (subject: Subject, known: Known, isImported: boolean): Correction => ({
  subject,
  known,
  doubt: doubtOf(subject, known, isImported),
  obstacle: obstacleOf(subject, known),
});

/** Whether an import stopped between creating the child's resting application and recording its place. */
export const isUnfinished = ({ attends, known, applied_ms, isUndated }: Compared): boolean =>
  attends !== undefined &&
  known?.origin === "import" &&
  known.state === "resting" &&
  known.changed.length === 0 &&
  (isUndated === true || known.applied_ms === applied_ms);

/** Returns the waiting children whose order within their day must be corrected. A row that is added or removed shifts the numbers
 * of all later rows, so different milliseconds matter only where they would give another order than the file has. */
function findMisordered({ children, now }: Comparison): Set<Compared> {
  const isOnItsDay = ({ known, day }: Compared): boolean => known !== undefined && localDay(known.applied_ms, now) === day;
  const waiting = children.filter(({ attends, known, isImported }) => attends === undefined && (!known || (isImported && isLive(known))));
  const days = groupBy(waiting, ({ birth_year, kind, category, day }) => `${birth_year} ${kind} ${category} ${day}`);
  const misordered = new Set<Compared>();
  for (const day of days.values()) {
    // A child that is new or gets another day will have the file's time.
    const times = day.sort((a, b) => a.applied_ms - b.applied_ms).map((child) => (isOnItsDay(child) ? child.known!.applied_ms : child.applied_ms));
    if (times.every((time, i) => i === 0 || times[i - 1] < time)) continue;
    for (const child of day) if (isOnItsDay(child) && child.known!.applied_ms !== child.applied_ms) misordered.add(child);
  }
  return misordered;
}

function subjectsOf(child: Present, { now }: Comparison, isMisordered: boolean, kindergarten?: number): Subject[] {
  const { known } = child;
  if (child.attends === undefined && !isLive(known)) return ["returns"];
  const differs: Partial<Record<Subject, boolean>> = {
    date: !child.isUndated && localDay(known.applied_ms, now) !== child.day,
    order: isMisordered,
    category: known.category !== child.category,
    queue: known.birth_year !== child.birth_year || known.kind !== child.kind,
    attends: kindergarten !== undefined && kindergarten !== known.attends && !isUnfinished(child),
  };
  return SUBJECTS.filter((subject) => differs[subject]);
}

export function findCorrections(comparison: Comparison, kindergartenOf: KindergartenOf): Correction[] {
  const misordered = findMisordered(comparison);
  const corrections = comparison.children.flatMap((wanted): Correction[] => {
    const { known, attends, isImported } = wanted;
    if (!known) return [];
    const kindergarten = attends === undefined ? undefined : kindergartenOf(wanted);
    return subjectsOf({ ...wanted, known }, comparison, misordered.has(wanted), kindergarten).map((subject) => ({
      ...correctionOf(subject, known, isImported),
      ...(cancels(subject, known, wanted) && { obstacle: "cancels" as const }),
      wanted,
      kindergarten,
    }));
  });
  const all = [
    ...corrections,
    ...comparison.gone.map(({ gone, known }) => ({ ...correctionOf("left", known, looksImported(known)), gone })),
    ...comparison.missing.map((known) => correctionOf("missing", known, true)),
  ];
  const isBlind = (one: Correction): boolean => !!comparison.isNotifierDown && !one.obstacle && erases(one);
  return all.map((one) => (isBlind(one) ? { ...one, obstacle: "notifier" } : one));
}

/** Whether earlier imports have children, and the file has none of them. It may then belong to another territory. */
export const isUnrelated = ({ children, gone, missing }: Pick<Comparison, "children" | "gone" | "missing">): boolean =>
  missing.length > 0 && gone.length === 0 && !children.some(({ isImported }) => isImported);
