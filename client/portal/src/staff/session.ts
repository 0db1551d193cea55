// SPDX-License-Identifier: Apache-2.0
/** What a staff member's page does in the name of this device: reads that it signs, and commands that it signs. */
import { staff } from "words/staff";

import { ask, newKey, Problem, unlessNotFound } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { isTemporary, persist } from "../data/write";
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

/** The nodes accept a signed record for 5 minutes. It is sent until shortly before, and has expired shortly after. */
const SENT_MS = 270_000;
const EXPIRED_MS = 330_000;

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

/** Reads the cluster's id into SESSION again, and returns whether it differs from CLUSTER. Throws: a Problem. */
export async function wasRestored(session: Session, cluster: string): Promise<boolean> {
  session.cluster = (await ask<Staff>("staff", { authorize: session.authorize })).cluster;
  return session.cluster !== cluster;
}

/** Returns the ledger's entry for REQUEST, if it has one. Throws: a Problem. */
const findRequest = (request: string, onSilence: () => void): Promise<Schemas["Request"] | undefined> =>
  ask<Schemas["Request"]>(`requests/${request}`, { isAgain: true, onSilence }).catch(unlessNotFound);

/** Reads PATH for an action that has begun to write. The action's outcome is unknown without the answer, so the read is
 * repeated like a write. Throws: a Problem. */
export const readBack = <T>({ authorize }: Session, path: string): Promise<T> =>
  persist((onSilence) => ask<T>(path, { authorize, onSilence }));

export type Sign = (command: Command, request: string) => Promise<SignedCommand>;

/** Signs COMMAND as ACTOR, and posts it to PATH until it is written or refused. BESIDES has the other members of the body,
 * or makes them if they need signatures too. Every attempt has the same REQUEST id, so the ledger takes it once.
 *
 * It is signed again only after a restore, or to get the response to a command that the ledger already has. So a command
 * never takes effect more than 5 minutes after it was confirmed.
 * Throws: a Problem, of the type `not_written` if no attempt arrived in that time. */
export function write<T>(
  session: Session,
  actor: Actor,
  path: string,
  command: Command,
  besides: object | ((sign: Sign) => Promise<object>) = {},
  request = newKey(),
): Promise<T> {
  const began = Date.now();
  let signed: { cluster: string; body: Promise<object> } | undefined;

  async function signAll(cluster: string): Promise<object> {
    const author = { actor: actor.number, cluster, now: Date.now() + session.ahead };
    const sign: Sign = (one, id) => signCommand(session.key, one, { ...author, request: id });
    return { ...(await sign(command, request)), ...(besides instanceof Function ? await besides(sign) : besides) };
  }
  async function attempt(onSilence: () => void, isRepeat: boolean): Promise<T> {
    const age = Date.now() - began;
    if (age > SENT_MS) {
      const isKnown = await findRequest(request, onSilence);
      if (!isKnown) throw new Problem("not_written", staff.not_written, age < EXPIRED_MS ? 503 : 0);
      signed = undefined;
    }
    const { cluster, body } = (signed ??= { cluster: session.cluster, body: signAll(session.cluster) });
    try {
      return await ask<T>(path, { body: await body, key: request, onSilence });
    } catch (problem) {
      if (!(problem instanceof Problem) || isTemporary(problem)) throw problem;
      if (isRepeat && problem.status === 429) throw new Problem("busy", problem.title, 503); // It refuses only this one.
      // An earlier attempt may have been written before the device lost its rights, perhaps by this very command.
      const found = isRepeat && [401, 403, 404].includes(problem.status) && (await findRequest(request, onSilence));
      if (found && found.result === "ok") return found as T;
      if (problem.type !== "unauthorized" || !(await wasRestored(session, cluster))) throw problem;
      signed = undefined;
      return attempt(onSilence, isRepeat);
    }
  }
  return persist(attempt);
}
