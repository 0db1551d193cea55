// SPDX-License-Identifier: Apache-2.0
/** For administrators: allows a device whose 16 digits were compared by phone, and removes devices. */
import { useState } from "preact/hooks";
import { button, network } from "words";
import { looks } from "words/addresses";
import { device_search } from "words/invitations";
import { allow } from "words/staff";

import { ask, useAsk } from "../../data/ask";
import { useNotifications } from "../../data/config";
import { useFragment } from "../../data/fragment";
import { Button } from "../../parts/button";
import { Failed } from "../../parts/failed";
import { Field } from "../../parts/field";
import { Frame } from "../../parts/frame";
import { actorRequest } from "../../record/actorRequest";
import type { Actor, Actors, Device, Role } from "../../staff/answers";
import { Digits } from "../../staff/digits";
import { Gate, isGlobalAdministrator } from "../../staff/gate";
import { digitsOf } from "../../staff/key";
import { Looks } from "../../staff/looks";
import { type Names, useNames } from "../../staff/names";
import { Refused } from "../../staff/refused";
import type { Session } from "../../staff/session";
import { readLink, type Wanted } from "../../staff/wanted";
import { useWriting, type Writing } from "../../staff/writing";
import { fullDate } from "../../words/dates";
import { t } from "../../words/say";

export const title = allow.title;

export function Page() {
  return (
    <Gate role="administrator" title={title}>
      {(session, actor) => <Devices session={session} actor={actor} />}
    </Gate>
  );
}

const LAST = { invalid: allow.last_administrator, conflict: allow.taken };
const PROGRAMS: readonly Role[] = ["portal", "auditor", "operator"];
const SHOWN: readonly Role[] = ["administrator", "clerk", "kindergarten", ...PROGRAMS];
/** A longer list gets a search field. */
const SHORT_LIST = 10;

function Devices({ session, actor }: { session: Session; actor: Actor }) {
  const asked = useAsk<Actors>("actors", { authorize: session.authorize });
  const [wanted, setWanted] = useState<Wanted>();
  const [done, setDone] = useState("");
  const allowing = useWriting(session, actor);
  const removing = useWriting(session, actor);
  const known = asked.value?.actors.filter(({ role }) => SHOWN.includes(role)) ?? [];
  const removed = asked.value?.actors.filter(({ role }) => role === "none") ?? [];
  const namesOf = useNames(wanted ? [wanted, ...known] : known);
  const [search, setSearch] = useState("");
  const plain = (text: string) => text.toLowerCase().replace(/\s/g, "");
  const found = known.filter((device) => [namesOf(device).who, digitsOf(device.key_hash)].some((text) => plain(text).includes(plain(search))));
  const hasLooks = useNotifications();
  const isKnown = known.some(
    ({ key_hash, role, territory, kindergarten }) =>
      key_hash === wanted?.key_hash && role === wanted.role && [0, wanted.territory].includes(territory) && kindergarten === wanted.kindergarten,
  );

  useFragment(() => {
    setWanted(readLink(location.hash));
    setDone("");
  });

  async function change(writing: Writing, next: Actor, said: string, request?: string) {
    setDone("");
    if (await writing.send("actors", { type: "actor", ...next }, {}, request)) setDone(said);
    asked.again();
  }
  /** Asks for a free number only now: an entry with a number that was taken meanwhile would replace that actor. */
  async function add(device: Wanted) {
    const now = await ask<Actors>("actors", { authorize: session.authorize }).catch(asked.again);
    if (!now) return;
    await change(allowing, { number: now.next_number, ...device }, allow.allowed, actorRequest(now.next_number));
  }
  function remove(device: Device) {
    const said = device.other_roles ? t(allow.removed_one, { n: device.other_roles }) : allow.removed;
    return change(removing, { ...device, role: "none", kindergarten: 0 }, said);
  }
  return (
    <Frame
      band={
        <>
          <h1>{allow.title}</h1>
          <p role="status" class="forward bold">
            {done}
          </p>
          {wanted && !isKnown ? (
            <section class="card">
              <h2>{allow.asks}</h2>
              <Who {...namesOf(wanted)} />
              <Digits hash={wanted.key_hash} />
              <p class="quiet">{allow.compare}</p>
              <Refused problem={allowing.problem} better={LAST} />
              <Button
                filled
                disabled={allowing.isBusy || !asked.value}
                onClick={() => allowing.once(() => add(wanted))}
              >
                {allow.allow}
              </Button>
            </section>
          ) : (
            !done && <p>{allow.no_link}</p>
          )}
        </>
      }
    >
      <Failed {...asked} />
      {asked.value ? (
        <section>
          <h2>{t(allow.devices, { n: known.length })}</h2>
          <Refused problem={removing.problem} better={LAST} />
          {(known.length > SHORT_LIST || search) && (
            <div class="opened">
              <Field id="search" label={device_search.label} value={search} onInput={setSearch} />
            </div>
          )}
          {search && found.length === 0 && <p role="status">{device_search.nothing}</p>}
          <ul class="rows">
            {found.map((device) => (
              <li key={device.number}>
                <Known
                  device={device}
                  names={namesOf(device)}
                  isOwn={device.key_hash === session.key.hash}
                  isBusy={removing.isBusy}
                  onRemove={() => remove(device)}
                />
                {hasLooks && !PROGRAMS.includes(device.role) && <Looks session={session} actor={device.number} />}
              </li>
            ))}
          </ul>
        </section>
      ) : (
        <p role="status">{!asked.problem && network.loading}</p>
      )}
      {hasLooks && removed.length > 0 && <Removed session={session} devices={removed} />}
    </Frame>
  );
}

