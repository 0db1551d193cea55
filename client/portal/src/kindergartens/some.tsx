// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren, JSX } from "preact";
import { useState } from "preact/hooks";
import { kindergartens as words } from "words/kindergartens";

import { Button } from "../parts/button";
import { t } from "../words/say";

/** A list that begins with its FIRST items, and shows the others on request. CHILDREN draws one `li`. */
export function Some<T>({ items, first, children }: { items: T[]; first: number; children: (item: T) => ComponentChildren }): JSX.Element {
  const [isWhole, setWhole] = useState(false);
  return (
    <>
      <ul class="rows columns">{(isWhole ? items : items.slice(0, first)).map(children)}</ul>
      {!isWhole && items.length > first && <Button onClick={() => setWhole(true)}>{t(words.show_all, { n: items.length })}</Button>}
    </>
  );
}
