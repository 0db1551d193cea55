// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { useEffect, useState } from "preact/hooks";
import { button, message } from "words";
import { telling } from "words/families";

import type { Address, Addresses, Application, TellingWay } from "../data/answers";
import { ask, Problem, useAsk } from "../data/ask";
import type { Child } from "../data/children";
import { useFragment } from "../data/fragment";
import { canPush, findOwnAddress, isIphone, subscribe } from "../data/push";
import { Button, Way } from "../parts/button";
import { Field } from "../parts/field";
import type { IconName } from "../parts/icons";
import { nearTime } from "../words/dates";
import { t } from "../words/say";

const ICONS: Record<TellingWay, IconName> = { push: "phone", mail: "mail", program: "call" };

/** Where the family is told when it is its turn, and what came of the last message. Not every town offers it. */
export function Telling({ application, child }: { application: Application; child: Child }) {
  const path = `applications/${child.application}/addresses`;
  const { value, take } = useAsk<Addresses>(path, { code: child.code });
  const [own, setOwn] = useState<string>();
  const [typing, type] = useState<TellingWay>();
  const [error, setError] = useState<string>();
  useEffect(() => void findOwnAddress().then(setOwn, () => {}), [value]);
  if (!value || value.ways.length === 0) return null;

  const { addresses, ways } = value;
  const write = async (to: string, body: object) => {
    setError(undefined);
    try {
      take(await ask<Addresses>(to, { code: child.code, body }));
      type(undefined);
    } catch (problem) {
      setError(problem instanceof Problem && problem.status === 400 ? telling.wrong : (problem as Problem).title);
    }
  };
  const add = (way: TellingWay, where: object) => write(path, { way, language, ...where });
  const addThisPhone = async () => {
    const made = await subscribe(value.push_key!);
    if (made) await add("push", made);
    else setError(telling.denied);
  };
  const isOffered = (way: TellingWay) =>
    ways.includes(way) && typing !== way && (way !== "push" || (canPush() && !addresses.some(({ address }) => address === own)));
  return (
    <section class="screen telling">
      <h2>{telling.title}</h2>
      {addresses.some(({ news }) => news === "year") && application.position > 0 && (
        <p>{t(message.year, { n: application.position })}</p>
      )}
      {addresses.length === 0 && <p>{telling.how}</p>}
      <ul class="rows" aria-live="polite">
        {addresses.map((address) => (
          <li key={address.number}>
            <b>{nameOf(address, own)}</b>
            <span class={address.outcome === "failed" ? "error" : "quiet"}>{statusOf(address, application.as_of)}</span>
            <button type="button" class="plain" onClick={() => write(`${path}/erase`, { number: address.number })}>
              {telling.stop}
            </button>
          </li>
        ))}
      </ul>
      {!typing && error && (
        <p class="error" role="alert">
          {error}
        </p>
      )}
      {typing && <Typed way={typing} error={error} onAdd={(address) => add(typing, { address })} />}
      <div class="rows open">
        {(["push", "mail", "program"] as const).filter(isOffered).map((way) => (
          <Way key={way} icon={ICONS[way]} onClick={way === "push" ? addThisPhone : () => (setError(undefined), type(way))}>
            {telling[way]}
          </Way>
        ))}
      </div>
      {ways.includes("push") && !canPush() && isIphone() && <p class="quiet">{telling.iphone}</p>}
    </section>
  );
}

const nameOf = ({ way, address }: Address, own?: string) =>
  way !== "push" ? address : address === own ? telling.this_phone : telling.other_phone;

function statusOf({ confirmed, news, outcome, told_at }: Address, now: string): string {
  if (outcome === "failed" || outcome === "trying") return telling[outcome];
  if (!confirmed) return telling.asked;
  return told_at && news !== "confirm" ? t(telling.told, { when: nearTime(told_at, now) }) : telling.on;
}

/** A field for an address. People write a telephone number with spaces and brackets. */
function Typed({ way, error, onAdd }: { way: "mail" | "program" | "push"; error?: string; onAdd: (address: string) => void }) {
  const [text, setText] = useState("");
  const send = (event: Event) => {
    event.preventDefault();
    onAdd(way === "mail" ? text.trim() : text.replace(/[\s()-]/g, ""));
  };
  return (
    <form onSubmit={send}>
      <Field
        id="address"
        label={way === "mail" ? telling.mail_address : telling.program_address}
        value={text}
        onInput={setText}
        error={error}
        keyboard={way === "mail" ? "email" : "tel"}
        focused
      />
      <Button>{button.send}</Button>
    </form>
  );
}

const IN_ADDRESS = /^#confirm=([0-9a-f]{32})$/;

/** Once, when the element is there: a phone shows the top of the page. */
const bringIntoView = (element: Element | null) => element?.scrollIntoView({ block: "center" });

/** What the link in a first message leads to: whoever opens it wants the messages. */
export function Confirmed({ number, onDone }: { number: number; onDone: (token: string) => void }) {
  const [said, say] = useState<string>();
  useFragment(() => {
    const token = IN_ADDRESS.exec(location.hash)?.[1];
    if (!token) return;
    history.replaceState(null, "", location.pathname + location.search);
    say(undefined);
    ask(`applications/${number}/addresses/confirm`, { body: { token } }).then(
      () => {
        say(telling.confirmed);
        onDone(token);
      },
      (problem: Problem) => say(problem.status === 404 ? telling.old_link : problem.title),
    );
  });
  return said ? (
    <section class="notice" role="status" ref={bringIntoView}>
      <p>{said}</p>
    </section>
  ) : null;
}
