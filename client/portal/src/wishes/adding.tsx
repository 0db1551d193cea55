// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { button } from "words";
import { choice, demand as words, wishes } from "words/families";

import type { Kindergarten } from "../data/answers";
import { Button, Way } from "../parts/button";
import { useFilter } from "../places/filter";
import { byName } from "../words/names";
import type { Demand } from "./demand";

/** So many are seen at first, and so many more at each press. */
const ROWS = 8;
const GROUP_RANKS = { yes: 1, unknown: 2, no: 3 };

interface AddingProps {
  all: Kindergarten[];
  /** The kindergartens that had places when the family was passed over. They come first. */
  hadPlaces: number[];
  demand: Demand;
  onAdd: (kindergarten: number) => void;
}

/** All kindergartens of the town that are not on the list, to be found and added. Those with a group for the child come
 * before the others. Closed ones come last, and say so. */
export function Adding({ all, hadPlaces, demand, onAdd }: AddingProps) {
  const rank = ({ kindergarten, open }: Kindergarten) => (!open ? 4 : hadPlaces.includes(kindergarten) ? 0 : GROUP_RANKS[demand.groupIn(kindergarten)]);
  const [most, setMost] = useState(ROWS);
  const { fields, fitting } = useFilter(all, "new-");
  return (
    <>
      {fields}
      {demand.remark && <p class="quiet demand">{demand.remark}</p>}
      <div class="rows">
        {[...fitting]
          .sort((a, b) => rank(a) - rank(b) || byName(a.name, b.name))
          .slice(0, most)
          .map(({ kindergarten, name, address, district, open }) =>
            open ? (
              <Way key={kindergarten} icon="plus" onClick={() => onAdd(kindergarten)}>
                {name}
                <small>
                  {[district, address, hadPlaces.includes(kindergarten) && wishes.had_places].filter(Boolean).join(" · ")}
                  {demand.groupIn(kindergarten) === "yes" && <span class="own-line forward">{words.group}</span>}
                  {demand.groupIn(kindergarten) === "no" && <span class="own-line back">{words.no_group}</span>}
                  <span class="own-line">{demand.describe(kindergarten)}</span>
                </small>
              </Way>
            ) : (
              <p key={kindergarten} class="choice">
                {name} <small class="quiet">{choice.closed}</small>
              </p>
            ),
          )}
      </div>
      {fitting.length > most && <Button onClick={() => setMost(most + 2 * ROWS)}>{button.more}</Button>}
    </>
  );
}
