// SPDX-License-Identifier: Apache-2.0
/** The notice for a town that its department has not opened yet, which says where to apply instead. */
import type { VNode } from "preact";
import { closure as words } from "words/families";

import type { Contacts } from "../data/answers";
import { Department } from "./frame";

export function Unopened({ contacts, look = "card" }: { contacts?: Contacts; look?: "card" | "notice" }): VNode {
  return (
    <div class={look}>
      <p class="bold">{words.unopened}</p>
      <p>{contacts?.department || contacts?.phone || contacts?.address ? words.department : words.any_department}</p>
      <Department contacts={contacts} />
    </div>
  );
}
