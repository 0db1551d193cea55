// SPDX-License-Identifier: Apache-2.0
/** The rows of the lists of devices. */
import { Fragment, type JSX } from "preact";
import { useState } from "preact/hooks";
import { button } from "words";
import { looks } from "words/addresses";
import { auditor_access } from "words/download";
import { invitations } from "words/invitations";
import { allow } from "words/staff";

import { useAsk } from "../data/ask";
import { actorsOf, removeHead } from "../invitations/sectionRights";
import { Button } from "../parts/button";
import type { Actor, Role } from "../staff/answers";
import { isGlobalAdministrator } from "../staff/gate";
import { digitsOf } from "../staff/key";
import { Looks } from "../staff/looks";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { useWriting } from "../staff/writing";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { type Device, type DevicePage, devicesPath } from "./answers";
import { Where, Who } from "./who";

/** The warnings before a removal, for the roles that programs have. An auditor is either a person or a program. */
const PROGRAM_WARNINGS: Partial<Record<Role, string>> = { portal: allow.sure_program, operator: allow.sure_program, auditor: auditor_access.remove };

/** Looks are recorded for each actor, so a head's device has a list for each section. */
function DeviceLooks({ session, device }: { session: Session; device: Device }): JSX.Element {
  return (
    <>
      {actorsOf(device).map(({ number, section }) => (
        <Fragment key={number}>
          {section && <p class="quiet">{section.title}</p>}
          <Looks session={session} actor={number} />
        </Fragment>
      ))}
    </>
  );
}

function OnlyHead({ session: { authorize }, device }: { session: Session; device: Device }): JSX.Element | null {
  const path = devicesPath({ kindergarten: device.kindergarten, merge_sections: true, limit: 1 });
  return useAsk<DevicePage>(path, { authorize }).value?.count === 1 ? <p class="bold note">{allow.sure_only}</p> : null;
}

interface RegisteredProps {
  session: Session;
  /** The administrator that may remove the device. */
  actor: Actor;
  device: Device;
  hasLooks: boolean;
  /** SAID is empty if the removal failed. */
  onChanged: (said: string) => void;
}

export function Registered({ session, actor, device, hasLooks, onChanged }: RegisteredProps): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  const { isBusy, problem, run, send } = useWriting(session, actor);
  const { number, territory, key_hash, other_roles } = device;
  const isOwn = key_hash === session.key.hash;
  const programWarning = PROGRAM_WARNINGS[device.role];
  // The administrator of one territory manages only its clerks and heads (R30b).
  const mayRemove = isGlobalAdministrator(actor) || device.role === "clerk" || device.role === "kindergarten";

  async function remove(): Promise<void> {
    let said = "";
    try {
      if (device.role === "kindergarten") await removeHead({ session, actor }, device);
      else await send("actors", { type: "actor", number, role: "none", territory, kindergarten: 0, key_hash });
      said = other_roles ? t(allow.removed_one, { n: other_roles }) : allow.removed;
    } finally {
      onChanged(said);
    }
  }
  return (
    <>
      <div class="entry">
        <div>
          <Who holder={device} />
          <p class="quiet">
            <span class="whole">{digitsOf(key_hash)}</span>
            {isOwn && ` · ${allow.this_device}`}
          </p>
          <p class="quiet">
            {t(allow.since, { date: fullDate(device.since) })}
            <br />
            {device.last_entry ? t(allow.last, { date: fullDate(device.last_entry) }) : allow.no_entries}
          </p>
          {!!device.missing_sections?.length && <p class="error small">{device.is_being_removed ? invitations.half_removed : invitations.half_approved}</p>}
        </div>
        {mayRemove && (
          <button class="plain" type="button" disabled={isBusy} onClick={() => setOpen(!isOpen)} aria-expanded={isOpen}>
            {isOpen ? button.cancel : allow.remove}
          </button>
        )}
      </div>
      {isOpen && (
        <div class="opened">
          {isOwn && <p class="bold">{allow.sure_own}</p>}
          {!isOwn && (programWarning ? <p>{programWarning}</p> : !other_roles && <p>{allow.sure}</p>)}
          {device.role === "kindergarten" && <OnlyHead session={session} device={device} />}
          {!!other_roles && <p>{t(allow.keeps, { n: other_roles })}</p>}
          {isGlobalAdministrator(device) && !isOwn && <p class="note">{allow.sure_server}</p>}
          <Refused problem={problem} better={{ invalid: allow.last_administrator }} />
          <Button disabled={isBusy} onClick={() => run(remove)}>
            {allow.remove}
          </Button>
        </div>
      )}
      {hasLooks && !programWarning && <DeviceLooks session={session} device={device} />}
    </>
  );
}

/** What a lost or misused device has seen matters most after it was removed. */
export function Removed({ session, device }: { session: Session; device: Device }): JSX.Element {
  return (
    <>
      <p class="note bold">{digitsOf(device.key_hash)}</p>
      <Where holder={device} />
      <p class="quiet">{t(looks.removed_on, { date: fullDate(device.since) })}</p>
      <DeviceLooks session={session} device={device} />
    </>
  );
}
