// SPDX-License-Identifier: Apache-2.0
/** How staff reach a family: what was delivered to it, its name and telephone number, and a reminder. */
import { useEffect, useState } from "preact/hooks";
import { button, network } from "words";
import { reach } from "words/addresses";

import type { Contact } from "../data/answers";
import { useAsk } from "../data/ask";
import { useNotifications } from "../data/config";
import { post, useWrite } from "../data/write";
import { Button } from "../parts/button";
import { Refusal } from "../parts/writes";
import { daysBetween, nearTime } from "../words/dates";
import { deliveryOf } from "../words/delivery";
import { t } from "../words/say";
import type { ReachStatus } from "./answers";
import { Alert, refusalOf } from "./refused";
import type { Session } from "./session";

const REFRESH_MS = 30_000;
/** A head loses the right to reach a family when its referral ends. */
const ENDED = { not_allowed: reach.not_referred };
const REFUSALS = {
  ...ENDED,
  not_found: reach.no_contact,
  too_many: reach.tomorrow,
  no_address: reach.nowhere,
  wrong_state: reach.not_referred,
};

interface ReachProps {
  session: Session;
  application: number;
  /** The present time in the territory. */
  now: string;
  /** Only a family with a referral can be reminded. */
  isReferred?: boolean;
}

/** Shows nothing in a town without notifications. Change its `key` to make it load the status again. */
export function Reach(props: ReachProps) {
  // The key keeps one family's telephone number from appearing under another application.
  return useNotifications() ? <Family key={`${props.application} ${props.isReferred}`} {...props} /> : null;
}

function Family({ session: { authorize }, application, now, isReferred }: ReachProps) {
  const path = `applications/${application}/addresses`;
  const { value: status, problem, again, take } = useAsk<ReachStatus>(`${path}/status`, { authorize });
  /** It is kept nowhere but here. */
  const [contact, setContact] = useState<Contact>();
  const write = useWrite();
  const refusal = write.problem ? refusalOf(write.problem, undefined, REFUSALS) : "";
  useEffect(() => {
    const timer = setInterval(() => document.hidden || again(), REFRESH_MS);
    return () => clearInterval(timer);
  }, [again]);
  useEffect(() => setContact(undefined), [status?.contact_revision]);

  function send<T>(action: string, onAnswer: (answer: T) => void): void {
    void write.run(() =>
      post<T>(`${path}/${action}`, { authorize, body: {} }).then(onAnswer, (error) => {
        again();
        throw error;
      }),
    );
  }
  const look = () => send("look", setContact);
  const remind = () => send("remind", take);

  if (problem?.status === 404) return null;
  const shown = problem ? undefined : status;
  return (
    <div class="reach screen">
      <h3>{reach.title}</h3>
      {!status && !problem && <p class="quiet">{network.loading}</p>}
      {shown && <Deliveries status={shown} now={now} />}
      {shown && !shown.has_contact && refusal !== reach.no_contact && <p class="small">{reach.no_contact}</p>}
      {shown?.has_contact && (
        <Look contact={contact} isBusy={write.isBusy} onPress={contact ? () => setContact(undefined) : look} />
      )}
      {shown && isReferred && (
        <Reminder status={shown} now={now} refusal={refusal} isBusy={write.isBusy} onRemind={remind} />
      )}
      {problem && <Alert text={refusalOf(problem, undefined, ENDED)} />}
      {!problem && <Refusal problem={write.problem}>{refusal}</Refusal>}
      {problem && <Button onClick={again}>{button.again}</Button>}
    </div>
  );
}

function Deliveries({ status: { addresses }, now }: { status: ReachStatus; now: string }) {
  if (addresses.length === 0) return <p class="small">{reach.no_address}</p>;
  return (
    <ul class="small">
      {addresses.map((address, i) => (
        <li key={i} class={address.outcome === "failed" ? "error" : undefined}>
          <b>{reach[address.way]}.</b> {deliveryOf(address, now, reach.unconfirmed)}
        </li>
      ))}
    </ul>
  );
}

/** Other countries group their numbers differently, so those stay as they are. */
const groupDigits = (phone: string) => phone.replace(/^\+7(\d{3})(\d{3})(\d\d)(\d\d)$/, "+7 $1 $2 $3 $4");

function Look({ contact, isBusy, onPress }: { contact?: Contact; isBusy: boolean; onPress: () => void }) {
  return (
    <>
      <Button icon="call" disabled={isBusy} onClick={onPress}>
        {contact ? reach.hide : reach.show}
      </Button>
      <p role="status" translate={contact ? false : undefined}>
        {contact ? (
          <>
            <b>{contact.name}</b> <a class="whole" href={`tel:${contact.phone.replace(/[^+\d]/g, "")}`}>{groupDigits(contact.phone)}</a>
          </>
        ) : (
          <span class="quiet">{reach.show_how}</span>
        )}
      </p>
    </>
  );
}

interface ReminderProps {
  status: ReachStatus;
  now: string;
  /** What the page already shows as an error, and need not repeat. */
  refusal: string;
  isBusy: boolean;
  onRemind: () => void;
}

function Reminder({ status: { can_remind, reminded_at, addresses }, now, refusal, isBusy, onRemind }: ReminderProps) {
  const isDoneToday = reminded_at !== null && daysBetween(reminded_at, now) <= 0;
  const obstacle = isDoneToday ? reach.tomorrow : addresses.length > 0 && reach.nowhere;
  const note = can_remind ? reach.remind_how : obstacle;
  return (
    <>
      {can_remind && (
        <Button icon="mail" disabled={isBusy} onClick={onRemind}>
          {reach.remind}
        </Button>
      )}
      <p class="quiet" role="status">
        {reminded_at && `${t(reach.reminded, { when: nearTime(reminded_at, now) })} `}
        {note !== refusal && note}
      </p>
    </>
  );
}
