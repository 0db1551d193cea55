// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import type { VNode } from "preact";
import { closure as words } from "words/families";

import type { Territory } from "../data/answers";
import { fullName, useTerritory } from "../data/territories";
import { Unopened } from "./unopened";

/** Says that TOWN takes no new applications, and links to the one that takes them instead. */
export function ClosedTown({ town }: { town?: Territory }): VNode | null {
  const closed = town?.contacts.closed;
  const { value: other, problem } = useTerritory(closed?.merged_into);
  if (!closed) return null;
  if (closed.unopened) return <Unopened contacts={town.contacts} />;
  return (
    <div class="card">
      <p class="bold">{words.closed}</p>
      <p>
        {other ? words.merged : (!closed.merged_into || problem) && words.any_department} {other && <a href={`/${language}/town/${other.territory}`}>{fullName(other.name, other.contacts)}</a>}
      </p>
      <p>{words.existing}</p>
    </div>
  );
}
