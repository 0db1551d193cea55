// SPDX-License-Identifier: Apache-2.0
/** Asks the gateway. Paths are those of client/services/gateway/openapi.json, without /api/v1. */
import { language } from "calendar";
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { network } from "words";

import type { Schemas } from "./schemas";

export interface Question {
  /** The family's code, 40 digits. */
  code?: string;
  /** Makes the header `Authorization` of a staff request, which covers its method, path and body. */
  authorize?: (method: string, path: string, body?: string) => Promise<string>;
  /** Makes it a POST. */
  body?: unknown;
  /** The request id of a write: 32 hex digits, the same for each repeat. */
  key?: string;
  /** What the browser got a moment ago will not do. */
  isAgain?: boolean;
  /** A ledger entry that an earlier page has seen. The gateway waits for it before it answers a family. */
  index?: number;
  /** Receives the `Kezek-Index` of the response, also of a refusal, or 0 if it has none. */
  onIndex?: (index: number) => void;
  /** It is called when the time limit has passed, and the request continues. Without it, the request then fails. */
  onSilence?: () => void;
}

/** Why there is no answer. `type` is the rules' word, a word of the gateway, or `offline`. */
export class Problem extends Error {
  constructor(
    readonly type: string,
    readonly title: string,
    readonly status = 0,
    /** The other fields of the problem+json. */
    readonly more: Partial<Schemas["Problem"]> = {},
    /** Seconds after which the gateway wants to be asked again. */
    readonly wait = 0,
  ) {
    super(title);
  }
}

/** Whether a write that ended in ERROR may have taken effect. Even a 503 can follow a success at another gateway. */
export const isUnanswered = (error: unknown): boolean =>
  error instanceof Problem && (error.type === "offline" || error.status >= 500);

/** Throws PROBLEM again, unless its status is 404. */
export function unlessNotFound(problem: Problem): undefined {
  if (problem.status !== 404) throw problem;
}

/** The newest ledger entry that any answer showed. An answer to a family or to staff is never older, unless the ledger was
 * put back from a backup: then its end is the newest. */
let newest = 0;

/** The paths that the notifier serves. If its machine is lost, a proxy answers them, with any body and in any language. */
const NOTIFIER_PATH = /\d\/(addresses|contacts|decisions|looks)/;
/** The type of the Problem if the gateway or its proxy has answered for the notifier. */
export const NO_NOTIFIER = "no_notifier";

/** The paths whose response may take a minute. */
const SLOW_PATH = /\/(trial|overview)/;

/** The KiB in the bodies of all unanswered requests, which share the connection. */
let sendingKib = 0;

/** Returns the time limit of a request, because a connection may be dead without an error. A working gateway answers
 * within 20 seconds, even without a leader. Each KiB that is being sent adds a second, so that repetitions cannot
 * congest a slow connection. */
const limitMs = (path: string): number => 1000 * ((SLOW_PATH.test(path) ? 70 : 20) + sendingKib);

/** Makes a staff page check whether its device was removed (staff/gate.tsx). */
export const reportDenial = (): unknown => globalThis.dispatchEvent?.(new Event("denial"));

/** The time of the latest response's data, if its gateway was outdated. */
export let asOf: string | null = null;
let onAsOf: ((time: string | null) => void) | undefined;

/** Renders the frame again when `asOf` changes. */
export function useAsOf(): void {
  onAsOf = useState(asOf)[1];
}

/** Throws: a Problem. */
export async function ask<T>(path: string, question: Question = {}): Promise<T> {
  const headers: Record<string, string> = { "Accept-Language": language };
  const body = question.body === undefined ? undefined : JSON.stringify(question.body);
  const method = body === undefined ? "GET" : "POST";
  const authorization = question.authorize
    ? await question.authorize(method, `/api/v1/${path}`, body)
    : question.code && `Receipt ${question.code}`;
  if (authorization) {
    headers.Authorization = authorization;
    const index = Math.max(newest, question.index ?? 0);
    if (index > 0) headers["Kezek-Index"] = String(index);
  }
  if (question.key) headers["Idempotency-Key"] = question.key;
  if (body !== undefined) headers["Content-Type"] = "application/json";

  let response: Response;
  let value;
  const { onSilence } = question;
  const controller = new AbortController();
  const kib = (body?.length ?? 0) >> 10;
  sendingKib += kib;
  const timer = setTimeout(onSilence ?? (() => controller.abort()), limitMs(path));
  try {
    response = await fetch(`/api/v1/${path}`, {
      method,
      headers,
      cache: question.isAgain ? "no-cache" : "default",
      body,
      signal: controller.signal,
    });
    if (!onSilence) clearTimeout(timer); // A long list may take its time.
    const isNotifierDown = response.status >= 500 && NOTIFIER_PATH.test(path);
    value = isNotifierDown ? { type: NO_NOTIFIER, title: network.no_contacts } : await response.json();
  } catch {
    throw new Problem("offline", network.offline);
  } finally {
    sendingKib -= kib;
    clearTimeout(timer);
  }
  if (response.status < 500 && !NOTIFIER_PATH.test(path)) {
    asOf = response.headers.get("Kezek-As-Of");
    onAsOf?.(asOf);
  }
  const told = Number(response.headers.get("Kezek-Index"));
  if (told > newest || (told > 0 && told < Number(headers["Kezek-Index"]))) newest = told;
  question.onIndex?.(told);
  if (!response.ok) {
    if (response.status === 401 || response.status === 403) reportDenial();
    const wait = Number(response.headers.get("Retry-After")) || 0;
    throw new Problem(value.type ?? "busy", value.title ?? network.busy, response.status, value, wait);
  }
  return value;
}

