// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { type ComponentChildren, Fragment } from "preact";
import { useCallback, useEffect, useRef, useState } from "preact/hooks";
import { network } from "words";
import { staff } from "words/staff";

import { Problem } from "../data/ask";
import { useFragment } from "../data/fragment";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Frame } from "../parts/frame";
import { isAtRisk } from "../parts/leaving";
import type { Actor, Role } from "./answers";
import { hasRole } from "./scope";
import { openSession, type Session } from "./session";

interface Opened {
  /** null: this browser has no key. */
  session?: Session | null;
  problem?: Problem;
  again: () => void;
}

export function useSession(): Opened {
  const [session, setSession] = useState<Session | null>();
  const [problem, setProblem] = useState<Problem>();
  const again = useCallback(() => {
    setProblem(undefined);
    openSession().then(setSession, (error) =>
      setProblem(error instanceof Problem ? error : new Problem("no_key", staff.no_storage)),
    );
  }, []);
  useEffect(again, [again]);
  return { session, problem, again };
}

interface GateProps {
  role: Role;
  title: string;
  children: (session: Session, actor: Actor) => ComponentChildren;
}

export const isGlobalAdministrator = ({ role, territory }: Actor) => role === "administrator" && territory === 0;

/** The actor whose number is in the address (#41), for who has more than one; else the first with the role. */
function actorOf({ actors }: Session, role: Role, fragment: string): Actor | undefined {
  const fitting = actors.filter((actor) => hasRole(actor, role));
  return fitting.find(({ number }) => fragment === `#${number}`) ?? fitting[0];
}

/** Lets devices in that may do what the role does, and leads others to the page that makes them known. */
export function Gate({ role, title, children }: GateProps) {
  const { session, problem, again } = useSession();
  const [fragment, setFragment] = useState("");
  const current = useRef(fragment);
  current.current = fragment;
  // A link within the page, such as #coming, keeps the actor. A reload lets the browser ask before anything is lost.
  useFragment(() => {
    if (!/^#\d+$/.test(location.hash) || location.hash === current.current) return;
    if (isAtRisk()) location.reload();
    else setFragment(location.hash);
  });
  const actor = session ? actorOf(session, role, fragment) : undefined;
  if (session && actor) return <Fragment key={actor.number}>{children(session, actor)}</Fragment>;

  const isRefused = session !== undefined;
  return (
    <Frame
      band={
        <>
          <h1>{title}</h1>
          <p role="status">{isRefused ? (session ? staff.other_device : staff.introduce_first) : !problem && network.loading}</p>
          {isRefused && !session?.actors.length && <p class="note">{staff.former_address}</p>}
          {isRefused && (
            <Button filled href={`/${language}/staff`}>
              {staff.introduce}
            </Button>
          )}
        </>
      }
    >
      <Failed problem={problem} again={again} />
    </Frame>
  );
}
