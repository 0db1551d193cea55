// SPDX-License-Identifier: Apache-2.0
/** The parts from which the import's screens are built: a screen with its heading, folded details, and a table of questions. */
import type { ComponentChildren, JSX } from "preact";
import { useEffect, useLayoutEffect, useRef } from "preact/hooks";
import { button } from "words";
import { register, step as names } from "words/register";

import { markScreen } from "./history";

const STEPS = ["file", "questions", "kindergartens", "check", "letters"] as const;
export type Step = (typeof STEPS)[number];

interface ScreenProps {
  /** A screen that is not a step of the import has a title instead. */
  step?: Step;
  title?: string;
  /** The number of times that `onBack` is needed to reach the first screen. A passing screen has none. */
  depth?: number;
  /** The browser's back button calls it too. */
  onBack?: () => void;
  children: ComponentChildren;
}

/** Moves the focus to its heading, because the button that led here is gone. The page's first screen leaves the focus alone. */
export function Screen({ step, title = step && names[step], depth, onBack, children }: ScreenProps): JSX.Element {
  const heading = useRef<HTMLHeadingElement>(null);
  useEffect(() => void (step !== "file" && heading.current?.focus()), [title]);
  useLayoutEffect(() => markScreen(depth, onBack));
  return (
    <div class="importing">
      {step && (
        <ol class="stages">
          {STEPS.map((one, i) => (
            <li key={one} aria-current={one === step ? "step" : undefined}>{`${i + 1}.\u00a0${names[one]}`}</li>
          ))}
        </ol>
      )}
      {onBack && (
        <button class="plain" type="button" onClick={onBack}>
          {button.back}
        </button>
      )}
      <h2 ref={heading} tabIndex={-1}>
        {title}
      </h2>
      {children}
    </div>
  );
}

export function Fold({ title, id, isOpen, children }: { title: string; id?: string; isOpen?: boolean; children: ComponentChildren }): JSX.Element {
  return (
    <details id={id} class="note" open={isOpen}>
      <summary class="plain">{title}</summary>
      {children}
    </details>
  );
}

export const Table = ({ children }: { children: ComponentChildren }): JSX.Element => (
  <table class="asked">
    <tbody>{children}</tbody>
  </table>
);

/** A row of a Table. CHILDREN is the field for the answer, whose own label is only read aloud. */
export function Row({ label, hints, isOpen, children }: { label: string; hints?: ComponentChildren; isOpen?: boolean; children: ComponentChildren }): JSX.Element {
  return (
    <tr class={isOpen ? "unanswered" : undefined}>
      <th scope="row">
        {label}
        {isOpen && <small>{register.unclear}</small>}
      </th>
      <td>{hints}</td>
      <td>{children}</td>
    </tr>
  );
}
