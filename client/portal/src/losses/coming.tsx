// SPDX-License-Identifier: Apache-2.0
/** Shows what the rules will do after an action, before the action is sent. */
import type { VNode } from "preact";
import { coming as words } from "words/losses";

import { t } from "../words/say";
import { type AskedOutlook, type Foreseen, statementsOf } from "./outlook";

interface ComingProps extends Omit<Foreseen, "outlook"> {
  asked: AskedOutlook;
  labelOf: (kindergarten: number) => string;
}

export function Coming({ asked, labelOf, ...foreseen }: ComingProps): VNode {
  const limit = foreseen.settings?.unused_limit ?? 0;
  return (
    <div class="coming" aria-live="polite" aria-busy={asked.isLoading}>
      {statementsOf({ ...foreseen, outlook: asked.value }).map(({ key, kindergartens = [], n = 0 }) => (
        <p class={key.startsWith("referred") || key === "twins_apart" ? "bold" : undefined}>
          {t(words[key], { names: kindergartens.map(labelOf).join(", "), n: String(n), limit })}
        </p>
      ))}
    </div>
  );
}
