// SPDX-License-Identifier: Apache-2.0
/** Writes on their way. The phone keeps each until it is answered, and whatever page is opened next sends it again, always
 * with the same key: so the ledger has it once, whatever the network does, and in however many tabs.
 *
 * A change (change.ts) is sent only while it is fresh and stored. Otherwise the page only asks whether it has arrived. */
import { useCallback, useLayoutEffect, useRef } from "preact/hooks";

import type { Application } from "./answers";
import { ask, newKey, Problem, unlessNotFound, WAIT_MAX_S } from "./ask";
import { type Change, changeOf, describe, type Route, seenOf } from "./change";
import { childOf, FIND, keepChild } from "./children";
import { convertRefusals, keepNotice, notices, receiptNoticeName, receiptPath } from "./notices";
import type { Schemas } from "./schemas";
import { keepOutcome, type Outcome } from "./seen";
import { isOutdated, keep, namesOf, recall } from "./store";
import { endOutcomes, isTemporary, repeat, showPending, useOutcome } from "./write";

export interface Written {
  path: string;
  body?: unknown;
  key: string;
  /** The code of the family that acts. */
  code?: string;
  /** The code that was drawn for this application. Nobody else has it until there is an answer. */
  drawn?: string;
  /** Until then, nothing found is no answer. */
  until?: number;
  /** The number of the form's steps, which the receipt continues. */
  steps?: number;
  change?: Change;
  /** When the family last confirmed the change, by the phone's clock. Earlier releases did not store it. */
  confirmedAt?: number;
}

interface Delivery {
  written: Written;
  /** `unsent`: it has failed at least once and is repeated. `held`: the family must confirm it again. `ended`: it was
   * cancelled, or another tab has ended it. */
  state: "sending" | "unsent" | "held" | "ended";
}

/** For a new application, `receipt` is the path of its receipt. */
type Ended = { answer?: unknown; problem?: Problem; receipt?: string };

/** The call that enters a child. */
export const APPLY = "applications";
const KEPT = "sending.";

/** Minutes after which a change that is still unsent needs to be confirmed again. */
export const FRESH_MINUTES = 30;

const deliveries = new Map<string, Delivery>();
const listeners = new Set<(name: string, ended?: Ended) => void>();
const tell = (name: string, ended?: Ended) => listeners.forEach((listener) => listener(name, ended));

/** Another tab may write the list of children at the same moment, and one of the two would be lost. So this looks again
 * after a while of random length. */
async function keepSurely(application: number, code: string) {
  do {
    keepChild({ application, code });
    await new Promise((resolve) => setTimeout(resolve, 100 + 200 * Math.random()));
  } while (code && childOf(application)?.code !== code);
}

const lookupOf = (key: string): string => `requests/${key}`;

/** Updates DELIVERY from the storage, where another tab may have replaced, cancelled or ended its write. */
function refresh(name: string, delivery: Delivery): void {
  const stored = recall<Written>(KEPT + name);
  if (stored && JSON.stringify(stored) !== JSON.stringify(delivery.written)) return void deliver(name, "unsent");
  const { path, key, change, confirmedAt = 0 } = delivery.written;
  if (!change) return;
  if (!stored || path === lookupOf(key)) delivery.state = "ended";
  else if (Math.abs(Date.now() - confirmedAt) > 60_000 * FRESH_MINUTES) delivery.state = "held";
}

/** Sends WRITTEN. If IS_LOOKUP, it only asks whether it was carried out, and returns undefined if it was not. */
async function request(written: Written, isLookup: boolean, onSilence: () => void): Promise<unknown> {
  if (isLookup) {
    const found = await ask<Schemas["Request"]>(lookupOf(written.key), { isAgain: true, onSilence });
    return found.result === "ok" ? found : undefined;
  }
  const answer = await ask(written.path, { ...written, onSilence });
  if (written.change) keepOutcome(written.change, written.body as object, answer as Outcome);
  if (written.drawn !== undefined) {
    await keepSurely((answer as Schemas["Entered" | "Coded"]).application, written.drawn);
  }
  return answer;
}

