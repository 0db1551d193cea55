// SPDX-License-Identifier: Apache-2.0
/** Derives the statuses of a department's first-day tasks from the state of its territory. */
import { task_status as words } from "words/staff";

import { type Calendar, isWeekend } from "../calendar/days";
import { forgottenHolidays } from "../calendar/holidays";
import type { Territory } from "../data/answers";
import type { Row } from "../invitations/answers";
import type { Interruptions } from "../kindergartens/interruptions";
import { describeUnfinished, type Unfinished } from "../register/unfinished";
import type { Village } from "../reorganising/unfinished";
import { hasDefaults } from "../settings/defaults";
import { t } from "../words/say";

/** The heads come last, because they report places as soon as they are approved. */
export const TASKS = ["department", "kindergartens", "holidays", "way", "settings", "register", "clerks", "heads"] as const;
/** An unopened territory has one more task, after the others. */
export type Task = (typeof TASKS)[number] | "open";

const NAMES_MAX = 5;

type Staffed = Pick<Row, "devices" | "incomplete" | "had_device">;

/** A member is missing if it could not be read. */
export interface Facts {
  territory?: Pick<Territory, "now" | "contacts" | "settings">;
  calendar?: Calendar;
  /** The open kindergartens. One with sections is listed once. */
  kindergartens?: Staffed[];
  waitingCount?: number;
  clerkCount?: number;
  interruptions?: Interruptions;
  /** The number of applications that closing the birth years of school age would end. */
  schoolAgeCount?: number;
  /** The villages whose move out of or into the territory has not ended. */
  moves?: Village[];
  /** Whether this device has an unfinished reassignment of children between sections. */
  isReassigning?: boolean;
  /** An import of a register that was interrupted on this device. */
  unfinishedImport?: Unfinished | null;
}

export interface Status {
  state: "done" | "todo" | "optional" | "blocked" | "unknown";
  text: string;
  /** It replaces the task's usual advice. */
  how?: string;
}

const status = (state: Status["state"], text = words[state]): Status => ({ state, text });
const required = (isDone: boolean): Status => status(isDone ? "done" : "todo");
const hasContacts = ({ department, phone }: Territory["contacts"]): boolean => Boolean(department && phone);

/** The warning looks only three months ahead, and some seasons have no holiday, so an empty year is checked too. */
const hasHolidays = (calendar: Calendar): boolean => forgottenHolidays(calendar).length === 0 && !calendar.days_off.every(isWeekend);

/** A kindergarten does not count while the approval or the removal of one of its devices is unfinished. */
const countHeads = (rows: Staffed[]): number => rows.filter(({ devices, incomplete = [] }) => devices > 0 && incomplete.length === 0).length;

function headsStatus(rows: Staffed[]): Status {
  if (rows.length === 0) return status("blocked");
  const n = countHeads(rows);
  return n === rows.length ? status("done") : status("todo", t(words.some, { n, all: rows.length }));
}

function kindergartensStatus(rows: Staffed[], { divisions, unwrittenCount }: Interruptions): Status {
  const names = divisions.slice(0, NAMES_MAX).join(", ") + (divisions.length > NAMES_MAX ? ", …" : "");
  const how = [unwrittenCount > 0 && t(words.unwritten, { n: unwrittenCount }), names && t(words.undivided, { names })];
  if (!how.some(Boolean)) return required(rows.length > 0);
  return { ...status("todo", words.unfinished), how: how.filter(Boolean).join(" ") };
}

/** An open territory in which a head can report places already gives them in some way, so it need not answer. */
function wayStatus({ settings, contacts }: NonNullable<Facts["territory"]>, rows: Staffed[]): Status {
  if (settings.by_wishes || contacts.claims_confirmed) return status("done");
  const isEstablished = !contacts.closed?.unopened && rows.some(({ devices, had_device }) => devices > 0 || had_device);
  return status(isEstablished ? "optional" : "todo");
}

/** Returns the status of TASK. It is `unknown` if a fact that it depends on is missing. */
export function statusOf(task: Task, facts: Facts): Status {
  const { territory, calendar, kindergartens, waitingCount, clerkCount, interruptions, unfinishedImport } = facts;
  const unknown = status("unknown");
  switch (task) {
    case "department":
      return territory ? required(hasContacts(territory.contacts)) : unknown;
    case "kindergartens":
      return kindergartens && interruptions ? kindergartensStatus(kindergartens, interruptions) : unknown;
    case "holidays":
      return calendar ? required(hasHolidays(calendar)) : unknown;
    case "way":
      return territory && kindergartens ? wayStatus(territory, kindergartens) : unknown;
    case "settings":
      if (!territory) return unknown;
      if (hasDefaults({ ...territory.settings, by_wishes: false })) return status("optional", words.defaults);
      return status("done", words.changed);
    case "register":
      if (unfinishedImport) return { ...status("todo", words.unfinished), how: describeUnfinished(unfinishedImport) };
      if (territory?.settings.register_closed) return status("done", words.closed);
      if (!territory || !kindergartens || waitingCount === undefined) return unknown;
      if (kindergartens.length === 0) return status("blocked");
      return status("optional", waitingCount > 0 ? words.not_closed : words.optional);
    case "clerks":
      return clerkCount === undefined ? unknown : status(clerkCount > 0 ? "done" : "optional");
    case "heads":
      return kindergartens ? headsStatus(kindergartens) : unknown;
    case "open":
      if (!territory || !kindergartens) return unknown;
      return hasContacts(territory.contacts) && kindergartens.length > 0 ? status("todo") : status("blocked", words.not_ready);
  }
}

/** Whether a required task is known to be open in a territory that does not work yet. A territory works once it has a
 * head and a waiting child, so one head who never registers does not keep the list open. Removing a device does not
 * bring the first day back. */
export function isFirstDay(present: Facts): boolean {
  const kindergartens = present.kindergartens?.map((row) => (row.had_device ? { devices: 1 } : row));
  const facts = { ...present, kindergartens };
  const isWorking = facts.kindergartens?.some(({ devices }) => devices > 0) && facts.waitingCount !== 0;
  return facts.kindergartens !== undefined && !isWorking && TASKS.some((task) => statusOf(task, facts).state === "todo");
}
