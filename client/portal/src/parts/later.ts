// SPDX-License-Identifier: Apache-2.0
/** Loads a part of a page's script only when it is needed. */
import { useEffect, useState } from "preact/hooks";

/** Returns what LOAD imports, once it is needed and loaded, or null if it could not be loaded. */
export function useLater<Module>(load: () => Promise<Module>, isNeeded = true): Module | null | undefined {
  const [module, setModule] = useState<Module | null>();
  useEffect(() => {
    if (isNeeded) load().then(setModule, () => setModule(null));
  }, [isNeeded]);
  return isNeeded ? module : undefined;
}
