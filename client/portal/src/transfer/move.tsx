// SPDX-License-Identifier: Apache-2.0
/** What a family needs during a transfer. The sentences are the same for a single, a pair and a ring, so that they do not
 * reveal whether there are other members. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { moving, views } from "words/families";
import { coming, giving_up as words } from "words/losses";

import { parentOf } from "../data/sections";
import { Losses } from "../losses/list";
import { listAfter } from "../losses/losses";
import { Deadline, Details, Where } from "../number/place";
import type { OwnSituation } from "../number/situation";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { dayWeekday } from "../words/dates";
import { rich } from "../words/say";

export function Move({ application, family }: OwnSituation): VNode {
  const { destination, last_day: lastDay, confirmed } = application.family!.transfer!;
  const [from, to] = [application.family!.attends!, destination].map(family.kindergartens.find);
  const papers = from && to && parentOf(from) === parentOf(to) ? moving.papers_within : moving.papers;
  return (
    <>
      <h2 aria-live="polite">{confirmed ? moving.confirmed : papers}</h2>
      {family.wished.isTooLate && (
        <p class="error" role="alert">
          {moving.too_late}
        </p>
      )}
      <Where application={application} kindergarten={destination} kindergartens={family.kindergartens} />
      {confirmed ? <p>{rich(moving.confirmed_how, { date: <b>{dayWeekday(lastDay)}</b> })}</p> : <Deadline application={application} last={lastDay} />}
      <p class="bold">{moving.uncertain}</p>
      <Button filled={!confirmed} href="#place">
        {views.to_place}
      </Button>
    </>
  );
}

export function MoveDetails(own: OwnSituation): VNode {
  const { application, family: { kindergartens } } = own;
  const { confirmed, extended } = application.family!.transfer!;
  return (
    <>
      <Details {...own} />
      <p>
        {!confirmed && `${moving.unconfirmed} ${extended ? moving.extended : moving.extend}`} <b>{moving.uncertain}</b>{" "}
        {!kindergartens.isClosed(application.family!.attends!) && moving.keep}
      </p>
      <div>
        <Declining {...own} />
      </div>
    </>
  );
}

/** The family declines this kindergarten, or stops altogether. Both are asked once more. */
function Declining({ application, territory, child, sending, family }: OwnSituation): VNode {
  const [asking, ask] = useState<"decline" | "stop">();
  if (!asking) {
    return (
      <>
        <Button icon="undo" disabled={sending.state !== "idle"} onClick={() => ask("decline")}>
          {moving.decline}
        </Button>
        <Button icon="cross" disabled={sending.state !== "idle"} onClick={() => ask("stop")}>
          {moving.stop}
        </Button>
      </>
    );
  }
  const left = listAfter({ type: asking }, application);
  const goesOn = !left.every(family.kindergartens.isClosed) && territory?.settings.transfers !== false;
  const confirm = () => {
    location.hash = "";
    const body = asking === "stop" ? { stop: true } : {};
    sending.send(application, "decline", body, child.code);
  };
  return (
    <Confirm question={moving[`${asking}_question`]} act={moving[`${asking}_act`]} onYes={confirm} onNo={() => ask(undefined)}>
      <Losses action={{ type: asking }} application={application} hasNotifier={family.hasNotifications} />
      {words.keeps_place} {goesOn && moving.decline_others}{" "}
      {goesOn && !territory?.settings.halted && coming.may_transfer}{" "}
      {!!application.family!.twins?.length && moving.twins}
    </Confirm>
  );
}
