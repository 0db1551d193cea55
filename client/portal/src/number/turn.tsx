// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { button, network, state, turn } from "words";
import { form } from "words/families";

import type { Application, Bulletins, Kindergarten, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { useKept } from "../data/kept";
import { mayTake } from "../data/lists";
import type { Sending } from "../data/sending";
import { Button } from "../parts/button";
import { Star } from "../parts/star";
import { placesOf } from "../places/address";
import { WISHES_MAX, wishesOf } from "../wishes/wished";
import { dayWeekday } from "../words/dates";
import { rich, t } from "../words/say";
import { LastDays } from "./days";

/** "Your turn!", until when, and the days that are left. */
export function TurnHead({ application, territory }: { application: Application; territory?: Territory }) {
  const [heading, rest] = state.called.split(/(?<=!) /);
  const last = application.last_day;
  return (
    <>
      <h1 class="huge">{heading}</h1>
      {last && (
        <>
          <p class="until">{rich(rest, { date: <b>{dayWeekday(last)}</b> })}</p>
          <LastDays today={application.as_of} last={last} everyDay={territory?.settings.access_unit === "calendar"} />
        </>
      )}
    </>
  );
}

/** The family's list with their free places, and one button that sends them all: the first free one is taken. */
export function Choosing({ application, child, claim }: { application: Application; child?: Child; claim: Sending }) {
  const { territory, birth_year, kind } = application;
  const list = wishesOf(application).slice(0, WISHES_MAX);
  const names = useKept<{ kindergartens: Kindergarten[] }>(child && list[0] ? `territories/${territory}/kindergartens` : null);
  const places = useKept<Bulletins>(child && list[0] ? `bulletins?territory=${territory}` : null);

  const others = placesOf(application);
  if (!child) {
    return (
      <section class="card next">
        <p>{turn.need_code}</p>
        <Button filled href={`/${language}/receipt/${application.application}`}>
          {turn.enter_code}
        </Button>
        <p>
          <a href={`/${language}/help`}>{form.no_code}</a>
        </p>
      </section>
    );
  }
  if (list.length === 0) {
    return (
      <section class="card next">
        <p>{turn.no_stars}</p>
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
  return (
    <section class="card next">
      <h2>{turn.wishes}</h2>
      <ol class="rows wishes">
        {list.map((wish, i) => (
          <li key={wish}>
            <Star order={i + 1} />
            <b>{names.value?.kindergartens.find(({ kindergarten }) => kindergarten === wish)?.name}</b>
            {places.value && <span class="whole">{t(turn.free, { n: free(wish) })}</span>}
          </li>
        ))}
      </ol>
      {claim.problem && (
        <p class="error" role="alert">
          {claim.problem.title}
        </p>
      )}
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
    </section>
  );
}
