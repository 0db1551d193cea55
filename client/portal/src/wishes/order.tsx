// SPDX-License-Identifier: Apache-2.0
import { useRef, useState } from "preact/hooks";
import { demand as words, teaching, wishes } from "words/families";

import type { Kindergartens } from "../data/kindergartens";
import type { ChildOf } from "../data/teaching";
import { Icon } from "../parts/icons";
import { t } from "../words/say";
import { ListedChoice } from "./choice";
import type { Demand } from "./demand";

interface OrderProps {
  list: number[];
  kindergartens: Kindergartens;
  demand?: Demand;
  /** It is needed only without DEMAND. */
  queue?: ChildOf;
  /** There unless the list is on its way. */
  onChange?: (list: number[]) => void;
}

/** The list in its order, which the family changes by dragging a row, or by buttons. Rows have no keys: their elements stay,
 * with the finger and the focus on them, and what they say moves. */
export function Order({ list, kindergartens, demand, queue = demand?.queue, onChange }: OrderProps) {
  const { nameOf } = kindergartens;
  const rows = useRef<HTMLOListElement>(null);
  const [held, hold] = useState<number>();
  const move = (from: number, to: number) => {
    if (from === to || to < 0) return;
    const next = [...list];
    next.splice(to, 0, ...next.splice(from, 1));
    onChange!(next);
  };
  const up = (i: number) => {
    move(i, i - 1);
    rows.current!.children[Math.max(i - 1, 0)].querySelector("button")!.focus();
  };
  const drag = ({ clientY }: PointerEvent) => {
    if (held === undefined) return;
    const isAbove = (row: Element, i: number) => {
      const { top, height } = row.getBoundingClientRect();
      return i !== held && top + height / 2 < clientY;
    };
    const to = [...rows.current!.children].filter(isAbove).length;
    move(held, to);
    hold(to);
  };
  const grip = (i: number) => ({
    onPointerDown: (event: PointerEvent) => {
      (event.currentTarget as Element).setPointerCapture(event.pointerId);
      hold(i);
    },
    onPointerMove: drag,
    onLostPointerCapture: () => hold(undefined),
  });
  return (
    <ol class="rows wanted" ref={rows}>
      {list.map((kindergarten, i) => (
        <li class={i === held ? "held" : undefined}>
          <span class="grip" {...(onChange && grip(i))}>
            {onChange && list.length > 1 && <Icon name="grip" />}
          </span>
          <ListedChoice rank={i} kindergarten={kindergarten} kindergartens={kindergartens} queue={queue}>
            {demand?.describe(kindergarten) && <small class="quiet">{demand.describe(kindergarten)}</small>}
            {demand?.groupIn(kindergarten) === "no" && <small class="back">{words.listed_without_group}</small>}
            {demand?.lacksSpecial(kindergartens.find(kindergarten)) && <small class="back">{teaching.no_special}</small>}
          </ListedChoice>
          {onChange && (
            <>
              <button type="button" aria-disabled={i === 0} onClick={() => up(i)}>
                <Icon name="up" />
                <span class="unseen">{t(wishes.up, { name: nameOf(kindergarten) })}</span>
              </button>
              <button type="button" onClick={() => onChange(list.filter((other) => other !== kindergarten))}>
                <Icon name="cross" />
                <span class="unseen">{t(wishes.remove, { name: nameOf(kindergarten) })}</span>
              </button>
            </>
          )}
        </li>
      ))}
    </ol>
  );
}
