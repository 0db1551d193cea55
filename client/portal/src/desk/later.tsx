// SPDX-License-Identifier: Apache-2.0
/** Loads the desk's forms after the page, because most clerks who look a child up change nothing. */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { network } from "words";

import { NotLoaded } from "../parts/failed";
import type * as Forms from "./forms";

/** It is null if the forms could not be loaded. */
export type Loaded = typeof Forms | null | undefined;

export function useForms(isNeeded: boolean): Loaded {
  const [forms, setForms] = useState<Loaded>();
  useEffect(() => {
    if (isNeeded) import("./forms").then(setForms, () => setForms(null));
  }, [isNeeded]);
  return forms;
}

export function WithForms({ forms, children }: { forms: Loaded; children: (forms: typeof Forms) => ComponentChildren }) {
  if (forms === null) return <NotLoaded />;
  return forms ? <>{children(forms)}</> : <p role="status">{network.loading}</p>;
}
