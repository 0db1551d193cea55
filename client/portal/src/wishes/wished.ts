// SPDX-License-Identifier: Apache-2.0
/** The kindergartens that a family wants, the best first. Where the nodes take wishes, the town has the list, and the phone
 * keeps what was not sent yet. Elsewhere, and before there is an application, they are the phone's stars of a queue. */
import { useEffect, useState } from "preact/hooks";

import type { Application, Kind } from "../data/answers";
import type { Problem } from "../data/ask";
import { allChildren, type Child } from "../data/children";
import type { Schemas } from "../data/schemas";
import { useSending } from "../data/sending";
import { keep, recall } from "../data/store";

export const WISHES_MAX = 5;

interface Queue {
  territory: number;
  birth_year: number;
  kind: Kind;
}

/** What was not sent. Once the town has another list than the one that this was made from, it is only offered. */
interface Draft {
  list: number[];
  from: number[];
}

const isSame = (a: number[], b: number[]) => a.join() === b.join();
const queueStarsName = ({ territory, birth_year, kind }: Queue) => `stars.${territory}.${birth_year}.${kind}`;

/** The stars of a queue belong to this device's first child in it. A later child may be another family's. */
export function starsName(about: Queue & { application?: number }): string {
  const name = queueStarsName(about);
  const own = `own_stars.${about.application}`;
  const first = allChildren().find(({ seen }) => !seen || queueStarsName(seen) === name);
  return about.application && (recall(own) || (first && first.application !== about.application)) ? own : name;
}

/** A list for a transfer has a draft of its own, so that what the family chose in the queue is not offered again. */
const draftName = ({ application, family }: Application) => `wishes.${application}${family?.attends ? `.from.${family.attends}` : ""}`;

/** Returns: the list as the family sees it. Stars are offered until it has sent a list of its own. */
export function wishesOf(about: Queue | Application): number[] {
  const stars = recall<number[]>(starsName(about)) ?? [];
  const known = "family" in about && about.family?.wishes;
  if (!known) return stars;
  const { attends } = (about as Application).family!;
  const draft = recall<Draft>(draftName(about as Application));
  if (draft && isSame(draft.from, known)) return draft.list.filter((one) => one !== attends);
  return draft || attends || known.length > 0 ? known : stars;
}

/** Takes the kindergarten of a declined referral off this phone's stars and draft, as R18 does with the sent list. */
export function dropDeclined(application: Application): void {
  const without = (list: number[]): number[] => list.filter((one) => one !== application.family?.kindergarten);
  const stars = recall<number[]>(starsName(application));
  const draft = recall<Draft>(draftName(application));
  if (stars) keep(starsName(application), without(stars));
  if (draft) keep(draftName(application), { list: without(draft.list), from: without(draft.from) });
}

/** Returns: what was chosen here before another phone changed the list, and behind it what that phone added; nothing if it
 * is all there. */
function offerOf(draft: Draft, known: number[]): number[] | undefined {
  if (isSame(draft.from, known) || isSame(draft.from, draft.list)) return undefined;
  const added = known.filter((one) => !draft.list.includes(one) && !draft.from.includes(one));
  const both = [...draft.list, ...added];
  return isSame(both, known) ? undefined : both;
}

export interface Wished {
  list: number[];
  /** The town's list was changed by another phone. This is what was chosen here, with that. */
  offer?: number[];
  change: (list: number[]) => void;
  /** There where the town takes the list. It sends LIST, or else the one that the family sees, also for TWINS. */
  send?: (list?: number[], twins?: Schemas["NamedTwin"][]) => void;
  /** The index of the entry that this page wrote last, or 0. */
  written: number;
  /** The town has it. */
  isSent: boolean;
  /** On its way, and while there is an offer, it stays as it is. */
  isOnWay: boolean;
  problem?: Problem;
  /** The list was refused because a transfer had begun. */
  isTooLate: boolean;
  forgetProblem: () => void;
}

/** The list of a queue, or of this phone's child in it. It is empty until QUEUE is known. AGAIN asks for the
 * application anew. */
export function useWished(queue: Queue | undefined, child?: Child, application?: Application, again?: () => void): Wished {
  const [, draw] = useState({});
  const [written, setWritten] = useState(0);
  const sending = useSending<Schemas["Changed"]>(`wish.${child?.application ?? 0}`, ({ index }) => {
    setWritten(index);
    again?.();
  }, again);
  const list = queue ? wishesOf(application ?? queue) : [];
  const known = child && application?.family?.wishes;
  const draft = known && recall<Draft>(draftName(application!));
  useEffect(() => {
    if (known && draft && isSame(draft.list, known)) keep(draftName(application!), { list: known, from: known }); // It was sent.
  }, [application]);
  const isOnWay = sending.state !== "idle" || written > (application?.index ?? written);
  const isTaken = known && (["waiting", "resting"].includes(application!.state) || application!.family!.attends);
  const offer = isTaken && draft && !isOnWay ? offerOf(draft, known) : undefined;
  return {
    list,
    offer,
    change: (next) => {
      if (known) keep(draftName(application!), { list: next, from: known });
      else keep(starsName(application ?? queue!), next);
      sending.forget();
      draw({});
    },
    send: isTaken
      ? (kindergartens = list, twins) => {
          keep(draftName(application!), { list: kindergartens, from: known });
          sending.send(application!, twins ? "wish/twins" : "wish", { kindergartens, twins }, child.code);
        }
      : undefined,
    written,
    isSent: !!known && isSame(known, list),
    isOnWay: isOnWay || !!offer,
    problem: sending.problem,
    isTooLate: sending.problem?.more.reason === "in_transfer",
    forgetProblem: sending.forget,
  };
}

/** Adds a kindergarten behind the others, or takes it away. Returns: the list as it was when it is full. */
export function toggle(list: number[], kindergarten: number): number[] {
  if (list.includes(kindergarten)) return list.filter((other) => other !== kindergarten);
  return list.length < WISHES_MAX ? [...list, kindergarten] : list;
}
