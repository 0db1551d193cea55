// SPDX-License-Identifier: Apache-2.0
/** Sends many requests or ledger entries for one action of a staff member, and retries those that may still succeed. */
import { network } from "words";

import { fromText, sha256, toHex } from "../bytes";
import { Problem } from "../data/ask";
import { repeat } from "../data/write";
import type { Command } from "../record/record";
import type { Actor } from "./answers";
import { type Session, write } from "./session";

/** The number of concurrent reads. */
export const READS = 4;
/** The number of concurrent entries. A node writes them to its disk together. */
export const WRITES = 24;

export interface Progress {
  done: number;
  all: number;
  /** The reason why the work is waiting. */
  problem?: Problem;
  /** It is set while a limit on identity numbers slows the work. */
  limit?: { isDaily: boolean; secondsLeft: number };
}

export type Tell = (progress: Progress) => void;

/** Calls ACT for the items of all LANES, and repeats a call while the gateway is unreachable or busy. TOGETHER lanes
 * run at a time, and an item begins only after the previous one of its lane has ended.
 * Throws: the first other error, once the calls that were running have ended. */
export async function forLanes<T>(
  lanes: T[][],
  { tell }: { tell: Tell },
  together: number,
  act: (item: T) => Promise<void>,
): Promise<void> {
  const all = lanes.flat().length;
  let next = 0;
  let done = 0;
  const errors: unknown[] = [];

  /** Each write repeats itself, so this repeats only reads, and writes whose signature expired during an outage. */
  async function attempt(item: T): Promise<void> {
    if (errors.length > 0) return;
    await act(item).catch((problem: Problem) => {
      throw problem.type === "not_written" ? new Problem("offline", network.offline) : problem;
    });
    tell({ done: ++done, all });
  }
  const complete = (item: T): Promise<unknown> =>
    repeat(() => attempt(item), (problem) => tell({ done, all, problem })).catch((error) => errors.push(error));
  async function work(): Promise<void> {
    while (next < lanes.length && errors.length === 0) {
      for (const item of lanes[next++]) await complete(item);
    }
  }
  tell({ done, all });
  await Promise.all(Array.from({ length: together }, work));
  if (errors.length > 0) throw errors[0];
}

/** Like forLanes(), for ITEMS that do not depend on each other. */
export const forAll = <T>(items: T[], job: { tell: Tell }, together: number, act: (item: T) => Promise<void>) =>
  forLanes(items.map((item) => [item]), job, together, act);

/** Calls ACT until the gateway has answered it. Throws: a Problem. */
export async function patiently<T>(job: { tell: Tell }, act: () => Promise<T>): Promise<T> {
  let result!: T;
  await forAll([act], job, 1, async () => {
    result = await act();
  });
  return result;
}

export const partsOf = <T>(items: T[], size: number): T[][] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, i) => items.slice(i * size, (i + 1) * size));

/** Like forAll(), but calls ACT for parts of SIZE items. The progress counts the items. */
export function forParts<T>(items: T[], size: number, job: { tell: Tell }, together: number, act: (part: T[]) => Promise<void>): Promise<void> {
  const tell: Tell = ({ done, problem }) => job.tell({ done: Math.min(done * size, items.length), all: items.length, problem });
  return forAll(partsOf(items, size), { tell }, together, act);
}

export const requestOf = async (occasion: string, command: Command): Promise<string> =>
  toHex(await sha256(fromText(occasion + JSON.stringify(command)))).slice(0, 32);

/** Signs COMMAND and posts it to PATH. The request id is a hash of OCCASION and the command, so a retry is written once.
 *
 * The ledger also answers a later, deliberate repetition with the first result. A command that can be undone and then
 * be needed again must therefore have a new OCCASION for each run, such as newKey(). Throws: a Problem. */
export async function writeOnce<T>(
  path: string,
  command: Command,
  { session, actor }: { session: Session; actor: Actor },
  occasion: string,
  besides: object = {},
): Promise<T> {
  const request = await requestOf(occasion, command);
  return write<T>(session, actor, path, command, besides, request);
}

/** Whether the problem concerns only one entry. Any other problem would recur for every entry. */
export const isRefusal = (problem: unknown): problem is Problem => problem instanceof Problem && [400, 409, 412].includes(problem.status);

/** What a bulk action changes. `register` stands for the applications: a tab of an earlier release locks that name. */
export type Subject = "register" | "kindergartens" | "calendar" | "invitations";

/** Runs ACT when no other tab of this browser works on SUBJECT. WAITS is called if one does. */
export async function alone<T>(subject: Subject, act: () => Promise<T>, waits: () => void): Promise<T> {
  const name = `kezek-${subject}`;
  if (!navigator.locks) return act();
  const { held } = await navigator.locks.query();
  if (held?.some((lock) => lock.name === name)) waits();
  return navigator.locks.request(name, act);
}
