// SPDX-License-Identifier: Apache-2.0
/** A family's notification addresses: what was delivered to each, and how to add, renew and erase one. */
import { language } from "calendar";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { telling } from "words/addresses";

import type { Address, Addresses, TellingWay } from "../data/answers";
import { ask, Problem } from "../data/ask";
import { canPush, findOwnDigest, isIphone, register, repair, subscribe } from "../data/push";
import { forgetPushToken, pushTokenOf } from "../data/pushTokens";
import { Button, Way } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Field } from "../parts/field";
import type { IconName } from "../parts/icons";
import { deliveryOf } from "../words/delivery";
import { type PartProps, useOneAtATime } from "./part";
import { explain } from "./problems";

type TypedWay = "mail" | "program";

const ICONS: Record<TellingWay, IconName> = { push: "phone", mail: "mail", program: "call" };
const ADDRESSES_MAX = 5;
/** A shorter Retry-After comes from the gateway's general rate limit, not from the daily limit of confirmations. */
const SHORT_WAIT_S = 600;

function refusalOf(error: unknown, way?: TellingWay): string {
  if (!(error instanceof Problem)) return telling.wrong_push; // The browser's push service has failed.
  if (way && error.status === 400) return telling[`wrong_${way}`];
  const isShortWait = error.wait > 0 && error.wait < SHORT_WAIT_S;
  return way && way !== "push" && error.status === 429 && !isShortWait ? telling.tomorrow : explain(error);
}

