// SPDX-License-Identifier: Apache-2.0
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { kindergartens as words } from "words/kindergartens";

import { Way } from "../parts/button";

/** The top of a part that replaces the list. It takes the focus, because the pressed button is gone. */
export function Heading({ title, onBack }: { title: string; onBack: () => void }): JSX.Element {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), []);
  return (
    <>
      <Way icon="back" onClick={() => onBack()}>
        {words.back}
      </Way>
      <h2 tabIndex={-1} ref={heading}>
        {title}
      </h2>
    </>
  );
}
