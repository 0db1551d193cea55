// SPDX-License-Identifier: Apache-2.0
/** The list of kindergartens to which an attending child would like to move (R47). */
import { language } from "calendar";
import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { network } from "words";
import { moving } from "words/families";

import type { Application, Territory } from "../data/answers";
import { useFragment } from "../data/fragment";
import type { Family } from "../number/family";
import { Way } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Order } from "../wishes/order";
import type { Wished } from "../wishes/wished";
import { ListForm } from "../wishes/wishes";

interface ListProps {
  application: Application;
  town?: Territory;
  family: Family;
}

/** It appears when the family follows a link to #wishes, or has a list. During a transfer the list cannot be changed. */
export function TransferList({ application, town, family }: ListProps): VNode | null {
  const { attends, transfer, wishes: sent = [] } = application.family!;
  const { wished, kindergartens } = family;
  const [isOpened, setOpened] = useState(false);
  useFragment(() => location.hash === "#wishes" && setOpened(true));
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    if (!isOpened) return;
    heading.current?.focus();
    heading.current?.scrollIntoView();
  }, [isOpened]);
  // A transfer takes the list's place, and its card is at the top. Afterwards the list is not open until it is asked for.
  useLayoutEffect(() => {
    if (!transfer || !isOpened) return;
    setOpened(false);
    if (location.hash === "#wishes") history.replaceState(null, "", location.pathname + location.search);
    scrollTo(0, 0);
  }, [!transfer, isOpened]);

  const isOffered = town?.settings.transfers;
  if (transfer || !town || !(sent.length > 0 || (isOffered && (isOpened || !wished.isSent)))) return null;
  return (
    <section class="screen" id="wishes">
      <h2 tabIndex={-1} ref={heading}>
        {moving.title}
      </h2>
      {isOffered ? (
        <>
          <p class="bold">{kindergartens.isClosed(attends!) ? moving.closed_list : moving.safe}</p>
          <p>{moving.any}</p>
          <p>{moving.twins}</p>
          {sent.length > 0 && <p>{moving.to_end}</p>}
          <ListForm {...family} application={application} />
        </>
      ) : (
        <>
          <p>{moving.frozen}</p>
          <Order list={sent} kindergartens={kindergartens} />
          <p role="status">{wished.isUnsent ? network.unsent : wished.problem}</p>
        </>
      )}
      {sent.length > 0 && <Removal wished={wished} />}
      <Way icon="help" href={`/${language}/help#transfers`}>
        {moving.rule}
      </Way>
    </section>
  );
}

function Removal({ wished }: { wished: Wished }): VNode {
  const [isAsking, ask] = useState(false);
  const remove = () => {
    ask(false);
    wished.send!([]);
  };
  return isAsking ? (
    <Confirm question={moving.remove_question} act={moving.remove} onYes={remove} onNo={() => ask(false)}>
      {moving.remove_how}
    </Confirm>
  ) : (
    <Way icon="cross" disabled={wished.isOnWay && !wished.offer} onClick={() => ask(true)}>
      {moving.remove}
    </Way>
  );
}
