// SPDX-License-Identifier: Apache-2.0
/** The top of a screen that replaces another one without a page load: a step of the application, or a view of its page. */
import type { VNode } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { button } from "words";

import { Icon } from "./icons";

interface HeadingProps {
  caption?: string;
  title: string;
  /** It is omitted on a first screen, which also leaves the focus where the browser put it. */
  onBack?: () => void;
}

export function Heading({ caption, title, onBack }: HeadingProps): VNode {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    if (!onBack) return;
    heading.current!.focus();
    scrollTo(0, 0);
  }, [title]);
  return (
    <div class="screen">
      <div class="steps">
        {onBack && (
          <button type="button" class="back-button" onClick={onBack}>
            <Icon name="back" size={20} /> {button.back}
          </button>
        )}
        <span class="quiet">{caption}</span>
      </div>
      <h1 tabIndex={-1} ref={heading}>
        {title}
      </h1>
    </div>
  );
}
