// SPDX-License-Identifier: Apache-2.0
import { button, network, turn } from "words";
import { standing } from "words/families";

import type { Application, Bulletins, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { useKept } from "../data/kept";
import { useKindergartens } from "../data/kindergartens";
import { mayTake } from "../data/lists";
import type { Sending } from "../data/sending";
import { Button } from "../parts/button";
import { placesOf } from "../places/address";
import { ListedChoice } from "../wishes/choice";
import { WISHES_MAX, wishesOf } from "../wishes/wished";
import { dayWeekday } from "../words/dates";
import { rich, t } from "../words/say";
import { LastDays } from "./days";

/** "Your turn!", until when, and the days that are left. */
export function TurnHead({ application, territory }: { application: Application; territory?: Territory }) {
  const last = application.last_day;
  return (
    <>
      <h1 class="huge">{standing.called}</h1>
      {last && (
        <>
          <p class="until">{rich(standing.last_day, { date: <b>{dayWeekday(last)}</b> })}</p>
          <LastDays today={application.as_of} last={last} everyDay={territory?.settings.access_unit === "calendar"} />
        </>
      )}
    </>
  );
}

/** The family's list with their free places, and one button that sends them all: the first free one is taken. */
export function Choosing({ application, child, claim }: { application: Application; child: Child; claim: Sending }) {
  const { territory, birth_year, kind } = application;
  const list = wishesOf(application).slice(0, WISHES_MAX);
  const kindergartens = useKindergartens(list[0] && territory);
  const places = useKept<Bulletins>(list[0] ? `bulletins?territory=${territory}` : null);

  const others = placesOf(application);
  if (list.length === 0) {
    return (
      <section class="card next">
        <h2>{turn.no_stars}</h2>
        <Button filled href={others}>
          {button.places}
        </Button>
      </section>
    );
  }
  const free = (kindergarten: number) =>
    (places.value?.lists ?? [])
      .filter((one) => one.birth_year === birth_year && one.kind === kind && mayTake(one, application))
      .flatMap((one) => one.places)
      .reduce((sum, place) => sum + (place.kindergarten === kindergarten ? place.free : 0), 0);
  const hasNoPlace = places.isAnswered && !list.some(free);
  return (
    <section class="card next">
      <h2>{turn.wishes}</h2>
      <ol class="rows wishes">
        {list.map((wish, i) => (
          <li key={wish}>
            <ListedChoice rank={i} kindergarten={wish} kindergartens={kindergartens}>
              {places.value && <small>{free(wish) > 0 ? t(turn.free, { n: free(wish) }) : turn.none_free}</small>}
            </ListedChoice>
          </li>
        ))}
      </ol>
      {claim.problem && (
        <p class="error" role="alert">
          {claim.problem.title}
        </p>
      )}
      {hasNoPlace && claim.state === "idle" ? (
        <>
          <p>{turn.nothing_free}</p>
          <Button filled href={others}>
            {button.places}
          </Button>
        </>
      ) : (
        <>
          <Button
            filled
            disabled={claim.state !== "idle"}
            onClick={() => claim.send(`applications/${child.application}/claim`, { kindergartens: list }, child.code)}
          >
            {claim.state === "sending" ? network.sending : button.choose}
          </Button>
          <p class="quiet" role="status">
            {claim.state === "unsent" ? network.unsent : turn.order}
          </p>
          <p>
            <a href={others}>{turn.others}</a>
          </p>
        </>
      )}
    </section>
  );
}
