// SPDX-License-Identifier: Apache-2.0
/** The next step of a family that is on a break. */
import type { VNode } from "preact";
import { button, state } from "words";
import { next } from "words/families";

import { lossesOf } from "../losses/losses";
import { Button } from "../parts/button";
import { BreakUntil } from "./break";
import type { OwnSituation } from "./situation";

export function Resting({ application, child, sending }: OwnSituation): VNode {
  const until = application.family?.until;
  const ready = (): void => {
    // If returning now ends something, the family confirms that in a view of its own.
    if (lossesOf({ type: "ready" }, { application, hasNotifier: false }).length > 0) location.assign("#ready");
    else sending.send(application, "ready", {}, child.code);
  };
  return (
    <>
      {until ? (
        <BreakUntil until={until} />
      ) : (
        <>
          <h2>{next.ready}</h2>
          <p>{state.resting}</p>
        </>
      )}
      <Button filled={!until} disabled={sending.state !== "idle"} onClick={ready}>
        {button.ready}
      </Button>
    </>
  );
}
