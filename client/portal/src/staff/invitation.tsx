// SPDX-License-Identifier: Apache-2.0
/** Accepts a one-time invitation: its key signs an `actor` entry that replaces that key by this device's.
 *
 * Invariants:
 * 1. Nothing is written before the button is pressed.
 * 2. The device's key is stored before the entry is sent, so a browser that cannot store it does not spend the link.
 * 3. After a refusal, the ledger says what became of the link, because another tab may have spent it. */
import { useEffect, useState } from "preact/hooks";
import { network } from "words";
import { invitation as words } from "words/staff";

import { Problem } from "../data/ask";
import { BeforeInvitation } from "../devices/persistence";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { rich } from "../words/say";
import type { Actor } from "./answers";
import { isGlobalAdministrator } from "./gate";
import { keyOfSeed, readSeed } from "./invitationKey";
import { reloadWith } from "./invitationLink";
import { ensureKey } from "./key";
import { Refused } from "./refused";
import { openSession, type Session, sessionOf } from "./session";
import { useWriting } from "./writing";

/** An invitation that can still be accepted. The session is that of the invitation's key. */
interface Valid {
  session: Session;
  actor: Actor;
}

type State = Valid | Problem | "malformed" | "spent" | "administrator" | "no_storage";

/** Asks about the invitation first and about the device second. A link that this device has just spent is therefore
 * never reported as spent by somebody else. */
async function findState(fragment: string): Promise<State> {
  const seed = readSeed(fragment);
  if (!seed) return "malformed";
  try {
    const session = await sessionOf(await keyOfSeed(seed));
    if ((await openSession())?.actors.some(isGlobalAdministrator)) return "administrator";
    const actor = session.actors.find(isGlobalAdministrator);
    return actor ? { session, actor } : "spent";
  } catch (error) {
    return error instanceof Problem ? error : "no_storage";
  }
}

export function Invitation({ fragment, onAdministrator }: { fragment: string; onAdministrator: () => void }) {
  const [state, setState] = useState<State>();
  const [wasSent, setSent] = useState(false);

  function show(found: State) {
    setState(found);
    if (found === "administrator") onAdministrator();
  }
  const check = () => findState(fragment).then(show);
  async function onSent(isWritten: boolean) {
    setSent(true);
    show(isWritten ? "administrator" : await findState(fragment));
  }
  /** Chromium never repeats a failed import(), so that needs a reload. */
  const again = ({ type }: Problem) => (type === "not_loaded" ? reloadWith(fragment) : void check());
  useEffect(() => void check(), []);

  if (state === undefined) return <p role="status">{network.loading}</p>;
  if (state === "administrator") {
    return (
      <p class="forward bold" role="status">
        {wasSent ? words.accepted : words.needless}
      </p>
    );
  }
  return (
    <section class="card">
      <h2>{words.title}</h2>
      {typeof state === "string" ? (
        <Unusable why={state} />
      ) : state instanceof Problem ? (
        <Failed problem={state} again={() => again(state)} />
      ) : (
        <Offer {...state} fragment={fragment} onSent={onSent} onUnkept={() => setState("no_storage")} />
      )}
    </section>
  );
}

interface OfferProps extends Valid {
  fragment: string;
  onSent: (isWritten: boolean) => Promise<void>;
  onUnkept: () => void;
}

function Offer({ session, actor, fragment, onSent, onUnkept }: OfferProps) {
  const writing = useWriting(session, actor);

  async function accept() {
    const key = await ensureKey().catch(onUnkept);
    if (!key) return;
    await writing.send("actors", { type: "actor", ...actor, key_hash: key.hash }).catch(async (problem) => {
      await onSent(false);
      throw problem;
    });
    await onSent(true);
  }
  return (
    <>
      <p>{words.offer}</p>
      <BeforeInvitation fragment={fragment} />
      <Refused problem={writing.problem} />
      <Button filled disabled={writing.isBusy} onClick={() => void writing.run(accept)}>
        {words.accept}
      </Button>
    </>
  );
}

function Unusable({ why }: { why: "malformed" | "spent" | "no_storage" }) {
  const command = <code translate={false}>sudo kezek-setup invite administrator</code>;
  return (
    <div role="alert">
      <p class="error">{words[why]}</p>
      {why !== "no_storage" && <p class="note">{rich(words.ask, { command })}</p>}
    </div>
  );
}
