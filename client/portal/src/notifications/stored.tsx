// SPDX-License-Identifier: Apache-2.0
/** Lists what the notifier stores for a family: its addresses, its number for calls, and who looked at that number. */
import { useState } from "preact/hooks";
import { contact as words, telling } from "words/addresses";

import type { Address, Addresses, Application } from "../data/answers";
import { useKindergartens } from "../data/kindergartens";
import { wholeNameOf } from "../data/sections";
import { canPush } from "../data/push";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Refusal } from "../parts/writes";
import { nearTime, nowOf } from "../words/dates";
import { deliveryOf } from "../words/delivery";
import { t } from "../words/say";
import type { Requests } from "./requests";

interface StoredProps {
  application: Application;
  answer: Addresses;
  requests: Requests;
  /** The digest of this browser's address, if the browser no longer allows notifications. */
  revoked?: string | null;
}

export function Stored({ application, answer: { ways, addresses, contact, contact_erased: erased, looks }, requests, revoked }: StoredProps) {
  const [asked, setAsked] = useState<number>();
  const { run: act, isBusy } = requests;
  const when = (at: string) => ({ when: nearTime(at, nowOf(application)) });

  function row(address: Address) {
    const { number, way, digest, confirmed, outcome } = address;
    const isOwn = address === requests.own || (!!revoked && digest === revoked);
    const isFailed = outcome === "failed";
    const isRenewable = isFailed && way === "push" && ways.includes(way) && canPush() && (isOwn || !requests.own);
    const erase = (): void => {
      setAsked(undefined);
      void act(() => requests.erase(address));
    };
    const stop = confirmed && !isOwn && !isFailed ? () => setAsked(number) : erase;
    const renew = () => act(() => requests.addThisBrowser(Notification.requestPermission(), address));
    return (
      <li key={number}>
        <b>{way === "push" ? telling[isOwn ? "this_phone" : "other_phone"] : address.address}</b>
        <p class={isFailed ? "error" : "quiet"}>
          {deliveryOf(address, nowOf(application), telling.asked)}
          {isFailed && ` ${ways.includes(way) ? telling[`failed_${way}`] : telling.way_off}`}
        </p>
        {isRenewable && <Button disabled={isBusy} onClick={renew}>{telling.renew}</Button>}
        {asked === number ? (
          <Confirm question={telling.stop_question} act={telling.stop} onYes={erase} onNo={() => setAsked(undefined)}>
            {telling.last_message}
          </Confirm>
        ) : (
          <button type="button" class="plain" disabled={isBusy} onClick={stop}>
            {telling.stop}
          </button>
        )}
      </li>
    );
  }
  return (
    <>
      <ul class="rows" aria-live="polite">
        {addresses.map(row)}
        {contact && (
          <li>
            <b>{contact.name} <span class="whole">{contact.phone}</span></b>
            <p class="quiet">{t(words[`by_${contact.by}`], when(contact.at))}</p>
            <button type="button" class="plain" disabled={isBusy} onClick={() => act(() => requests.changeContact())}>
              {words.erase}
            </button>
          </li>
        )}
        {erased && <li class="quiet">{t(words[`erased_by_${erased.by}`], when(erased.at))}</li>}
      </ul>
      <Refusal problem={requests.problem} />
      {(contact || looks.length > 0) && <Looks looks={looks} application={application} />}
    </>
  );
}

function Looks({ looks, application }: { looks: Addresses["looks"]; application: Application }) {
  const needsNames = looks.some(({ kindergarten }) => kindergarten !== null);
  const { find } = useKindergartens(needsNames ? application.territory : undefined);
  const nameOf = (number: number) => {
    const found = find(number);
    return found ? wholeNameOf(found) : words.kindergarten;
  };
  return (
    <details class="disclosure">
      <summary>{words.looks}</summary>
      {looks.length === 0 && <p>{words.no_looks}</p>}
      <ul class="rows">
        {looks.map(({ at, kindergarten }, i) => (
          <li key={i}>
            {kindergarten === null ? words.department : nameOf(kindergarten)}
            <p class="quiet">{nearTime(at, nowOf(application))}</p>
          </li>
        ))}
      </ul>
      <p class="quiet">{`${words.who} ${words.until}`}</p>
    </details>
  );
}
