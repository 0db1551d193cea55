// SPDX-License-Identifier: Apache-2.0
/** The form in which a head records that a child has left (R44), and reports its place if that is wanted.
 *
 * Each of the two entries keeps one request id for as long as the form is open, so no retry writes it twice. The place
 * is reported only after this form's own `leave` was accepted, so a second device cannot report it again. */
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { attendance as words } from "words/staff";

import { newKey } from "../data/ask";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { useLeaveWarning } from "../parts/leaving";
import { t } from "../words/say";
import type { Attending } from "./answers";
import type { SectionProps } from "./coming";
import { Refused } from "./refused";
import { queueName } from "./report";
import { expectDeparture } from "./transferNews";
import { type InPart, partForPlace } from "./whole";

/** What the list says after the form has closed. */
export interface Departed {
  text: string;
  isRefused?: boolean;
}

interface DepartureProps extends Pick<SectionProps, "own" | "town" | "writing"> {
  child: InPart<Attending>;
  onClose: (outcome: Departed) => void;
}

export function Departure({ child, own, town, writing, onClose }: DepartureProps) {
  const { application, birth_year, kind, part } = child;
  /** It is fixed when the form opens, so that a retry signs the same command. */
  const [placePart] = useState(() => partForPlace(own, kind, part.own.kindergarten));
  const [requests] = useState(() => ({ leave: newKey(), vacancy: newKey() }));
  const [answer, setAnswer] = useState<"report" | "keep" | undefined>(placePart ? undefined : "keep");
  const [isTried, setTried] = useState(false);
  const [hasLeft, setLeft] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const say = (sentence: string): string => t(sentence, { application: String(application), queue: queueName(child) });
  const refusal = writing.problem?.type;

  useLeaveWarning(hasLeft);
  useLayoutEffect(() => heading.current?.focus(), []);
  useEffect(() => {
    if (!hasLeft && (refusal === "wrong_state" || refusal === "not_allowed")) onClose({ text: say(words.stale), isRefused: true });
  }, [refusal]);

  async function write(): Promise<void> {
    expectDeparture(application);
    const leave = { type: "leave", application } as const;
    if (!hasLeft) await writing.sendAs(part.actor, `applications/${application}/leave`, leave, {}, requests.leave);
    if (answer === "keep" || !placePart) return onClose({ text: say(words.done) });
    setLeft(true);
    const vacancy = { type: "vacancy", kindergarten: placePart.own.kindergarten, birth_year, kind, places: 1 } as const;
    await writing.sendAs(placePart.actor, "vacancies", vacancy, {}, requests.vacancy);
    onClose({ text: say(words.done_reported) });
  }
  function submit(event: Event): void {
    event.preventDefault();
    setTried(true);
    if (answer) writing.run(write);
  }
  return (
    <form class="card edged note" onSubmit={submit}>
      <h3 tabIndex={-1} ref={heading}>
        {words.left}
      </h3>
      <p>
        <b>{say(words.application)}</b> <span class="quiet whole">{queueName(child)}</span>
      </p>
      {!hasLeft && <p class="note">{words.left_how}</p>}
      {!hasLeft && <p class="quiet note">{words.left_told}</p>}
      {!hasLeft && placePart && (
        <Choice
          id="place"
          label={words.ask}
          value={answer}
          options={(["report", "keep"] as const).map((value) => ({ value, label: words[value] }))}
          onChange={(value) => writing.isBusy || setAnswer(value)}
          error={isTried && !answer ? words.choose : undefined}
          rows
        />
      )}
      {hasLeft && writing.problem && <p class="bold note">{words.half_done}</p>}
      <Refused problem={writing.problem} town={town} />
      <Button disabled={writing.isBusy}>{hasLeft ? words.finish : words.write}</Button>
      <Button disabled={writing.isBusy} onClick={() => onClose({ text: hasLeft ? say(words.done) : "" })}>
        {button.cancel}
      </Button>
    </form>
  );
}
