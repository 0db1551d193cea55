// SPDX-License-Identifier: Apache-2.0
/** The one way in which a page writes. A write is *sending*, and ends as *done* or *refused*. If an attempt fails or is
 * silent, the write is *unknown* and is repeated with the same request id. The answer to any attempt counts.
 *
 * The frame of every page shows the writes that are sending or unknown (parts/writes.tsx). A form shows only the end. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { network } from "words";

import { ask, isUnanswered, newKey, NO_NOTIFIER, Problem, type Question, WAIT_MAX_S } from "./ask";

/** The least number of seconds between two attempts, if the gateway has named none. */
const PAUSE_S = 3;

/** Sends a request once, and gives ON_SILENCE to ask(). IS_REPEAT is true if an earlier attempt may have arrived. */
export type Attempt<T> = (onSilence: () => void, isRepeat: boolean) => Promise<T>;

/** Returns whether another attempt may succeed soon. A rate limit says nothing about the earlier attempts. */
export const isTemporary = (error: unknown): boolean =>
  isUnanswered(error) || (error instanceof Problem && error.status === 429 && !!error.wait && error.wait <= WAIT_MAX_S);

const waiting = new Set<() => void>();

/** Makes the next attempt of each unknown write at once. */
export const repeatNow = (): void => [...waiting].forEach((next) => next());

globalThis.addEventListener?.("online", repeatNow);

/** Calls ATTEMPT until one call returns, or throws an error that is not temporary. Calls ON_UNKNOWN before each
 * repetition, with the Problem of the latest attempt if it has one. */
export function repeat<T>(attempt: Attempt<T>, onUnknown: (problem?: Problem) => void): Promise<T> {
  let attempts = 0;
  let timer: ReturnType<typeof setTimeout>;
  let next: () => void;
  return new Promise<T>((resolve, reject) => {
    next = () => {
      const own = ++attempts;
      const retry = (problem?: Problem): void => {
        if (own !== attempts) return;
        waiting.add(next);
        onUnknown(problem);
        if (problem) timer = setTimeout(next, 1000 * ((problem.wait || PAUSE_S) + Math.random()));
        else next();
      };
      clearTimeout(timer);
      attempt(retry, own > 1).then(resolve, (error) => (isTemporary(error) ? retry(error) : reject(error)));
    };
    next();
  }).finally(() => {
    attempts = 0;
    clearTimeout(timer);
    waiting.delete(next);
  });
}

export type PendingState = "sending" | "unknown";

const pending = new Set<{ state: PendingState }>();
let onPending: ((state?: PendingState) => void) | undefined;

function pendingState(): PendingState | undefined {
  const states = [...pending].map(({ state }) => state);
  return states.includes("unknown") ? "unknown" : states[0];
}

/** Makes the frame show STATE until the returned function is called. */
export function showPending(state: PendingState): () => void {
  const write = { state };
  pending.add(write);
  onPending?.(pendingState());
  return () => {
    pending.delete(write);
    onPending?.(pendingState());
  };
}

/** Returns what the frame shows. Only one component may use it. */
export function usePendingState(): PendingState | undefined {
  onPending = useState<PendingState>()[1];
  return pendingState();
}

/** Like repeat(), for a write that the frame shows while it is unknown. */
export function persist<T>(attempt: Attempt<T>): Promise<T> {
  let hide: (() => void) | undefined;
  return repeat(attempt, () => (hide ??= showPending("unknown"))).finally(() => hide?.());
}

/** The request ids of the writes that the notifier has not confirmed, by their path and body. */
const unconfirmed = new Map<string, string>();

/** Posts a write that needs no signed record. While the notifier is down, it returns control to the form, so that nobody
 * is blocked: it throws a Problem of the type `unknown`, and the same write later gets the same request id.
 * Throws: a Problem. */
export async function post<T>(path: string, question: Question): Promise<T> {
  const name = path + JSON.stringify(question.body);
  const key = unconfirmed.get(name) ?? newKey();
  unconfirmed.delete(name);
  if (path.endsWith("/erase")) unconfirmed.clear(); // What is saved after an erasure is a new write.
  const outcome = await persist((onSilence) =>
    ask<T>(path, { ...question, key, onSilence }).catch((problem: Problem) => {
      if (problem.type === NO_NOTIFIER) return problem;
      throw problem;
    }),
  );
  if (!(outcome instanceof Problem)) return outcome;
  unconfirmed.set(name, key);
  throw new Problem("unknown", network.no_notifier, outcome.status, {}, outcome.wait);
}

const outcomes = new Set<() => void>();

/** Ends the messages about earlier writes, because a new one begins. */
export const endOutcomes = (): void => outcomes.forEach((end) => end());

/** Like useState(), for a message about a write. It ends when the user begins the page's next write. */
export function useOutcome<T = string>(): [T | undefined, (outcome?: T) => void] {
  const [outcome, setOutcome] = useState<T>();
  useLayoutEffect(() => {
    const end = (): void => setOutcome(undefined);
    outcomes.add(end);
    return () => void outcomes.delete(end);
  }, []);
  return [outcome, setOutcome];
}

export interface Write {
  /** The write is sending or unknown. */
  isBusy: boolean;
  /** Why the last action was not completed. */
  problem?: Problem;
  /** Calls ACT, which reads what it needs and writes, unless an earlier one is still running. If ACT throws a Problem,
   * that becomes `problem`. */
  run: (act: () => Promise<unknown>) => Promise<void>;
  /** Ends `problem`. A form calls it when the subject of that message changes. */
  forget: () => void;
}

/** The writes of one form. */
export function useWrite(): Write {
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const isRunning = useRef(false);
  const forget = (): void => setProblem(undefined);

  async function run(act: () => Promise<unknown>): Promise<void> {
    if (isRunning.current) return;
    setBusy((isRunning.current = true));
    forget();
    endOutcomes();
    const hide = showPending("sending");
    try {
      await act();
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      setProblem(error);
    } finally {
      hide();
      setBusy((isRunning.current = false));
    }
  }
  return { isBusy, problem, run, forget };
}
