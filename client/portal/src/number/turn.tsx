// SPDX-License-Identifier: Apache-2.0
import { button, turn } from "words";

import type { Bulletins } from "../data/answers";
import { usePolling } from "../data/ask";
import { useKept } from "../data/kept";
import { useKindergartens } from "../data/kindergartens";
import { mayTake } from "../data/lists";
import { useSending } from "../data/sending";
import { lossesOf } from "../losses/losses";
import { Button } from "../parts/button";
import { NextHour } from "../parts/frame";
import { Scheduled } from "../parts/scheduled";
import { Refusal } from "../parts/writes";
import { placesOf } from "../places/address";
import { ListedChoice } from "../wishes/choice";
import { WISHES_MAX, wishesOf } from "../wishes/wished";
import { daysBetween, nearTime, nowOf } from "../words/dates";
import { t } from "../words/say";
import type { OwnSituation } from "./situation";

const REFRESH_MS = 10_000;

/** The first free place on the family's list, and one button that sends the whole list: the first free one is taken. */
export function Choosing({ application, territory: town, child, again }: OwnSituation) {
  const { territory, birth_year, kind, family } = application;
  const now = nowOf(application);
  const claim = useSending(`claim.${child.application}`, again, again);
  const list = wishesOf(application).slice(0, WISHES_MAX);
  const kindergartens = useKindergartens(list[0] && territory, kind);
  const places = useKept<Bulletins>(list[0] ? `bulletins?territory=${territory}` : null);
  // Other families take places meanwhile.
  usePolling(places.again, REFRESH_MS);

  const free = (kindergarten: number) =>
    (places.value?.lists ?? [])
      .filter((one) => one.birth_year === birth_year && one.kind === kind && mayTake(one, application))
      .flatMap((one) => one.places)
      .reduce((sum, place) => sum + (place.kindergarten === kindergarten ? place.free : 0), 0);
  const others = placesOf(application);
  const rank = Math.max(list.findIndex(free), 0);
  const hasNoPlace = list.length === 0 || (places.isAnswered && !list.some(free));
  // The page of the places asks once more, and says what the claim ends.
  const mustConfirm = lossesOf({ type: "claim" }, { application, hasNotifier: false }).length > 0;
  const limit = town?.settings.unused_limit ?? 0;
  return (
    <>
      {/* A turn ends only with the morning after its last day. */}
      {daysBetween(now, application.last_day ?? now) < 0 && (
        <Scheduled answer={application} event="morning" again={again}>
          {(time) => <NextHour>{t(turn.still, { when: nearTime(time, now) })}</NextHour>}
        </Scheduled>
      )}
      {hasNoPlace ? (
        <h2>{list.length > 0 ? turn.nothing_free : turn.no_stars}</h2>
      ) : (
        <div class="wishes">
          <ListedChoice rank={rank} kindergarten={list[rank]} kindergartens={kindergartens} queue={application}>
            {free(list[rank]) > 0 && <small>{t(turn.free, { n: free(list[rank]) })}</small>}
          </ListedChoice>
        </div>
      )}
      <Refusal problem={claim.problem} />
      {(hasNoPlace || mustConfirm) && claim.state === "idle" ? (
        <Button filled href={others}>
          {button.places}
        </Button>
      ) : (
        <>
          <Button
            filled
            disabled={claim.state !== "idle"}
            onClick={() => claim.send(application, "claim", { kindergartens: list }, child.code)}
          >
            {button.choose}
          </Button>
          <p class="quiet">{turn.order}</p>
          <p>
            <a href={others}>{turn.others}</a>
          </p>
        </>
      )}
      {family && town && (
        <p class="quiet">
          <b>{turn.missed}</b> {limit > 0 && family.unused + 1 >= limit ? turn.missed_rest : turn.missed_how}
        </p>
      )}
    </>
  );
}
