// SPDX-License-Identifier: Apache-2.0
/** The wishes that came to mean one language after the family sent them. Sending a list again would put a request for a
 * transfer last, so a family accepts the change on its device instead. */
import { useEffect, useState } from "preact/hooks";

import type { Application } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { keep, recall } from "../data/store";

/** Returns the changed wishes that this device has not accepted, and the function that accepts them. */
export function useChangedWishes(application: Application | undefined, kindergartens: Kindergartens) {
  const [, draw] = useState({});
  const numbers = (kindergartens.value && application?.family?.changed_wishes) ?? [];
  const name = `accepted.${application?.application}`;
  const accepted = recall<string[]>(name) ?? [];
  // A later change of the same section has another mark, and so is announced again.
  const markOf = (number: number) => `${number}.${kindergartens.find(number)?.section?.since}`;
  // A page that was open during the change has the earlier kindergartens.
  useEffect(() => {
    if (numbers.length > 0 && kindergartens.isAnswered) kindergartens.again();
  }, [application?.family?.changed_wishes?.join()]);
  return {
    list: numbers.filter((number) => !accepted.includes(markOf(number))),
    accept: () => {
      keep(name, numbers.map(markOf));
      draw({});
    },
  };
}
