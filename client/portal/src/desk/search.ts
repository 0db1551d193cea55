// SPDX-License-Identifier: Apache-2.0
import type { Application } from "../data/answers";
import { ask } from "../data/ask";
import { readNumber } from "../data/number";
import type { Found } from "../staff/answers";
import { type Identity, readIdentity, type Typed } from "../staff/identity";
import type { Session } from "../staff/session";

/** What a search found. By a child's identity there may be several applications, and a new one can be entered. */
export interface Result {
  applications: Application[];
  /** What was searched for. */
  typed: Typed;
  identity?: Identity;
  child?: string;
}

export async function search(typed: Typed, { authorize }: Session): Promise<Result | undefined> {
  const identity = readIdentity(typed);
  if (identity) return { ...(await ask<Found>("applications/search", { body: identity, authorize })), typed, identity };
  const number = !typed.isDocument && readNumber(typed.text);
  if (!number) return undefined;
  return { applications: [await ask<Application>(`applications/${number}`, { authorize })], typed };
}
