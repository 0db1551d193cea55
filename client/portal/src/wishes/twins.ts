// SPDX-License-Identifier: Apache-2.0
/** The other children who may need the same list: the twins that a clerk recorded, and this device's children in the same
 * queue, who may be another family's. The rules place twins together only if each of them has the kindergarten on a list
 * of its own (R32). */
import { useEffect, useState } from "preact/hooks";

import type { Application } from "../data/answers";
import type { Problem } from "../data/ask";
import { type Change, seenOf } from "../data/change";
import { type Child, childOf, children } from "../data/children";
import type { Schemas } from "../data/schemas";
import { readState, stateOf } from "../data/seen";

export interface Twin {
  number: number;
  /** A clerk has recorded the two children as twins. */
  isJoined: boolean;
  child?: Child;
  /** It has the family's details only if this phone has a valid code. */
  application?: Application;
  /** Why the application could not be read. */
  problem?: Problem;
}

export type Twins = ReturnType<typeof useTwins>;

export const takesList = ({ application }: Twin) => application?.state === "waiting" || application?.state === "resting";

export const lacksCode = (twin: Twin) => takesList(twin) && !twin.application!.family;

export const hasOtherList = (twin: Twin, list: number[]) =>
  takesList(twin) && !lacksCode(twin) && twin.application!.family!.wishes?.join() !== list.join();

/** A twin that a clerk has linked, and whose code this phone has. */
export type OwnTwin = Twin & { application: Application; child: Child };

/** Returns the twins for which the family can act. One that cannot be read now is as this phone last saw it. */
export const ownTwins = (twins: Twin[]): OwnTwin[] =>
  twins
    .map((twin) => ({ ...twin, application: twin.application ?? twin.child?.seen }))
    .filter((twin): twin is OwnTwin => twin.isJoined && !!twin.child && !!twin.application?.family);

/** Returns the member `twins` of a request. With ACTION, it applies only to the twins as the family sees them. */
export const nameTwins = (twins: OwnTwin[], action?: Change["action"]): Schemas["NamedTwin"][] =>
  twins.map(({ number, child, application }) => ({
    application: number,
    code: child.code,
    seen: action && seenOf({ application: number, action }, application),
  }));

/** Returns the numbers of the linked twins that are on a break. */
export const restingTwins = (twins: Twin[]): number[] =>
  twins
    .filter(({ isJoined, application, child }) => isJoined && (application ?? child?.seen)?.state === "resting")
    .map(({ number }) => number);

const queueOf = (of?: Application) => `${of?.territory} ${of?.birth_year} ${of?.kind}`;

/** Reads an application with its code, or without it if the code is no longer valid. */
export function readTwin(number: number): Promise<Partial<Twin>> {
  return readState(number, { isAgain: true }).then(
    () => ({ application: stateOf(number) }),
    (problem: Problem) => ({ problem }),
  );
}

/** Reads the twins whenever OWN is read. Without OWN there are none. */
export function useTwins(own?: Application) {
  const [answers, setAnswers] = useState<Record<number, Partial<Twin>>>({});
  const [round, setRound] = useState(0);
  const joined = own?.family?.twins ?? [];
  const kept = children().filter(({ seen }) => own && seen?.application !== own.application && queueOf(seen) === queueOf(own));
  const numbers = [...new Set([...joined, ...kept.map(({ application }) => application)])];

  useEffect(() => {
    let isLatest = true;
    for (const number of numbers) {
      void readTwin(number).then((answer) => isLatest && setAnswers((old) => ({ ...old, [number]: answer })));
    }
    return () => void (isLatest = false);
  }, [own, round, numbers.join()]);

  const all = numbers
    .map((number): Twin => {
      const isNamedBack = !!answers[number]?.application?.family?.twins?.includes(own!.application);
      return { number, isJoined: joined.includes(number) || isNamedBack, child: childOf(number), ...answers[number] };
    })
    .filter((twin) => twin.isJoined || !twin.application || (takesList(twin) && !lacksCode(twin)));
  return { all, again: () => setRound((old) => old + 1) };
}
