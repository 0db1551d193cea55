// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import type { VNode } from "preact";
import { closure as words } from "words/families";

import type { Territory } from "../data/answers";

/** Says that TOWN takes no new applications, and links to the one among TOWNS that takes them instead. */
export function ClosedTown({ town, towns }: { town?: Territory; towns: Territory[] }): VNode | null {
  const closed = town?.contacts.closed;
  if (!closed) return null;
  const other = towns.find(({ territory }) => territory === closed.merged_into);
  return (
    <div class="card">
      <p class="bold">{words.closed}</p>
      <p>
        {other ? words.merged : words.ask} {other && <a href={`/${language}/town/${other.territory}`}>{other.name}</a>}
      </p>
      <p>{words.existing}</p>
    </div>
  );
}
