// SPDX-License-Identifier: Apache-2.0
/** Lets a department confirm that its families claim places themselves. A policy cannot show that the default was
 * chosen deliberately, so the answer is stored in the territory's details. */
import type { JSX } from "preact";
import { settings as words } from "words/settings";

import { ask } from "../data/ask";
import { useWrite } from "../data/write";
import { saveDetails } from "../kindergartens/saving";
import type { StoredDetails } from "../kindergartens/stored";
import { Button } from "../parts/button";
import { Refused } from "../staff/refused";
import type { Scope } from "../staff/territoryGate";

export function KeepClaims({ session, actor, territory: town, refresh }: Scope): JSX.Element {
  const saving = useWrite();
  const isConfirmed = town.contacts.claims_confirmed;

  async function keep(): Promise<void> {
    const stored = await ask<StoredDetails>(`territories/${town.territory}/details`, { authorize: session.authorize });
    await saveDetails({ session, actor }, stored, { ...stored.content, claims_confirmed: true });
    refresh({ ...town, contacts: { ...town.contacts, claims_confirmed: true } });
  }
  return (
    <>
      <p class="forward note" role="status">{isConfirmed && words.claims_kept}</p>
      <Refused problem={saving.problem} />
      {!isConfirmed && <Button disabled={saving.isBusy} onClick={() => saving.run(keep)}>{words.keep_claims}</Button>}
    </>
  );
}
