// SPDX-License-Identifier: Apache-2.0
/** For the head of a kindergarten: report free places, see who is coming and who attends, enrol, record departures. */
import { useEffect, useRef, useState } from "preact/hooks";
import { arrival, kindergarten } from "words/staff";

import type { Bulletins } from "../../data/answers";
import { useAsk } from "../../data/ask";
import { useLive } from "../../data/live";
import { useTerritory } from "../../data/territories";
import { KeyAtRisk } from "../../devices/persistence";
import { Way } from "../../parts/button";
import { Failed, Pending } from "../../parts/failed";
import { Frame } from "../../parts/frame";
import type { Actor, OwnKindergarten } from "../../staff/answers";
import { Attendance, Wishing } from "../../staff/attendance";
import { Coming } from "../../staff/coming";
import { EndedReferrals } from "../../staff/ended";
import { Gate } from "../../staff/gate";
import { Places } from "../../staff/places";
import { Report } from "../../staff/report";
import type { Session } from "../../staff/session";
import { useWriting } from "../../staff/writing";
import { t } from "../../words/say";

export const title = kindergarten.report;

export function Page() {
  return (
    <Gate role="kindergarten" title={title}>
      {(session, actor) => <Kindergarten session={session} actor={actor} />}
    </Gate>
  );
}

const MINUTE_MS = 60_000;

/** Calls back when a family has taken one of the kindergarten's places, and each minute: the page stays open
 * for days, and a new day or hour changes what it says though no list changes. */
function useOwnPlaces({ territory, kindergarten: number }: Actor, onChange: () => void) {
  const last = useRef("");
  const compare = ({ lists }: Bulletins) => {
    const now = JSON.stringify(lists.map(({ state, places }) => [state, places.find((place) => place.kindergarten === number)?.free]));
    if (last.current && last.current !== now) onChange();
    last.current = now;
  };
  useLive<Bulletins>(`territory=${territory}`, "list", compare, onChange);
  useEffect(() => {
    const timer = setInterval(onChange, MINUTE_MS);
    return () => clearInterval(timer);
  }, [onChange]);
}

function Kindergarten({ session, actor }: { session: Session; actor: Actor }) {
  const asked = useAsk<OwnKindergarten>(`kindergartens/${actor.kindergarten}`, { authorize: session.authorize });
  const [written, setWritten] = useState<OwnKindergarten>();
  const reporting = useWriting(session, actor);
  const enrolling = useWriting(session, actor);
  const taking = useWriting(session, actor);
  const leaving = useWriting(session, actor);
  const town = useTerritory(asked.value?.territory).value;

  useOwnPlaces(actor, asked.again);

  const own = written && written.index >= (asked.value?.index ?? 0) ? written : asked.value;
  if (!own) {
    return (
      <Frame band={<h1>{title}</h1>}>
        <Pending {...asked} />
      </Frame>
    );
  }
  const arriving = own.arriving?.length ?? 0;
  const expected = own.referred.length + arriving;
  return (
    <Frame
      territory={town}
      band={
        <>
          <p class="quiet">{t(kindergarten.of, { town: town?.name ?? "" })}</p>
          <h1>{own.name}</h1>
          {own.open && expected > 0 && (
            <div class="screen stacked">
              <Way icon="list" href="#coming">
                {t(arriving > 0 ? arrival.to_coming : kindergarten.to_coming, { n: expected })}
              </Way>
            </div>
          )}
          {!own.open && <p>{kindergarten.closed}</p>}
        </>
      }
    >
      <Failed {...asked} />
      <div class="columns">
        {own.open && <Report own={own} town={town?.name} writing={reporting} onChange={setWritten} />}
        <div>
          <Coming session={session} own={own} town={town?.name} writing={enrolling} onChange={asked.again} />
          <EndedReferrals own={own} />
        </div>
      </div>
      <div class="columns screen">
        <div>
          <Places own={own} town={town?.name} writing={taking} onChange={setWritten} />
          <Wishing own={own} />
        </div>
        <Attendance session={session} own={own} town={town?.name} writing={leaving} onChange={asked.again} />
      </div>
      <KeyAtRisk />
    </Frame>
  );
}
