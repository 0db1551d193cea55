// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { choice, demand as words, filtering, teaching, wishes } from "words/families";

import type { Kindergarten } from "../data/answers";
import { byParent, isSection, isWholeOpen, parentOf, takesKind, titleOf, wholeNameOf } from "../data/sections";
import { specialGroupsOf } from "../data/teaching";
import { Button } from "../parts/button";
import { Icon } from "../parts/icons";
import { Star } from "../parts/star";
import { describeTeaching } from "../parts/teaching";
import { useFilter } from "../places/filter";
import { nameGroups } from "../places/groups";
import { byName } from "../words/names";
import type { Demand } from "./demand";
import { WISHES_MAX } from "./wished";

/** So many are seen at first, and so many more at each press. */
const ROWS = 8;
const GROUP_RANKS = { yes: 1, unknown: 2, no: 3 };

interface AddingProps {
  /** The kindergartens and sections that the child can wish for. */
  all: Kindergarten[];
  /** Those that are on the list. They keep their rows, so that a second tap changes nothing. */
  list: number[];
  /** All kindergartens and sections of the town. */
  town?: Kindergarten[];
  /** The family chooses on its own device, which then remembers its languages. */
  isOwnDevice?: boolean;
  /** The section that the child attends. The other languages of its kindergarten come first. The remembered languages are
   * those of the present place, so they are not applied. */
  attended?: Kindergarten;
  /** The kindergartens that had places when the family was passed over. They come first. */
  hadPlaces: number[];
  demand: Demand;
  onAdd: (kindergarten: number) => void;
}

const placeOf = ({ district, address }: Kindergarten) => [district, address].filter(Boolean).join(" · ");

/** Returns a function that keeps a row where it is on the screen, although the next render adds something above it. */
function useAnchor(): (row: Element) => void {
  const anchor = useRef<{ row: Element; top: number } | undefined>(undefined);
  useLayoutEffect(() => {
    const { row, top = 0 } = anchor.current ?? {};
    if (row) scrollBy({ top: row.getBoundingClientRect().top - top, behavior: "instant" });
    anchor.current = undefined;
  });
  return (row) => (anchor.current = { row, top: row.getBoundingClientRect().top });
}

/** The kindergartens that can be added, each once, with one choice for each open section. Those with a group for the child
 * come before the others. Those that may not meet the family's needs follow. Closed ones come last, and say so. */
export function Adding({ all, list, town = all, isOwnDevice, attended, hadPlaces, demand, onAdd }: AddingProps) {
  const { queue } = demand;
  const kind = queue?.kind ?? "ordinary";
  const [most, setMost] = useState(ROWS);
  const anchor = useAnchor();
  const offered = all.filter((one) => takesKind(one, kind) && (one.open || !isWholeOpen(town, one.kindergarten)));
  const { fields, fitting, isFiltered, isUncertain } = useFilter(offered, { prefix: "new-", town, queue, isOwnDevice: isOwnDevice && !attended });
  const isFirst = (one: Kindergarten) => (attended ? parentOf(one) === parentOf(attended) : hadPlaces.includes(one.kindergarten));
  const isListed = (one: Kindergarten) => queue?.kind === "correctional" && specialGroupsOf(one, queue).length > 0;
  const groupRank = (one: Kindergarten) => GROUP_RANKS[isListed(one) ? "yes" : demand.groupIn(one.kindergarten)];
  const rank = (one: Kindergarten) => (!one.open ? 5 : isUncertain(one) ? 4 : isFirst(one) ? 0 : groupRank(one));
  const wholes = byParent([...fitting].sort((a, b) => rank(a) - rank(b) || byName(wholeNameOf(a), wholeNameOf(b))));

  /** A choice below the name of its kindergarten does not repeat that name or the address. */
  const drawChoice = (one: Kindergarten, isBelowName?: boolean) => {
    const { kindergarten } = one;
    const order = list.indexOf(kindergarten) + 1;
    const isAddable = order === 0 && list.length < WISHES_MAX;
    const lacksSpecial = demand.lacksSpecial(one);
    const group = isListed(one) ? undefined : demand.groupIn(kindergarten);
    const add = ({ currentTarget }: Event) => {
      if (!isAddable) return;
      anchor(currentTarget as Element);
      onAdd(kindergarten);
    };
    return (
      <button key={kindergarten} type="button" class="way offered" aria-disabled={!isAddable} onClick={add}>
        {order > 0 ? <Star order={order} /> : <Icon name="plus" />}
        <span>
          {order > 0 && <span class="unseen">{choice.ranks.split(",")[order - 1]}: </span>}
          {isBelowName && <span class="unseen">{wholeNameOf(one)}: </span>}
          {isBelowName ? nameGroups(one) : titleOf(one, kind)}
          <small>
            {[!isBelowName && placeOf(one), hadPlaces.includes(kindergarten) && wishes.had_places].filter(Boolean).join(" · ")}
            <span class="own-line">{describeTeaching(one, queue, { isFiltered: isFiltered && !lacksSpecial, town })}</span>
            {group === "yes" && <span class="own-line forward">{words.group}</span>}
            {group === "no" && <span class="own-line back">{words.no_group}</span>}
            {lacksSpecial && <span class="own-line back">{teaching.no_special}</span>}
            <span class="own-line">{demand.describe(kindergarten)}</span>
          </small>
        </span>
      </button>
    );
  };
  return (
    <>
      {fields}
      {fitting.some((one) => one.open && isSection(one, kind)) && <p class="demand">{filtering.each}</p>}
      {demand.remark && <p class="quiet demand">{demand.remark}</p>}
      <div class="rows">
        {wholes.slice(0, most).map((parts) => {
          const [first] = parts;
          if (first.open && parts.length === 1) return drawChoice(first);
          return (
            <div key={first.kindergarten}>
              <p class="choice">
                {wholeNameOf(first)} <small class="quiet">{first.open ? placeOf(first) : choice.closed}</small>
              </p>
              {first.open && parts.map((part) => drawChoice(part, true))}
            </div>
          );
        })}
      </div>
      {wholes.length > most && <Button onClick={() => setMost(most + 2 * ROWS)}>{button.more}</Button>}
    </>
  );
}
