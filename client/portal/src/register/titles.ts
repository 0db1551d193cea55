// SPDX-License-Identifier: Apache-2.0
/** Finds out whether the titles of a register name another territory than the one into which it is imported. */
import type { Town, TownPage } from "../data/answers";
import type { Sheet } from "./grid";
import { type Job, read } from "./queue";

/** A row with this many filled cells begins the table. */
const TABLE_CELLS_MIN = 3;
const NAMES_MAX = 5;

/** "г." after a number means a year, and a capital "С." is an initial. */
const RUSSIAN = /(?:^|[^\d\s]\s+|\()(?:[гГс]\.|пос\.|(?:[Гг]ород|ГОРОД|[Сс]ел|СЕЛ|[Пп]ос[её]ло?к)\p{L}{0,2}\s)\s*(\p{Lu}[\p{L}-]{2,})/gu;
const KAZAKH = /(\p{Lu}[\p{L}-]{2,})\s+(?:[қк]аласы|ауылы|кент[іi]|ҚАЛАСЫ|АУЫЛЫ|КЕНТІ)/gu;

function titlesOf({ name, rows }: Sheet): string[] {
  const table = rows.findIndex((row) => row.filter(Boolean).length >= TABLE_CELLS_MIN);
  return [name, ...rows.slice(0, Math.max(table, 0)).flat()].filter(Boolean);
}

/** Returns the names that the titles call a city or a village. Nothing else of a title leaves the browser. */
export function townsNamedIn(sheets: Sheet[]): string[] {
  const names = sheets.flatMap(titlesOf).flatMap((title) => [...title.matchAll(RUSSIAN), ...title.matchAll(KAZAKH)].map(([, name]) => name));
  return [...new Set(names)].slice(0, NAMES_MAX);
}

/** Returns the name of another territory in the titles, unless they also name this one, its area or a village that it serves.
 * Only exact matches count, because a country has many similar names. The last letter may be an ending, so it is left out. */
export async function findOtherTown(sheets: Sheet[], job: Job): Promise<string | undefined> {
  async function find(name: string, among = ""): Promise<Town[]> {
    const page = await read<TownPage>(`territories/search?${among}text=${encodeURIComponent(name.length > 4 ? name.slice(0, -1) : name)}`, job);
    return page.approximate ? [] : page.territories;
  }
  let other: string | undefined;
  for (const name of townsNamedIn(sheets)) {
    if ((await find(name, `among=${job.town.territory}&`)).length > 0) return undefined;
    const found = await find(name);
    if (found.some(({ successor }) => successor?.territory === job.town.territory)) return undefined;
    if (found.length > 0) other ??= name;
  }
  return other;
}
