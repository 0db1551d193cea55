// SPDX-License-Identifier: Apache-2.0
/** Moves a village's children into a town: reads both territories, and writes the entries of plan.ts. */
import { wrong_town as wrongTown } from "words/desk";
import { move as sentences, reorganising as words } from "words/reorganising";

import type { Application, Territory } from "../data/answers";
import { ask, Problem } from "../data/ask";
import { readKindergartens } from "../kindergartens/create";
import { saveKindergarten } from "../kindergartens/saving";
import type { StoredDetails, StoredKindergarten, StoredKindergartens } from "../kindergartens/stored";
import { forAll, forLanes, patiently, writeOnce, WRITES } from "../staff/bulk";
import { policyOf } from "../staff/policy";
import type { Session } from "../staff/session";
import { t } from "../words/say";
import { type Counterpart, createCounterparts, findCounterparts, isComplete, numbersOf } from "./counterparts";
import { changeDetails, concernsOne, end, type Job, type Refusals, refusalsAmong, write } from "./job";
import { groupBy, type Listed, type Listing, queueKey, readCurrent } from "./listing";
import { arrival, copiedFacts, type Destination, isPassing, type Move, planMoves, preferences, settling, twinning, wishingLanes } from "./plan";

/** The two territories as they are now, and what is left to do. */
export interface Survey {
  village: Territory;
  /** A counterpart that does not exist yet has the number 0 here. */
  destination: Destination;
  moves: Move[];
  counterparts: Counterpart[];
  openKindergartens: StoredKindergarten[];
  townKindergartens: StoredKindergartens;
  townApplications: Listing<Listed>;
}

/** Returns the name of VILLAGE that does not depend on the page's language. */
function fixedName(village: Territory, { content: { name } }: StoredDetails): string {
  const { kk, ru, en } = Object(name) as Record<string, unknown>;
  return [name, kk, ru, en].find((text): text is string => typeof text === "string") ?? village.name;
}

/** Returns how a territory was closed. One that is not open yet has not been closed. */
export const closureOf = ({ contacts: { closed } }: Territory): typeof closed => (closed?.unopened ? undefined : closed);

const readBoth = ({ authorize }: Session, from: number, to: number): Promise<Territory[]> =>
  Promise.all([from, to].map((territory) => ask<Territory>(`territories/${territory}`, { authorize })));

/** Throws: a Problem. */
export async function survey(session: Session, from: number, to: number): Promise<Survey> {
  const { authorize } = session;
  const [[village, town], details, old, townKindergartens, { applications }] = await Promise.all([
    readBoth(session, from, to),
    ask<StoredDetails>(`territories/${from}/details`, { authorize }),
    readKindergartens(session, from),
    readKindergartens(session, to),
    readCurrent(session, from),
  ]);
  const townApplications = applications.length > 0 ? await readCurrent(session, to) : { queues: [], applications: [] };
  const counterparts = findCounterparts(old.kindergartens, townKindergartens.kindergartens, fixedName(village, details));
  const destination = {
    town,
    closedAt: closureOf(village) ? details.entry : Infinity,
    counterparts: numbersOf(counterparts),
  };
  const moves = planMoves(applications, townApplications.applications, destination);
  return { village, destination, moves, counterparts, openKindergartens: old.kindergartens.filter(({ open }) => open), townKindergartens, townApplications };
}

/** Whether the village's kindergartens can be closed, because no child may still need them. */
export const isVacated = (moves: Move[]): boolean => moves.every(({ obstacle }) => obstacle && !isPassing(obstacle));

/** Closes the village to new applications, and stops the publication of its places. */
async function closeVillage(job: Job, from: number, to: number): Promise<void> {
  const [village, town] = await patiently(job, () => readBoth(job.session, from, to));
  // Another administrator may have begun a different move since this page was opened.
  if (town.contacts.closed || (village.contacts.closed?.merged_into ?? to) !== to) throw new Problem("other_move", sentences.other_move);
  await changeDetails(job, village, () => ({ closed: { merged_into: to } }));
  if (village.settings.halted) return;
  const policy = policyOf(from, village.settings, { halted: true });
  await patiently(job, () => writeOnce("policies", policy, job, job.occasion, { seen: village.settings }));
}

/** Writes the entries of MOVES. A child for which one is refused is skipped from then on, and so stays in the village.
 * `successors` has the town's number for each number of the village. */
