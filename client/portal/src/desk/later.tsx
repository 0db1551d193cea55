// SPDX-License-Identifier: Apache-2.0
/** Loads the desk's forms after the page, because most clerks who look a child up change nothing. */
import type { ComponentChildren } from "preact";
import { useEffect, useState } from "preact/hooks";
import { network } from "words";

import { Problem } from "../data/ask";
import { Failed } from "../parts/failed";
import type * as Forms from "./forms";

export type Loaded = typeof Forms | Problem | undefined;

export function useForms(isNeeded: boolean): Loaded {
  const [forms, setForms] = useState<Loaded>();
  useEffect(() => {
    if (isNeeded) import("./forms").then(setForms, () => setForms(new Problem("offline", network.offline)));
  }, [isNeeded]);
  return forms;
}

export function WithForms({ forms, children }: { forms: Loaded; children: (forms: typeof Forms) => ComponentChildren }) {
  if (forms instanceof Problem) return <Failed problem={forms} again={() => location.reload()} />;
  return forms ? <>{children(forms)}</> : <p role="status">{network.loading}</p>;
}
