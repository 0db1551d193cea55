// SPDX-License-Identifier: Apache-2.0
/** Reads the facts from which the first-day tasks get their statuses. */
import { useMemo } from "preact/hooks";

import type { Calendar } from "../calendar/days";
import { type Asked, useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { type Towns, useTerritory } from "../data/territories";
import { type DevicePage, devicesPath } from "../devices/answers";
import { type Invitations, listPath } from "../invitations/answers";
import { findInterruptions } from "../kindergartens/interruptions";
import { type StoredKindergartens, storedPath } from "../kindergartens/stored";
import { recallPlan } from "../reassigning/writing";
import { findUnfinished, hasBegunImport } from "../register/unfinished";
import { countSchoolAge, findMoves } from "../reorganising/unfinished";
import { useRead } from "../staff/read";
import { actorIn, territoriesOf } from "../staff/scope";
import type { Session } from "../staff/session";
import { type Facts, isFirstDay, type Task, TASKS } from "./tasks";

/** The search by a territory's name also finds the clerks of its namesakes. */
const CLERKS_MAX = 200;

export interface Progress extends Pick<Asked<unknown>, "problem" | "again"> {
  territory?: number;
  name?: string;
  tasks: readonly Task[];
  facts: Facts;
  isLoading: boolean;
  /** Whether the applications are still being read. That can be slow, so the other tasks do not wait for it. */
  isSearching: boolean;
  isFirstDay: boolean;
}

/** An earlier answer says nothing about the present once a request has failed. */
const current = <T>({ value, isAnswered, problem }: Asked<T>): T | undefined => (isAnswered && !problem ? value : undefined);

/** Follows the administrator's only territory, or else the one that was chosen LAST. Without a choice, only the holidays
 * are checked, in the first of TOWNS, because they are national. Without TOWNS, no applications are read. */
export function useProgress(session: Session, last?: number, towns?: Towns): Progress {
  const { actors, authorize } = session;
  const served = territoriesOf(actors, "administrator") ?? towns?.value?.territories.map(({ territory }) => territory);
  const chosen = served?.length === 1 ? served[0] : last && actorIn(actors, "administrator", last) ? last : undefined;
  const number = chosen ?? served?.[0];
  const question = { authorize };

  const territory = useTerritory(chosen, question);
  const name = territory.value?.name;
  const calendar = useAsk<Calendar>(number ? `territories/${number}/calendar` : null, question);
  const invitations = useAsk<Invitations>(chosen ? listPath(chosen) : null, question);
  const queues = useAsk<Schemas["Queues"]>(chosen ? `territories/${chosen}/queues` : null, question);
  const clerks = useAsk<DevicePage>(name ? devicesPath({ text: name, role: "clerk", limit: CLERKS_MAX }) : null, question);
  const stored = useAsk<StoredKindergartens>(chosen ? storedPath(chosen) : null, question);
  const [town, list] = [current(territory), current(stored)];
  const searched = towns?.isAnswered ? town : undefined;
  const schoolAge = useRead(async () => searched && countSchoolAge(session, searched), searched);
  const moves = useRead(async () => searched && findMoves(session, searched, towns!), searched);
  const readImport = async (): Promise<Facts["unfinishedImport"]> =>
    searched && (hasBegunImport(searched.territory) ? findUnfinished(session, searched.territory) : null);
  const unfinishedImport = useRead(readImport, searched);
  const searches = town && towns ? [towns, schoolAge, moves, unfinishedImport] : [];
  const plan = chosen ? recallPlan(chosen) : undefined;

  const needed: Omit<Asked<unknown>, "take">[] = chosen ? [territory, calendar, invitations, queues, stored, ...(name ? [clerks] : [])] : number ? [calendar] : towns ? [towns] : [];
  const facts: Facts = {
    territory: town,
    calendar: current(calendar),
    kindergartens: current(invitations)?.kindergartens,
    waitingCount: current(queues)?.queues.reduce((sum, { count }) => sum + count, 0),
    clerkCount: current(clerks)?.actors.filter((clerk) => clerk.territory === chosen).length,
    interruptions: useMemo(() => list && findInterruptions(list), [list]),
    schoolAgeCount: schoolAge.value,
    moves: moves.value,
    isReassigning: plan && !plan.isComplete,
    unfinishedImport: unfinishedImport.value,
  };
  const closed = territory.value?.contacts.closed;
  const isOpen = Boolean(chosen) && !closed;
  return {
    territory: number,
    name,
    tasks: closed?.unopened ? [...TASKS, "open"] : isOpen ? TASKS : number ? ["holidays"] : [],
    facts,
    isLoading: needed.some(({ isAnswered, problem }) => !isAnswered && !problem),
    isSearching: searches.some(({ value, problem }) => value === undefined && !problem),
    isFirstDay: closed?.unopened || (isOpen && isFirstDay(facts)),
    problem: [...needed, ...searches].find(({ problem }) => problem)?.problem,
    again: () => [...needed, ...searches].forEach(({ again }) => again()),
  };
}