/** Stores what the family must learn about the end of a write, whichever page it looks at. */
function announce(name: string, { written, state }: Delivery, ended: Ended): void {
  const { answer, problem } = ended;
  const { path, key, change, drawn, steps = 3 } = written;
  if (answer && drawn) {
    const { application } = answer as Schemas["Entered" | "Coded"];
    keepNotice(receiptNoticeName(application), { type: "receipt", application, steps });
    ended.receipt = receiptPath({ application, steps });
  } else if (answer && change && path === lookupOf(key)) {
    keepNotice(name, { type: "arrived", change });
  } else if (answer && change && state === "unsent") {
    keepNotice(name, { type: "done", change });
  } else if (problem && path !== FIND) {
    keepNotice(name, { type: "refused", change, why: problem.type === "changed" ? undefined : problem.title });
  }
}

const isCurrent = (name: string, delivery: Delivery): boolean => deliveries.get(name) === delivery && !isOutdated();

/** Makes one attempt for repeat(). It sends nothing if DELIVERY has been replaced. */
async function attempt(name: string, delivery: Delivery, onSilence: () => void): Promise<Ended> {
  if (isCurrent(name, delivery)) refresh(name, delivery);
  if (!isCurrent(name, delivery)) return {};
  tell(name);
  const { written, state } = delivery;
  const isLookup = state === "held" || state === "ended";
  try {
    return { answer: await request(written, isLookup, onSilence) };
  } catch (error) {
    if (!(error instanceof Problem) || isTemporary(error)) throw error;
    if (Date.now() < (written.until ?? 0)) throw new Problem("busy", error.title, 503, {}, WAIT_MAX_S);
    if (isLookup) return {};
    // An earlier attempt may have arrived before the code was replaced, or at a gateway that has the route.
    const mayHaveArrived = written.change && state === "unsent" && [401, 404].includes(error.status);
    const answer = mayHaveArrived && (await request(written, true, onSilence).catch(unlessNotFound));
    return answer ? { answer } : { problem: error };
  }
}

function finish(name: string, delivery: Delivery, ended: Ended): void {
  if (!isCurrent(name, delivery) || (delivery.state === "held" && !ended.answer && !ended.problem)) return;
  deliveries.delete(name);
  keep(KEPT + name);
  announce(name, delivery, ended);
  tell(name, ended);
}

/** Keeps what is to be sent. Returns: whether it outlives the page. */
export const keepWritten = (name: string, written: Written): boolean => keep(KEPT + name, written);

/** Sends what was kept. Returns: after the first try. */
export function deliver(name: string, state: Delivery["state"] = "sending"): Promise<void> {
  const delivery = { written: recall<Written>(KEPT + name) ?? deliveries.get(name)!.written, state };
  deliveries.set(name, delivery);
  // The form of a new application shows this state as its heading.
  const hide = state === "sending" && delivery.written.change ? showPending(state) : undefined;
  return new Promise<void>((resolve) => {
    const onUnknown = (): void => {
      if (delivery.state === "sending") delivery.state = "unsent";
      tell(name);
      resolve();
    };
    repeat((onSilence) => attempt(name, delivery, onSilence), onUnknown)
      .then((ended) => finish(name, delivery, ended))
      .finally(resolve);
  }).then(hide);
}

/** Gives up an application that was not sent. It may be in the queue all the same, with its answer lost. So its code asks
 * for it, and once more when what is on its way has had time to arrive. */
export function giveUp(name: string): Promise<void> {
  const { key, drawn, body, steps } = deliveries.get(name)!.written;
  const { secret_hash } = body as { secret_hash: string };
  keepWritten(name, { path: FIND, body: { secret_hash }, key, drawn, steps, until: Date.now() + 1000 * WAIT_MAX_S });
  return deliver(name);
}

/** Stops sending a change. It may have arrived all the same, so the page looks for it as giveUp() does. */
export function cancel(name: string, { key, change }: Written = deliveries.get(name)!.written): void {
  keepWritten(name, { path: lookupOf(key), key, change, until: Date.now() + 1000 * WAIT_MAX_S });
  keepNotice(name, { type: "cancelled", change: change! });
  deliver(name, "ended");
}

/** Sends a held change again. It keeps its key, and still applies only to what the family saw at first. */
export function confirmAgain(name: string): void {
  keepWritten(name, { ...deliveries.get(name)!.written, confirmedAt: Date.now() });
  deliver(name);
}

export function forgetNotice(name: string): void {
  keepNotice(name);
  tell(name);
}

/** Removes a change and its notice from the phone. */
export function discard(name: string): void {
  deliveries.delete(name);
  keep(KEPT + name);
  forgetNotice(name);
}

/** Returns the stored writes by their names. */
export const storedWrites = (): [string, Written][] =>
  namesOf(KEPT).map((stored) => [stored.slice(KEPT.length), recall<Written>(stored)!]);

