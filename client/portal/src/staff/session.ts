// SPDX-License-Identifier: Apache-2.0
/** What a staff member's page does in the name of this device: reads that it signs, and commands that it signs. */
import { staff } from "words/staff";

import { ask, newKey, Problem, unlessSilent, WAIT_MAX_S } from "../data/ask";
import type { Schemas } from "../data/schemas";
import type { Command } from "../record/record";
import type { Actor, Staff } from "./answers";
import { authorization, type Key, loadKey, signCommand, type SignedCommand } from "./key";

export interface Session {
  key: Key;
  /** The id that signatures cover. A restore changes it, also while a page is open. */
  cluster: string;
  /** What this device may do; none: it is not allowed yet. */
  actors: Actor[];
  /** What the nodes' clock is ahead of this device's, in milliseconds. */
  ahead: number;
  authorize: (method: string, path: string, body?: string) => Promise<string>;
}

const REPEATS = 5;
const PAUSE_MS = 2000;
/** The nodes take a signed record for 5 minutes. */
const SIGNED_MS = 270_000;

/** The gateway's clock less this device's, from the header that every answer has. */
async function clockDifference(): Promise<number> {
  const response = await fetch("/api/v1/config", { cache: "no-store" });
  return (Date.parse(response.headers.get("Date") ?? "") || Date.now()) - Date.now();
}

async function introduce(key: Key, ahead: number): Promise<Session> {
  const authorizeAt = (difference: number) => (method: string, path: string, body?: string) =>
    authorization(key, method, path, Date.now() + difference, body);
  const staff = await ask<Staff>("staff", { authorize: authorizeAt(ahead) });
  const exactly = staff.clock - Date.now();
  return { key, cluster: staff.cluster, actors: staff.actors, ahead: exactly, authorize: authorizeAt(exactly) };
}

/** Returns: null if this browser has no key. Throws: a Problem. */
export async function openSession(): Promise<Session | null> {
  const key = await loadKey();
  return key && sessionOf(key);
}

/** Asks what KEY may do. Throws: a Problem. */
export async function sessionOf(key: Key): Promise<Session> {
  try {
    return await introduce(key, 0);
  } catch (problem) {
    if (!(problem instanceof Problem) || problem.type !== "unauthorized") throw problem;
    return introduce(key, await clockDifference()); /* this device's clock is wrong */
  }
}

/** Whether the same question may succeed later. A write may have succeeded already, even after a 503, because a proxy
 * may have given it to another gateway first. */
export const mayHaveArrived = (problem: unknown) =>
  problem instanceof Problem && (problem.type === "offline" || problem.status === 503 || problem.status === 504);

/** Asks what became of a write that is too old to be sent again. Returns: the application that it was about. */
async function askFate<T>(key: string): Promise<T> {
  const told = await unlessSilent(ask<Schemas["Request"]>(`requests/${key}`, { isAgain: true })).catch((problem) => {
    throw problem.status === 404 ? new Problem("not_written", staff.not_written) : problem;
  });
  if (told.result !== "ok") throw new Problem("not_written", staff.not_written);
  if (told.application === null) throw new Problem("was_written", staff.was_written);
  return told as T;
}

/** Reads the cluster's id into SESSION again, and returns whether it differs from CLUSTER. Throws: a Problem. */
export async function wasRestored(session: Session, cluster: string): Promise<boolean> {
  session.cluster = (await ask<Staff>("staff", { authorize: session.authorize })).cluster;
  return session.cluster !== cluster;
}

/** The writes that were silent. An answered one stays, because a job may repeat its earlier steps. */
const overdue = new Map<string, { body: object; until: number; response: Promise<unknown> }>();

/** Posts BODY, which contains the signed COMMAND. A silent write is repeated with its first body while that is valid, and
 * a late answer counts, or a slow connection would never finish. Throws: a Problem. */
export function postSigned<T>(path: string, command: Command, key: string, body: object): Promise<T> {
  const name = key + JSON.stringify(command);
  const earlier = overdue.get(name);
  const sent = earlier && Date.now() < earlier.until ? earlier : { body, until: Date.now() + SIGNED_MS };
  const asked = ask<T>(path, { body: sent.body, key });
  const response = Promise.race([earlier?.response ?? asked, asked]) as Promise<T>;
  return unlessSilent(response).catch((problem) => {
    if (problem.type === "silent") overdue.set(name, { ...sent, response });
    else overdue.delete(name);
    throw problem;
  });
}

/** Returns a function that posts COMMAND to PATH, signed as ACTOR, with the same bytes at each call. Only if the cluster
 * was restored under a new id, it signs again. The REQUEST id stays, so the ledger still takes the command once. */
export function prepareWrite<T>(session: Session, actor: Actor, path: string, command: Command, request: string, besides = {}) {
  const now = Date.now() + session.ahead;
  let cluster = session.cluster;
  let signed: SignedCommand | undefined;

  return async function send(): Promise<T> {
    signed ??= await signCommand(session.key, command, { actor: actor.number, cluster, request, now });
    try {
      return await postSigned<T>(path, command, request, { ...signed, ...besides });
    } catch (problem) {
      if (!(problem instanceof Problem) || problem.type !== "unauthorized") throw problem;
      if (!(await wasRestored(session, cluster))) throw problem;
      cluster = session.cluster;
      signed = undefined;
      return send();
    }
  };
}

/**
 * Signs COMMAND as ACTOR and posts it to PATH, with what the call wants besides. Without an answer the same
 * bytes are sent again: the ledger takes them once. After some tries without one, nobody knows whether it is written:
 * WAIT_FOR_AGAIN ends when it is worth another try. Throws: a Problem, of a command that was not written.
 */
export async function write<T>(
  session: Session,
  actor: Actor,
  path: string,
  command: Command,
  besides: object,
  waitForAgain: () => Promise<void>,
  key = newKey(),
  onSilence?: () => void,
): Promise<T> {
  const now = Date.now() + session.ahead;
  const send = prepareWrite<T>(session, actor, path, command, key, besides);

  for (let sent = 1; ; sent++) {
    try {
      const isOld = Date.now() + session.ahead > now + SIGNED_MS;
      return await (isOld ? askFate<T>(key) : send());
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem;
      // A rate limit refuses only this attempt, and says nothing about the earlier ones.
      const isLimited = sent > 1 && problem.status === 429;
      if (!isLimited && !mayHaveArrived(problem)) throw problem;
      if (sent % REPEATS === 0 || (isLimited && problem.wait > WAIT_MAX_S)) await waitForAgain();
      else if (problem.type === "silent") onSilence?.();
      else await new Promise((resolve) => setTimeout(resolve, problem.wait * 1000 || PAUSE_MS));
    }
  }
}
