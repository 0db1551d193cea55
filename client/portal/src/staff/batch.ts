// SPDX-License-Identifier: Apache-2.0
/** Writes the entries of many items in batches, because a browser spends more on a request than on a signature.
 *
 * The items are divided into lanes, and each lane has one batch in flight. A batch has the next entry of each of its
 * items, so an item's entries are written one after another, and a lane's items are submitted in their order.
 * Unless the writer is sequential, an entry that must be retried is written after the rest of its batch. */
import { ask, isUnanswered, newKey, Problem } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { persist } from "../data/write";
import type { Command } from "../record/record";
import type { Actor } from "./answers";
import { forAll, isRefusal, partsOf, type Tell } from "./bulk";
import { signCommand } from "./key";
import { type Session, wasRestored } from "./session";

/** A command with its `seen` has at most 750 bytes, and a batch may have 64 KiB. */
const BATCH_SIZE = 80;
const CONCURRENT_LANES = 8;

export interface Entry {
  path: string;
  command: Command;
  /** Further members of the request's body. */
  besides?: object;
}

/** Yields the entries of one item. Each `yield` returns the entry's response, or throws its refusal. */
export type Steps<Result = void> = AsyncGenerator<Entry, Result, unknown>;

/** An entry that the rules refused, with the item that it was for. */
export interface Refusal<T> {
  item: T;
  problem: Problem;
}

export interface Writer {
  session: Session;
  actor: Actor;
  tell: Tell;
  /** When it is aborted, no further item is begun, and nothing is retried. */
  signal: AbortSignal;
  /** The hexadecimal digits with which each request id begins. */
  prefix: string;
  /** Whether an entry is submitted only after the previous one of its lane was written or refused. */
  isSequential: boolean;
}

interface Task<T> {
  item: T;
  steps: Steps;
  /** The entry that is due. It keeps its request id until it is answered, so that a retry is written once. */
  entry?: Entry & { request: string };
}

/** Signs and posts the entries of TASKS. Returns the response or the Problem of each. Throws: a Problem of all. */
async function post<T>(tasks: Task<T>[], writer: Writer, onSilence: () => void): Promise<unknown[]> {
  const { session, actor, isSequential } = writer;
  const author = { actor: actor.number, cluster: session.cluster, now: Date.now() + session.ahead };
  const requests = await Promise.all(
    tasks.map(async ({ entry }) => {
      const { path, command, besides, request } = entry!;
      const signed = await signCommand(session.key, command, { ...author, request });
      return { path: `/api/v1/${path}`, request, body: { ...signed, ...besides } };
    }),
  );
  const question = { body: { requests, sequential: isSequential }, authorize: session.authorize, onSilence };
  const { responses } = await ask<Schemas["BatchResponses"]>("batch", question);
  const isUnauthorized = responses.some(({ status }) => status === 401);
  if (isUnauthorized && (await wasRestored(session, author.cluster))) return post(tasks, writer, onSilence);
  return responses.map(({ status, retry_after, body }) => {
    const problem = body as Schemas["Problem"];
    return status < 400 ? body : new Problem(problem.type, problem.title, status, problem, retry_after);
  });
}

/** Writes the entries that STEPS_OF yields for each item, and retries while the gateway is unreachable or busy.
 * Throws: the first other error that is no refusal, once the items that were begun have ended. */
export async function writeLanes<T>(lanes: T[][], writer: Writer, stepsOf: (item: T) => Steps): Promise<Refusal<T>[]> {
  const progress = { done: 0, all: lanes.flat().length };
  const refusals: Refusal<T>[] = [];
  const errors: unknown[] = [];
  const isStopped = (): boolean => errors.length > 0 || writer.signal.aborted;

  async function advance(task: Task<T>, outcome?: unknown): Promise<void> {
    task.entry = undefined;
    try {
      const next = await (outcome instanceof Error ? task.steps.throw(outcome) : task.steps.next(outcome));
      if (!next.done) task.entry = { ...next.value, request: (writer.prefix + newKey()).slice(0, 32) };
    } catch (problem) {
      if (isRefusal(problem)) refusals.push({ item: task.item, problem });
      else errors.push(problem);
    }
    if (!task.entry) progress.done++;
  }

  /** Sends one batch, and returns the tasks that need another. */
  async function send(tasks: Task<T>[]): Promise<Task<T>[]> {
    const outcomes = await persist(async (onSilence, isRepeat) => {
      if (isRepeat && isStopped()) return undefined;
      const all = await post(tasks, writer, onSilence);
      if (all.every(isUnanswered)) throw all[0];
      return all;
    }).catch((error) => tasks.map(() => error));
    if (!outcomes) return [];
    await Promise.all(tasks.map((task, i) => isUnanswered(outcomes[i]) || advance(task, outcomes[i])));
    writer.tell({ ...progress });
    return tasks.filter(({ entry }, i) => entry && !(isStopped() && isUnanswered(outcomes[i])));
  }

  async function writeLane(lane: T[]): Promise<void> {
    for (const items of partsOf(lane, BATCH_SIZE)) {
      let tasks = items.map((item): Task<T> => ({ item, steps: stepsOf(item) }));
      await Promise.all(tasks.map((task) => advance(task)));
      if (isStopped()) return;
      tasks = tasks.filter(({ entry }) => entry);
      while (tasks.length > 0) tasks = await send(tasks);
    }
  }

  writer.tell({ ...progress });
  await forAll(lanes, { tell: () => {} }, CONCURRENT_LANES, writeLane);
  if (errors.length > 0) throw errors[0];
  return refusals;
}
