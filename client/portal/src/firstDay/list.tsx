// SPDX-License-Identifier: Apache-2.0
/** The administrator's task list. On the first day it has every task, and later only those that need attention. */
import type { JSX } from "preact";
import { network } from "words";
import { first_day as words, task_reminder, task_status } from "words/staff";

import { describeForgotten } from "../calendar/warning";
import { Failed } from "../parts/failed";
import { staffPage } from "../staff/territoryGate";
import type { Progress } from "./progress";
import { type Reminder, remindersOf } from "./reminders";
import { type Status, statusOf, type Task } from "./tasks";

type AnyTask = Task | Reminder["task"];

interface Row extends Status {
  task: AnyTask;
  title: string;
  territory?: number;
}

const PAGES: Record<AnyTask, string> = {
  department: "kindergartens",
  kindergartens: "kindergartens",
  holidays: "calendar",
  way: "settings",
  settings: "settings",
  register: "register",
  clerks: "allow",
  heads: "allow",
  open: "open",
  close_register: "settings",
  publication: "settings",
  newborns: "kindergartens",
  years: "years",
  move: "move",
  closure: "kindergartens",
  reassignment: "reassign",
};

const FRAGMENTS: Partial<Record<AnyTask, string>> = {
  department: "#department",
  way: "#way",
  close_register: "#register_closed",
  publication: "#halted",
  newborns: "#department",
};

const STATUS_CLASSES: Partial<Record<Status["state"], string>> = { done: "forward", todo: "task-todo", unknown: "error" };

function rowsOf({ tasks, facts, isFirstDay }: Progress): Row[] {
  const forgotten = facts.calendar && describeForgotten(facts.calendar);
  const howOf = (task: Task): string => (task === "holidays" && forgotten) || words[`${task}_how`];
  const steps = tasks.map((task): Row => ({ task, title: words[task], how: howOf(task), ...statusOf(task, facts) }));
  const reminders = remindersOf(facts, isFirstDay).map(
    (one): Row => ({ ...one, title: task_reminder[one.task], state: "todo", text: task_status.todo }),
  );
  if (isFirstDay) return [...steps, ...reminders];
  return [...reminders, ...steps.filter(({ state }) => state === "todo" || state === "unknown")];
}

export function TaskList(progress: Progress): JSX.Element {
  const { territory: own = 0, name, isFirstDay, isSearching, problem, again } = progress;
  const shown = rowsOf(progress);
  return (
    <>
      {shown.length > 0 && (
        <section id="tasks">
          <h2>{[isFirstDay ? words.title : words.attention, name].filter(Boolean).join(" · ")}</h2>
          {isFirstDay && <p>{words.intro}</p>}
          {isFirstDay && <p class="quiet note">{words.legal}</p>}
          <ol class="rows tasks note">
            {shown.map(({ task, title, state, text, how, territory = own }) => (
              <li key={task}>
                <a href={staffPage(PAGES[task], territory) + (FRAGMENTS[task] ?? "")} aria-describedby={`${task}-status`}>
                  {title}
                </a>
                <span id={`${task}-status`} class={`small ${STATUS_CLASSES[state] ?? ""}`}>
                  {text}
                </span>
                <p class="quiet">{how}</p>
              </li>
            ))}
          </ol>
        </section>
      )}
      {isSearching && <p role="status">{network.loading}</p>}
      {problem && <p class="error">{words.incomplete}</p>}
      <Failed problem={problem} again={again} />
    </>
  );
}
