// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useState } from "preact/hooks";
import { button } from "words";
import { kindergarten } from "words/staff";

import { useOutcome } from "../data/write";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { Field } from "../parts/field";
import { addDays, dayMonth, hour } from "../words/dates";
import { t } from "../words/say";
import type { OwnKindergarten, OwnPlaces } from "./answers";
import type { SectionProps } from "./coming";
import { Refused } from "./refused";
import { queueName } from "./report";
import type { InPart } from "./whole";

interface PlacesProps extends Pick<SectionProps, "own" | "town" | "writing"> {
  onChange: (own: OwnKindergarten) => void;
}

/** The free places of one queue, whatever their state: taking back follows an order of its own (R20). */
interface Group {
  key: string;
  name: string;
  free: number;
  places: InPart<OwnPlaces>[];
}

function groupsOf(all: InPart<OwnPlaces>[]): Group[] {
  const keyOf = ({ part, birth_year, kind }: InPart<OwnPlaces>) => [part.own.kindergarten, birth_year, kind].join();
  return [...new Set(all.map(keyOf))].map((key) => {
    const places = all.filter((place) => keyOf(place) === key);
    return { key, name: queueName(places[0]), places, free: places.reduce((sum, { free }) => sum + free, 0) };
  });
}

export function Places({ own, town, writing, onChange }: PlacesProps) {
  const [open, setOpen] = useState<string>();
  const [done, setDone] = useOutcome();
  const groups = groupsOf(own.places);

  const toggle = (key: string) => {
    writing.forget();
    setDone();
    setOpen(open === key ? undefined : key);
  };
  async function takeBack({ name, places }: Group, count: number) {
    const { birth_year, kind, part } = places[0];
    const command = { type: "retract", kindergarten: part.own.kindergarten, birth_year, kind, places: count } as const;
    const changed = await writing.sendAs<OwnKindergarten>(part.actor, "retractions", command);
    setOpen(undefined);
    setDone(t(kindergarten.taken, { queue: name, n: count }));
    onChange(changed);
  }

  return (
    <section class="screen">
      <h2>{t(kindergarten.own, { n: groups.reduce((sum, { free }) => sum + free, 0) })}</h2>
      <p class="forward" role="status">
        {done}
      </p>
      {groups.length === 0 && <p class="quiet">{own.withheld.length > 0 ? kindergarten.none_visible : kindergarten.none}</p>}
      <ul class="rows">
        {groups.map((group) => (
          <li key={group.key}>
            <div class="entry">
              <b class="figure">{group.free}</b>
              <div>
                <b>{group.name}</b>
                <p class="quiet">{statesOf(group)}</p>
              </div>
              <button class="plain" type="button" onClick={() => toggle(group.key)}>
                {open === group.key ? button.cancel : kindergarten.take_back}
              </button>
            </div>
            {open === group.key && <TakeBack group={group} town={town} writing={writing} onTake={(count) => writing.run(() => takeBack(group, count))} />}
          </li>
        ))}
      </ul>
    </section>
  );
}

function stateOf({ state, last_day: lastDay, part: { own } }: InPart<OwnPlaces>): string {
  const today = own.now.slice(0, 10);
  const opening = lastDay && (lastDay < today ? today : addDays(lastDay, 1));
  const when = opening ? `${dayMonth(opening, own.now)},\u00a0${hour(own.next_morning)}` : "";
  return t(kindergarten[`state_${state}`], { when });
}

/** "open to all", or with more than one state "reported 2, open to all 1". */
function statesOf({ places }: Group): string {
  if (places.length === 1) return stateOf(places[0]);
  return places.map((place) => `${stateOf(place)}\u00a0${place.free}`).join(", ");
}

const CHIPS = 5;

interface TakeBackProps extends Pick<SectionProps, "town" | "writing"> {
  group: Group;
  onTake: (count: number) => void;
}

function TakeBack({ group, town, writing, onTake }: TakeBackProps) {
  const [count, setCount] = useState(1);
  const isRight = Number.isInteger(count) && count >= 1 && count <= group.free;
  useLayoutEffect(writing.forget, [count]);
  const submit = (event: Event) => {
    event.preventDefault();
    if (isRight) onTake(count);
  };
  return (
    <form class="opened" onSubmit={submit}>
      {group.free > 1 && group.free <= CHIPS && (
        <Choice
          id="back"
          label={kindergarten.how_many}
          value={count}
          options={Array.from({ length: group.free }, (_, i) => ({ value: i + 1, label: i + 1 }))}
          onChange={setCount}
        />
      )}
      {group.free > CHIPS && (
        <Field
          id="back"
          label={kindergarten.how_many}
          value={count ? String(count) : ""}
          onInput={(text) => setCount(Number(text))}
          maxLength={4}
          digits
        />
      )}
      {group.places.some(({ state }) => state === "priority") && <p class="quiet">{kindergarten.called_first}</p>}
      <Refused problem={writing.problem} town={town} better={{ no_place: kindergarten.taken_by_others }} />
      <Button disabled={writing.isBusy || !isRight}>{t(kindergarten.take_back_count, { n: count || 0 })}</Button>
    </form>
  );
}
