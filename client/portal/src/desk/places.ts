// SPDX-License-Identifier: Apache-2.0
/** A territory's kindergartens as the child of one queue would get them. */
import { type Kindergartens, useKindergartens } from "../data/kindergartens";
import { takesKind } from "../data/sections";
import type { ChildOf } from "../data/teaching";
import { labelOf } from "../parts/teaching";

export interface Places extends Kindergartens {
  /** Returns the name with the languages of the place or, for a special group, with its profiles. */
  labelOf: (kindergarten: number) => string;
  /** Returns false for a section that cannot have places of the queue's kind. */
  takes: (kindergarten: number) => boolean;
}

export function usePlaces(territory: number | undefined, queue: ChildOf): Places {
  const kindergartens = useKindergartens(territory, queue.kind);
  return {
    ...kindergartens,
    labelOf: (number) => labelOf(kindergartens, number, queue),
    takes: (number) => {
      const found = kindergartens.find(number);
      return !found || takesKind(found, queue.kind);
    },
  };
}
