// SPDX-License-Identifier: Apache-2.0
import { button, network, places } from "words";

import type { Kindergarten } from "../data/answers";
import type { Child } from "../data/children";
import type { Sending } from "../data/sending";
import { Confirm } from "../parts/confirm";
import { t } from "../words/say";
import { nameOf } from "./whose";

interface ClaimProps {
  child: Child;
  /** The phone has others too. */
  isNamed: boolean;
  claim: Sending;
  /** The one that the family pressed "Choose" at. */
  chosen?: Kindergarten;
  onClosed: () => void;
}

/** Asks once more, sends the choice, and says what became of it. */
export function Claim({ child, isNamed, claim, chosen, onClosed }: ClaimProps) {
  const send = () => {
    claim.send(`applications/${child.application}/claim`, { kindergartens: [chosen!.kindergarten] }, child.code);
    onClosed();
  };
  return (
    <>
      {claim.problem && (
        <section class="summary" role="alert">
          <h2>{claim.problem.title}</h2>
        </section>
      )}
      {claim.state !== "idle" && <p role="status">{claim.state === "unsent" ? network.unsent : network.sending}</p>}
      {chosen && (
        <Confirm
          key={chosen.kindergarten}
          question={t(places.choose, { name: chosen.name })}
          act={button.choose}
          onYes={send}
          onNo={onClosed}
        >
          {isNamed && <p class="bold">{nameOf(child)}</p>}
          {places.choose_how}
        </Confirm>
      )}
    </>
  );
}
