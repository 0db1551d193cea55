// SPDX-License-Identifier: Apache-2.0
/** The family's requests that wait on this phone, and the outcomes that it has not read. Every page shows them. */
import { language } from "calendar";
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { kind, network } from "words";
import { refused } from "words/families";
import { pending, requested } from "words/sending";

import type { Change } from "../data/change";
import { useKindergartens } from "../data/kindergartens";
import { type Notice, notices, receiptPath } from "../data/notices";
import { cancel, confirmAgain, discard, forgetNotice, FRESH_MINUTES, pendingChanges, useNews } from "../data/sending";
import { dayWeekday } from "../words/dates";
import { t } from "../words/say";
import { Button } from "./button";

/** The views of the position page in which a family confirms each action. */
const VIEWS: Record<string, string> = {
  decline: "place",
  rest: "break",
  stop: "place",
  wish: "wishes",
  withdraw: "leave",
};

export function Requests(): VNode {
  const [, draw] = useState({});
  useNews(() => draw({}));
  return (
    <>
      {pendingChanges().map((one) => (
        <Pending key={`pending.${one.name}`} {...one} />
      ))}
      {notices().map(({ name, notice }) => (
        <Outcome key={name} name={name} notice={notice} />
      ))}
    </>
  );
}

interface CardProps {
  title: string;
  isError?: boolean;
  state?: "unknown" | "refused";
  children: ComponentChildren;
}

/** It scrolls into view, because the button that sent the request may be far below it. */
function Card({ title, isError, state, children }: CardProps): VNode {
  const card = useRef<HTMLElement>(null);
  useEffect(() => card.current?.scrollIntoView({ block: "nearest" }), []);
  const classes = `card refusal screen${isError ? " summary" : ""}`;
  return (
    <section ref={card} class={classes} role={isError ? "alert" : "status"} data-write={state}>
      <p class="bold">{title}</p>
      {children}
    </section>
  );
}

function Name({ change: { application, action, shown } }: { change: Change }): VNode {
  const { find, nameOf } = useKindergartens(shown?.kindergartens[0] && shown.territory, shown?.kind);
  const [first, ...others] = shown?.kindergartens.filter(find).map(nameOf) ?? [];
  const names = others.length > 0 ? t(pending.and_more, { name: first, n: others.length }) : first;
  const queue = shown?.kind === "correctional" ? ` · ${kind.correctional}` : "";
  const page = `/${language}/n/${application}`;
  return (
    <p>
      {action && `${requested[action]}${names ? `: ${names}` : ""}${queue}. `}
      {location.pathname !== page && <a href={page}>{t(refused.number, { n: String(application) })}</a>}
    </p>
  );
}

function Pending({ name, change, isHeld }: { name: string; change: Change; isHeld: boolean }): VNode {
  const { application, action, shown } = change;
  return (
    <Card title={isHeld ? pending.held : network.unsent} state="unknown">
      <Name change={change} />
      <p class="note">
        {isHeld ? pending.held_how : t(pending.keep_open, { n: FRESH_MINUTES })}{" "}
        {shown?.lastDay && <b>{t(pending.last_day, { date: dayWeekday(shown.lastDay) })}</b>}{" "}
        {action === "claim" && pending.not_reserved}
      </p>
      {isHeld && shown && <Button onClick={() => confirmAgain(name)}>{pending.confirm}</Button>}
      {isHeld && !shown && (
        // Nothing says what the family saw, so it confirms the action where the page shows the present consequences.
        <Button href={`/${language}/n/${application}#${VIEWS[action!] ?? ""}`} onClick={() => discard(name)}>
          {pending.review}
        </Button>
      )}
      <Button onClick={() => cancel(name)}>{pending.cancel}</Button>
    </Card>
  );
}

function Outcome({ name, notice }: { name: string; notice: Notice }): VNode {
  if (notice.type === "receipt") {
    return (
      <Card title={t(pending.entered, { n: String(notice.application) })}>
        <p>{pending.entered_how}</p>
        <Button href={receiptPath(notice)}>{pending.receipt}</Button>
      </Card>
    );
  }
  const { type, change } = notice;
  const how =
    type === "refused" ? (notice.why ?? pending.changed_how) : type !== "done" && pending[`${type}_how`];
  const state = type === "refused" ? type : undefined;
  return (
    <Card title={change ? pending[type] : refused.application} isError={!!state || type === "arrived"} state={state}>
      {change && <Name change={change} />}
      {how && <p class="note">{how}</p>}
      {!change && (
        <p>
          <a href={`/${language}/help`}>{refused.help}</a>
        </p>
      )}
      <Button onClick={() => forgetNotice(name)}>{refused.read}</Button>
    </Card>
  );
}