/** What a lost or misused device has seen matters most after it was removed. */
function Removed({ session, devices }: { session: Session; devices: Device[] }) {
  const newestFirst = [...devices].sort((a, b) => b.since.localeCompare(a.since));
  return (
    <section>
      <h2>{t(looks.removed, { n: devices.length })}</h2>
      <ul class="rows">
        {newestFirst.map(({ number, key_hash, since }) => (
          <li key={number}>
            <p class="note bold">{digitsOf(key_hash)}</p>
            <p class="quiet">{t(looks.removed_on, { date: fullDate(since) })}</p>
            <Looks session={session} actor={number} />
          </li>
        ))}
      </ul>
    </section>
  );
}

/** The kindergarten or the role, and the town. */
function Who({ who, where }: Names) {
  return (
    <>
      <b>{who}</b>
      <p class="quiet">{where}</p>
    </>
  );
}

interface KnownProps {
  device: Device;
  names: Names;
  isOwn: boolean;
  isBusy: boolean;
  onRemove: () => void;
}

function Known({ device, names, isOwn, isBusy, onRemove }: KnownProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <div class="entry">
        <div>
          <Who {...names} />
          <p class="quiet">
            <span class="whole">{digitsOf(device.key_hash)}</span>
            {isOwn && ` · ${allow.this_device}`}
          </p>
          <p class="quiet">
            {t(allow.since, { date: fullDate(device.since) })}
            <br />
            {device.last_entry ? t(allow.last, { date: fullDate(device.last_entry) }) : allow.no_entries}
          </p>
        </div>
        <button class="plain" type="button" onClick={() => setOpen(!isOpen)} aria-expanded={isOpen}>
          {isOpen ? button.cancel : allow.remove}
        </button>
      </div>
      {isOpen && (
        <div class="opened">
          {PROGRAMS.includes(device.role) ? <p>{allow.sure_program}</p> : !device.other_roles && <p>{allow.sure}</p>}
          {!!device.other_roles && <p>{t(allow.keeps, { n: device.other_roles })}</p>}
          {isGlobalAdministrator(device) && !isOwn && <p class="note">{allow.sure_server}</p>}
          <Button disabled={isBusy} onClick={onRemove}>
            {allow.remove}
          </Button>
        </div>
      )}
    </>
  );
}
