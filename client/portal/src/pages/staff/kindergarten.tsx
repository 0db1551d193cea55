// SPDX-License-Identifier: Apache-2.0
/** For the head of a kindergarten: report free places, see who is coming and who attends, enrol, record departures. */
import { useEffect, useRef, useState } from "preact/hooks";
import { arrival, kindergarten } from "words/staff";

import type { Bulletins } from "../../data/answers";
import { ask, useAsk } from "../../data/ask";
import { useLive } from "../../data/live";
import { useTerritory } from "../../data/territories";
import { KeyAtRisk } from "../../devices/persistence";
import { Way } from "../../parts/button";
import { Failed, NotLoaded, Pending } from "../../parts/failed";
import { Frame } from "../../parts/frame";
import { useLater } from "../../parts/later";
import type { Actor, OwnKindergarten } from "../../staff/answers";
import { Coming } from "../../staff/coming";
import { EndedReferrals } from "../../staff/ended";
import { Gate } from "../../staff/gate";
import { Places } from "../../staff/places";
import { Report } from "../../staff/report";
import type { Session } from "../../staff/session";
import { joinSections } from "../../staff/whole";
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
function useOwnPlaces(territory: number, numbers: number[], onChange: () => void) {
  const last = useRef("");
  const compare = ({ lists }: Bulletins) => {
    const now = JSON.stringify(lists.map(({ state, places }) => [state, places.filter((place) => numbers.includes(place.kindergarten))]));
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
  const path = `kindergartens/${actor.kindergarten}`;
  const asked = useAsk<OwnKindergarten>(path, { authorize: session.authorize });
  const [written, setWritten] = useState<Record<number, OwnKindergarten>>({});
  const later = useLater(() => import("../../staff/later"));
  const reporting = useWriting(session, actor);
  const enrolling = useWriting(session, actor);
  const taking = useWriting(session, actor);
  const leaving = useWriting(session, actor);
  const town = useTerritory(asked.value?.territory).value;
  const own = asked.value && joinSections(asked.value, actor, written);

  useOwnPlaces(actor.territory, own?.parts.map((part) => part.own.kindergarten) ?? [actor.kindergarten], asked.again);

  if (!own) {
    return (
      <Frame band={<h1>{title}</h1>}>
        <Pending {...asked} />
      </Frame>
    );
  }
  async function reload() {
    const read = await ask<OwnKindergarten>(path, { authorize: session.authorize, isAgain: true });
    asked.take(read);
    return joinSections(read, actor);
  }
  function showWritten(part: OwnKindergarten) {
    setWritten((last) => ({ ...last, [part.kindergarten]: part }));
    if (part.section) asked.again(); // The other sections are now older than this one.
  }
  const arriving = own.arriving.length;
  const expected = own.referred.length + arriving;
  return (
    <Frame
      territory={town}
      band={
        <>
          <p class="quiet">{t(kindergarten.of, { town: town?.name ?? "" })}</p>
          <h1>{own.name}</h1>
          {own.languages.length > 0 && <p>{t(kindergarten.languages, { languages: own.languages.join(", ") })}</p>}
          {own.isOpen && expected > 0 && (
            <div class="screen stacked">
              <Way icon="list" href="#coming">
                {t(arriving > 0 ? arrival.to_coming : kindergarten.to_coming, { n: expected })}
              </Way>
            </div>
          )}
          {!own.isOpen && <p>{kindergarten.closed}</p>}
        </>
      }
    >
      <Failed {...asked} />
      {own.withheld.length > 0 && (
        <p class="notice note" id="withheld">
          {t(kindergarten.withheld, { languages: own.withheld.join(", ") })}
        </p>
      )}
      <div class="columns">
        {own.parts.some((part) => part.own.open) && <Report own={own} town={town?.name} writing={reporting} onChange={showWritten} reload={reload} />}
        <div>
          <Coming session={session} own={own} town={town?.name} writing={enrolling} onChange={asked.again} reload={reload} later={later} />
          <EndedReferrals own={own} />
        </div>
      </div>
      <div class="columns screen">
        <div>
          <Places own={own} town={town?.name} writing={taking} onChange={showWritten} />
          {later && <later.Wishing own={own} />}
        </div>
        {later && <later.Attendance session={session} own={own} town={town?.name} writing={leaving} onChange={asked.again} reload={reload} />}
        {later === null && <NotLoaded />}
      </div>
      <KeyAtRisk />
    </Frame>
  );
}
