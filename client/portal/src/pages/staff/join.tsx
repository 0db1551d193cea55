// SPDX-License-Identifier: Apache-2.0
/** For the head of a kindergarten: uses the link of an invitation, and waits for the administrator's approval.
 *
 * Invariants:
 * 1. The link is not used before the button is pressed.
 * 2. The device's key is stored before the link is used, so a browser that cannot store it leaves the link valid.
 * 3. The secret is kept only in memory. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { network } from "words";
import { join as words } from "words/invitations";
import { staff } from "words/staff";

import { Problem } from "../../data/ask";
import { useTerritory } from "../../data/territories";
import { post, useWrite } from "../../data/write";
import { PasteLink } from "../../devices/paste";
import { BeforeInvitation } from "../../devices/persistence";
import type { LinkStatus } from "../../invitations/answers";
import { Awaiting, type Invited, keepInvited, recallInvited } from "../../invitations/awaiting";
import { readSecret } from "../../invitations/link";
import { Button } from "../../parts/button";
import { Pending } from "../../parts/failed";
import { Department, Frame } from "../../parts/frame";
import { Refusal } from "../../parts/writes";
import { useInvitationLink } from "../../staff/invitationLink";
import { ensureKey, loadKey } from "../../staff/key";
import { sessionOf } from "../../staff/session";
import { fullDate } from "../../words/dates";
import { t } from "../../words/say";

export const title = words.title;

export function Page(): JSX.Element {
  const { link } = useInvitationLink();
  /** It is null if this device has used no link. */
  const [earlier, setEarlier] = useState<Invited | null>();
  const [territory, setTerritory] = useState<number>();
  const town = useTerritory(territory ?? earlier?.territory).value;
  useEffect(() => setEarlier(recallInvited() ?? null), []);

  return (
    <Frame
      territory={town}
      fragment={link?.fragment}
      band={
        <>
          <h1>{title}</h1>
          {link && <Link key={link.count} fragment={link.fragment} onTerritory={setTerritory} department={<Department contacts={town?.contacts} />} />}
          {!link && earlier && <Awaiting invited={earlier} />}
          {!link && earlier === null && <p class="card">{words.reopen}</p>}
          {!link && <PasteLink />}
          {!link && earlier === undefined && <p role="status">{network.loading}</p>}
        </>
      }
    />
  );
}

/** Sends the secret, signed by this device if it has a key. Only the action `use` generates one. Throws: a Problem. */
async function send(action: "open" | "use", secret: string): Promise<LinkStatus> {
  const key = await (action === "use" ? ensureKey() : loadKey()).catch(() => {
    throw new Problem("no_key", words.no_storage);
  });
  const session = key && (await sessionOf(key));
  return post<LinkStatus>(`invitations/${action}`, { body: { secret }, authorize: session?.authorize });
}

interface LinkProps {
  fragment: string;
  department: JSX.Element;
  onTerritory: (territory: number) => void;
}

function Link({ fragment, department, onTerritory }: LinkProps): JSX.Element {
  const secret = readSecret(fragment);
  const [status, setStatus] = useState<LinkStatus>();
  const { isBusy, problem, run } = useWrite();

  const act = (action: "open" | "use"): Promise<void> =>
    run(async () => {
      if (!secret) return;
      if (action === "use") keepInvited(status); // The response may be lost.
      const next = await send(action, secret);
      if (next.state === "waiting") keepInvited(next);
      onTerritory(next.territory);
      setStatus(next);
    });
  useEffect(() => void act("open"), []);

  if (!secret || problem?.type === "not_found") {
    // A head may keep the link as the way to the portal, long after the invitation has ended.
    const earlier = recallInvited();
    return (
      <>
        {earlier && <Awaiting invited={earlier} />}
        <p class="card" role="alert">
          {secret ? words.unknown : words.malformed}
        </p>
      </>
    );
  }
  if (!status) return <Pending problem={problem} again={() => void act("open")} />;
  if (status.state === "waiting" || status.state === "approved") {
    return <Awaiting invited={status} wasWaiting={status.state === "waiting"} />;
  }
  return (
    <section class="card">
      <h2>{status.name}</h2>
      {status.state === "valid" ? (
        <>
          <p class="note">{words.offer}</p>
          <BeforeInvitation fragment={fragment} />
          <Refusal problem={problem} />
          <Button filled disabled={isBusy} onClick={() => void act("use")}>
            {staff.introduce}
          </Button>
          <p class="quiet">{words.which_browser}</p>
        </>
      ) : (
        <div role="alert">
          <p class="error note">{t(words[status.state], { date: fullDate(status.last_day) })}</p>
          <div class="note">{department}</div>
        </div>
      )}
    </section>
  );
}
