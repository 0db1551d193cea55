// SPDX-License-Identifier: Apache-2.0
/** Whose places are shown, and for which child of this phone they are chosen. */
import { useState } from "preact/hooks";
import { places } from "words";

import type { Bulletins, State } from "../data/answers";
import { type Child, children } from "../data/children";
import { useFragment } from "../data/fragment";
import { Choice } from "../parts/choice";
import { t } from "../words/say";
import { fragmentOf, readFragment, type Whose } from "./address";

const NEED: Record<State, number> = { called: 3, waiting: 2, resting: 2, referred: 1, paused: 1, enrolled: 0, withdrawn: 0 };
const needOf = ({ seen }: Child) => NEED[seen!.state];

/** Of equals the newer one: the older may have ended since the phone saw it. */
const neediest = (all: Child[]): Child | undefined =>
  [...all].sort((a, b) => needOf(b) - needOf(a) || b.application - a.application)[0];

/** The queue of the address, else that of this phone's child, else the first with places. A child that the address names is
 * never replaced by another one, even if the phone lacks its code. */
export function useWhose({ territory, lists, now }: Bulletins) {
  const [own] = useState(() => children().filter(({ seen }) => seen?.territory === territory));
  const [whose, set] = useState((): Whose => {
    const { birth_year, kind } = neediest(own)?.seen ?? lists[0] ?? { birth_year: Number(now.slice(0, 4)) - 3, kind: "ordinary" };
    return readFragment() ?? { birth_year, kind };
  });
  useFragment(() => set((old) => readFragment() ?? old));

  const queued = own.filter(({ seen }) => seen!.birth_year === whose.birth_year && seen!.kind === whose.kind);
  const child = whose.application ? queued.find(({ application }) => application === whose.application) : neediest(queued);
  const offered = queued.filter((one) => one === child || needOf(one) > 0);
  const isPlain = child && own.every((one) => one === child || needOf(one) === 0);
  const change = (next: Whose) => {
    history.replaceState(null, "", fragmentOf(next)); // Another language shows the same child.
    set(next);
  };
  return { whose, change, child, offered: isPlain ? [] : offered };
}

/** The name that the family gave a child, else its application's number. */
export const nameOf = ({ name, application }: Child) => name || t(places.application, { n: String(application) });

/** Says for which child of a queue the page chooses, and leads to its twin. */
export function Children({ offered, child, onChange }: { offered: Child[]; child?: Child; onChange: (application: number) => void }) {
  if (offered.every((one) => one === child)) return null;
  const options = offered.map((one) => ({ value: one.application, label: nameOf(one) }));
  return (
    <section class="screen">
      <Choice id="child" label={places.child} value={child?.application} options={options} onChange={onChange} rows />
    </section>
  );
}