async function moveChildren(inVillage: Job, inTown: Job, moves: Move[], village: Territory, destination: Destination): Promise<{ refusals: Refusals; successors: Map<number, number> }> {
  const refusals: Refusals = new Map();
  const successors = new Map<number, number>();

  /** Calls ACT for the moves of each of GROUPS in order. */
  async function forGroups(sentence: string, groups: Move[][], act: (move: Move) => Promise<void>): Promise<void> {
    inTown.begin(sentence);
    await forLanes(groups, inTown, WRITES, async (move) => {
      if (refusals.has(move.old.application)) return;
      await act(move).catch((problem) => {
        if (!concernsOne(problem)) throw problem;
        refusals.set(move.old.application, problem);
      });
    });
  }
  async function enter(move: Move): Promise<void> {
    // A copy that attends does not make another one a duplicate (R14), so concurrent runs must use the same request id.
    const occasion = move.old.attends ? `${destination.closedAt} ${destination.town.now.slice(0, 10)}` : inTown.occasion;
    const { application } = move.there ?? (await writeOnce<{ application: number }>("applications", arrival(move.old, destination), inTown, occasion));
    successors.set(move.old.application, application);
    for (const command of settling(move, application, destination)) await write(inTown, command);
  }
  const singly = (some: Move[]): Move[][] => some.map((move) => [move]);
  const live = moves.filter(({ old }) => !old.attends);

  // A copy is live until it attends, and would make the same child's waiting application a duplicate.
  await forGroups(sentences.placing, singly(moves.filter(({ old }) => old.attends)), enter);
  // Applications with the same date are ordered by their numbers (R5), so they are entered one after the other.
  await forGroups(sentences.entering, [...groupBy(live, ({ old }) => `${queueKey(old)} ${old.applied_ms}`).values()], enter);
  const byNumber = new Map(live.map(({ old, there }) => [old.application, there ?? old]));
  const isSameQueue = ({ old }: Move): boolean => byNumber.has(old.twin!) && queueKey(byNumber.get(old.twin!)!) === queueKey(byNumber.get(old.application)!);
  await forGroups(sentences.linking, singly(live.filter(isSameQueue)), async (move) => {
    for (const command of twinning(move, successors)) await write(inTown, command);
  });
  await forGroups(sentences.finishing, wishingLanes(moves, destination), async (move) => {
    for (const command of preferences(move, successors.get(move.old.application)!, destination)) await write(inTown, command);
    await end(inVillage, move.old, copiedFacts(move.old, village.now));
  });
  return { refusals, successors };
}

/** Moves one live application to the territory TO, without its wishes, and returns its new number. A repeated call
 * continues an interrupted one. Throws: a Problem. */
export async function moveApplication(inVillage: Job, inTown: Job, { application, territory, birth_year }: Application, to: number): Promise<number> {
  const { session } = inVillage;
  const listOf = async (number: number): Promise<Listed[]> => (await readCurrent(session, number, birth_year, birth_year)).applications;
  const [[village, town], here, there] = await Promise.all([readBoth(session, territory, to), listOf(territory), listOf(to)]);
  if (town.contacts.closed?.unopened) throw new Problem("not_moved", sentences.other_move);
  const destination = { town, closedAt: Infinity, counterparts: numbersOf([]) };
  const [move] = planMoves(here.filter((old) => old.application === application && !old.attends), there, destination);
  if (!move || isPassing(move.obstacle)) throw new Problem("not_moved", wrongTown.changed);
  if (move.obstacle) throw new Problem("not_moved", wrongTown.has_place);
  // Ending this application in favour of another one is a decision that needs a reason.
  if (move.isOwn) throw new Problem("not_moved", t(wrongTown.has_own, { number: String(move.there!.application) }));

  const { refusals, successors } = await moveChildren(inVillage, inTown, [move], village, destination);
  const [refusal, successor] = [refusals.get(application), successors.get(application)];
  if (refusal) throw successor ? new Problem("not_moved", t(wrongTown.unfinished, { number: String(successor) })) : refusal;
  return successor!;
}

/** Does all that is possible now. The two jobs differ in their actors. Throws: a Problem. */
export async function moveTerritory(inVillage: Job, inTown: Job, from: number, to: number): Promise<Refusals> {
  const look = (): Promise<Survey> => {
    inVillage.begin(words.reading);
    return patiently(inVillage, () => survey(inVillage.session, from, to));
  };
  inVillage.begin(words.preparing);
  await closeVillage(inVillage, from, to);
  let before = await look();
  // The numbers are read from the ledger, because another administrator may have created some of them.
  while (!before.counterparts.every(isComplete)) {
    await createCounterparts(inTown, before.counterparts, before.townKindergartens);
    before = await look();
  }
  const { refusals } = await moveChildren(inVillage, inTown, before.moves.filter(({ obstacle }) => !obstacle), before.village, before.destination);

  // The kindergartens close last, so that no family is notified that one on its list has closed.
  const after = await look();
  inVillage.begin(sentences.closing);
  await forAll(isVacated(after.moves) ? after.openKindergartens : [], inVillage, 1, async (kindergarten) => {
    await saveKindergarten(inVillage, kindergarten, { open: false }, inVillage.occasion);
  });
  return refusalsAmong(refusals, after.moves.map(({ old }) => old));
}
