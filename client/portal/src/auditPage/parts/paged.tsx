// SPDX-License-Identifier: Apache-2.0
/** Shows a long list one page at a time. Give it a new key to return to the first page. */
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";

import { t } from "../../words/say";
import { words } from "../language";

interface PagedProps<T> {
  items: T[];
  size: number;
  /** The index of an item whose page is shown first. */
  start?: number;
  children: (items: T[]) => ComponentChildren;
}

export function Paged<T>({ items, size, start = 0, children }: PagedProps<T>) {
  const [first, setFirst] = useState(start - (start % size));
  const top = useRef<HTMLDivElement>(null);
  const end = Math.min(first + size, items.length);
  function turnTo(index: number) {
    setFirst(index);
    top.current!.focus({ preventScroll: true });
    if (top.current!.getBoundingClientRect().top < 0) top.current!.scrollIntoView();
  }
  return (
    <div ref={top} tabIndex={-1}>
      {children(items.slice(first, end))}
      {items.length > size && (
        <p class="spread pager">
          <button type="button" class="plain" disabled={first === 0} onClick={() => turnTo(first - size)}>
            {words.audit_page.previous}
          </button>
          <span class="quiet" role="status">
            {t(words.audit_page.range, { first: first + 1, last: end, total: items.length })}
          </span>
          <button type="button" class="plain" disabled={end === items.length} onClick={() => turnTo(end)}>
            {words.audit_page.next}
          </button>
        </p>
      )}
    </div>
  );
}
