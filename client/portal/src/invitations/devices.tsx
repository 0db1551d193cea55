// SPDX-License-Identifier: Apache-2.0
/** The devices that have used a link: those that await approval, and approved ones whose link somebody else has opened.
 * It also lists the devices whose approval or removal is unfinished. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { invitations as words } from "words/invitations";

import type { Kindergarten } from "../data/answers";
import { keep, recall } from "../data/store";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Confirm } from "../parts/confirm";
import { digitsOf } from "../staff/key";
import { fullDate, hour } from "../words/dates";
import { t } from "../words/say";
import { isDoubtful, type Unfinished, type UsedRow } from "./rows";

const NAMES_MAX = 3;

const timeOf = (time: string): string => `${fullDate(time)}, ${hour(time)}`;

/** ALL are the waiting rows, among which the device's other kindergartens are found. */
function Facts({ row, phone, all = [] }: { row: UsedRow; phone?: string; all?: UsedRow[] }): JSX.Element {
  const { key_hash, used_at, tried_again_at, other_links, other_roles, was_removed } = row.invitation.device;
  const others = other_links === 0 ? [] : all.filter((other) => other !== row && other.invitation.device.key_hash === key_hash);
  const names = others.slice(0, NAMES_MAX).map(({ name }) => name);
  return (
    <>
      <p>
        <span class="whole">{digitsOf(key_hash)}</span>
      </p>
      <p class="quiet">{t(words.used_at, { time: timeOf(used_at) })}</p>
      {row.invitation.state === "waiting" && row.devices > 0 && <p class="quiet">{t(words.registered, { n: row.devices })}</p>}
      {tried_again_at && <p class="error small">{t(words.tried_again, { time: timeOf(tried_again_at) })}</p>}
      {other_links > 0 && (
        <p class="error small">
          {t(words.other_links, { n: other_links })} {names.length > 0 && `(${names.join(", ")}${other_links > names.length ? ", …" : ""})`}
        </p>
      )}
      {other_roles > 0 && <p class="error small">{t(words.other_roles, { n: other_roles })}</p>}
      {was_removed && <p class="error small">{words.was_removed}</p>}
      {phone && isDoubtful(row) && <p class="small">{t(words.phone, { phone })}</p>}
    </>
  );
}

interface DevicesProps {
  rows: UsedRow[];
  /** The public details of the kindergartens, by their numbers. */
  details: Map<number, Kindergarten>;
  isBusy: boolean;
  onCancel: (row: UsedRow) => void;
}

interface WaitingProps extends DevicesProps {
  territory: number;
  onApprove: (rows: UsedRow[]) => void;
}

export function WaitingDevices({ rows, details, territory, isBusy, onCancel, onApprove }: WaitingProps): JSX.Element {
  const stored = `unticked.${territory}`;
  /** The administrator's own choices. A new warning changes the key, and so removes the tick. */
  const [choices, setChoices] = useState<Record<string, boolean>>(() => Object.fromEntries((recall<string[]>(stored) ?? []).map((key) => [key, false])));
  const [rejected, setRejected] = useState<string>();
  const keyOf = (row: UsedRow): string => `${row.invitation.version} ${isDoubtful(row)}`;
  const isTicked = (row: UsedRow): boolean => choices[keyOf(row)] ?? !isDoubtful(row);
  const ticked = rows.filter(isTicked);
  const doubtful = rows.filter(isDoubtful);
  const plain = rows.filter((row) => !isDoubtful(row));

  /** The browser remembers the unticked devices, so that a reload does not tick them again. */
  function choose(some: UsedRow[], choice: boolean): void {
    const next = { ...choices, ...Object.fromEntries(some.map((row) => [keyOf(row), choice])) };
    keep(stored, plain.map(keyOf).filter((key) => next[key] === false));
    setChoices(next);
  }
  return (
    <section id="waiting">
      <h2>{t(words.waiting_title, { n: rows.length })}</h2>
      <p class="note">{words.waiting_how}</p>
      {doubtful.length > 0 && <p class="notice note">{t(words.doubtful, { n: doubtful.length })}</p>}
      <Button filled disabled={isBusy || ticked.length === 0} onClick={() => onApprove(ticked)}>
        {t(words.approve, { n: ticked.length })}
      </Button>
      {ticked.length + plain.length > 0 && (
        <button class="plain note" type="button" disabled={isBusy} onClick={() => (ticked.length > 0 ? choose(rows, false) : choose(plain, true))}>
          {ticked.length > 0 ? words.untick_all : words.tick_safe}
        </button>
      )}
      <ul class="rows note">
        {[...doubtful, ...plain].map((row) => (
          <li key={row.kindergarten} class="invited">
            <Checkbox id={`waiting-${row.kindergarten}`} label={<b>{row.name}</b>} isChecked={isTicked(row)} disabled={isBusy} onChange={(choice) => choose([row], choice)} />
            <Facts row={row} phone={details.get(row.kindergarten)?.phone} all={rows} />
            {rejected === row.invitation.version && !isBusy ? (
              <Confirm question={words.reject_sure} act={words.reject} onYes={() => onCancel(row)} onNo={() => setRejected(undefined)}>
                {words.reject_then}
              </Confirm>
            ) : (
              <button class="plain" type="button" disabled={isBusy} aria-label={`${words.reject}: ${row.name}`} onClick={() => setRejected(row.invitation.version)}>
                {words.reject}
              </button>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

export function DevicesToReview({ rows, details, isBusy, onCancel }: DevicesProps): JSX.Element {
  return (
    <section id="review" class="notice">
      <h2>{t(words.review_title, { n: rows.length })}</h2>
      <p class="note">
        {words.review_how} <a href="#devices">{words.to_devices}</a>
      </p>
      <ul class="rows note">
        {rows.map((row) => (
          <li key={row.kindergarten} class="entry">
            <div>
              <b>{row.name}</b>
              <Facts row={row} phone={details.get(row.kindergarten)?.phone} />
              <button class="plain" type="button" disabled={isBusy} onClick={() => onCancel(row)}>
                {words.reviewed}
              </button>
            </div>
          </li>
        ))}
      </ul>
    </section>
  );
}

interface UnfinishedProps {
  devices: Unfinished[];
  isBusy: boolean;
  onFinish: (device: Unfinished) => void;
}

export function UnfinishedDevices({ devices, isBusy, onFinish }: UnfinishedProps): JSX.Element {
  return (
    <section id="unfinished" class="notice">
      <h2>{t(words.unfinished_title, { n: devices.length })}</h2>
      <ul class="rows note">
        {devices.map((device) => (
          <li key={`${device.kindergarten} ${device.key_hash}`}>
            <p class="bold note">{device.name}</p>
            <p class="whole">{digitsOf(device.key_hash)}</p>
            <p>{device.is_being_removed ? words.half_removed : words.half_approved}</p>
            <Button disabled={isBusy} onClick={() => onFinish(device)}>
              {device.is_being_removed ? words.finish_removal : words.finish_approval}
            </Button>
          </li>
        ))}
      </ul>
    </section>
  );
}
