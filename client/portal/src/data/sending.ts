// SPDX-License-Identifier: Apache-2.0
/** Writes on their way. The phone keeps each until it is answered, and whatever page is opened next sends it again, always
 * with the same key: so the ledger has it once, whatever the network does, and in however many tabs. */
import { useCallback, useLayoutEffect, useRef, useState } from "preact/hooks";

import { ask, newKey, Problem, WAIT_MAX_S } from "./ask";
import { childOf, FIND, keepChild } from "./children";
import type { Schemas } from "./schemas";
import { keep, namesOf, recall } from "./store";

export interface Written {
  path: string;
  body: unknown;
  key: string;
  /** The code of the family that acts. */
  code?: string;
  /** The code that was drawn for this application. Nobody else has it until there is an answer. */
  drawn?: string;
  /** Until then, nothing found is no answer. */
  until?: number;
}

interface Delivery {
  written: Written;
  /** `unsent`: it has failed at least once and is repeated. */
  state: "sending" | "unsent";
  timer: number;
}

type Ended = { answer?: unknown; problem?: Problem };

/** The call that enters a child. */
export const APPLY = "applications";
const KEPT = "sending.";
const REFUSED = "refused.";

/** Seconds between two tries when nothing says how long to wait. */
const PAUSE = 5;
/** Seconds after which an unanswered write is repeated. A working gateway answers sooner, even without a leader. */
const SILENCE_MAX_S = 20;

const deliveries = new Map<string, Delivery>();
const listeners = new Set<(name: string, ended?: Ended) => void>();
const tell = (name: string, ended?: Ended) => listeners.forEach((listener) => listener(name, ended));

/** What may succeed when it is repeated: no network, a busy gateway, no answer in time. */
const passes = ({ status, wait }: Problem) =>
  status === 0 || status === 503 || status === 504 || (status === 429 && wait > 0 && wait <= WAIT_MAX_S);

const later = (name: string, seconds: number) => window.setTimeout(attempt, 1000 * (seconds + Math.random()), name);

/** Another tab may write the list of children at the same moment, and one of the two would be lost. So this looks again
 * after a while of random length. */
async function keepSurely(application: number, code: string) {
  do {
    keepChild({ application, code });
    await new Promise((resolve) => setTimeout(resolve, 100 + 200 * Math.random()));
  } while (code && childOf(application)?.code !== code);
}

async function attempt(name: string) {
  const delivery = deliveries.get(name);
  if (!delivery) return;
  const { written } = delivery;
  const ended: Ended = {};
  let wait = 0;
  clearTimeout(delivery.timer);
  delivery.timer = later(name, SILENCE_MAX_S); // A connection may be dead without an error.
  try {
    ended.answer = await ask(written.path, written);
    if (written.drawn !== undefined) await keepSurely((ended.answer as Schemas["Entered" | "Coded"]).application, written.drawn);
  } catch (error) {
    if (!(error instanceof Problem)) throw error;
    ended.problem = error;
    if (passes(error)) wait = error.wait || PAUSE;
    else if (Date.now() < (written.until ?? 0)) wait = WAIT_MAX_S;
  }
  if (deliveries.get(name) !== delivery || delivery.written !== written) return;
  clearTimeout(delivery.timer);
  if (wait > 0) {
    delivery.state = "unsent";
    delivery.timer = later(name, wait);
    tell(name);
  } else {
    deliveries.delete(name);
    keep(KEPT + name);
    keep(REFUSED + name, written.path === FIND ? undefined : ended.problem?.title);
    tell(name, ended);
  }
}

/** Keeps what is to be sent. Returns: whether it outlives the page. */
export const keepWritten = (name: string, written: Written): boolean => keep(KEPT + name, written);

/** Sends what was kept. Returns: after the first try. */
export function deliver(name: string, state: Delivery["state"] = "sending"): Promise<void> {
  clearTimeout(deliveries.get(name)?.timer);
  deliveries.set(name, { written: recall<Written>(KEPT + name)!, state, timer: 0 });
  tell(name);
  return attempt(name);
}

/** Gives up an application that was not sent. It may be in the queue all the same, with its answer lost. So its code asks
 * for it, and once more when what is on its way has had time to arrive. */
export function giveUp(name: string): Promise<void> {
  const { key, drawn, body } = deliveries.get(name)!.written;
  const { secret_hash } = body as { secret_hash: string };
  keepWritten(name, { path: FIND, body: { secret_hash }, key, drawn, until: Date.now() + 1000 * WAIT_MAX_S });
  return deliver(name);
}

/** Once a page: sends what waits, again as soon as there is a network, and heeds what other tabs did with it. */
export function sendKept() {
  for (const name of namesOf(KEPT).map((kept) => kept.slice(KEPT.length))) {
    const written = recall<Written>(KEPT + name);
    // The first release kept an application's code beside it.
    if (written?.path === APPLY && written.drawn === undefined) keepWritten(name, { ...written, drawn: recall("drawn") ?? "" });
    if (written) deliver(name, "unsent");
  }
  keep("drawn");
  addEventListener("online", () => deliveries.forEach((_, name) => attempt(name)));
  addEventListener("storage", ({ key, newValue }) => {
    const name = key?.replace(`kezek.${KEPT}`, "") ?? "";
    const delivery = deliveries.get(name);
    if (!delivery) return;
    if (newValue) delivery.written = JSON.parse(newValue); // It was given up there.
    attempt(name); // Without a value it was answered there, and the same answer comes here.
  });
}

/** Returns: the names of the applications that are on their way. */
export const applicationsSent = (): string[] =>
  [...deliveries.keys()].filter((name) => deliveries.get(name)!.written.path === APPLY);

/** Returns: the refusals that nobody has read: the page that wrote them was not seen when they came. */
export const refusals = () => namesOf(REFUSED).map((kept) => ({ name: kept.slice(REFUSED.length), why: recall<string>(kept) }));

export const forgetRefusal = (name: string) => keep(REFUSED + name);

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
  state: "idle" | Delivery["state"];
  /** Why it was refused. */
  problem?: Problem;
  send: (path: string, body: unknown, code?: string) => void;
  /** Forgets a refusal that is no longer true. */
  forget: () => void;
}

/** Refusals by which the page shows what is no longer so. */
const OLD = ["changed", "wrong_state"];

/** Sends writes of that name, one at a time, and tells what becomes of them. ON_OLD shows what is so now. */
export function useSending<T>(name: string, onDone: (answer: T) => void, onOld?: () => void): Sending {
  const [last, setLast] = useState<{ name: string; problem?: Problem }>();
  useNews((of, ended) => {
    if (of !== name) return;
    setLast({ name, problem: ended?.problem });
    if (!document.hidden) forgetRefusal(name);
    if (ended && !ended.problem) onDone(ended.answer as T);
    if (OLD.includes(ended?.problem?.type ?? "")) onOld?.();
  });
  const send = useCallback(
    (path: string, body: unknown, code?: string) => {
      keepWritten(name, { path, body, code, key: newKey() });
      deliver(name);
    },
    [name],
  );
  return { state: deliveries.get(name)?.state ?? "idle", problem: last?.name === name ? last.problem : undefined, send, forget: () => setLast(undefined) };
}
