// SPDX-License-Identifier: Apache-2.0
/** Whose places are shown, and for which child of this phone they are chosen. */
import { useState } from "preact/hooks";
import { places } from "words";

import type { Bulletins } from "../data/answers";
import { type Child, children } from "../data/children";
import { useFragment } from "../data/fragment";
import { Choice } from "../parts/choice";
import { t } from "../words/say";
import { fragmentOf, readFragment, type Whose } from "./address";

/** The queue of the address, else that of this device's newest child, else the first with places. Several children may
 * belong to several families, so none of them is chosen by default. A child that the address names is never replaced by
 * another one, even if the device lacks its code. */
export function useWhose({ territory, lists, now }: Bulletins) {
  const [own] = useState(() => children().filter(({ seen }) => seen?.territory === territory).reverse());
  const present = own.filter(({ seen }) => seen!.state !== "withdrawn");
  const [whose, set] = useState((): Whose => {
    const { birth_year, kind } = (present[0] ?? own[0])?.seen ?? lists[0] ?? { birth_year: Number(now.slice(0, 4)) - 3, kind: "ordinary" };
    return readFragment() ?? { birth_year, kind };
  });
  useFragment(() => set((old) => readFragment() ?? old));

  const isQueued = ({ seen }: Child) => seen!.birth_year === whose.birth_year && seen!.kind === whose.kind;
  const named = own.find((one) => isQueued(one) && one.application === whose.application);
  const child = whose.application || present.length > 1 ? named : [...present, ...own].find(isQueued);
  const change = (next: Whose) => {
    history.replaceState(null, "", fragmentOf(next)); // Another language shows the same child.
    set(next);
  };
  const offered = present.length > 1 || (whose.application && present[0] !== child) ? [...present].reverse() : [];
  /** The stars of this queue are a child's, and the family has not said that it chooses for that child. */
  const mustChoose = !child && present.some(isQueued);
  return { whose, change, child, offered, mustChoose };
}

/** The name that the family gave a child, else its application's number. */
export const nameOf = ({ name, application }: Child) => name || t(places.application, { n: String(application) });

/** Asks for which child the page chooses. */
export function Children({ offered, child, onChange }: { offered: Child[]; child?: Child; onChange: (whose: Whose) => void }) {
  if (offered.length === 0) return null;
  const options = offered.map((one) => ({ value: one.application, label: nameOf(one) }));
  const choose = (application: number) => {
    const { birth_year, kind } = offered.find((one) => one.application === application)!.seen!;
    onChange({ birth_year, kind, application });
  };
  return (
    <section class="screen">
      <Choice id="child" label={places.child} value={child?.application} options={options} onChange={choose} rows />
    </section>
  );
}
