// SPDX-License-Identifier: Apache-2.0
/** A change is a family's write to its application. It applies only to the situation that the family saw. */
import type { Application, Kind } from "./answers";
import type { Schemas } from "./schemas";

export type Command = "claim" | "decline" | "postpone" | "ready" | "rest" | "wish" | "withdraw";

/** A command, or a request that writes a second entry in the same step. */
export type Route = Command | "decline/wish" | "ready/twins" | "wish/twins";

/** What a page needs to name a change later, when the application may be different. */
export interface Change {
  application: number;
  /** What an earlier release stored may lack this member, and always lacks the next. */
  action?: Exclude<Command, "postpone"> | "stop";
  shown?: {
    territory: number;
    kind: Kind;
    /** The kindergartens that the change asks for or gives up. */
    kindergartens: number[];
    /** The last day of the call, the referral or the transfer. */
    lastDay?: string | null;
  };
}

interface Body {
  kindergartens?: number[];
  stop?: boolean;
}

const PATH = /^applications\/(\d+)\/(\w+)(?:\/wish|\/twins)?$/;

/** Returns the change that a request makes, or undefined for any other request. */
export function changeOf(path: string, body: Body): Change | undefined {
  const [, number, command] = (PATH.exec(path) ?? []) as [string?, string?, Command?];
  if (!command) return undefined;
  return { application: Number(number), action: body.stop ? "stop" : command === "postpone" ? "rest" : command };
}

/** Returns the precondition of CHANGE. A list depends on the earlier list, and the rules refuse it in a transfer. */
export function seenOf({ action }: Change, { index, state, family }: Application): Schemas["FamilySeen"] {
  const { referral, attends, until, transfer, wishes } = family ?? {};
  return { index, state, referral, attends, until, ...(action === "wish" ? { wishes } : { transfer }) };
}

/** Returns CHANGE with the facts of APPLICATION that name it. */
export function describe(change: Change, body: Body, application: Application): Change {
  const { territory, kind, state, family } = application;
  const place = family?.transfer?.destination ?? family?.kindergarten;
  const lastDay = state === "called" ? application.last_day : (family?.transfer ?? family)?.last_day;
  const kindergartens = (change.action !== "decline" && body.kindergartens) || (place ? [place] : []);
  return { ...change, shown: { territory, kind, kindergartens, lastDay } };
}
