// SPDX-License-Identifier: Apache-2.0
/** Decides which entries move a village's applications into a town. It performs no I/O.
 *
 * Invariants:
 * 1. The plan depends only on the two territories' present applications, so it can be made again after any entry.
 * 2. An application in the village ends only after its successor in the town has its date and everything else.
 * 3. No entry takes a turn, a referral or a place from a child. Such a child has an obstacle, and stays for now.
 */
import { fromText, toHex } from "../bytes";
import type { Category, Kind, Territory } from "../data/answers";
import { callingOrder, isLower } from "../data/callingOrder";
import type { Command } from "../record/record";
import { localTime } from "../register/ledger/known";
import { addDays } from "../words/dates";
import type { ApplicationCommand } from "./job";
import { groupBy, type Listed, queueKey } from "./listing";

/** Why an application stays in the village:
 * - `turn`: the child is called, referred or in a transfer there.
 * - `town_turn`: its application in the town needs a change, which its turn there does not allow.
 * - `together`: its twin, or its own other application, has one of these two obstacles.
 * - `two_places`: it attends in one territory, and its other application in the town is in the way.
 * - `closed`: it attends a closed kindergarten that has no counterpart. */
export type Obstacle = "turn" | "town_turn" | "together" | "two_places" | "closed";

/** Whether the obstacle ends by itself within days. The others need a clerk's decision. */
export const isPassing = (obstacle?: Obstacle): boolean => obstacle === "turn" || obstacle === "town_turn" || obstacle === "together";

export interface Move {
  old: Listed;
  /** The application in the town that continues it, if there is one already. */
  there?: Listed;
  /** True if THERE is the family's own application, and false if it is missing or an earlier run created it. */
  isOwn: boolean;
  obstacle?: Obstacle;
}

export interface Destination {
  town: Territory;
  /** The index of the entry that closed the village, or Infinity if it is open. */
  closedAt: number;
  /** The town's kindergarten for each kindergarten of the village that has or will get one. An ordinary place is in the section
   * of the same language, and a special one under the parent's number. */
  counterparts: Record<Kind, Map<number, number>>;
}

const childKey = ({ child, kind }: Listed): string => `${child} ${kind}`;

export const betterCategory = (a: Category, b: Category): Category => (isLower(a, b) ? b : a);

/** The evidence of the entries of a move is not a hash. It names the old application, so that an auditor can compare. */
const evidenceOf = ({ application }: Listed): string => toHex(fromText("kezek/moved/")) + application.toString(16).padStart(8, "0");

const hasCode = ({ secret }: Listed): boolean => /[^0]/.test(secret);

/** A copy has the same family code. Imported applications may all lack a code, so then its age or date must fit too. */
function isCopy(there: Listed, old: Listed, { closedAt }: Destination): boolean {
  if (there.secret !== old.secret || there.application < old.application) return false;
  return hasCode(old) || there.application > closedAt || there.applied_ms === old.applied_ms;
}

/** Pairs one child's applications of one kind. It has at most a live and an attending one in each territory. */
function pair(olds: Listed[], theres: Listed[], destination: Destination): Move[] {
  const [attending, live] = [olds.find((old) => old.attends), olds.find((old) => !old.attends)];
  const [placed, waiting] = [theres.find((there) => there.attends), theres.find((there) => !there.attends)];
  const moves: Move[] = [];
  let taken: Listed | undefined;

  if (attending) {
    taken = [placed, waiting].find((there) => there && isCopy(there, attending, destination));
    const isInTheWay = !taken?.attends && theres.some((there) => there !== taken);
    const isHomeless = !taken?.attends && !destination.counterparts[attending.kind].has(attending.attends!);
    moves.push({ old: attending, there: taken, isOwn: false, obstacle: isInTheWay ? "two_places" : isHomeless ? "closed" : undefined });
  }
  if (live) {
    // Without a code, only the date tells it from the copy of an attending application that has already ended in the village.
    const isEnrolled = placed && placed !== taken && isCopy(placed, live, destination) && (hasCode(live) || placed.applied_ms === live.applied_ms);
    const enrolledCopy = isEnrolled ? placed : undefined;
    const there = waiting && waiting !== taken ? waiting : enrolledCopy;
    const hasPlace = !!placed || (!!attending && !moves[0].obstacle);
    const isRefused = !there && hasPlace && destination.town.settings.transfers; // R46
    moves.push({ old: live, there, isOwn: !!there && !isCopy(there, live, destination), obstacle: isRefused ? "two_places" : undefined });
  }
  return moves;
}

const hasTurn = ({ state, in_transfer }: Listed): boolean => state === "called" || state === "referred" || in_transfer;

/** Keeps twins together, and a child's two applications, while one of them waits for a turn to end. */
function holdRelated(moves: Move[]): void {
  for (let isChanged = true; isChanged; ) {
    const held = moves.filter(({ obstacle }) => isPassing(obstacle)).map(({ old }) => old);
    const [numbers, twins] = [new Set(held.map((old) => old.application)), new Set(held.map((old) => old.twin))];
    const children = new Set(held.map(childKey));
    const related = moves.filter(({ old, obstacle }) => !obstacle && (numbers.has(old.twin!) || twins.has(old.application) || children.has(childKey(old))));
    for (const move of related) move.obstacle = "together";
    isChanged = related.length > 0;
  }
}

