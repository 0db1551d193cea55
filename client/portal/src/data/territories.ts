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
  /** Also offers closed territories. */
  withClosed?: boolean;
  /** Does not offer unopened territories, which a family can choose in order to learn where to apply. */
  onlyOpen?: boolean;
  isNeeded?: boolean;
}

export interface Towns extends Asked<TownPage> {
  /** All that can be chosen, if they fit on one page. It is undefined in a large installation, and until that is known. */
  few?: Town[];
  offers: (town: Town) => boolean | undefined;
  /** The path of a search among these territories, without the value of `text`. */
  search: string;
}

/** Returns the first page of territories, which says whether the installation is small. */
export function useTowns({ among, withClosed, onlyOpen, isNeeded = true }: TownsOptions = {}): Towns {
  const search = `territories/search?${among ? `among=${among.join()}&` : ""}text=`;
  const asked = useKept<TownPage>(isNeeded ? search : null, `territories.${language}${among ? ".among" : ""}`);
  const page = asked.value;
  // A copy that an earlier release kept has no count of unopened territories.
  const count = page && page.open + ((!onlyOpen && page.unopened) || 0);
  const offers = (town: Town) => withClosed || !town.closed || (!onlyOpen && town.unopened);
  // If every town is closed, the form still leads to the gateway's explanation.
  const isAll = withClosed || (!onlyOpen && count === 0);
  const listed = page?.territories.filter((town) => isAll || offers(town));
  const few = page && listed?.length === (isAll ? page.total : count) ? listed : undefined;
  return { ...asked, few, offers, search };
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

type Area = Pick<Town, "okrug" | "district" | "region">;

/** Returns "okrug, district, region", as far as they are known. A large city can be both. */
export const areaOf = ({ okrug, district, region }: Area): string => [...new Set([okrug, district, region])].filter(Boolean).join(", ");

const CITY_AFFIX = /^(город |г\. ?)|( қаласы| қ\.| city)$/gi;

/** Returns "name, okrug, district, region", without an area that is only the city itself. */
export function fullName(name: string, { okrug, district, region }: Area): string {
  const bare = (text: string) => text.replace(CITY_AFFIX, "");
  const areas = [okrug, district, region].filter((area) => area && bare(area) !== bare(name));
  return [...new Set([name, ...areas])].filter(Boolean).join(", ");
}
