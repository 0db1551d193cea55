// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { places } from "words";

import { Way } from "../parts/button";
import { NotLoaded } from "../parts/failed";
import { useLater } from "../parts/later";

/** Prints the list for a door. Few readers do that, so the rest is loaded at the first press. */
export function Door() {
  const [presses, setPresses] = useState(0);
  const parts = useLater(() => import("./doorSheet"), presses > 0);
  return (
    <div class="rows open">
      {parts === null && <NotLoaded />}
      {parts && <parts.DoorSheet presses={presses} />}
      <Way icon="print" onClick={() => setPresses(presses + 1)}>
        {places.door}
      </Way>
    </div>
  );
}
