// SPDX-License-Identifier: Apache-2.0
/** This phone's town, for pages whose text depends on it. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { frame } from "words";

import type { Territory } from "../data/answers";
import { chooseTown, useHomeTown, useTowns } from "../data/territories";
import { Failed } from "./failed";
import { TownChooser } from "./towns";

/** Returns the town, and in a large installation a card that names it or asks for it with the sentence WHY. A small
 * installation without unopened towns says only that its town could not be read. */
export function useTownQuestion(why: string): { town?: Territory; question?: VNode } {
  const home = useHomeTown();
  const town = home.value;
  const towns = useTowns();
  const [picked, setPicked] = useState<number>();
  if (!towns.value || (towns.few && !towns.value.unopened)) return { town, question: town ? undefined : <Failed {...(towns.problem ? towns : home)} /> };
  const choose = (territory: number) => {
    chooseTown(territory);
    setPicked(territory);
  };
  const value = picked ?? town?.territory;
  const question = (
    <section class="card screen">
      {!value && <p>{why}</p>}
      <TownChooser towns={towns} id="town" label={frame.town} value={value} onChange={choose} />
      {!town && <Failed {...home} />}
    </section>
  );
  return { town, question };
}
