// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { button, places, position } from "words";
import { filtering } from "words/families";

import type { Application, Kind } from "../data/answers";
import type { Child } from "../data/children";
import type { Kindergartens } from "../data/kindergartens";
import { isSection } from "../data/sections";
import { saveReminder } from "../number/reminder";
import { Button } from "../parts/button";
import { toggle, type Wished } from "../wishes/wished";
import { t } from "../words/say";

interface StarsProps {
  wished: Wished;
  kindergartens: Kindergartens;
  kind: Kind;
  child?: Child;
  application?: Application;
  isTomorrow: boolean;
  /** Places go by the lists that families have sent. */
  byWishes?: boolean;
}

/** What the stars are for, and what to do until then. */
export function Stars(props: StarsProps) {
  const { wished: { list, change }, kindergartens, kind, child, application, isTomorrow, byWishes } = props;
  const hasSections = kindergartens.all.some((one) => one.open && isSection(one, kind));
  return (
    <section class="notice screen">
      <h2>{t(hasSections ? places.stars_used : places.stars, { n: list.length })}</h2>
      {hasSections && <p>{filtering.each}</p>}
      <p>{byWishes ? places.once_sent : isTomorrow ? places.once_tomorrow : places.once}</p>
      {list.filter(kindergartens.isClosed).map((closed) => (
        <p key={closed}>
          {t(places.star_closed, { name: kindergartens.nameOf(closed) })}{" "}
          <button type="button" class="plain" onClick={() => change(toggle(list, closed))}>
            {places.unstar}
          </button>
        </p>
      ))}
      {child ? (
        <Button filled={isTomorrow} icon="calendar" disabled={!application} onClick={() => saveReminder(application!)}>
          {position.reminder}
        </Button>
      ) : (
        <Button href={`/${language}/apply`}>{button.join}</Button>
      )}
    </section>
  );
}
