// SPDX-License-Identifier: Apache-2.0
/** What a referred family needs: where to go, by when, with which documents, and how to give the place back. */
import { useState } from "preact/hooks";
import { button, referral } from "words";
import { referred, views } from "words/families";

import { isSection, isWholeOpen } from "../data/sections";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { labelOf } from "../parts/teaching";
import { t } from "../words/say";
import { Deadline, Papers, Where } from "./place";
import type { OwnSituation } from "./situation";

export function Referral({ application, family: { kindergartens } }: OwnSituation) {
  const { family } = application;
  if (!family) return <h2>{referred.papers}</h2>;
  const isClosed = kindergartens.isClosed(family.kindergarten!);
  const closed = isWholeOpen(kindergartens.all, family.kindergarten!) ? referred.groups_closed : referred.closed;
  return (
    <>
      <h2>{isClosed ? closed : referred.papers}</h2>
      {isClosed && <p>{referred.closed_how}</p>}
      {family.last_day && <Deadline application={application} last={family.last_day} />}
      <Where application={application} kindergarten={family.kindergarten} kindergartens={kindergartens} />
      <Button filled href="#place">
        {views.to_place}
      </Button>
    </>
  );
}

export const ReferralDetails = (own: OwnSituation) => (
  <>
    <Where application={own.application} kindergarten={own.application.family!.kindergarten} kindergartens={own.family.kindergartens} isFull />
    <Papers {...own} />
    {own.application.kind === "correctional" && <p>{referral.unsuitable}</p>}
    <Unwanted {...own} />
  </>
);

/** "We do not want this place": says what that means, and asks once more. */
function Unwanted({ application, territory, child, sending, family: { kindergartens } }: OwnSituation) {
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
  const isOneLanguage = isSection(kindergartens.find(family.kindergarten), application.kind);
  const confirm = () => {
    location.hash = "";
    sending.send(`applications/${application.application}/decline`, {}, child.code);
  };
  return (
    <Confirm question={referral.decline} act={button.decline} onYes={confirm} onNo={() => ask(false)}>
      <p class="bold">{labelOf(kindergartens, family.kindergarten!, application)}</p>
      <p>{referral.decline_how}</p>
      {family.wishes?.includes(family.kindergarten!) && <p>{isOneLanguage ? referral.groups_leave : referral.leaves}</p>}
      {family.by_grant && limit > 0 && <p>{t(referral.counts, { n: family.unused + 1, all: limit })}</p>}
    </Confirm>
  );
}
