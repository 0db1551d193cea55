// SPDX-License-Identifier: Apache-2.0
/** Provides the clock by which the times of witnesses are written. */
import { useTerritories, useTerritory } from "../data/territories";
import type { LocalClock } from "./sentences";

/** Returns the clock of the territory NUMBER, or else of this phone's town. Returns nothing while that is loading. */
export function useLocalClock(number?: number): LocalClock | undefined {
  const { value, isAnswered, problem } = useTerritories();
  const towns = value?.territories ?? [];
  const town = useTerritory(towns.find(({ territory }) => territory === number), towns);
  return value || problem ? { now: town?.now, isCurrent: isAnswered && !problem } : undefined;
}