export function AddressList({ application, child, answer, onAnswer }: PartProps) {
  const { addresses, ways, push_key } = answer;
  const path = `applications/${child.application}/addresses`;
  const [ownDigest, setOwnDigest] = useState<string>();
  const [typing, setTyping] = useState<TypedWay>();
  const [error, setError] = useState<string>();
  const { isBusy, run } = useOneAtATime();
  const request = async (action: string, body?: object) => onAnswer(await ask<Addresses>(path + action, { code: child.code, body }));

  useEffect(() => void findOwnDigest().then(setOwnDigest, () => {}), [answer]);
  const repairing = useRef<Promise<void>>(undefined);
  useLayoutEffect(() => {
    // If the repair fails, the list shows what is wrong, and the next visit tries again.
    repairing.current = repair(child, answer).then((isChanged) => (isChanged ? request("") : undefined)).catch(() => {});
  }, []);

  const act = (action: () => Promise<void>, way?: TellingWay) =>
    run(async () => {
      setError(undefined);
      if (way !== typing) setTyping(undefined);
      try {
        await action();
        setTyping(undefined);
      } catch (problem) {
        setError(refusalOf(problem, way));
      }
    });
  const own = addresses.find(({ digest }) => digest === ownDigest);

  /** A quick press can come before `own` is known. */
  async function isOwn({ way, digest }: Address) {
    return way === "push" && digest === (await findOwnDigest().catch(() => undefined));
  }
  /** The notifier also accepts names for a department's program, but this page asks for a telephone number. */
  function addTyped(way: TypedWay, address: string) {
    if (way === "program" && !/^\+?\d+$/.test(address)) setError(telling.wrong_program);
    else act(() => request("", { way, language, address }), way);
  }
  /** DEAD is a push address that this browser replaces. */
  async function addThisBrowser(dead?: Address) {
    if ((await Notification.requestPermission()) !== "granted") return setError(telling.denied);
    await repairing.current;
    const isOwnDead = dead !== undefined && (await isOwn(dead));
    const subscription = await subscribe(push_key!, isOwnDead);
    const isKept = isOwnDead && (await pushTokenOf(child.application)); // The token renews it in place.
    if (dead && !isKept) await request("/erase", { number: dead.number });
    await register(child, subscription, push_key!, language);
    await request("");
  }
  /** The token proves that the address is the sender's own, so it gets no last message. */
  async function erase(address: Address) {
    const saved = (await isOwn(address)) ? await pushTokenOf(child.application) : undefined;
    await request("/erase", { number: address.number, token: saved?.token });
    if (saved) await forgetPushToken(child.application);
  }

  const mayPush = ways.includes("push") && canPush();
  const isFull = addresses.length >= ADDRESSES_MAX;
  const isOffered = (way: TellingWay) => !isFull && (way === "push" ? mayPush && !own : ways.includes(way) && typing !== way);
  const isRenewable = (address: Address) =>
    mayPush && address.way === "push" && address.outcome === "failed" && (!own || address === own);
  const choose = (way: TellingWay) => {
    setError(undefined);
    if (way === "push") act(addThisBrowser, way);
    else setTyping(way);
  };
  return (
    <>
      {addresses.some(({ news }) => news === "year") && application.position > 0 && <p>{telling.year}</p>}
      {addresses.length === 0 && <p>{application.state === "enrolled" ? telling.how_transfer : telling.how}</p>}
      <p class="quiet">{telling.hours}</p>
      <ul class="rows" aria-live="polite">
        {addresses.map((address) => (
          <Row
            key={address.number}
            address={address}
            isOwn={address === own}
            now={application.as_of}
            onErase={() => act(() => erase(address))}
            onRenew={isRenewable(address) ? () => act(() => addThisBrowser(address), "push") : undefined}
          />
        ))}
      </ul>
      {!typing && error && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
      {typing && (
        <AddressForm
          key={typing}
          way={typing}
          error={error}
          isBusy={isBusy}
          onAdd={(address) => addTyped(typing, address)}
        />
      )}
      <div class="rows open">
        {(["push", "mail", "program"] as const).filter(isOffered).map((way) => (
          <Way key={way} icon={ICONS[way]} onClick={() => choose(way)}>
            {telling[way]}
          </Way>
        ))}
      </div>
      {isFull && <p class="quiet">{telling.full}</p>}
      {ways.includes("push") && !canPush() && isIphone() && <p class="quiet">{telling.iphone}</p>}
    </>
  );
}

interface RowProps {
  address: Address;
  isOwn: boolean;
  now: string;
  onErase: () => void;
  onRenew?: () => void;
}

function Row({ address, isOwn, now, onErase, onRenew }: RowProps) {
  const [isAsking, setAsking] = useState(false);
  const isFailed = address.outcome === "failed";
  const getsLastMessage = address.confirmed && !isOwn && !isFailed;
  const browser = isOwn ? telling.this_phone : telling.other_phone;
  return (
    <li>
      <b>{address.way === "push" ? browser : address.address}</b>
      <p class={isFailed ? "error" : "quiet"}>
        {deliveryOf(address, now, telling.asked)}
        {isFailed && ` ${telling[`failed_${address.way}`]}`}
      </p>
      {onRenew && <Button onClick={onRenew}>{telling.renew}</Button>}
      {isAsking ? (
        <Confirm question={telling.stop_question} act={telling.stop} onYes={onErase} onNo={() => setAsking(false)}>
          {telling.last_message}
        </Confirm>
      ) : (
        <button type="button" class="plain" onClick={getsLastMessage ? () => setAsking(true) : onErase}>
          {telling.stop}
        </button>
      )}
    </li>
  );
}

interface AddressFormProps {
  way: TypedWay;
  error?: string;
  isBusy: boolean;
  onAdd: (address: string) => void;
}

function AddressForm({ way, error, isBusy, onAdd }: AddressFormProps) {
  const [text, setText] = useState("");
  const send = (event: Event) => {
    event.preventDefault();
    onAdd(way === "mail" ? text.trim() : text.replace(/[\s().\u2010-\u2015-]/g, ""));
  };
  return (
    <form onSubmit={send}>
      <Field
        id="address"
        label={telling[`${way}_address`]}
        value={text}
        onInput={setText}
        error={error}
        keyboard={way === "mail" ? "email" : "tel"}
        focused
      />
      <Button disabled={isBusy}>{button.send}</Button>
    </form>
  );
}
