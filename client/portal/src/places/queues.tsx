// SPDX-License-Identifier: Apache-2.0
import { kind as kinds, places } from "words";

import type { Bulletins, Kind } from "../data/answers";
import { Choice } from "../parts/choice";
import { begin } from "../words/say";

/** Their years of birth are always there; others when there are places, or a child. */
const AGES = [2, 3, 4, 5];

interface QueuesProps {
  answer: Bulletins;
  year: number;
  kind: Kind;
  onYear: (year: number) => void;
  onKind: (kind: Kind) => void;
}

/** Whose places are shown: a birth year, and a group where there are both. */
export function Queues({ answer: { now, lists }, year, kind, onYear, onKind }: QueuesProps) {
  const thisYear = Number(now.slice(0, 4));
  const years = [...new Set([...AGES.map((age) => thisYear - age), ...lists.map((list) => list.birth_year), year])].sort();
  const hasBoth = new Set([...lists.map((list) => list.kind), kind]).size > 1;
  return (
    <section class="queues screen">
      <Choice
        id="year"
        label={places.birth_year}
        value={year}
        options={years.map((value) => ({ value, label: String(value) }))}
        onChange={onYear}
      />
      {hasBoth && (
        <Choice
          id="kind"
          label={places.group}
          value={kind}
          options={[
            { value: "ordinary", label: begin(kinds.ordinary) },
            { value: "correctional", label: begin(kinds.correctional) },
          ]}
          onChange={onKind}
          wide
        />
      )}
    </section>
  );
}
