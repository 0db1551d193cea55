// SPDX-License-Identifier: Apache-2.0
/** Creates kindergartens under unused numbers. Numbers are shared by all territories, and other devices take them too. */
import { network } from "words";

import { ask, Problem } from "../data/ask";
import { kindergartenRequest } from "../record/kindergartenRequest";
import type { Actor } from "../staff/answers";
import { type Session, write } from "../staff/session";
import { type StoredKindergarten, type StoredKindergartens, storedPath } from "./stored";
import { findWhole, type Whole } from "./whole";

export interface Author {
  session: Session;
  actor: Actor;
}

/** Throws: a Problem. */
export const readKindergartens = (session: Session, territory: number): Promise<StoredKindergartens> =>
  ask<StoredKindergartens>(storedPath(territory), { authorize: session.authorize });

/** Returns the present state of the kindergarten with this parent. Throws: a Problem. */
export async function readWhole(session: Session, { territory, kindergarten }: Pick<StoredKindergarten, "territory" | "kindergarten">): Promise<Whole> {
  const whole = findWhole((await readKindergartens(session, territory)).kindergartens, kindergarten);
  if (!whole) throw new Problem("busy", network.busy, 503); // The gateway is behind.
  return whole;
}

/** Creates a kindergarten under the next number of SEEN. Throws: a Problem, of the type `conflict` if any kindergarten has
 * taken that number since SEEN was read. */
export async function createNext({ session, actor }: Author, seen: Pick<StoredKindergartens, "territory" | "next_number">, name: string, open: boolean): Promise<void> {
  const { territory, next_number: kindergarten } = seen;
  const command = { type: "kindergarten", kindergarten, territory, open, name } as const;
  await write(session, actor, "kindergartens", command, {}, kindergartenRequest(kindergarten));
}

/** Returns a function that creates an open kindergarten in the territory of SEEN, and returns its number. Call it for
 * one name at a time. It throws a Problem; if isTemporary(), call it again with the same name.
 *
 * SEEN is the list from which the caller concluded that the kindergarten is missing. If one of that name has appeared
 * since, its number is returned instead. No number is skipped unseen, so two devices never both add the same name. */
export function kindergartenCreator(author: Author, seen: StoredKindergartens): (name: string) => Promise<number> {
  const { territory } = seen;
  const known = new Set(seen.kindergartens.map((one) => one.kindergarten));
  let appeared: StoredKindergarten[] = [];
  let next = seen.next_number;

  async function tryNext(name: string): Promise<number | undefined> {
    const kindergarten = next;
    try {
      await createNext(author, { territory, next_number: kindergarten }, name, true);
      next = (kindergarten + 1) >>> 0 || 1;
      return kindergarten;
    } catch (problem) {
      if (!(problem instanceof Problem) || problem.type !== "conflict") throw problem;
    }
    const now = await readKindergartens(author.session, territory);
    if (now.next_number === kindergarten) throw new Problem("busy", network.busy, 503); // The gateway is behind.
    appeared = now.kindergartens;
    next = now.next_number;
    return undefined;
  }

  return async (name) => {
    for (;;) {
      const number = appeared.find((one) => one.name === name && !known.has(one.kindergarten))?.kindergarten ?? (await tryNext(name));
      if (number === undefined) continue;
      known.add(number);
      return number;
    }
  };
}
