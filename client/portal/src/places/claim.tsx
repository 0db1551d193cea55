// SPDX-License-Identifier: Apache-2.0
import { button, places } from "words";

import type { Application, Kindergarten } from "../data/answers";
import type { Child } from "../data/children";
import type { Sending } from "../data/sending";
import { titleOf } from "../data/sections";
import type { ChildOf } from "../data/teaching";
import { Losses } from "../losses/list";
import { queueName } from "../number/standing";
import { Confirm } from "../parts/confirm";
import { describeTeaching } from "../parts/teaching";
import { t } from "../words/say";
import { nameOf } from "./whose";

interface ClaimProps {
  child: Child;
  application?: Application;
  town: string;
  queue: ChildOf;
  claim: Sending;
  /** The one that the family pressed "Choose" at. */
  chosen?: Kindergarten;
  onClosed: () => void;
}

/** Asks once more, sends the choice, and says what became of it. */
export function Claim({ child, application, town, queue, claim, chosen, onClosed }: ClaimProps) {
  const send = () => {
    claim.send(application!, "claim", { kindergartens: [chosen!.kindergarten] }, child.code);
    onClosed();
  };
  return (
    <>
      {claim.problem && !chosen && (
        <section class="summary" role="alert" data-write="refused">
          <h2>{claim.problem.title}</h2>
        </section>
      )}
      {chosen && (
        <Confirm
          key={chosen.kindergarten}
          question={t(places.choose, { name: titleOf(chosen, queue.kind) })}
          act={button.choose}
          onYes={send}
          onNo={onClosed}
        >
          <p class="bold">{nameOf(child)}</p>
          <p class="quiet">{queueName(queue, town)}</p>
          <p>{describeTeaching(chosen, queue)}</p>
          {application?.state !== "called" && <p>{places.ends_wait}</p>}
          {!!application?.family?.twins?.length && <p>{places.one_twin}</p>}
          {application?.family && <Losses action={{ type: "claim" }} application={application} />}
          {places.choose_how}
        </Confirm>
      )}
    </>
  );
}
