// SPDX-License-Identifier: Apache-2.0
/** Withdraws an application at its family's request. */
import type { VNode } from "preact";
import { button } from "words";
import { giving_up as words } from "words/losses";

import { Losses } from "../losses/list";
import { Button } from "../parts/button";
import type { OwnSituation } from "./situation";

export function Leaving({ application, child, sending, family }: OwnSituation): VNode {
  const leave = () => {
    sending.send(application, "withdraw", {}, child.code);
    location.hash = "";
  };
  return (
    <section>
      {application.state === "referred" && <p class="notice">{words.need_not_leave}</p>}
      <Losses action={{ type: "withdraw" }} application={application} hasNotifier={family.hasNotifications} />
      <Button filled disabled={sending.state !== "idle" || !application.family} onClick={leave}>
        {button.leave}
      </Button>
      <Button href="#">{button.cancel}</Button>
    </section>
  );
}
