// SPDX-License-Identifier: Apache-2.0
/** The steps of a family's way from the receipt to waiting, with those that are done and the current one. */
import { steps } from "words/families";

import { Icon } from "../parts/icons";

export type StepName = "code" | "wishes" | "telling" | "done";

/** Returns the steps that a town has. */
export const stepsOf = (hasWishes: boolean, hasNotifications: boolean): StepName[] => [
  "code",
  ...(hasWishes ? (["wishes"] as const) : []),
  ...(hasNotifications ? (["telling"] as const) : []),
  "done",
];

interface ChecklistProps {
  names: StepName[];
  current: StepName;
  isDone: (name: StepName) => boolean;
}

export function Checklist({ names, current, isDone }: ChecklistProps) {
  return (
    <ol class="checklist screen" aria-label={steps.title}>
      {names.map((name, i) => (
        <li key={name} aria-current={name === current ? "step" : undefined}>
          <span class="mark" aria-hidden="true">
            {isDone(name) ? <Icon name="check" size={16} /> : i + 1}
          </span>
          {steps[name]}
          {isDone(name) && <span class="unseen">, {steps.is_done}</span>}
        </li>
      ))}
    </ol>
  );
}
