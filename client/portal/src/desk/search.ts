// SPDX-License-Identifier: Apache-2.0
import { staff } from "words/staff";

import type { Application } from "../data/answers";
import { ask, Problem, reportDenial } from "../data/ask";
import { readNumber } from "../data/number";
import type { Found } from "../staff/answers";
import { type Identity, readIdentity, type Typed } from "../staff/identity";
import { actorIn } from "../staff/scope";
import type { Session } from "../staff/session";

/** What a search found. By a child's identity there may be several applications, and a new one can be entered. */
export interface Result {
  applications: Application[];
  /** What was searched for. */
  typed: Typed;
  identity?: Identity;
  child?: string;
}

export async function search(typed: Typed, { authorize, actors }: Session): Promise<Result | undefined> {
  const identity = readIdentity(typed);
  if (identity) return { ...(await ask<Found>("applications/search", { body: identity, authorize })), typed, identity };
  const number = !typed.isDocument && readNumber(typed.text);
  if (!number) return undefined;
  const application = await ask<Application>(`applications/${number}`, { authorize });
  // The gateway does not refuse a removed device here, because anybody may read the public part.
  if (!application.family && actorIn(actors, "clerk", application.territory)) {
    reportDenial();
    throw new Problem("not_allowed", staff.removed, 403);
  }
  return { applications: [application], typed };
}
