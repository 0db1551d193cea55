// SPDX-License-Identifier: Apache-2.0
/** The territories that a page shows. A country has thousands, so a page asks only for one, or for one page of them. */
import { language } from "calendar";

import type { Territory, Town, TownPage } from "./answers";
import type { Asked, Question } from "./ask";
import { useKept } from "./kept";
import { keep, recall } from "./store";

/** Returns the territory NUMBER, first as this phone last saw it and then as it is. Requests nothing without a number. */
export function useTerritory(number?: number, question?: Question): Asked<Territory> {
  return useKept<Territory>(number ? `territories/${number}` : null, `territory.${language}.${number}`, question);
}

interface TownsOptions {
  /** Limits the choice to these territories, at most 200. */
  among?: number[];
  /** Also offers territories that take no applications. */
  withClosed?: boolean;
  isNeeded?: boolean;
}

export interface Towns extends Asked<TownPage> {
  /** All that can be chosen, if they fit on one page. It is undefined in a large installation, and until that is known. */
  few?: Town[];
  withClosed: boolean;
  /** The path of a search among these territories, without the value of `text`. */
  search: string;
}

/** Returns the first page of territories, which says whether the installation is small. */
export function useTowns({ among, withClosed = false, isNeeded = true }: TownsOptions = {}): Towns {
  const search = `territories/search?${among ? `among=${among.join()}&` : ""}text=`;
  const asked = useKept<TownPage>(isNeeded ? search : null, `territories.${language}${among ? ".among" : ""}`);
  const page = asked.value;
  // If every town is closed, the form still leads to the gateway's explanation.
  const isAll = withClosed || page?.open === 0;
  const listed = page?.territories.filter(({ closed }) => isAll || !closed);
  const few = page && listed?.length === (isAll ? page.total : page.open) ? listed : undefined;
  return { ...asked, few, withClosed, search };
}

/** Remembers which town this phone's families live in. */
export const chooseTown = (territory: number): boolean => keep("town", territory);

export const chosenTown = (): number | undefined => recall<number>("town");

/** Returns this phone's town. Without one, a small installation uses its first town, and a large one uses none. */
export function useHomeTown(isNeeded = true): Asked<Territory> & { isLoading: boolean } {
  const number = isNeeded ? chosenTown() : undefined;
  const chosen = useTerritory(number);
  const isMissing = isNeeded && (!number || chosen.problem?.status === 404);
  const towns = useTowns({ isNeeded: isMissing });
  const first = useTerritory(towns.few?.[0]?.territory);
  const home = isMissing ? first : chosen;
  const awaited = isMissing && !towns.few?.length ? towns : home;
  return { ...home, isLoading: isNeeded && !awaited.value && !awaited.problem };
}

/** Returns "district, region", as far as they are known. A large city can be both. */
export const areaOf = ({ district, region }: Pick<Town, "district" | "region">): string => [...new Set([district, region])].filter(Boolean).join(", ");

/** Returns "name, district, region". */
export const fullName = (name: string, area: Pick<Town, "district" | "region">): string => [name, areaOf(area)].filter(Boolean).join(", ");
