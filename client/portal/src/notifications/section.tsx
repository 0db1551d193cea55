// SPDX-License-Identifier: Apache-2.0
/** The part of a family's page that comes from the notifier: its addresses, and its name and telephone number. */
import { useEffect, useRef } from "preact/hooks";
import { button, network } from "words";
import { telling } from "words/addresses";

import type { Addresses, Application } from "../data/answers";
import { type Problem, useAsk } from "../data/ask";
import type { Child } from "../data/children";
import { Button } from "../parts/button";
import { AddressList } from "./addresses";
import { ContactForm } from "./contact";
import { explain } from "./problems";

export { Link } from "./link";

const REFRESH_MS = 15_000;

export interface SectionProps {
  application: Application;
  child: Child;
  /** A failure that the page already knows of. It is shown without waiting for a second timeout. */
  outage?: Problem;
  /** Receives each new list of addresses, and undefined while the list cannot be read. */
  onAddresses: (addresses?: Addresses) => void;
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
  const { value, again } = asked;
  const problem = asked.problem ?? (value ? undefined : outage);
  useEffect(() => onAddresses(problem ? undefined : value), [value, problem]);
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
  const isDown = !!problem && problem.status >= 500;
  const hasWays = !value || value.ways.length + value.addresses.length > 0;
  return (
    <section id="telling" class="screen telling">
      {hasWays && <h2>{isDown ? telling.down_title : telling.title}</h2>}
      {!value && !problem && <p class="quiet">{network.loading}</p>}
      {problem && (
        <div class="note" role="status">
          <p class={isDown ? undefined : "bold"}>{explain(problem)}</p>
          <Button onClick={again}>{button.again}</Button>
        </div>
      )}
      {value && hasWays && <AddressList application={application} child={child} answer={value} onAnswer={asked.take} />}
      {value && <ContactForm application={application} child={child} answer={value} onAnswer={asked.take} />}
    </section>
  );
}
