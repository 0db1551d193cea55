// SPDX-License-Identifier: Apache-2.0
/** A town's figures, open to all: its queues, the settings in words, the kindergartens. */
import { language } from "calendar";
import { useState } from "preact/hooks";
import { button, check, kind as kinds, network, places, town as words } from "words";
import { about } from "words/families";

import type { Queue, Queues, Settings, Territory } from "../data/answers";
import { asOf } from "../data/ask";
import { useKept } from "../data/kept";
import { useKindergartens } from "../data/kindergartens";
import { byParent, wholeOf } from "../data/sections";
import { Large } from "../number/number";
import { About } from "../parts/about";
import { Button, Way } from "../parts/button";
import { ClosedTown } from "../parts/closedTown";
import { type Fact, Facts } from "../parts/facts";
import { Failed } from "../parts/failed";
import { Frame } from "../parts/frame";
import { Icon } from "../parts/icons";
import { usePageTown } from "../parts/pageTown";
import { describeLanguages } from "../parts/teaching";
import { useFilter } from "../places/filter";
import { dayAndHour } from "../words/dates";
import { byName } from "../words/names";
import { address as writeAddress, count, t } from "../words/say";

export const title = words.title;

export function Page() {
  const { number, asked: territory, choice } = usePageTown("town");
  const asked = useKept<Queues>(number ? `territories/${number}/queues` : null);
  const isUnknown = territory.problem?.status === 404;
  const town = isUnknown ? undefined : territory.value;
  const queues = isUnknown ? undefined : asked.value?.queues;
  const isUnopened = town?.contacts.closed?.unopened;
  // The department may keep a queue elsewhere, so the page does not say that nobody waits.
  const hasFigures = queues && (!isUnopened || queues.length > 0);
  const problem = asked.problem ?? territory.problem;
  const again = () => {
    asked.again();
    territory.again();
  };
  return (
    <Frame
      territory={town ?? null}
      band={
        <>
          <h1>{town?.name ?? (isUnknown ? words.unknown : words.title)}</h1>
          {queues && problem && <p role="status">{problem.title}</p>}
          {town && hasFigures && <Total town={town} queues={queues} />}
          {town?.settings.halted && !town.contacts.closed && <p class="bold">{places.halted}</p>}
          <ClosedTown town={town} />
          {choice}
        </>
      }
    >
      {(number || !choice) && !queues && !problem && <p role="status">{network.loading}</p>}
      {!queues && !isUnknown && <Failed problem={problem} again={again} />}
      {number && hasFigures && <QueueList territory={number} queues={queues} />}
      {town && !isUnopened && <Rules settings={town.settings} />}
      {town && !isUnopened && <Gardens key={number} territory={town.territory} />}
      <div class="rows open">
        <Way icon="check" href={`/${language}/check`} detail={check.intro}>
          {check.title}
        </Way>
      </div>
    </Frame>
  );
}

/** The one large figure: all who wait. */
function Total({ town, queues }: { town: Territory; queues: Queue[] }) {
  return (
    <>
      <p>
        {words.waiting} <Large number={queues.reduce((sum, queue) => sum + queue.count, 0)} />
      </p>
      <p class="quiet">{dayAndHour(asOf ?? town.now)}</p>
    </>
  );
}

/** Each queue leads to its order; a bar shows how long it is beside the longest. */
function QueueList({ territory, queues }: { territory: number; queues: Queue[] }) {
  if (queues.length === 0) return <p>{words.none}</p>;
  const longest = Math.max(...queues.map((queue) => queue.count), 1);
  return (
    <section>
      <h2>{words.title}</h2>
      <ul class="rows">
        {queues.map(({ birth_year: year, kind, count: all, waiting, open_places }) => (
          <li key={`${year}${kind}`}>
            <a class="line" href={`/${language}/queue/${territory}/${year}/${kind}`}>
              <b>{t(words.queue, { year: String(year), kind: kinds[kind] })}</b>
              <b class="figure">{count(all)}</b>
              <Icon name="forward" />
            </a>
            <svg class="bar" height="6" aria-hidden="true">
              <rect width={`${(100 * all) / longest}%`} height="6" rx="3" />
            </svg>
            <p class="quiet">
              {t(words.by_category, { out: waiting.out_of_turn, first: waiting.first_priority, general: waiting.general })}
            </p>
            {waiting.owed > 0 && <p class="quiet">{t(words.owed, { n: waiting.owed })}</p>}
            {open_places > 0 && <p class="forward">{t(words.open_places, { n: open_places })}</p>}
          </li>
        ))}
      </ul>
    </section>
  );
}

function Rules({ settings }: { settings: Settings }) {
  const facts: Fact[] = [
    [words.way, settings.by_wishes ? words.by_wishes : words.by_hand],
    [words.lists, settings.halted ? words.halted : words.daily],
    [words.evening, !settings.halted && settings.evening],
    [settings.by_wishes ? words.given : words.morning, settings.morning],
    [words.ratio, `${settings.first_priority}:${settings.general}`],
    [settings.access_unit === "working" ? words.access_working : words.access_calendar, settings.access_days],
    [words.referral, settings.referral_days],
    [words.stop_list, settings.stop_list_days],
    [words.unused, settings.unused_limit],
    [about.transfers, settings.transfers && about.by_lists],
  ];
  return (
    <section>
      <h2>{words.settings}</h2>
      <Facts facts={facts} />
    </section>
  );
}

/** The number of kindergartens that are shown at first, and that each press adds. */
const FIRST = 10;
const MORE = 100;

function Gardens({ territory }: { territory: number }) {
  const { value, all } = useKindergartens(territory);
  const [most, setMost] = useState(FIRST);
  const wholes = byParent(all).map((parts) => ({ ...wholeOf(parts), hasSections: !!parts[0].section }));
  const { fields, fitting, isFiltered } = useFilter(wholes);
  if (!value) return null;
  const gardens = [...fitting].sort((a, b) => byName(a.name, b.name));
  return (
    <section>
      <h2>{t(words.kindergartens, { n: wholes.filter(({ open }) => open).length })}</h2>
      {fields}
      <ul class="rows gardens">
        {gardens.slice(0, most).map((garden) => {
          const { kindergarten, name, open, address, phone, district, hasSections } = garden;
          return (
            <li key={kindergarten}>
              <b>{name}</b>
              {!open && <span class="quiet"> · {words.closed}</span>}
              <p class="quiet">{describeLanguages(garden, { isFiltered, isBrief: hasSections })}</p>
              <p class="quiet">{district}</p>
              {address && <p class="quiet">{writeAddress(address)}</p>}
              {phone && <a href={`tel:${phone.replace(/[^+\d]/g, "")}`}>{phone}</a>}
              <About kindergarten={garden} />
            </li>
          );
        })}
      </ul>
      {gardens.length > most && <Button onClick={() => setMost(most + MORE)}>{button.more}</Button>}
    </section>
  );
}
