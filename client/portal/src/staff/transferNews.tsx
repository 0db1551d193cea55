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
import { languageIn, type Whole } from "./whole";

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

/** Returns the sentences for the ENDINGS of all parts. A move between two sections ends in both, and is reported once. */
export function newsOf(endings: [application: string, Ending][], { attending, withheld }: Whole): string[] {
  const sentences = new Set<string>();
  const movedTo = new Map<string, Set<string>>();
  const hasMoved = new Set(endings.filter(([, ending]) => ending === "moved").map(([application]) => application));
  for (const [application, ending] of endings) {
    const language = languageIn(attending, Number(application));
    if (language && (ending === "cancelled" || ending === "stays")) sentences.add(t(attendance.stays, { application }));
    else if (language && hasMoved.has(application)) movedTo.set(language, (movedTo.get(language) ?? new Set<string>()).add(application));
    else sentences.add(t(ending === "moved" && withheld.length > 0 ? attendance.moved_unseen : ENDINGS[ending], { application }));
  }
  const moves = [...movedTo].map(([language, applications]) => t(attendance.moved_internal, { language, applications: [...applications].join(", ") }));
  return [...sentences, ...moves, ...(moves.length > 0 ? [attendance.moved_internal_how] : [])];
}

/** Each part is followed by itself, so that one which this device can no longer see does not look as if its children had gone. */
export function TransferNews({ own }: { own: Whole }) {
  const [, draw] = useState({});
  /** Storage is read only once, because another tab may since have seen a newer list than this one has. */
  const last = useRef<Record<string, Followed>>({});
  const followed = own.parts.map((part) => {
    const name = `transfers.${part.own.kindergarten}`;
    return { name, entries: Object.entries(follow(last.current[name] ?? recall<Followed>(name) ?? {}, part.own)) };
  });
  const news = newsOf(followed.flatMap(({ entries }) => entries.filter((entry): entry is [string, Ending] => isEnding(entry[1]))), own);

  for (const { name, entries } of followed) remember(name, entries);

  function remember(name: string, entries: [string, Followed[string]][]): void {
    last.current[name] = Object.fromEntries(entries);
    keep(name, entries.length > 0 ? last.current[name] : undefined);
  }
  function hide(): void {
    for (const { name, entries } of followed) remember(name, entries.filter(([, state]) => !isEnding(state)));
    draw({});
  }
  return (
    <div class="screen" id="transfers" role="status">
      {news.length > 0 && (
        <div class="notice note">
          <p class="bold">{arrival.ended}</p>
          {news.map((sentence) => (
            <p key={sentence}>{sentence}</p>
          ))}
          <Button onClick={hide}>{arrival.dismiss}</Button>
        </div>
      )}
    </div>
  );
}
