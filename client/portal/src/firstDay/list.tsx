// SPDX-License-Identifier: Apache-2.0
/** The administrator's task list. On the first day it has every task, and later only those that need attention. */
import type { JSX } from "preact";
import { first_day as words } from "words/staff";

import { describeForgotten } from "../calendar/warning";
import { Failed } from "../parts/failed";
import { staffPage } from "../staff/territoryGate";
import type { Progress } from "./progress";
import { type Status, statusOf, type Task } from "./tasks";

const PAGES: Record<Task, string> = {
  department: "kindergartens",
  kindergartens: "kindergartens",
  holidays: "calendar",
  way: "settings",
  settings: "settings",
  register: "register",
  clerks: "allow",
  heads: "allow",
  open: "open",
};

const FRAGMENTS: Partial<Record<Task, string>> = { department: "#department", way: "#way" };

const STATUS_CLASSES: Partial<Record<Status["state"], string>> = { done: "forward", todo: "task-todo", unknown: "error" };

export function TaskList({ territory = 0, name, tasks, facts, isFirstDay, problem, again }: Progress): JSX.Element {
  const all = tasks.map((task) => ({ task, ...statusOf(task, facts) }));
  const shown = all.filter(({ state }) => isFirstDay || state === "todo" || state === "unknown");
  const forgotten = facts.calendar && describeForgotten(facts.calendar);
  return (
    <>
      {shown.length > 0 && (
        <section id="tasks">
          <h2>{[isFirstDay ? words.title : words.attention, name].filter(Boolean).join(" · ")}</h2>
          {isFirstDay && <p>{words.intro}</p>}
          {isFirstDay && <p class="quiet note">{words.legal}</p>}
          <ol class="rows tasks note">
            {shown.map(({ task, state, text }) => (
              <li key={task}>
                <a href={staffPage(PAGES[task], territory) + (FRAGMENTS[task] ?? "")} aria-describedby={`${task}-status`}>
                  {words[task]}
                </a>
                <span id={`${task}-status`} class={`small ${STATUS_CLASSES[state] ?? ""}`}>
                  {text}
                </span>
                <p class="quiet">{(task === "holidays" && forgotten) || words[`${task}_how`]}</p>
              </li>
            ))}
          </ol>
        </section>
      )}
      <Failed problem={problem} again={again} />
    </>
  );
}
