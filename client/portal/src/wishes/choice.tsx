// SPDX-License-Identifier: Apache-2.0
/** A kindergarten on a family's list. Its rank is a word, because most names begin with a number. */
import type { ComponentChildren } from "preact";
import { choice } from "words/families";

import type { Kindergartens } from "../data/kindergartens";

interface ChoiceProps {
  /** Counted from 0. */
  rank: number;
  kindergarten: number;
  kindergartens: Kindergartens;
  /** What is said about the kindergarten unless it is closed. */
  children?: ComponentChildren;
}

export function ListedChoice({ rank, kindergarten, kindergartens, children }: ChoiceProps) {
  return (
    <div class="choice">
      <span class="quiet">{choice.ranks.split(",")[rank]}</span>
      <b>{kindergartens.nameOf(kindergarten)}</b>
      {kindergartens.isClosed(kindergarten) ? <small class="error">{choice.closed}</small> : children}
    </div>
  );
}
