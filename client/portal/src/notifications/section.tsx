// SPDX-License-Identifier: Apache-2.0
/** The part of a family's page that comes from the notifier: whether it is notified, and its contacts. */
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { button, network } from "words";
import { contact as words, telling } from "words/addresses";

import type { Addresses, Application } from "../data/answers";
import { type Problem, useAsk } from "../data/ask";
import type { Child } from "../data/children";
import { findRevokedDigest } from "../data/push";
import { Button } from "../parts/button";
import { Form } from "./form";
import { isWorking, markUnreachable } from "./reach";
import { explain, useRequests } from "./requests";
import { Stored } from "./stored";

export { Link } from "./link";

const REFRESH_MS = 15_000;

export interface SectionProps {
  application: Application;
  child: Child;
  /** A failure that the page already knows of. It is shown without waiting for a second timeout. */
  outage?: Problem;
  /** Receives each new list of addresses, undefined while it is being read, and null if it cannot be read. */
  onAddresses: (addresses?: Addresses | null) => void;
}

/** Calls AGAIN when the application changes, and once more when the notification about that has had time to go out. */
function useNews({ state, sentence, position, family }: Application, again: () => void) {
  const isFirst = useRef(true);
  useEffect(() => {
    if (isFirst.current) return void (isFirst.current = false);
    again();
    const timer = setTimeout(again, REFRESH_MS);
    return () => clearTimeout(timer);
  }, [state, sentence, position, family?.transfer?.destination]);
}

export function Section({ application, child, outage, onAddresses }: SectionProps) {
  const asked = useAsk<Addresses>(`applications/${child.application}/addresses`, { code: child.code });
  const { again } = asked;
  const [revoked, setRevoked] = useState<string | null>();
  useEffect(() => void findRevokedDigest(child).then(setRevoked, () => setRevoked(null)), [asked.value]);
  const value = useMemo(() => asked.value && markUnreachable(asked.value, revoked), [asked.value, revoked]);
  const problem = asked.problem ?? (value ? undefined : outage);
  const current = problem || revoked === undefined ? undefined : value;
  useEffect(() => onAddresses(problem ? null : current), [current, !problem]);
  const isChanging = value?.addresses.some(({ confirmed, outcome }) => outcome === "trying" || (!confirmed && outcome !== "failed"));
  useEffect(() => {
    const timer = isChanging ? setInterval(() => document.hidden || again(), REFRESH_MS) : undefined;
    return () => clearInterval(timer);
  }, [isChanging, again]);
  useEffect(() => {
    addEventListener("focus", again); // The link may have been opened in a window beside this one.
    return () => removeEventListener("focus", again);
  }, [again]);
  useNews(application, again);

  // The rest of the page explains a wrong code.
  if (problem?.status === 401 || problem?.status === 404) return null;
  return (
    <section id="telling" class="screen telling">
      {!value && !problem && <p class="quiet">{network.loading}</p>}
      <div role="status">
        {current && <p>{outlookOf(current, application)}</p>}
        {problem && <p class="bold">{explain(problem)}</p>}
        {problem && <Button onClick={again}>{button.again}</Button>}
      </div>
      {value?.addresses.some(({ notification }) => notification === "year") && application.position > 0 && <p>{telling.year}</p>}
      {value && <Contacts {...{ application, child, revoked }} answer={value} onAnswer={asked.take} />}
    </section>
  );
}

/** Promises notifications only to a family that they reach. Only one that waits for a transfer is told that it need
 * not look, because any other has a deadline or may miss an open place. */
function outlookOf({ ways, addresses }: Addresses, { state, family }: Application): string {
  const isAsked = addresses.some(({ confirmed, outcome }) => !confirmed && outcome !== "failed");
  if (!addresses.some(isWorking)) return isAsked ? telling.confirm_first : ways.length > 0 ? telling.not_reached : telling.not_offered;
  const hasDeadline = state === "called" || state === "referred" || !!family?.transfer;
  return `${hasDeadline ? telling.how_deadline : state === "enrolled" ? telling.how_transfer : telling.how} ${telling.hours}`;
}

type ContactsProps = Pick<SectionProps, "application" | "child"> & { answer: Addresses; onAnswer: (answer: Addresses) => void; revoked?: string | null };

/** The form is open from the start if the family has no address yet and there is something to ask for. */
function Contacts({ application, child, answer, onAnswer, revoked }: ContactsProps) {
  const requests = useRequests(child, answer, onAnswer);
  const [isOpen, setOpen] = useState(answer.addresses.length === 0 && (answer.ways.length > 0 || !answer.contact));
  // The pressed button disappears, so the focus goes to the first field or back to the heading.
  function toggle() {
    setOpen(!isOpen);
    requestAnimationFrame(() => document.querySelector<HTMLElement>(isOpen ? "h1" : "#contact-phone")?.focus());
  }
  return (
    <>
      <Stored {...{ application, answer, requests, revoked }} />
      {isOpen ? <Form answer={answer} requests={requests} onSaved={toggle} /> : <Button onClick={toggle}>{words.change}</Button>}
    </>
  );
}
