// SPDX-License-Identifier: Apache-2.0
/** Says what an application's state allows, and reads its twins. */
import type { Application, Bulletins, List } from "../data/answers";
import { ask } from "../data/ask";
import { mayTake, nextOpening } from "../data/lists";
import { useRead } from "../staff/read";
import type { Session } from "../staff/session";

export { destinationOf, isLive, isReachable, reachesUnusedLimit, wishesOf } from "../data/application";

/** R31 accepts a list of wishes only in these states. */
export const takesWishes = ({ state }: Application) => state === "waiting" || state === "resting";

/** Whether the child attends a kindergarten (R42). */
export const isAttending = ({ family }: Application): boolean => Boolean(family?.attends);

const listsOf = ({ birth_year: year, kind }: Application, lists: List[]): List[] =>
  lists.filter((list) => list.birth_year === year && list.kind === kind);

/** Returns when the next places open that a waiting or resting APPLICATION may not claim yet. */
export const openingFor = (application: Application, { lists }: Bulletins): string | undefined =>
  takesWishes(application) ? nextOpening(listsOf(application, lists)) : undefined;

/** Returns the number of places that APPLICATION may claim now, by kindergarten. */
export function freePlacesFor(application: Application, { lists }: Bulletins): Map<number, number> {
  const own = listsOf(application, lists).filter((list) => mayTake(list, application));
  const places = new Map<number, number>();
  for (const { kindergarten, free } of own.flatMap((list) => list.places)) if (free > 0) places.set(kindergarten, (places.get(kindergarten) ?? 0) + free);
  return places;
}

/** `value` is undefined until all twins have been read. */
export function useTwins(application: Application, { authorize }: Session) {
  const numbers = application.family?.twins ?? [];
  const read = useRead(() => Promise.all(numbers.map((number) => ask<Application>(`applications/${number}`, { authorize }))), application);
  return { ...read, value: numbers.length > 0 ? read.value : [] };
}