/** Returns a move for each application of the VILLAGE, in the order of their dates and numbers (R5). */
export function planMoves(village: Listed[], town: Listed[], destination: Destination): Move[] {
  const theres = groupBy(town, childKey);
  const moves = [...groupBy(village, childKey)].flatMap(([key, olds]) => pair(olds, theres.get(key) ?? [], destination));
  for (const move of moves) {
    const { old, there } = move;
    if (hasTurn(old)) move.obstacle = "turn";
    else if (!move.obstacle && there && hasTurn(there) && settling(move, there.application, destination).length > 0) move.obstacle = "town_turn";
  }
  holdRelated(moves);
  return moves.sort((a, b) => a.old.applied_ms - b.old.applied_ms || a.old.application - b.old.application);
}

/** Returns the entry that creates the copy of OLD. A closed register accepts no date (R14), so `settling` then sets it. */
export function arrival(old: Listed, { town }: Destination): Command {
  const { birth_year, kind, category, child } = old;
  const date = town.settings.register_closed ? {} : { applied_at: old.applied_ms };
  const secret_hash = old.secret.padEnd(64, "0");
  return { type: "application", territory: town.territory, birth_year, kind, category, evidence: evidenceOf(old), child, secret_hash, ...date };
}

/** Returns the entries that give APPLICATION, in the town, the earlier date, the better category and the child's place. */
export function settling({ old, there }: Move, application: number, { town, counterparts }: Destination): ApplicationCommand[] {
  if (there?.attends) return [];
  const evidence = evidenceOf(old);
  const commands: ApplicationCommand[] = [];
  if (there ? there.applied_ms > old.applied_ms : town.settings.register_closed) {
    commands.push({ type: "redate", application, applied_at: old.applied_ms, evidence });
  }
  if (there && betterCategory(old.category, there.category) !== there.category) {
    commands.push({ type: "reclassify", application, category: old.category, evidence });
  }
  if (old.attends) commands.push({ type: "attend", application, kindergarten: counterparts[old.kind].get(old.attends)!, evidence });
  return commands;
}

/** Returns the entry that links the successor of MOVE to that of its twin, if one is needed. SUCCESSORS has the town's
 * number for each number of the village. */
export function twinning({ old, there }: Move, successors: Map<number, number>): ApplicationCommand[] {
  const twin = successors.get(old.twin!);
  if (!twin || old.attends || there?.attends || there?.twin) return [];
  return [{ type: "twin", application: successors.get(old.application)!, twin, evidence: evidenceOf(old) }];
}

/** Returns the wishes that the copy of OLD gets. An attending child can have wishes only where transfers are on (R47).
 * Each counterpart occurs once, except for the zeros of those that do not exist yet. */
export const wishesOf = (old: Listed, { town, counterparts }: Destination): number[] =>
  old.attends && !town.settings.transfers ? [] : old.wishes.flatMap((wish) => counterparts[old.kind].get(wish) ?? []).filter((number, i, all) => number === 0 || all.indexOf(number) === i);

/** Returns the entries that give a copy its wishes and its rest. The wishes come first, because they end a rest (R31).
 * The rules cannot start a pause, so a pause becomes a rest that ends on the same morning. */
export function preferences({ old, there, isOwn }: Move, application: number, destination: Destination): ApplicationCommand[] {
  const isUntouched = !there || (old.attends ? !there.in_transfer : there.state === "waiting");
  if (isOwn || !isUntouched) return [];
  const commands: ApplicationCommand[] = [];
  const [first = 0, second = 0, third = 0, fourth = 0, fifth = 0] = wishesOf(old, destination);
  const until = old.paused_until ? addDays(old.paused_until, 1) : old.until;

  if (first && !there?.wishes.length) commands.push({ type: "wish", application, first, second, third, fourth, fifth });
  if (until && until > destination.town.now.slice(0, 10)) commands.push({ type: "postpone", application, until });
  if (!until && old.state === "resting") commands.push({ type: "rest", application });
  return commands;
}

/** Divides MOVES, which are sorted by date, into lanes whose preferences may be written concurrently. An open place
 * goes at once to the first child that wishes for it (R25b), so the lists of a queue share a lane, in calling order. */
export function wishingLanes(moves: Move[], { town }: Destination): Move[][] {
  const lanes = groupBy(moves, ({ old }) => (old.wishes.length > 0 ? queueKey(old) : String(old.application)));
  return [...lanes.values()].map((lane) => {
    const live = lane.filter(({ old }) => !old.attends).map((move) => ({ move, category: move.old.category }));
    // A waiting child gets a free place before a mover does (R48).
    return [...callingOrder(live, town.settings).map(({ move }) => move), ...lane.filter(({ old }) => old.attends)];
  });
}

/** Returns what OLD must still have when it ends, besides its state and its queue. NOW is the village's time. */
export function copiedFacts({ applied_ms, wishes, attends, until }: Listed, now: string): Pick<Listed, "wishes" | "attends" | "until"> & { applied_at: string } {
  return { applied_at: localTime(applied_ms, now), wishes, attends, until };
}
