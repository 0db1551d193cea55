// SPDX-License-Identifier: Apache-2.0
/** Provides the clock by which the times of witnesses are written. */
import { useHomeTown, useTerritory } from "../data/territories";
import type { LocalClock } from "./sentences";

/** Returns the clock of the territory NUMBER, or else of this phone's town. Returns nothing while that is loading. */
export function useLocalClock(number?: number): LocalClock | undefined {
  const named = useTerritory(number);
  const home = useHomeTown(!number);
  const { value, isAnswered, problem } = number ? named : home;
  const isLoading = number ? !value && !problem : home.isLoading;
  return isLoading ? undefined : { now: value?.now, isCurrent: isAnswered && !problem };
}
