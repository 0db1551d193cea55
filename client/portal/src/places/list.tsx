// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { button, places, speech } from "words";

import type { Application, Kindergarten, List } from "../data/answers";
import { mayTake } from "../data/lists";
import { About } from "../parts/about";
import { Button } from "../parts/button";
import { Star } from "../parts/star";
import { daysBetween } from "../words/dates";
import { byName } from "../words/names";
import { address, t } from "../words/say";

/** So many are seen at first, and so many more at each press. All are printed. */
const ROWS = 20;

interface ListProps {
  list: List;
  now: string;
  kindergartens: Kindergarten[];
  /** Only these, when the family looks for some. */
  wanted?: Kindergarten[];
  /** This phone's child in that queue. */
  application?: Application;
  /** By wish. */
  stars: number[];
  /** The stars when the page was opened: they come first, and rows do not jump under the finger. */
  first: number[];
  /** There unless the list is on its way. */
  onStar?: (kindergarten: number) => void;
  /** There unless a choice is on its way. */
  onChoose?: (kindergarten: Kindergarten) => void;
}

/** The kindergartens of one list: free places, name and address, star or "Choose". */
export function PlaceList({ list, now, kindergartens, wanted, application, stars, first, onStar, onChoose }: ListProps) {
  const [most, setMost] = useState(ROWS);
  const rank = (kindergarten: number) => (first.indexOf(kindergarten) + 1 || Infinity);
  const byNumber = new Map((wanted ?? kindergartens).map((one) => [one.kindergarten, one]));
  const rows = list.places
    .filter((place) => !wanted || byNumber.has(place.kindergarten))
    .map((place) => ({
      free: place.free,
      ...(byNumber.get(place.kindergarten) ?? {
        kindergarten: place.kindergarten,
        name: `№ ${place.kindergarten}`,
        open: true,
      }),
    }))
    .sort((a, b) => (rank(a.kindergarten) === rank(b.kindergarten) ? byName(a.name, b.name) : rank(a.kindergarten) - rank(b.kindergarten)));
  if (rows.length === 0) return null;
  const isOffered = application && mayTake(list, application);
  return (
    <section>
      <h2>{headingOf(list, now, application)}</h2>
      <ul class="rows places">
        {rows.map((row, i) => {
          const order = stars.indexOf(row.kindergarten) + 1;
          return (
            <li key={row.kindergarten} class={i < most ? undefined : "paper"}>
              <div>
                <b>{row.name}</b>
                <p>{t(places.free, { n: row.free })}</p>
                <p class="quiet">{[row.district, row.languages?.map((name) => speech[name]).join(", ")].filter(Boolean).join(" · ")}</p>
                <p class="quiet">{address(row.address)}</p>
                <About kindergarten={row} queue={list} />
              </div>
              {isOffered && onChoose && (
                <button type="button" class="button" onClick={() => onChoose(row)}>
                  {button.choose} <span class="unseen">{row.name}</span>
                </button>
              )}
              {!isOffered && application?.state !== "called" && (
                <button
                  type="button"
                  class="star-button screen"
                  aria-pressed={order > 0}
                  disabled={!onStar}
                  onClick={() => onStar!(row.kindergarten)}
                >
                  <Star order={order} />
                  <span class="unseen">{t(places.star, { name: row.name })}</span>
                </button>
              )}
            </li>
          );
        })}
      </ul>
      {rows.length > most && <Button onClick={() => setMost(most + 2 * ROWS)}>{button.more}</Button>}
    </section>
  );
}

function headingOf(list: List, now: string, application?: Application): string {
  if (list.state === "priority" && application?.state === "called") {
    return t(mayTake(list, application) ? places.yours : places.others, { n: list.free });
  }
  if (list.state !== "published") return t(places[list.state], { n: list.free });
  const isToday = list.choose_at !== null && daysBetween(now, list.choose_at) === 0;
  return t(isToday ? places.today : places.tomorrow, { n: list.free });
}
