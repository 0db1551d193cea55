// SPDX-License-Identifier: Apache-2.0
/** What a referred family needs: where to go, by when, with which documents, and how to give the place back. */
import { useState } from "preact/hooks";
import { button, position, referral } from "words";
import { referred } from "words/families";

import type { Application, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { saveReminder } from "../data/files";
import { useKindergartens } from "../data/kindergartens";
import type { Sending } from "../data/sending";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Department } from "../parts/frame";
import { t } from "../words/say";
import { Deadline, Papers, Where } from "./place";

interface ReferralProps {
  application: Application;
  territory?: Territory;
  child: Child;
  sending: Sending;
}

export function Referral({ application, territory, child, sending }: ReferralProps) {
  const { family } = application;
  const kindergartens = useKindergartens(application.territory);
  if (!family) return <h2>{referred.papers}</h2>;
  const place = kindergartens.find(family.kindergarten);
  const isClosed = place && !place.open;
  return (
    <>
      <h2>{isClosed ? referred.closed : referred.papers}</h2>
      {isClosed && (
        <>
          <p>{referred.closed_how}</p>
          <Department contacts={territory?.contacts} />
        </>
      )}
      {family.last_day && <Deadline today={application.as_of} last={family.last_day} />}
      <Where application={application} kindergarten={family.kindergarten} kindergartens={kindergartens} />
      <Papers kind={application.kind} />
      <Button filled icon="calendar" onClick={() => saveReminder(application.application, child.code)}>
        {position.reminder_last}
      </Button>
      <Unwanted {...{ application, territory, child, sending }} />
    </>
  );
}

/** "We do not want this place": says what that means, and asks once more. */
function Unwanted({ application, territory, child, sending }: ReferralProps) {
  const [isAsking, ask] = useState(false);
  const family = application.family!;
  const limit = territory?.settings.unused_limit ?? 0;
  if (!isAsking) {
    return (
      <Button icon="undo" disabled={sending.state !== "idle"} onClick={() => ask(true)}>
        {referral.unwanted}
      </Button>
    );
  }
  const confirm = () => {
    ask(false);
    sending.send(`applications/${application.application}/decline`, {}, child.code);
  };
  return (
    <Confirm question={referral.decline} act={button.decline} onYes={confirm} onNo={() => ask(false)}>
      <p>{referral.decline_how}</p>
      {family.wishes?.includes(family.kindergarten!) && <p>{referral.leaves}</p>}
      {family.by_grant && limit > 0 && <p>{t(referral.counts, { n: family.unused + 1, all: limit })}</p>}
    </Confirm>
  );
}
