// SPDX-License-Identifier: Apache-2.0
/** The sentences in which the slips tell a family what happens next. */
import { attended, slip_next as steps } from "words/desk";
import { referral_slip as slip } from "words/families";

import type { Application, Settings } from "../data/answers";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { isLive, wishesOf } from "./related";

const present = (sentences: unknown[]): string[] => sentences.filter((sentence): sentence is string => typeof sentence === "string");

/** Returns what the family has to do or can expect in the application's present state. */
export function nextSteps(application: Application, settings?: Settings): string[] {
  const { state, family } = application;
  const hasList = wishesOf(application).length > 0;
  const lastDay = (family?.transfer ?? family)?.last_day ?? application.last_day;
  const dated = (sentence: string, day?: string | null): string | undefined => (day ? t(sentence, { date: fullDate(day) }) : undefined);
  const turn = settings?.by_wishes ? (hasList ? steps.by_list : steps.needs_list) : steps.choose;
  const transfer = family?.transfer ? !family.transfer.confirmed && dated(steps.documents, lastDay) : hasList && settings?.transfers && attended.next_list;
  const byState = {
    waiting: [turn],
    called: [dated(steps.called, lastDay)],
    resting: [dated(steps.break_until, family?.until) ?? steps.on_break],
    referred: [dated(steps.documents, lastDay)],
    paused: [dated(steps.paused, lastDay), settings?.by_wishes && slip.late_rest],
    enrolled: family?.attends ? [steps.attends, transfer] : [],
    withdrawn: [],
  };
  return present([...byState[state], settings?.halted && (state === "waiting" || (!isLive(application) && hasList && !family?.transfer)) && steps.suspended]);
}
