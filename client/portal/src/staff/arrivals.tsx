// SPDX-License-Identifier: Apache-2.0
/** The children who come to a kindergarten by a transfer, and what becomes of their transfers (R50). */
import { useRef } from "preact/hooks";
import { arrival } from "words/staff";

import { t } from "../words/say";
import type { Arriving, OwnKindergarten, Referred } from "./answers";

export type Expected = Referred | Arriving;

/** An accepted `enrol` of an arriving child, with its ledger index. */
export interface Confirmation {
  application: number;
  index: number;
}

export const isArriving = (child: Expected): child is Arriving => "confirmed" in child;

/** Returns the referred and the arriving children, with the nearest last day first. */
export const expectedOf = ({ referred, arriving = [] }: OwnKindergarten): Expected[] =>
  [...referred, ...arriving].sort((a, b) => a.last_day.localeCompare(b.last_day) || a.application - b.application);

type Outcome = "confirmed" | "completed" | "cancelled";

/** Returns what became of a child that was arriving. WAS_COMPLETED stays true if the child later leaves. */
function outcomeOf(application: number, own: OwnKindergarten, wasCompleted: boolean): Outcome | undefined {
  const isIt = (child: { application: number }): boolean => child.application === application;
  if (own.arriving?.some(isIt)) return undefined;
  return wasCompleted || own.attending?.some(isIt) ? "completed" : "cancelled";
}

/** Reports the head's latest confirmation, and each transfer to this kindergarten that ends while the page is open. */
export function TransferNews({ own, confirmed }: { own: OwnKindergarten; confirmed?: Confirmation }) {
  const outcomes = useRef(new Map<number, Outcome | undefined>()).current;
  for (const { application } of own.arriving ?? []) outcomes.set(application, undefined);
  for (const [application, last] of outcomes) outcomes.set(application, outcomeOf(application, own, last === "completed"));

  // A list that is older than the confirmation does not show it yet.
  const isConfirmed = (child: Arriving): boolean => child.application === confirmed?.application && (child.confirmed || own.index < confirmed.index);
  if (confirmed && own.arriving?.some(isConfirmed)) outcomes.set(confirmed.application, "confirmed");
  return (
    <div class="screen" id="transfers" role="status">
      {[...outcomes].map(
        ([application, outcome]) =>
          outcome && (
            <p key={application} class={outcome === "cancelled" ? "back note" : "forward note"}>
              {t(arrival[outcome], { application: String(application) })}
            </p>
          ),
      )}
    </div>
  );
}
