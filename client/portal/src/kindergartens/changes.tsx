// SPDX-License-Identifier: Apache-2.0
/** Shows how the facts of a kindergarten or a department differ between two versions. */
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { kindergartens as words } from "words/kindergartens";

import { differingKeys } from "./content";
import { labelOf } from "./fields";
import { factText } from "./groups";
import type { Content } from "./stored";

interface Versions {
  before: Content;
  after: Content;
}

export const Changes = ({ before, after }: Versions): JSX.Element => (
  <>
    {differingKeys(before, after).map((key) => (
      <p key={key} class="small">
        <span class="quiet">{labelOf(key)}: </span>
        {factText(before, key) || words.empty} → <b>{factText(after, key) || words.empty}</b>
      </p>
    ))}
  </>
);

/** Says that nothing was saved, because somebody else was quicker. */
export function Conflict(versions: Versions): JSX.Element {
  const box = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => box.current?.focus(), [versions.after]);
  return (
    <div class="notice note" role="alert" tabIndex={-1} ref={box}>
      <p class="bold">{words.conflict}</p>
      <Changes {...versions} />
      <p class="note">{words.conflict_next}</p>
    </div>
  );
}
