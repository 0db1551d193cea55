// SPDX-License-Identifier: Apache-2.0
/** What a family needs during a transfer. The sentences are the same for a single, a pair and a ring, so that they do not
 * reveal whether there are other members. */
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { position } from "words";
import { moving } from "words/families";

import type { Application, Transfer } from "../data/answers";
import type { Child } from "../data/children";
import { saveReminder } from "../data/files";
import type { Sending } from "../data/sending";
import type { Family } from "../number/family";
import { Deadline, Papers, Where } from "../number/place";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { dayWeekday } from "../words/dates";
import { rich } from "../words/say";

interface MoveProps {
  application: Application;
  transfer: Transfer;
  child: Child;
  family: Family;
  sending: Sending;
}

export function Move(props: MoveProps): VNode {
  const { application, transfer, child, family } = props;
  const { destination, last_day: lastDay, confirmed, extended } = transfer;
  return (
    <>
      <h2 aria-live="polite">{confirmed ? moving.confirmed : moving.papers}</h2>
      {family.wished.isTooLate && (
        <p class="error" role="alert">
          {moving.too_late}
        </p>
      )}
      <Where application={application} kindergarten={destination} kindergartens={family.kindergartens} />
      {confirmed ? (
        <p>{rich(moving.confirmed_how, { date: <b>{dayWeekday(lastDay)}</b> })}</p>
      ) : (
        <>
          <Deadline today={application.as_of} last={lastDay} />
          <p>
            {moving.unconfirmed} {extended ? moving.extended : moving.extend}
          </p>
        </>
      )}
      <p>
        <b>{moving.uncertain}</b> {!family.kindergartens.isClosed(application.family!.attends!) && moving.keep}
      </p>
      {!confirmed && (
        <>
          <Papers kind={application.kind} />
          <Button filled icon="calendar" onClick={() => saveReminder(application.application, child.code)}>
            {position.reminder_last}
          </Button>
        </>
      )}
      <Declining {...props} />
    </>
  );
}

/** The family declines this kindergarten, or stops altogether. Both are asked once more. */
function Declining({ application, transfer, child, sending }: MoveProps): VNode {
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
  const confirm = () => {
    ask(undefined);
    // The request may wait on the phone. By then, declining could hit a later transfer, which only stopping is meant to.
    const body = asking === "stop" ? { stop: true } : { seen: { transfer } };
    sending.send(`applications/${application.application}/decline`, body, child.code);
  };
  return (
    <Confirm question={moving[`${asking}_question`]} act={moving[`${asking}_act`]} onYes={confirm} onNo={() => ask(undefined)}>
      {moving[`${asking}_how`]} {asking === "decline" && application.family!.wishes!.length > 1 && moving.decline_others}
    </Confirm>
  );
}
