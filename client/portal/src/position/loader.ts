// SPDX-License-Identifier: Apache-2.0
/** Loads the family's forms. No form may import this module, or the imports would form a cycle. */
import { useEffect, useState } from "preact/hooks";

export type Forms = typeof import("./forms");

/** Returns the forms once they are needed and loaded, or null if they could not be loaded. */
export function useForms(isNeeded: boolean): Forms | null | undefined {
  const [forms, setForms] = useState<Forms | null>();
  useEffect(() => {
    if (isNeeded) import("./forms").then(setForms, () => setForms(null));
  }, [isNeeded]);
  return isNeeded ? forms : undefined;
}
