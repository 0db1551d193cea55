// SPDX-License-Identifier: Apache-2.0
/** An administrator closes a territory to new applications, moves its children into another one, or reopens it. */
import type { JSX } from "preact";
import { reorganising_pages as pages } from "words/reorganising";

import { NotLoaded } from "../../parts/failed";
import { useLater } from "../../parts/later";
import { TerritoryGate } from "../../staff/territoryGate";

export const title = pages.move;

export function Page(): JSX.Element {
  // The forms are a later chunk, because together with the frame they exceed the limit for one script.
  const forms = useLater(() => import("../../reorganising/village"));
  return (
    <TerritoryGate role="administrator" title={title} intro={pages.move_intro}>
      {(scope) => (forms ? <forms.Village {...scope} /> : forms === null && <NotLoaded />)}
    </TerritoryGate>
  );
}
