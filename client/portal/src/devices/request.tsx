// SPDX-License-Identifier: Apache-2.0
/** The request of a new device, which an administrator allows after comparing its 16 digits by phone. */
import type { JSX } from "preact";
import { auditor_access } from "words/download";
import { invitations } from "words/invitations";
import { allow } from "words/staff";

import { ask, Problem, useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { useTerritory } from "../data/territories";
import { completeHead, removeHead } from "../invitations/sectionRights";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { actorRequest } from "../record/actorRequest";
import type { Actor } from "../staff/answers";
import { Digits } from "../staff/digits";
import { isGlobalAdministrator } from "../staff/gate";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import type { Wanted } from "../staff/wanted";
import { useWriting } from "../staff/writing";
import { type Device, type DevicePage, devicesPath } from "./answers";
import { Who } from "./who";

/** The gateway's largest page. A device has fewer roles, even if it serves each village of a region. */
const ROLES_MAX = 1000;

interface RequestProps {
  session: Session;
  actor: Actor;
  wanted: Wanted;
  onAllowed: () => void;
}

export function Request({ session, actor, wanted, onAllowed }: RequestProps): JSX.Element {
  const question = { authorize: session.authorize };
  const path = devicesPath({ key_hash: wanted.key_hash, role: wanted.role, kindergarten: wanted.kindergarten, merge_sections: true, limit: ROLES_MAX });
  const asked = useAsk<DevicePage>(path, question);
  const town = useTerritory(wanted.territory || undefined).value;
  const gardens = useAsk<Schemas["Kindergartens"]>(wanted.territory && wanted.kindergarten ? `territories/${wanted.territory}/kindergartens` : null);
  const garden = gardens.value?.kindergartens.find(({ kindergarten }) => kindergarten === wanted.kindergarten);
  const { isBusy, problem, run, send } = useWriting(session, actor);
  const findIn = ({ actors }: DevicePage): Device | undefined => actors.find(({ territory }) => [0, wanted.territory].includes(territory));

  /** Asks for a free number only now: an entry with a number that was taken meanwhile would replace that actor. */
  async function addFirstActor(): Promise<void> {
    const now = await ask<DevicePage>(path, question);
    const present = findIn(now);
    if (present?.is_being_removed) await removeHead({ session, actor }, present);
    else if (present) return;
    const number = now.next_number;
    const kindergarten = garden?.section?.parent ?? wanted.kindergarten;
    await send("actors", { type: "actor", number, ...wanted, kindergarten }, {}, actorRequest(number));
  }
  async function add(): Promise<void> {
    await addFirstActor().catch((refusal) => {
      asked.again();
      throw refusal;
    });
    if (wanted.role === "kindergarten" && !(await completeHead({ session, actor }, wanted))) throw new Problem("removed", invitations.removed_meanwhile);
    onAllowed();
  }
  if (wanted.territory === 0 && !isGlobalAdministrator(actor)) return <p class="card">{auditor_access.forward}</p>;
  const known = asked.value && findIn(asked.value);
  if (known && !known.missing_sections?.length) return <p>{allow.already}</p>;
  return (
    <section class="card">
      <h2>{allow.asks}</h2>
      <Who holder={{ ...wanted, kindergarten_name: garden?.name, section: garden?.section, territory_name: town?.name, district: town?.contacts.district, region: town?.contacts.region }} />
      <Digits hash={wanted.key_hash} />
      <p class="quiet">{allow.compare}</p>
      {wanted.role === "auditor" && <p class="note">{auditor_access.reads}</p>}
      <Failed {...asked} />
      <Refused problem={problem} better={{ invalid: allow.last_administrator, conflict: allow.taken }} />
      <Button filled disabled={isBusy || !asked.value} onClick={() => run(add)}>
        {allow.allow}
      </Button>
    </section>
  );
}
