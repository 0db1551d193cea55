// SPDX-License-Identifier: Apache-2.0
/** Makes this device known, then leads on by role. */
import { useState } from "preact/hooks";
import { network } from "words";
import { invitation, staff } from "words/staff";

import { keep } from "../../data/store";
import { Roles } from "../../demo/roles";
import { PasteLink } from "../../devices/paste";
import { KeyAtRisk } from "../../devices/persistence";
import { Way } from "../../parts/button";
import { Failed } from "../../parts/failed";
import { Frame } from "../../parts/frame";
import { Digits } from "../../staff/digits";
import { isGlobalAdministrator, useSession } from "../../staff/gate";
import { Introduction } from "../../staff/introduction";
import { Invitation } from "../../staff/invitation";
import { useInvitationLink } from "../../staff/invitationLink";
import { hasPages, Menu } from "../../staff/menu";

export const title = staff.title;

export function Page() {
  const { session, problem, again } = useSession();
  const actors = session?.actors.filter(hasPages) ?? [];
  const isKnown = actors.length > 0;
  const isAdministrator = actors.some(isGlobalAdministrator);
  const { link, wasReloaded } = useInvitationLink();
  return (
    <Frame
      fragment={link?.fragment}
      band={
        <>
          <h1>{staff.title}</h1>
          {session === undefined && !link && <p role="status">{!problem && network.loading}</p>}
          {link && <Invitation key={link.count} fragment={link.fragment} onAdministrator={again} />}
          {wasReloaded && session !== undefined && !isAdministrator && <p class="card">{invitation.reopen}</p>}
          {session !== undefined && !isKnown && !link && (
            <>
              <Roles onKnown={again} />
              <p>{staff.no_password}</p>
              <p class="note">{staff.former_address}</p>
              <PasteLink />
              <Introduction onChecked={again} />
            </>
          )}
        </>
      }
    >
      {(!link || isKnown) && <Failed problem={problem} again={again} />}
      {isKnown && session && <Menu session={session} />}
      {(isKnown || link) && <Roles onKnown={again} />}
      {isKnown && session && (
        <section>
          <h2>{staff.digits}</h2>
          <Digits hash={session.key.hash} />
          <p class="note">{staff.shared}</p>
          <KeyAtRisk />
          <PasteLink />
        </section>
      )}
      {!isAdministrator && actors.some(({ role }) => role !== "auditor") && <MoreAccess key={actors.length} onChecked={again} />}
    </Frame>
  );
}

/** Lets a device that has a role ask for another one, such as that of a clerk in a second village. */
function MoreAccess({ onChecked }: { onChecked: () => void }) {
  const [isOpen, setOpen] = useState(false);
  function open() {
    keep("wanted"); // The earlier request has been granted.
    setOpen(true);
  }
  return (
    <section>
      {isOpen ? (
        <Introduction onChecked={onChecked} />
      ) : (
        <Way icon="plus" onClick={open}>
          {staff.more_access}
        </Way>
      )}
    </section>
  );
}
