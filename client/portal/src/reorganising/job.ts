// SPDX-License-Identifier: Apache-2.0
/** The reads and writes that both reorganizations use. Each waits and repeats while the gateway is unreachable. */
import { reorganising as words } from "words/reorganising";

import { fromText } from "../bytes";
import { ask, Problem } from "../data/ask";
import { CONTENT_SIZE_MAX, omitDistrictsIfLarge } from "../kindergartens/content";
import type { Content, StoredDetails } from "../kindergartens/stored";
import type { Command } from "../record/record";
import type { Actor } from "../staff/answers";
import { isRefusal, patiently, type Tell, writeOnce } from "../staff/bulk";
import type { Session } from "../staff/session";
import { t } from "../words/say";
import type { Listed } from "./listing";

/** One run of an action, in the name of the administrator of one territory. */
export interface Job {
  session: Session;
  actor: Actor;
  /** A random text that is part of the run's request ids. */
  occasion: string;
  /** Names the stage whose progress is reported next. */
  begin: (sentence: string) => void;
  tell: Tell;
}

/** The applications for which an entry was refused, by their numbers. */
export type Refusals = Map<number, Problem>;

export type ApplicationCommand = Extract<Command, { application: number }>;

/** Whether PROBLEM concerns one application, so that the work can continue with the others. */
export const concernsOne = (problem: unknown): problem is Problem => isRefusal(problem) || (problem instanceof Problem && problem.type === "changed");

/** Returns the REFUSALS of the applications that are LEFT. Another administrator may have dealt with the others. */
export function refusalsAmong(refusals: Refusals, left: Listed[]): Refusals {
  const numbers = new Set(left.map(({ application }) => application));
  return new Map([...refusals].filter(([number]) => numbers.has(number)));
}

export const write = (job: Job, command: ApplicationCommand, besides = {}): Promise<unknown> =>
  writeOnce(`applications/${command.application}/${command.type}`, command, job, job.occasion, besides);

/** Withdraws an application, or records that its child has left. It is refused as `changed` if the application's state or
 * queue, or anything in ALSO_SEEN, is no longer as listed. */
export function end(job: Job, { application, state, category, birth_year, kind, attends }: Listed, alsoSeen = {}): Promise<unknown> {
  const seen = { state, category, birth_year, kind, ...alsoSeen };
  return write(job, { type: attends ? "leave" : "withdraw", application }, { seen });
}

/** Replaces the details STORED of the object NAME with CONTENT. Throws: a Problem. */
export async function writeDetails(job: Job, name: string, stored: StoredDetails, content: Content): Promise<void> {
  const { territory, kindergarten, entry } = stored;
  const text = JSON.stringify(omitDistrictsIfLarge(content));
  const unusable = new Problem("bad_details", t(words.bad_details, { name }));
  if (fromText(text).length > CONTENT_SIZE_MAX) throw unusable;
  try {
    await writeOnce("details", { type: "details", territory, kindergarten, content: text }, job, job.occasion, { seen: { entry } });
  } catch (problem) {
    throw problem instanceof Problem && problem.type === "invalid" ? unusable : problem;
  }
}

/** Sets the KEYS of a territory's details, which may depend on the stored content, and keeps all others. A key whose value
 * is `undefined` is removed. Nothing is written if the details already have these values. Throws: a Problem. */
export function changeDetails(job: Job, { territory, name }: { territory: number; name: string }, keys: (stored: Content) => Content): Promise<void> {
  return patiently(job, async () => {
    const stored = await ask<StoredDetails>(`territories/${territory}/details`, { authorize: job.session.authorize });
    const content = { ...stored.content, ...keys(stored.content) };
    if (JSON.stringify(content) !== JSON.stringify(stored.content)) await writeDetails(job, name, stored, content);
  });
}
