// SPDX-License-Identifier: Apache-2.0
/** Names the devices of a list, with one request for each territory however long the list is. */
import { useEffect, useState } from "preact/hooks";
import { allow, role as roles } from "words/staff";

import type { Kindergarten } from "../data/answers";
import { ask } from "../data/ask";
import { useTerritories } from "../data/territories";
import { begin } from "../words/say";
import type { Actor } from "./answers";

type Holder = Pick<Actor, "role" | "territory" | "kindergarten">;

export interface Names {
  /** The kindergarten, or else the role. */
  who: string;
  where: string;
}

/** Returns a function that names any of HOLDERS. A kindergarten has its number until its name has arrived. */
export function useNames(holders: Holder[]): (holder: Holder) => Names {
  const towns = new Map(useTerritories().value?.territories.map(({ territory, name }) => [territory, name]));
  const [names, setNames] = useState<Record<number, string>>({});
  const unnamed = holders.filter(({ territory, kindergarten }) => territory && kindergarten && !names[kindergarten]);
  const [asked] = useState(() => new Set<number>());

  useEffect(() => {
    for (const { territory } of unnamed) {
      if (asked.has(territory)) continue;
      asked.add(territory);
      ask<{ kindergartens: Kindergarten[] }>(`territories/${territory}/kindergartens`).then(
        ({ kindergartens }) => setNames((last) => ({ ...last, ...Object.fromEntries(kindergartens.map(({ kindergarten, name }) => [kindergarten, name])) })),
        () => asked.delete(territory), // The next rendering asks again.
      );
    }
  });
  return ({ role, territory, kindergarten }) => ({
    who: names[kindergarten] ?? `${begin(roles[role])}${kindergarten ? ` (${kindergarten})` : ""}`,
    where: territory ? (towns.get(territory) ?? "") : begin(allow.everywhere),
  });
}
