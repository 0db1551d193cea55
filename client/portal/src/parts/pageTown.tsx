// SPDX-License-Identifier: Apache-2.0
/** The territory of a public page such as /kk/places/1, and the way to the same page of another territory. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { frame } from "words";

import type { Territory } from "../data/answers";
import type { Asked } from "../data/ask";
import { chooseTown, chosenTown, useTerritory, useTowns } from "../data/territories";
import { TownChooser } from "./towns";

interface PageTown {
  /** It is undefined while a large installation waits for the family's choice. */
  number?: number;
  asked: Asked<Territory>;
  /** The chooser, or null where there is no other town. */
  choice: VNode | null;
  /** Returns the keyboard focus to the chooser if the person has used it and nothing has the focus now. */
  refocus: () => void;
}

/** Returns the territory in the address of PAGE, else this phone's, else the first one of a small installation. If
 * IS_FIXED, a known territory gets no chooser, which saves a request. */
export function usePageTown(page: string, isFixed = false): PageTown {
  const isBrowser = typeof location !== "undefined";
  const [wanted, want] = useState(() => (isBrowser ? Number(location.pathname.split("/")[3]) || chosenTown() : undefined));
  const mayChoose = isBrowser && !(isFixed && wanted);
  const towns = useTowns({ isNeeded: mayChoose });
  const number = wanted ?? towns.few?.[0]?.territory;
  const asked = useTerritory(number);
  useEffect(() => {
    if (asked.value) chooseTown(asked.value.territory);
  }, [asked.value]);

  const isChosen = useRef(false);
  const refocus = () => {
    if (isChosen.current && document.activeElement === document.body) document.getElementById("town")?.focus();
  };
  const change = (territory: number) => {
    isChosen.current = true;
    history.replaceState(null, "", `/${language}/${page}/${territory}`);
    want(territory);
  };
  const hasOthers = mayChoose && (towns.few?.some(({ territory }) => territory !== number) ?? true);
  const value = asked.problem?.status === 404 ? undefined : number;
  const choice = hasOthers ? <TownChooser towns={towns} id="town" label={frame.town} value={value} onChange={change} /> : null;
  return { number, asked, choice, refocus };
}
