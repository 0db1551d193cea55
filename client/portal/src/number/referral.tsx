// SPDX-License-Identifier: Apache-2.0
/** What a referred family needs: where to go, by when, with which documents, and how to give the place back. */
import type { VNode } from "preact";
import { button, referral } from "words";
import { referred, views } from "words/families";
import { giving_up as words } from "words/losses";

import { reachesUnusedLimit } from "../data/application";
import { isWholeOpen } from "../data/sections";
import { Losses } from "../losses/list";
import { Button, Way } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Deadline, Details, Where } from "./place";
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
    <Details {...own} />
    <p>{referral.unsuitable}</p>
    <Button icon="undo" disabled={own.sending.state !== "idle"} onClick={() => location.assign("#decline")}>
      {referral.unwanted}
    </Button>
  </>
);

/** Says what declining the referral ends, and asks once more. It is also a referred family's way to leave the queue. */
export function Declining({ application, territory, child, sending }: OwnSituation): VNode {
  const settings = territory?.settings;
  const close = (): void => location.assign("#");
  const confirm = (): void => {
    close();
    if (sending.state === "idle") sending.send(application, "decline", {}, child.code);
  };
  return (
    <section>
      <Confirm question={referral.decline} act={button.decline} onYes={confirm} onNo={close}>
        <p class={application.kind === "correctional" ? "bold" : undefined}>{referral.unsuitable}</p>
        <Losses action={{ type: "decline" }} application={application} settings={settings} />
        {!reachesUnusedLimit(application, settings) && <p>{referral.decline_how}</p>}
      </Confirm>
      <Way icon="leave" href="#leave">
        {words.no_kindergarten}
      </Way>
    </section>
  );
}
