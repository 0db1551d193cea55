// SPDX-License-Identifier: Apache-2.0
/** One form of the calendar page, with the confirmation of its plan and the writing of the entries. */
import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { days as words } from "words/calendar";

import { newKey } from "../data/ask";
import { useOutcome } from "../data/write";
import { Confirm } from "../parts/confirm";
import { Facts } from "../parts/facts";
import { forAll, writeOnce } from "../staff/bulk";
import { Refused } from "../staff/refused";
import type { Scope } from "../staff/territoryGate";
import { useWork, Working } from "../staff/working";
import { t } from "../words/say";
import { type Calendar, interruptsDaysOff, nameOf, type Plan } from "./days";
import type { FormProps } from "./forms";

interface SectionProps {
  id: string;
  title: string;
  Form: (props: FormProps) => JSX.Element;
  scope: Scope;
  calendar: Calendar;
  /** Reads the calendar again, and resolves when the page shows it. */
  reload: () => Promise<void>;
}

export function Section({ id, title, Form, scope, calendar, reload }: SectionProps): JSX.Element {
  const work = useWork("calendar");
  const [plan, setPlan] = useState<Plan>();
  const [said, say] = useOutcome();
  /** The number of plans that were written. A new value empties the form. */
  const [round, setRound] = useState(0);
  /** A day may be changed, changed back and changed again, so each plan has its own request ids. */
  const occasion = useRef("");
  const { territory, name } = scope.territory;

  function propose(next: Plan): void {
    occasion.current = newKey();
    say(next.changes.length === 0 ? words.nothing : "");
    setPlan(next.changes.length === 0 ? undefined : next);
  }
  function write({ changes, isGeneral }: Plan): void {
    setPlan(undefined);
    work.run(async (begin) => {
      begin(words.writing);
      try {
        await forAll(changes, work, 1, async (change) => {
          if (isGeneral) await writeOnce("calendar", { type: "calendar", ...change }, scope, occasion.current);
          else await writeOnce(`territories/${territory}/calendar`, { type: "local_calendar", territory, ...change }, scope, occasion.current);
        });
      } finally {
        await reload();
      }
      say(t(words.written, { n: changes.length }));
      setRound((last) => last + 1);
    });
  }
  return (
    <section id={id}>
      <h2>{title}</h2>
      <p class="forward bold" role="status">
        {said}
      </p>
      <div hidden={plan !== undefined || work.sentence !== undefined}>
        <Form key={round} calendar={calendar} isGeneral={scope.actor.territory === 0} onPlan={propose} />
      </div>
      {plan && (
        <Confirm question={t(words.sure, { n: plan.changes.length })} act={words.write} onYes={() => write(plan)} onNo={() => setPlan(undefined)}>
          <p class="bold">{plan.isGeneral ? words.everywhere : t(words.only_here, { town: name })}</p>
          <Facts facts={plan.changes.map(({ date, working }) => [nameOf(date), working ? words.working : words.off])} />
          {plan.changes.filter((change) => interruptsDaysOff(calendar, change)).map(({ date }) => (
            <p class="bold note" key={date}>
              {t(words.interrupts, { town: name, date: nameOf(date) })}
            </p>
          ))}
          {plan.isGeneral && plan.changes.some(({ working }) => working) && <p class="note">{words.overrides}</p>}
          {plan.changes.some(({ working }) => !working) && <p class="note">{words.off_how}</p>}
          {plan.changes.some(({ working }) => working) && <p class="note">{words.working_how}</p>}
        </Confirm>
      )}
      <Working {...work} />
      <Refused problem={work.problem} />
    </section>
  );
}
