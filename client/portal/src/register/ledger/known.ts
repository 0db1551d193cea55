// SPDX-License-Identifier: Apache-2.0
/** The ledger's applications as an import sees them, and which of them belongs to a child of the file. */
import type { Kind } from "../../data/answers";
import type { Schemas, With } from "../../data/schemas";
import type { Child } from "../model";

const MINUTE_MS = 60_000;

export type Fact = Known["changed"][number];

/** What the notifier has for an application. */
export type Stored = Schemas["StoredContacts"]["applications"][number];

/** An application in the response of `known`. stored.ts adds what the notifier has for it, if anything. */
export type Known = { stored?: Stored } &
  With<Schemas["KnownChildren"]["applications"][number], "birth_year" | "category" | "origin" | "changed">;

/** A child of the file beside its application. */
export interface Compared extends Child {
  /** Its pseudonym, or "" if the portal has none for its identity number. */
  child: string;
  /** The time of application that the file gives. */
  applied_ms: number;
  known?: Known;
  /** Whether an import created `known`. */
  isImported: boolean;
  /** The code of `known`, or "" if this browser does not have it. */
  code: string;
  /** A code that this browser keeps for the child, and that must not be given out again. */
  spentCode?: string;
}

/** A child that has an application. */
export type Present = Compared & { known: Known };

export const isLive = ({ state }: Known): boolean => state !== "enrolled" && state !== "withdrawn";
export const isActive = (known: Known): boolean => isLive(known) || known.attends !== undefined;

/** Whether the family has written or subscribed with its code. Nothing records that it has only opened its page. */
export const usesPortal = ({ authors = [], stored }: Known): boolean =>
  authors.includes("family") || !!stored?.by_family;

/** Whether the family has used its code, or has got it from a clerk. */
export const isCodeInUse = (known: Known): boolean => usesPortal(known) || known.changed.includes("code");

/** Earlier releases and `kezek load` do not mark their entries. Their dates have the register number in the milliseconds,
 * whereas a clerk enters a whole minute or the end of a day. */
export const looksImported = ({ origin, applied_ms }: Known): boolean =>
  origin === "import" || (origin === "dated" && applied_ms % MINUTE_MS !== 0 && applied_ms % MINUTE_MS !== MINUTE_MS - 1);

/** Returns the time in the local form of NOW, which has the territory's offset. */
export function localTime(time_ms: number, now: string): string {
  const offset_ms = Date.parse(`${now.slice(0, 19)}Z`) - Date.parse(now);
  return new Date(time_ms + offset_ms).toISOString().slice(0, 19) + now.slice(19);
}

export const localDay = (time_ms: number, now: string): string => localTime(time_ms, now).slice(0, 10);

/** The order within a day is in the milliseconds. A child without a date gets the start of today, which is never in the future. */
export const appliedAt = ({ day, order, isUndated }: Child, now: string): number => Date.parse(`${day}T00:00:00${now.slice(19)}`) + (isUndated ? 0 : order);

/** What the whole file says beside the child that is being matched. */
export interface Context {
  /** The kinds in which the file has this child. */
  ownKinds: Kind[];
  /** The kinds in which it has any child. */
  allKinds: Set<Kind>;
  now: string;
}

function chooseAmong(applications: Known[], hasPlace: boolean): Known | undefined {
  const [live, attending] = [applications.find(isLive), applications.find(({ attends }) => attends !== undefined)];
  return (hasPlace ? (attending ?? live) : (live ?? attending)) ?? applications[applications.length - 1];
}

/** Returns the application of CHILD among all APPLICATIONS with its pseudonym, or undefined if it needs a new one.
 *
 * An application of the other kind counts if only its kind was corrected, in the file or in the ledger. It does not count if
 * the file looks like a separate register of one kind, because a child may wait in both queues. */
export function findApplication(child: Child, applications: Known[], { ownKinds, allKinds, now }: Context): Known | undefined {
  const hasPlace = child.attends !== undefined;
  const isCorrected = (known: Known): boolean =>
    !ownKinds.includes(known.kind) &&
    looksImported(known) &&
    (known.changed.includes("queue") || localDay(known.applied_ms, now) === child.day || (allKinds.has(known.kind) && isLive(known)));
  const same = applications.filter(({ kind }) => kind === child.kind);
  const known = chooseAmong(same.length > 0 ? same : applications.filter(isCorrected), hasPlace);
  // Reinstating it would make the child wait until its place is recorded.
  return hasPlace && known?.state === "withdrawn" ? undefined : known;
}
