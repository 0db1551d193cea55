// SPDX-License-Identifier: Apache-2.0
/** For administrators: allows a device whose 16 digits were compared by phone, and removes devices. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { looks } from "words/addresses";
import { allow } from "words/staff";

import { useNotifications } from "../../data/config";
import { useFragment } from "../../data/fragment";
import { DeviceList } from "../../devices/list";
import { Request } from "../../devices/request";
import { Registered, Removed } from "../../devices/rows";
import { Frame } from "../../parts/frame";
import type { Actor } from "../../staff/answers";
import { Gate } from "../../staff/gate";
import { actorIn } from "../../staff/scope";
import type { Session } from "../../staff/session";
import { linkOf, readLink, type Wanted } from "../../staff/wanted";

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
  const [done, setDone] = useState("");
  const [revision, setRevision] = useState(0);
  const hasLooks = useNotifications();
  const actorFor = ({ territory }: { territory: number }): Actor =>
    actorIn([first], "administrator", territory) ?? actorIn(session.actors, "administrator", territory) ?? first;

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
      band={
        <>
          <h1>{allow.title}</h1>
          <p role="status" class="forward bold">
            {done}
          </p>
          {wanted ? <Request key={linkOf(wanted)} session={session} actor={actorFor(wanted)} wanted={wanted} onAllowed={onAllowed} /> : !done && <p>{allow.no_link}</p>}
        </>
      }
    >
      <DeviceList session={session} title={allow.devices} revision={revision}>
        {(device) => <Registered session={session} actor={actorFor(device)} device={device} hasLooks={hasLooks} onChanged={onChanged} />}
      </DeviceList>
      {hasLooks && (
        <DeviceList session={session} title={looks.removed} revision={revision} isRemoved>
          {(device) => <Removed session={session} device={device} />}
        </DeviceList>
      )}
    </Frame>
  );
}
