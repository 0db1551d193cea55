// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { button } from "words";
import { kindergarten } from "words/staff";

import { readIin } from "../data/iin";
import { Button } from "../parts/button";
import { Field } from "../parts/field";
import { daysBetween, nearDay } from "../words/dates";
import { rich, t } from "../words/say";
import type { OwnKindergarten, Referred } from "./answers";
import { Again, refusalOf } from "./refused";
import { queueName } from "./report";
import type { Writing } from "./writing";

interface ComingProps {
  own: OwnKindergarten;
  town?: string;
  writing: Writing;
  onEnrolled: () => void;
}

/** Who has a referral to this kindergarten. The number on the birth certificate enrols the right child only. */
export function Coming({ own, town, writing, onEnrolled }: ComingProps) {
  const [open, setOpen] = useState<number>();
  const [done, setDone] = useState("");

  const toggle = (application: number) => {
    writing.forget();
    setDone("");
    setOpen(open === application ? undefined : application);
  };
  async function enrol(application: number, iin: string) {
    const changed = await writing.send(`applications/${application}/enrol`, { type: "enrol", application }, { iin });
    if (!changed) return;
    setOpen(undefined);
    setDone(t(kindergarten.enrolled, { application: String(application) }));
    onEnrolled();
  }

  const referred = [...own.referred].sort((a, b) => a.last_day.localeCompare(b.last_day) || a.application - b.application);
  return (
    <section>
      <h2>{t(kindergarten.coming, { n: referred.length })}</h2>
      <p class="forward" role="status">
        {done}
      </p>
      {referred.length === 0 && <p class="quiet">{kindergarten.nobody}</p>}
      <ul class="rows">
        {referred.map((child) => (
          <li key={child.application}>
            <div class="entry">
              <div>
                <b>{child.application}</b>
                <p class="quiet">{queueName(child)}</p>
                <LastDay child={child} now={own.now} />
              </div>
              <Button onClick={() => toggle(child.application)}>{open === child.application ? button.cancel : kindergarten.enrol}</Button>
            </div>
            {open === child.application && <Enrol town={town} writing={writing} onEnrol={(iin) => enrol(child.application, iin)} />}
          </li>
        ))}
      </ul>
    </section>
  );
}

function LastDay({ child, now }: { child: Referred; now: string }) {
  const isLast = daysBetween(now, child.last_day) <= 0;
  const day = <span class={isLast ? "whole back bold" : "whole"}>{nearDay(child.last_day, now)}</span>;
  return <p class="small">{rich(kindergarten.last_day, { date: day })}</p>;
}

function Enrol({ town, writing, onEnrol }: { town?: string; writing: Writing; onEnrol: (iin: string) => void }) {
  const [typed, setTyped] = useState("");
  const [isWrong, setWrong] = useState(false);
  const { problem } = writing;
  const refusal = problem && refusalOf(problem, town, { other_child: kindergarten.other_child });

  function submit(event: Event) {
    event.preventDefault();
    const iin = readIin(typed);
    setWrong(!iin);
    writing.forget();
    if (iin) onEnrol(iin);
  }
  return (
    <form class="opened" onSubmit={submit}>
      <Field
        id="iin"
        label={kindergarten.iin}
        value={typed}
        onInput={setTyped}
        error={isWrong ? kindergarten.wrong_iin : refusal}
        digits
        focused
      />
      <Again problem={problem} />
      <Button disabled={writing.isBusy}>{kindergarten.enrol}</Button>
    </form>
  );
}
