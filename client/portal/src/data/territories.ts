// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";

import type { Territories, Territory } from "./answers";
import { type Asked, useAsk } from "./ask";
import { keep, recall } from "./store";

const NAME = `towns.${language}`;

/** The towns, at once as this phone last saw them, then as they are. */
export function useTerritories(needed = true): Asked<Territories> {
  const asked = useAsk<Territories>(needed ? "territories" : null, {}, recall<Territories>(NAME));
  if (asked.value) keep(NAME, asked.value);
  return asked;
}

/** Returns the TOWNS among which a family chooses: those that take applications, and the one that is SHOWN. */
export const townsOffered = (towns: Territory[], shown?: Territory): Territory[] =>
  towns.filter(({ territory, contacts }) => !contacts.closed || territory === shown?.territory);

/** Remembers which town this phone's families live in. */
export const chooseTown = (territory: number) => keep("town", territory);

/** The town that the page is about, else this phone's, else the first one. TOWNS are asked for when they are not given. */
export function useTerritory(given?: Territory, towns?: Territory[]): Territory | undefined {
  const asked = useTerritories(given === undefined && towns === undefined);
  if (given) return given;
  const all = towns ?? asked.value?.territories ?? [];
  const town = recall<number>("town");
  return all.find(({ territory }) => territory === town) ?? all[0];
}
