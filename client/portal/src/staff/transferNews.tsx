// SPDX-License-Identifier: Apache-2.0
/** Tells a head how the transfers to and from the kindergarten have ended (R50), and which children have gone.
 *
 * The gateway lists only the attending children and the transfers that are under way. The device therefore remembers their
 * application numbers, and reports each one that has left its list, also on a later visit, until the head hides the message.
 * A single needs nothing from the kindergarten that it leaves, so its head may never see it under way. */
import { useRef, useState } from "preact/hooks";
import { arrival, attendance } from "words/staff";

import { keep, recall } from "../data/store";
import { Button } from "../parts/button";
import { t } from "../words/say";
import type { OwnKindergarten } from "./answers";

const ENDINGS = { completed: arrival.completed, cancelled: arrival.cancelled, moved: attendance.moved, stays: attendance.stays };

type Ending = keyof typeof ENDINGS;
/** The last known state of each child, by application number. */
type Followed = Record<string, Ending | "arriving" | "leaving" | "attending">;

const isEnding = (state: string): state is Ending => state in ENDINGS;

/** The applications whose departure the head has sent from this page. They are no news. */
const departures = new Set<string>();

export const expectDeparture = (application: number): void => void departures.add(String(application));

/** Returns LAST, brought up to date with the lists of OWN. */
function follow(last: Followed, { attending = [], arriving = [] }: OwnKindergarten): Followed {
  const attends = new Set(attending.map(({ application }) => String(application)));
  const now = { ...last };
  for (const [application, state] of Object.entries(last)) {
    if (state === "arriving") now[application] = attends.has(application) ? "completed" : "cancelled";
    else if (state === "leaving") now[application] = attends.has(application) ? "stays" : "moved";
    else if (state === "cancelled" || state === "moved") now[application] = attends.has(application) ? "attending" : state;
    else if (!attends.has(application) && departures.has(application)) delete now[application];
    else if (!attends.has(application)) now[application] = "moved";
  }
  for (const { application } of arriving) now[application] = "arriving";
  for (const { application, leaving } of attending) now[application] = leaving ? "leaving" : (now[application] ?? "attending");
  return now;
}

export function TransferNews({ own }: { own: OwnKindergarten }) {
  const [, draw] = useState({});
  const name = `transfers.${own.kindergarten}`;
  /** Storage is read only once, because another tab may since have seen a newer list than this one has. */
  const last = useRef<Followed | undefined>(undefined);
  const followed = Object.entries(follow(last.current ?? recall<Followed>(name) ?? {}, own));
  const ended = followed.filter((entry): entry is [string, Ending] => isEnding(entry[1]));

  remember(followed);

  function remember(entries: typeof followed): void {
    last.current = Object.fromEntries(entries);
    keep(name, entries.length > 0 ? last.current : undefined);
  }
  function hide(): void {
    remember(followed.filter(([, state]) => !isEnding(state)));
    draw({});
  }
  return (
    <div class="screen" id="transfers" role="status">
      {ended.length > 0 && (
        <div class="notice note">
          <p class="bold">{arrival.ended}</p>
          {ended.map(([application, ending]) => (
            <p key={application}>{t(ENDINGS[ending], { application })}</p>
          ))}
          <Button onClick={hide}>{arrival.dismiss}</Button>
        </div>
      )}
    </div>
  );
}
