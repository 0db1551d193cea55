// SPDX-License-Identifier: Apache-2.0
/** The outcome of a finished or interrupted reassignment, as the ledger has it now, and the slip for the paper file. */
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { reassigning as words } from "words/kindergartens";

import { useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { FileSlip } from "../desk/fileSlip";
import { PrintButton, useDiscarding } from "../desk/unprinted";
import { Button } from "../parts/button";
import { Pending } from "../parts/failed";
import { Alert } from "../staff/refused";
import type { Session } from "../staff/session";
import { t } from "../words/say";
import { outcomeOf, type Plan } from "./plan";

interface ResultProps {
  session: Session;
  plan: Plan;
  /** The name of the section that the children go to. */
  title: string;
  onFinish: () => void;
  onClose: () => void;
}

const about = (sentence: string, numbers: number[]): string | false => numbers.length > 0 && t(sentence, { n: numbers.length, numbers: numbers.join(", ") });

export function Result({ session, plan, title, onFinish, onClose }: ResultProps): JSX.Element {
  const asked = useAsk<Schemas["Attendance"]>(`kindergartens/${plan.to}/attendance`, { authorize: session.authorize });
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), [asked.isAnswered]);
  const [isPrinted, setPrinted] = useState(false);
  const discarding = useDiscarding(!isPrinted);
  if (!asked.value) return <Pending {...asked} />;

  const { moved, unmoved, unrecorded, wishless } = outcomeOf(plan, asked.value.attending);
  const isInterrupted = !plan.isComplete && unmoved.length + unrecorded.length + wishless.length > 0;
  const close = (): void => (moved.length > 0 ? discarding.ask(onClose) : onClose());
  return (
    <section id="result">
      <h2 tabIndex={-1} ref={heading}>
        {t(words.moved, { n: moved.length, all: plan.children.length, title })}
      </h2>
      {isInterrupted ? (
        <>
          <p class="notice">{words.interrupted}</p>
          <Alert text={about(words.between, unrecorded)} />
          <Button filled onClick={onFinish}>
            {words.finish}
          </Button>
        </>
      ) : (
        <>
          <Alert text={about(words.unrecorded, unrecorded)} />
          <Alert text={about(words.wishless, wishless)} />
          <Alert text={about(words.unmoved, unmoved)} />
        </>
      )}
      {moved.length > 0 && (
        <div class="slips note">
          <FileSlip numbers={moved} mark={plan.mark} />
          <p class="screen note">{words.print_first}</p>
          <PrintButton filled={!isInterrupted} onPrint={() => setPrinted(true)} />
        </div>
      )}
      {discarding.question}
      {/* Stopping must not leave a child half written. */}
      {(!isInterrupted || unrecorded.length + wishless.length === 0) && <Button onClick={close}>{isInterrupted ? words.stop : words.close}</Button>}
    </section>
  );
}
