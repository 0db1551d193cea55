// SPDX-License-Identifier: Apache-2.0
/** The newest state of each application that this phone has seen. Every source offers its state here, and pages show
 * only what is kept here. A state never gives way to one of a lower index, unless the ledger was restored. */
import { language } from "calendar";
import { useEffect, useLayoutEffect, useMemo, useState } from "preact/hooks";

import type { Application } from "./answers";
import { ask, type Asked, type Problem, type Question, useAsk, usePolling } from "./ask";
import type { Change } from "./change";
import { allChildren, type Child, childOf, keepChild } from "./children";
import type { Schemas } from "./schemas";

export const AGAIN_MS = 60_000;

/** The states of applications that are not this phone's. They last as long as the page. */
const strangers = new Map<number, Application | undefined>();
const listeners = new Set<(number: number) => void>();

const findChild = (number: number): Child | undefined => allChildren().find((child) => child.application === number);

export const stateOf = (number: number): Application | undefined => findChild(number)?.seen ?? strangers.get(number);

function put(number: number, seen?: Application): void {
  const child = findChild(number);
  if (child) keepChild({ ...child, seen });
  else strangers.set(number, seen);
  listeners.forEach((listener) => listener(number));
}

/** Keeps a state of unknown age, such as that of a page's file or an event, unless the phone has a newer one. A state
 * that a restore has discarded can have a higher index than the kept one, but not a later time. */
export function offer(state: Application): void {
  const kept = stateOf(state.application);
  if (kept && (state.index < kept.index || Date.parse(state.as_of) < Date.parse(kept.as_of))) return;
  if (state.family || !kept?.family || state.state !== kept.state) put(state.application, state);
  // In public, one referral or place looks like the next, so it says nothing about the kept one.
  else if (!["referred", "enrolled"].includes(state.state)) put(state.application, { ...state, family: kept.family });
}

/** Reads the application NUMBER with its code, or without it if the code is refused, and keeps the answer.
 * Throws: a Problem. */
export async function readState(number: number, question: Question = {}): Promise<{ isRefused: boolean }> {
  const index = stateOf(number)?.index ?? 0;
  const isUnchanged = (): boolean => (stateOf(number)?.index ?? 0) === index;
  let isRefused = false;
  let isDiscarded = false;
  let reflected = 0;
  const read = (code?: string): Promise<Application> => {
    const onIndex = (told: number): void => {
      reflected = told;
      // With a code, the gateway waits for the kept state's entry, unless the cluster's ledger ends before it.
      if (code) isDiscarded = told > 0 && told < index;
    };
    return ask(`applications/${number}`, { ...question, code, index, onIndex });
  };
  try {
    const state = await read(childOf(number)?.code).catch((problem: Problem) => {
      isRefused = problem.status === 401;
      return isRefused ? read() : Promise.reject(problem);
    });
    if ((state.index >= index || isDiscarded) && isUnchanged()) put(number, state);
    else offer(state);
  } catch (problem) {
    if ((problem as Problem).status === 404 && (reflected >= index || isDiscarded) && isUnchanged()) put(number);
    throw problem;
  }
  return { isRefused };
}

/** The answer to a change. */
export type Outcome = Schemas["Changed"] | Schemas["Claimed"];

type Family = NonNullable<Application["family"]>;

interface Body {
  kindergartens?: number[];
  until?: string;
}

/** Returns the family's details after a change, if its answer determines them. */
function familyAfter(kept: Application, { action }: Change, body: Body, outcome: Outcome): Family | undefined {
  if ("referral" in outcome) {
    const { kindergarten, referral, last_day } = outcome;
    const { unused = 0, twins } = kept.family ?? {};
    const by_grant = kept.state === "called";
    return last_day ? { unused, twins, kindergarten, referral, last_day, by_grant } : undefined;
  }
  if (!kept.family || outcome.state !== kept.state || outcome.state === "referred") return undefined;
  if (action === "wish") return { ...kept.family, wishes: body.kindergartens, changed_wishes: undefined };
  return action === "rest" ? { ...kept.family, until: body.until } : undefined;
}

/** Keeps what the answer to CHANGE says, because the connection may drop before the application is read again. */
export function keepOutcome(change: Change, body: Body, outcome: Outcome): void {
  const kept = stateOf(change.application);
  // A referral's number is the index of its claim.
  const { index, position } = "referral" in outcome ? { index: outcome.referral, position: 0 } : outcome;
  if (!kept || index <= kept.index) return;
  const { state } = outcome;
  const ended = state !== kept.state && { sentence: state, ahead: null, change: null, bulletin: null, last_day: null };
  const family = familyAfter(kept, change, body, outcome);
  put(change.application, { ...kept, ...ended, index, state, position, family });
}

/** Asks the service worker to save the family's pages, and each new one too, because it begins with an empty cache. */
function keepPages(): void {
  const { serviceWorker } = navigator;
  if (!serviceWorker) return;
  const send = (): void => serviceWorker.controller?.postMessage({ language });
  serviceWorker.oncontrollerchange = send;
  send();
}

export interface Seen extends Omit<Asked<Application>, "take"> {
  /** The phone's code is not valid any more, so the state is the public one. */
  isRefused: boolean;
}

/** Returns the state of the application NUMBER, also when another tab changes it, and reads it as useAsk() does. */
export function useSeen(number?: number, isFresh?: boolean): Seen {
  const path = number ? `applications/${number}` : null;
  const asked = useAsk(path, {}, undefined, isFresh, (_, question) => readState(number!, question));
  const [, draw] = useState({});
  useLayoutEffect(() => {
    const redraw = (): void => draw({});
    const listener = (changed: number): unknown => changed === number && redraw();
    const events = ["storage", "pageshow"];
    listeners.add(listener);
    for (const event of events) addEventListener(event, redraw);
    return () => {
      listeners.delete(listener);
      for (const event of events) removeEventListener(event, redraw);
    };
  }, [number]);

  const isOwn = !!number && !!findChild(number);
  useEffect(() => {
    if (isOwn) keepPages();
  }, [isOwn]);

  const state = number ? stateOf(number) : undefined;
  const value = useMemo(() => state, [JSON.stringify(state), asked.value]);
  return { ...asked, value, isRefused: !!asked.value?.isRefused };
}

/** Like useSeen(), and reads the child again each minute while the page is visible. */
export function useChild(child: Child): Seen {
  const seen = useSeen(child.application);
  usePolling(seen.again, AGAIN_MS);
  return seen;
}
