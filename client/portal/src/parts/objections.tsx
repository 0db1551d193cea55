// SPDX-License-Identifier: Apache-2.0
/** The office that takes objections: the one in the territory's details, or else the education department. */
import type { VNode } from "preact";
import { objecting } from "words/families";

import type { Contacts } from "../data/answers";
import { Department } from "./frame";

export function WhereToObject({ contacts }: { contacts?: Contacts }): VNode {
  const where = contacts?.objections?.where;
  return (
    <div>
      <p>{where ? objecting.where : objecting.department}</p>
      {where ? <b class="verbatim">{where}</b> : <Department contacts={contacts} />}
    </div>
  );
}
