// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { useState } from "preact/hooks";
import { button, network, position } from "words";
import { standing } from "words/families";

import type { Application } from "../data/answers";
import type { Child } from "../data/children";
import { saveReminder } from "../data/files";
import { type Sending, useSending } from "../data/sending";
import { Way } from "../parts/button";
import { NotLoaded } from "../parts/failed";
import { useShare } from "../parts/share";
import { placesOf } from "../places/address";
import { t } from "../words/say";
import type { Asking } from "./actQuestion";
import { useForms } from "./family";

interface ActsProps {
  application: Application;
  child?: Child;
  byWishes?: boolean;
  /** What the link to the proof says about it. */
  proof: string;
  again: () => void;
}

/** Says that a write is still waiting for the network, or why it was refused. */
export const Outcome = ({ sending }: { sending: Sending }) => (
  <>
    <p role="status">{sending.state === "unsent" && network.unsent}</p>
    {sending.problem && (
      <p class="error" role="alert">
        {sending.problem.title}
      </p>
    )}
  </>
);

/** What is seldom needed. What a family does to its application is asked once more. */
export function Acts({ application, child, byWishes, proof, again }: ActsProps) {
  const [asking, ask] = useState<Asking>();
  const { application: number, state } = application;
  const sending = useSending(`act.${number}`, again, again);
  const isInQueue = state === "waiting" || state === "called";
  const hasEnded = state === "enrolled" || state === "withdrawn";
  const mayPostpone = isInQueue && application.family?.until !== undefined;
  const forms = useForms(mayPostpone || !!asking);

  if (asking && child && forms) return <forms.ActQuestion {...{ asking, child, sending }} onClose={() => ask(undefined)} />;
  if (asking && forms === null) return <NotLoaded />;
  return (
    <section>
      <Outcome sending={sending} />
      <div class="rows open screen">
        {isInQueue && (
          <Way icon="check" href={`/${language}/check/${number}`} detail={proof}>
            {button.check}
          </Way>
        )}
        {(state === "resting" || (state === "waiting" && (byWishes || !child))) && (
          <Way icon="list" href={placesOf(application)}>
            {button.places}
          </Way>
        )}
        {application.family?.twins?.map((twin) => (
          <Way key={twin} icon="forward" href={`/${language}/n/${twin}`}>
            {t(standing.twin, { n: String(twin) })}
          </Way>
        ))}
        {isInQueue && (
          <Way icon="calendar" onClick={() => saveReminder(number, child?.code)}>
            {state === "called" ? position.reminder_last : position.reminder}
          </Way>
        )}
        <Share number={number} />
        <Way icon="print" onClick={() => print()}>
          {button.print}
        </Way>
        {child && (
          <Way icon="phone" href={`/${language}/receipt/${number}`}>
            {position.receipt}
          </Way>
        )}
        {child && isInQueue && (
          <Way icon="clock" onClick={() => ask("rest")}>
            {button.rest}
          </Way>
        )}
        {child && forms && <forms.NotBefore {...{ application, child, again }} />}
        {child && !hasEnded && (
          <Way icon="leave" onClick={() => ask("withdraw")}>
            {button.leave}
          </Way>
        )}
      </div>
    </section>
  );
}

/** Gives the page's address to somebody else; the code is not in it. */
function Share({ number }: { number: number }) {
  const [isCopied, share] = useShare(`${location.origin}/${language}/n/${number}`);
  return (
    <Way icon={isCopied ? "check" : "share"} onClick={share}>
      <span role="status">{isCopied ? position.copied : position.share}</span>
    </Way>
  );
}
