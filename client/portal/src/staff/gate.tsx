// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { type ComponentChildren, Fragment } from "preact";
import { useCallback, useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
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
import { openSession, sessionOf, type Session } from "./session";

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

/** Asks again what the device may do after each denied request. Returns its actors, once they have been read. */
function usePresentActors(session?: Session | null): Actor[] | undefined {
  const [actors, setActors] = useState<Actor[]>();
  useLayoutEffect(() => {
    if (!session) return;
    let isAsking = false;
    const check = async (): Promise<void> => {
      if (isAsking) return;
      isAsking = true;
      // After a failure, the page shows the denial itself.
      await sessionOf(session.key).then((now) => setActors((session.actors = now.actors)), () => {});
      isAsking = false;
    };
    addEventListener("denial", check);
    return () => removeEventListener("denial", check);
  }, [session]);
  return actors;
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
  // The page keeps its actor, so that a removal does not turn it to the device's other kindergarten or territory.
  const actor = useMemo(() => (session ? actorOf(session, role, fragment) : undefined), [session, fragment]);
  const present = usePresentActors(session);
  const isRemoved = actor && present && !present.some((one) => one.number === actor.number && hasRole(one, role));
  if (session && actor && !isRemoved) return <Fragment key={actor.number}>{children(session, actor)}</Fragment>;

  const isRefused = session !== undefined;
  const refusal = isRemoved ? staff.removed : session ? staff.other_device : staff.introduce_first;
  return (
    <Frame
      band={
        <>
          <h1>{title}</h1>
          <p role="status">{isRefused ? refusal : !problem && network.loading}</p>
          {isRefused && !isRemoved && !session?.actors.length && <p class="note">{staff.former_address}</p>}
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