/** Returns the new applications whose outcome is unknown, also those that were given up, with their names in the store. */
export const unansweredApplications = (): (Written & { stored: string })[] =>
  namesOf(KEPT).map((stored) => ({ ...recall<Written>(stored)!, stored })).filter(({ drawn }) => drawn);

/** Once a page: sends what waits, and heeds what other tabs did with it. */
export function sendKept() {
  for (const name of namesOf(KEPT).map((kept) => kept.slice(KEPT.length))) {
    const written = recall<Written>(KEPT + name);
    // The first release kept an application's code beside it.
    if (written?.path === APPLY && written.drawn === undefined) keepWritten(name, { ...written, drawn: recall("drawn") ?? "" });
    const change = written && !written.change && changeOf(written.path, written.body!);
    if (change) keepWritten(name, { ...written, change });
    if (written) deliver(name, "unsent");
  }
  convertRefusals();
  keep("drawn");
  addEventListener("online", () => deliveries.forEach(({ state }, name) => state === "held" && deliver(name, state)));
  addEventListener("storage", ({ key }) => {
    const name = key?.replace(`kezek.${KEPT}`, "") ?? "";
    if (deliveries.has(name)) deliver(name, "unsent");
  });
}

/** Returns: the names of the applications that are on their way. */
export const applicationsSent = (): string[] =>
  [...deliveries.keys()].filter((name) => deliveries.get(name)!.written.path === APPLY);

/** Returns the changes that could not be sent so far. */
export const pendingChanges = (): { name: string; change: Change; isHeld: boolean }[] =>
  [...deliveries].flatMap(([name, { written: { change }, state }]) =>
    change && (state === "unsent" || state === "held") ? [{ name, change, isHeld: state === "held" }] : [],
  );

/** Calls back whenever something changes on the way. ENDED is there when that is the end. */
export function useNews(hear: (name: string, ended?: Ended) => void) {
  const latest = useRef(hear);
  latest.current = hear;
  useLayoutEffect(() => {
    const listener: typeof hear = (name, ended) => latest.current(name, ended);
    listeners.add(listener);
    return () => void listeners.delete(listener);
  }, []);
}

export interface Sending {
  /** It is `idle` for a change that is held or cancelled, because a new one may replace that. */
  state: "idle" | "sending" | "unsent";
  /** Why it was refused, unless a notice says that the application has changed. */
  problem?: Problem;
  /** Sends a change that applies only to SHOWN, the application as the caller displays it. */
  send: (shown: Application, command: Route, body: object, code: string) => void;
  /** Forgets a refusal that is no longer true. */
  forget: () => void;
}

/** Refusals by which the page shows what is no longer so. */
const OLD = ["changed", "wrong_state"];

/** Sends writes of that name, one at a time, and tells what becomes of them. ON_OLD shows what is so now. */
export function useSending<T>(name: string, onDone: (answer: T) => void, onOld?: () => void): Sending {
  const [last, setLast] = useOutcome<{ name: string; problem?: Problem }>();
  useNews((of, ended) => {
    if (of !== name) return;
    // The part that sent the write may disappear when the application changes, so that refusal stays a notice.
    const problem = ended?.problem?.type === "changed" ? undefined : ended?.problem;
    setLast({ name, problem });
    const isDone = notices().some((one) => one.name === name && one.notice.type === "done");
    if ((problem || (ended && isDone)) && !document.hidden) keepNotice(name);
    if (ended?.answer) onDone(ended.answer as T);
    if (OLD.includes(ended?.problem?.type ?? "")) onOld?.();
  });
  const send = useCallback<Sending["send"]>(
    (shown, command, body, code) => {
      const path = `applications/${shown.application}/${command}`;
      const change = changeOf(path, body)!;
      endOutcomes();
      for (const one of notices()) {
        const isDone = one.notice.type === "done" && one.notice.change.application === shown.application;
        if (isDone || one.name === name) keepNotice(one.name);
      }
      keepWritten(name, {
        path,
        body: { ...body, seen: seenOf(change, shown) },
        code,
        key: newKey(),
        change: describe(change, body, shown),
        confirmedAt: Date.now(),
      });
      deliver(name);
    },
    [name],
  );
  const state = deliveries.get(name)?.state;
  return {
    state: state === "sending" || state === "unsent" ? state : "idle",
    problem: last?.name === name ? last.problem : undefined,
    send,
    forget: () => forgetNotice(name),
  };
}
