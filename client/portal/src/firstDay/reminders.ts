// SPDX-License-Identifier: Apache-2.0
/** Derives the tasks that can arise at any time: unfinished work that affects fairness, and settings that expire. Each
 * is listed only while it is due. */
import { task_reminder as words } from "words/staff";

import { isLastYearNear } from "../data/years";
import { t } from "../words/say";
import type { Facts } from "./tasks";

export interface Reminder {
  task: "close_register" | "publication" | "newborns" | "years" | "move" | "closure" | "reassignment";
  /** Says what is unfinished, and what that means for families. */
  how: string;
  /** The territory to work in, if it is not the list's. */
  territory?: number;
}

/** On the first day, the register has its own task. */
export function remindersOf(facts: Facts, isFirstDay: boolean): Reminder[] {
  const { territory, interruptions, schoolAgeCount, moves = [], isReassigning } = facts;
  const reminders: Reminder[] = [];
  const add = (task: Reminder["task"], values = {}, elsewhere?: number): number =>
    reminders.push({ task, how: t(words[`${task}_how`], values), territory: elsewhere });
  if (!territory) return reminders;
  const { now, settings, contacts } = territory;
  const lastYear = contacts.birth_years?.to;

  if (!contacts.closed && !isFirstDay && !settings.register_closed && !facts.unfinishedImport) add("close_register");
  if (settings.halted && !contacts.closed?.merged_into) add("publication");
  if ((!contacts.closed || contacts.closed.unopened) && lastYear && isLastYearNear(lastYear, now))
    add("newborns", { year: String(lastYear + 1) });
  if (moves.length > 0) add("move", { names: moves.map(({ name }) => name).join(", ") }, moves[0].territory);
  if (schoolAgeCount) add("years", { n: schoolAgeCount });
  if (interruptions?.closures.length) add("closure", { names: interruptions.closures.join(", ") });
  if (isReassigning) add("reassignment");
  return reminders;
}
