// SPDX-License-Identifier: Apache-2.0
/** A kindergarten on a family's list. Its rank is a word, because most names begin with a number. */
import type { ComponentChildren } from "preact";
import { choice } from "words/families";

import type { Kindergartens } from "../data/kindergartens";
import { isWholeOpen } from "../data/sections";
import type { ChildOf } from "../data/teaching";
import { describeTeaching } from "../parts/teaching";

interface ChoiceProps {
  /** Counted from 0. */
  rank: number;
  kindergarten: number;
  kindergartens: Kindergartens;
  /** Adds the languages and profiles that a child of this queue would get. */
  queue?: ChildOf;
  /** What is said about the kindergarten unless it is closed. */
  children?: ComponentChildren;
}

export function ListedChoice({ rank, kindergarten, kindergartens, queue, children }: ChoiceProps) {
  const one = kindergartens.find(kindergarten);
  const teaching = one && queue && describeTeaching(one, queue, { town: kindergartens.all });
  const closed = isWholeOpen(kindergartens.all, kindergarten) ? choice.groups_closed : choice.closed;
  return (
    <div class="choice">
      <span class="quiet">{choice.ranks.split(",")[rank]}</span>
      <b>{kindergartens.nameOf(kindergarten)}</b>
      {teaching && <small>{teaching}</small>}
      {kindergartens.isClosed(kindergarten) ? <small class="error">{closed}</small> : children}
    </div>
  );
}
