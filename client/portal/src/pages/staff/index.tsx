// SPDX-License-Identifier: Apache-2.0
/** Makes this device known, then leads on by role. */
import { useState } from "preact/hooks";
import { network } from "words";
import { invitation, staff } from "words/staff";

import { ask, Problem, useAsk } from "../../data/ask";
import { useConfig } from "../../data/config";
import type { Schemas } from "../../data/schemas";
import { keep } from "../../data/store";
import { useTowns } from "../../data/territories";
import { toBase64 } from "../../bytes";
import { PasteLink } from "../../devices/paste";
import { KeyAtRisk } from "../../devices/persistence";
import { Button, Way } from "../../parts/button";
import { Failed } from "../../parts/failed";
import { Frame } from "../../parts/frame";
import { useAction } from "../../staff/action";
import type { Role } from "../../staff/answers";
import { Digits } from "../../staff/digits";
import { isGlobalAdministrator, useSession } from "../../staff/gate";
import { Introduction } from "../../staff/introduction";
import { Invitation } from "../../staff/invitation";
import { useInvitationLink } from "../../staff/invitationLink";
import { ensureKey } from "../../staff/key";
import { hasPages, Menu } from "../../staff/menu";
import { Alert } from "../../staff/refused";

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
      <Demonstration onKnown={again} />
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

/** Where the gateway is a demonstration: every role at once, without an administrator. */
function Demonstration({ onKnown }: { onKnown: () => void }) {
  const config = useConfig();
  const town = useTowns({ isNeeded: Boolean(config?.demo) }).value?.territories[0]?.territory;
  const gardens = useAsk<Schemas["Kindergartens"]>(config?.demo && town ? `territories/${town}/kindergartens` : null);
  const { problem, run } = useAction();
  const garden = gardens.value?.kindergartens.find(({ open }) => open)?.kindergarten;
  if (!config?.demo || !town) return null;

  async function enter(role: Role) {
    const { spki } = await ensureKey().catch(() => Promise.reject(new Problem("no_key", staff.no_storage)));
    const scope = role === "administrator" || role === "auditor" ? {} : { territory: town, kindergarten: role === "kindergarten" ? garden : undefined };
    await ask("demo/staff", { body: { key: toBase64(spki), role, ...scope } });
    onKnown();
  }
  return (
    <section class="notice">
      <h2>{staff.demo}</h2>
      <p>{staff.demo_note}</p>
      <Alert text={problem?.title} />
      <Button disabled={!gardens.value && !gardens.problem} onClick={() => run(() => enter("kindergarten"))}>
        {staff.as_kindergarten}
      </Button>
      <Button onClick={() => run(() => enter("clerk"))}>{staff.as_clerk}</Button>
      <Button onClick={() => run(() => enter("administrator"))}>{staff.as_administrator}</Button>
      <Button onClick={() => run(() => enter("auditor"))}>{staff.as_auditor}</Button>
    </section>
  );
}
