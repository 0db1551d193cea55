// SPDX-License-Identifier: Apache-2.0
/** The slip for the department's paper file. It has the text and the salt behind the evidence of one or more entries. */
import type { JSX } from "preact";
import { desk } from "words/desk";

import type { Mark } from "./evidence";

export const FileSlip = ({ numbers, mark }: { numbers: number[]; mark: Mark }): JSX.Element => (
  <div class="card slip edged">
    <p>{desk.file_slip}</p>
    <p class={numbers.length === 1 ? "application" : "bold"}>{numbers.join(", ")}</p>
    <p>{mark.text}</p>
    <hr />
    <p class="quiet">{desk.mark}</p>
    <p class="hex">{mark.evidence}</p>
    <p class="quiet">{desk.salt}</p>
    <p class="hex">{mark.salt}</p>
  </div>
);
