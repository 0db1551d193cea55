// SPDX-License-Identifier: Apache-2.0
/** The kindergartens of a territory, first as this phone last saw them and then as they are. */
import type { Kind } from "./answers";
import { useKept } from "./kept";
import type { Schemas } from "./schemas";
import { titleOf } from "./sections";

export type Kindergartens = ReturnType<typeof useKindergartens>;

const pathOf = (territory: number): string => `territories/${territory}/kindergartens`;

/** Returns the name under which the store has the copy of that list. */
export const kindergartensCopyName = (territory: number): string => `seen.${pathOf(territory)}`;

/** Requests nothing without a territory. The names are those for places of KIND. */
export function useKindergartens(territory?: number, kind?: Kind) {
  const asked = useKept<Schemas["Kindergartens"]>(territory ? pathOf(territory) : null);
  const all = asked.value?.kindergartens ?? [];
  const find = (number: number | null) => all.find(({ kindergarten }) => kindergarten === number);
  return {
    ...asked,
    all,
    find,
    nameOf: (number: number) => {
      const found = find(number);
      return found ? titleOf(found, kind) : "…";
    },
    isClosed: (number: number) => find(number)?.open === false,
  };
}
