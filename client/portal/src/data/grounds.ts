// SPDX-License-Identifier: Apache-2.0
/** The grounds of privilege and their documents: a territory's own list from its details, or the built-in one. */
import { privileges } from "words/families";

import type { Contacts } from "./answers";

export interface Ground {
  /** The id of a built-in ground. Ledgers store these ids, so they never change. */
  id?: string;
  category: "out_of_turn" | "first_priority";
  name: string;
  document?: string;
}

const IDS = ["service", "large", "disability", "orphan", "needs", "teacher", "medical"] as const;

export const BUILT_IN_GROUNDS: Required<Ground>[] = IDS.map((id) => ({
  id,
  category: id === "service" ? "out_of_turn" : "first_priority",
  name: privileges[id],
  document: privileges[`${id}_how`],
}));

/** Returns a territory's grounds in the page's language. The department's own texts replace the built-in ones. A ground
 * that has only an unknown id is omitted. */
export function groundsOf(contacts?: Contacts): Ground[] {
  return (contacts?.grounds ?? BUILT_IN_GROUNDS).flatMap((own) => {
    const { name, ...rest } = { ...BUILT_IN_GROUNDS.find(({ id }) => id === own.id), ...own };
    return name ? { name, ...rest } : [];
  });
}
