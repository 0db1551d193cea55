// SPDX-License-Identifier: Apache-2.0
/** Reads which reorganizations of a territory are due or unfinished. */
import type { Territory, Town, TownPage } from "../data/answers";
import { ask } from "../data/ask";
import type { Towns } from "../data/territories";
import { lastSchoolYear } from "../data/years";
import { readKindergartens } from "../kindergartens/create";
import { actorIn } from "../staff/scope";
import type { Session } from "../staff/session";
import { isClosed, readKept, recallChoices } from "./closing";
import { readCurrent } from "./listing";

export type Village = Pick<Territory, "territory" | "name">;

/** Returns the number of applications that closing the school years would end, with the choices of this device.
 * Throws: a Problem. */
export async function countSchoolAge(session: Session, town: Territory): Promise<number> {
  const last = lastSchoolYear(town.now);
  const choices = recallChoices(town);
  const year = Math.max(choices.year, Math.min((town.contacts.birth_years?.from ?? 0) - 1, last));
  const { applications } = await readCurrent(session, town.territory, year);
  const closing = { ...choices, year, kept: readKept(choices.numbers, applications).kept };
  return applications.filter((one) => isClosed(one, closing)).length;
}

/** A move suspends the village's publication, which directing its families elsewhere does not. It closes the
 * kindergartens last. */
async function isMoving(session: Session, { territory, contacts, settings }: Territory): Promise<boolean> {
  if (!contacts.closed?.merged_into || !settings.halted) return false;
  const { kindergartens } = await readKindergartens(session, territory);
  return kindergartens.some(({ open }) => open) || (await readCurrent(session, territory)).applications.length > 0;
}

/** Returns the closed territories among TOWNS, which the search lists last. */
async function readClosed({ value, search }: Towns): Promise<Town[]> {
  const closed: Town[] = [];
  if (!value) return closed;
  const before = value.open + (value.unopened ?? 0);
  while (before + closed.length < value.total) {
    const page = await ask<TownPage>(`${search}&first=${before + closed.length + 1}&limit=100`);
    closed.push(...page.territories);
    if (page.next === null) break;
  }
  return closed;
}

/** Returns the villages whose move has not ended: TOWN itself, or those among TOWNS that move into it.
 * Throws: a Problem. */
export async function findMoves(session: Session, town: Territory, towns: Towns): Promise<Village[]> {
  if (town.contacts.closed) return (await isMoving(session, town)) ? [town] : [];
  const moving: Village[] = [];
  for (const { territory, successor } of await readClosed(towns)) {
    if (successor?.territory !== town.territory || !actorIn(session.actors, "administrator", territory)) continue;
    const village = await ask<Territory>(`territories/${territory}`, { authorize: session.authorize });
    if (await isMoving(session, village)) moving.push(village);
  }
  return moving;
}
