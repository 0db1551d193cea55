// SPDX-License-Identifier: Apache-2.0
/** The kindergartens of a territory, first as this phone last saw them and then as they are. */
import { useKept } from "./kept";
import type { Schemas } from "./schemas";

export type Kindergartens = ReturnType<typeof useKindergartens>;

/** Requests nothing without a territory. */
export function useKindergartens(territory?: number) {
  const asked = useKept<Schemas["Kindergartens"]>(territory ? `territories/${territory}/kindergartens` : null);
  const all = asked.value?.kindergartens ?? [];
  const find = (number: number | null) => all.find(({ kindergarten }) => kindergarten === number);
  return {
    ...asked,
    all,
    find,
    nameOf: (number: number) => find(number)?.name ?? "…",
    isClosed: (number: number) => find(number)?.open === false,
  };
}