/** A new request id. */
export function newKey(): string {
  return Array.from(crypto.getRandomValues(new Uint8Array(16)), (byte) => byte.toString(16).padStart(2, "0")).join("");
}

export interface Asked<T> {
  /** The last answer. It stays while the next one is on its way, or does not come. */
  value?: T;
  /** It came while this page was open. */
  isAnswered: boolean;
  problem?: Problem;
  again: () => void;
  /** Takes an answer that came without a question. */
  take: (value: T) => void;
}

/** The longest `Retry-After`, in seconds, after which a page repeats a request by itself. */
export const WAIT_MAX_S = 60;
const BACKOFF_MAX_S = 10;

/** Repeats a read that was refused with `Retry-After`. The delay grows and is partly random, so that the pages that an
 * overloaded gateway refused together do not return together. A hidden page reads again when it is shown. */
function useRetry(problem: Problem | undefined, again: () => void): void {
  const refusals = useRef(0);
  useEffect(() => {
    if (!problem) refusals.current = 0;
    if (!problem?.wait || problem.wait > WAIT_MAX_S) return;
    const backoff = Math.min(2 ** refusals.current++, BACKOFF_MAX_S);
    const timer = setTimeout(() => document.hidden || again(), 1000 * (problem.wait + backoff * Math.random()));
    return () => clearTimeout(timer);
  }, [problem, again]);
}

/** Asks when the page is shown, and again when the path changes. Without a path nothing is asked. FIRST is shown until an
 * answer comes; when it IS_FRESH, only `again` asks. READ makes each request. */
export function useAsk<T>(
  path: string | null,
  question: Question = {},
  first?: T,
  isFresh = false,
  read: (path: string, question: Question) => Promise<T> = ask,
): Asked<T> {
  const [kept] = useState(first);
  const [value, setValue] = useState<T>();
  const [problem, setProblem] = useState<Problem>();
  const last = useRef(0);
  const latest = useRef(question);
  latest.current = question;
  // Effects run after painting, so the answer for an earlier path can arrive before the next question is sent.
  const latestPath = useRef(path);
  latestPath.current = path;

  const again = useCallback(() => {
    if (path === null) return;
    const turn = ++last.current;
    const isLatest = () => turn === last.current && path === latestPath.current;
    const onSilence = () => isLatest() && setProblem(new Problem("offline", network.offline));
    read(path, { ...latest.current, isAgain: turn > 1, onSilence }).then(
      (answer) => {
        if (!isLatest()) return;
        setValue(answer);
        setProblem(undefined);
      },
      (error) => isLatest() && setProblem(error),
    );
  }, [path, question.code, question.authorize]);

  const take = useCallback((answer: T) => {
    last.current++; // What is on its way is older.
    setValue(answer);
    setProblem(undefined);
  }, []);

  useEffect(() => {
    if (!isFresh) again();
  }, [again]);
  useRetry(problem, again);
  useEffect(() => {
    const look = () => document.hidden || again(); // What stood there meanwhile may be old.
    addEventListener("online", again);
    document.addEventListener("visibilitychange", look);
    return () => {
      removeEventListener("online", again);
      document.removeEventListener("visibilitychange", look);
    };
  }, [again]);
  return { value: value ?? kept, isAnswered: value !== undefined, problem, again, take };
}

/** Calls AGAIN at an interval of INTERVAL_MS while the page is visible. Without an interval, it does nothing. */
export function usePolling(again: () => void, intervalMs?: number): void {
  useEffect(() => {
    if (!intervalMs) return;
    const timer = setInterval(() => document.hidden || again(), intervalMs);
    return () => clearInterval(timer);
  }, [again, intervalMs]);
}
