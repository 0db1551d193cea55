// SPDX-License-Identifier: Apache-2.0
/** The next step of a family that is on a break. */
import type { VNode } from "preact";
import { button, state } from "words";
import { next } from "words/families";

import { Button } from "../parts/button";
import { BreakUntil } from "./break";
import type { OwnSituation } from "./situation";

export function Resting({ application, sending }: OwnSituation): VNode {
  const until = application.family?.until;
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
      <Button filled={!until} disabled={sending.state !== "idle"} onClick={() => location.assign("#ready")}>
        {button.ready}
      </Button>
    </>
  );
}
