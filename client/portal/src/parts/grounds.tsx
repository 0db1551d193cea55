// SPDX-License-Identifier: Apache-2.0
/** A territory's grounds of privilege, each with its category and its document. */
import type { VNode } from "preact";
import { privileges } from "words/families";

import type { Contacts } from "../data/answers";
import { groundsOf } from "../data/grounds";

export function Grounds({ contacts }: { contacts?: Contacts }): VNode {
  const grounds = groundsOf(contacts);
  if (grounds.length === 0) return <p>{privileges.ask}</p>;
  return (
    <ul class="rows points verbatim">
      {grounds.map(({ category, name, document }, i) => (
        <li key={i}>
          <h3>{name}</h3>
          <p class="quiet">{privileges[category]}</p>
          <p>{document ?? privileges.ask_document}</p>
        </li>
      ))}
    </ul>
  );
}
