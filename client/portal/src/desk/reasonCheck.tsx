// SPDX-License-Identifier: Apache-2.0
/** Says whether a stored reason, and the choice to send nothing, count for the entry that was just written. The
 * notifier accepts a reason before its command, so only its list of decisions shows that the two were matched. */
import type { JSX } from "preact";
import { deciding as words } from "words/desk";

import { ask } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { Button } from "../parts/button";
import { useRead } from "../staff/read";
import type { Session } from "../staff/session";
import type { GivenReason } from "./form";

interface ReasonCheckProps {
  application: number;
  given: GivenReason;
  session: Session;
}

export function ReasonCheck({ application, given, session: { authorize } }: ReasonCheckProps): JSX.Element | null {
  const read = () => ask<Schemas["Decisions"]>(`applications/${application}/decisions`, { authorize });
  const { value, problem, again } = useRead(read);
  if (!value && !problem) return null;
  const decision = value?.decisions.find(({ index }) => index > given.after);
  const warnings = problem
    ? [given.quiet ? words.unchecked_quiet : words.unchecked]
    : [!decision && words.not_counted, given.quiet && !decision?.quiet && words.not_quiet].filter(Boolean);
  if (warnings.length === 0) return <p class="screen">{given.quiet ? words.counted_quiet : words.counted}</p>;
  return (
    <div class="summary note screen" role="alert">
      <p class="bold">{warnings.join(" ")}</p>
      <Button onClick={again}>{words.check_again}</Button>
    </div>
  );
}
