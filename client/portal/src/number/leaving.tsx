// SPDX-License-Identifier: Apache-2.0
/** Withdraws an application at its family's request. */
import type { VNode } from "preact";
import { act, button } from "words";

import { Button } from "../parts/button";
import type { OwnSituation } from "./situation";

export function Leaving({ child, sending }: OwnSituation): VNode {
  const leave = () => {
    sending.send(`applications/${child.application}/withdraw`, {}, child.code);
    location.hash = "";
  };
  return (
    <section>
      <p>{act.leave_how}</p>
      <Button filled disabled={sending.state !== "idle"} onClick={leave}>
        {button.leave}
      </Button>
      <Button href="#">{button.cancel}</Button>
    </section>
  );
}
