// SPDX-License-Identifier: Apache-2.0
/** For administrators: invites heads, allows a device whose 16 digits were compared by phone, and removes devices. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { looks } from "words/addresses";
import { invitations } from "words/invitations";
import { allow } from "words/staff";

import { useNotifications } from "../../data/config";
import { useFragment } from "../../data/fragment";
import { useOutcome } from "../../data/write";
import { DeviceList } from "../../devices/list";
import { Request } from "../../devices/request";
import { Registered, Removed } from "../../devices/rows";
import { Heads, type HeldLink } from "../../invitations/heads";
import { Frame } from "../../parts/frame";
import { useLeaveWarning } from "../../parts/leaving";
import type { Actor } from "../../staff/answers";
import { Gate } from "../../staff/gate";
import { useSite } from "../../staff/publicAddress";
import { actorIn } from "../../staff/scope";
import type { Session } from "../../staff/session";
import { HomeLink, useChosenTerritory } from "../../staff/territoryGate";
import { linkOf, readLink, type Wanted } from "../../staff/wanted";
import { t } from "../../words/say";

export const title = allow.title;

export function Page(): JSX.Element {
  return (
    <Gate role="administrator" title={title}>
      {(session, actor) => <Devices session={session} first={actor} />}
    </Gate>
  );
}

/** FIRST is the actor that the link named. A device that administers several territories has another one for each. */
function Devices({ session, first }: { session: Session; first: Actor }): JSX.Element {
  const [wanted, setWanted] = useState<Wanted>();
  const [done, setDone] = useOutcome();
  const [revision, setRevision] = useState(0);
  // The invitations read the outcome of their own actions, so those refresh only the lists of devices.
  const [actions, setActions] = useState(0);
  // New links are held here, so that they outlive the choice of another territory.
  const [links, change] = useState<HeldLink[]>([]);
  const { scope, choice, failure } = useChosenTerritory(session, "administrator");
  const [site] = useSite();
  const hasLooks = useNotifications();
  const actorFor = ({ territory }: { territory: number }): Actor =>
    actorIn([first], "administrator", territory) ?? actorIn(session.actors, "administrator", territory) ?? first;

  useLeaveWarning(links.some(({ isHandedOut }) => !isHandedOut));
  useFragment(() => {
    setWanted(readLink(location.hash));
    setDone("");
  });

  function onChanged(said: string): void {
    setDone(said);
    setRevision((last) => last + 1);
  }
  function onAllowed(): void {
    setWanted(undefined);
    onChanged(allow.allowed);
  }
  return (
    <Frame
      territory={scope?.territory ?? null}
      band={
        <>
          <HomeLink territory={scope?.territory} />
          <h1>{title}</h1>
          <p role="status" class="forward bold">
            {done}
          </p>
          {wanted && <Request key={linkOf(wanted)} session={session} actor={actorFor(wanted)} wanted={wanted} onAllowed={onAllowed} />}
        </>
      }
    >
      <div class="columns">
        <div id="heads" hidden={wanted !== undefined}>
          <h2>{invitations.title}</h2>
          <p>{invitations.intro}</p>
          {choice}
          {failure}
          {scope && <Heads key={scope.territory.territory} scope={scope} held={{ links, change }} revision={revision} onDevicesChanged={() => setActions((last) => last + 1)} />}
        </div>
        <div>
          <section hidden={wanted !== undefined}>
            <h2>{allow.others}</h2>
            <p>{t(allow.others_how, { address: `${site.origin}/staff` })}</p>
          </section>
          <DeviceList session={session} title={allow.devices} revision={revision + actions}>
            {(device) => <Registered session={session} actor={actorFor(device)} device={device} hasLooks={hasLooks} onChanged={onChanged} />}
          </DeviceList>
          {hasLooks && (
            <DeviceList session={session} title={looks.removed} revision={revision + actions} isRemoved>
              {(device) => <Removed session={session} device={device} />}
            </DeviceList>
          )}
        </div>
      </div>
    </Frame>
  );
}
