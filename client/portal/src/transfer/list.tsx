// SPDX-License-Identifier: Apache-2.0
/** The list of kindergartens to which an attending child would like to move (R47). */
import { language } from "calendar";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { network } from "words";
import { moving } from "words/families";
import { coming } from "words/losses";

import { Losses } from "../losses/list";
import type { Situation } from "../number/situation";
import { Way } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Refusal } from "../parts/writes";
import { Order } from "../wishes/order";
import { ListForm } from "../wishes/wishes";

/** While the town offers no transfers, the list can only be removed. */
export function TransferList({ application, territory, family }: Situation): VNode {
  const { attends, wishes: sent = [] } = application.family!;
  const { wished, kindergartens } = family;
  if (!territory) return <p>{network.loading}</p>;
  return (
    <section class="screen" id="wishes">
      {territory.settings.transfers ? (
        <>
          <p class="bold">{kindergartens.isClosed(attends!) ? moving.closed_list : moving.safe}</p>
          <p>{moving.any} {!wished.isSent && !territory.settings.halted && coming.may_transfer}</p>
          <p>{moving.twins}</p>
          <ListForm {...family} application={application} />
        </>
      ) : (
        <>
          <p>{moving.frozen}</p>
          <Order list={sent} kindergartens={kindergartens} queue={application} />
          <Refusal problem={wished.problem} />
        </>
      )}
      {sent.length > 0 && <Removal application={application} family={family} />}
      <Way icon="help" href={`/${language}/help#transfers`}>
        {moving.rule}
      </Way>
    </section>
  );
}

function Removal({ application, family }: Pick<Situation, "application" | "family">): VNode {
  const { wished, hasNotifications } = family;
  const [isAsking, ask] = useState(false);
  const remove = () => {
    ask(false);
    wished.send!([]);
  };
  return isAsking ? (
    <Confirm question={moving.remove_question} act={moving.remove} onYes={remove} onNo={() => ask(false)}>
      <Losses action={{ type: "wish", list: [] }} application={application} hasNotifier={hasNotifications} />
      {moving.remove_how}
    </Confirm>
  ) : (
    <Way icon="cross" disabled={wished.isOnWay && !wished.offer} onClick={() => ask(true)}>
      {moving.remove}
    </Way>
  );
}
