// SPDX-License-Identifier: Apache-2.0
/** The queue on one page, with the figures of this phone's town. */
import { language } from "calendar";
import { apply, how, objecting, privileges, town_search } from "words/families";

import { type Ground, groundsOf } from "../data/grounds";
import { ClosedTown } from "../parts/closedTown";
import { Frame } from "../parts/frame";
import { useTownQuestion } from "../parts/homeTown";
import { DEFAULTS } from "../settings/defaults";
import { t } from "../words/say";

export const title = how.title;

export function Page() {
  const { town, question } = useTownQuestion(town_search.for_rules);
  const settings = town?.settings ?? DEFAULTS;
  const { evening, morning, first_priority: a, general: b, access_days, access_unit, stop_list_days, unused_limit } = settings;
  const isByWishes = settings.by_wishes;
  const days = t(access_unit === "working" ? how.working : how.calendar, { n: access_days });
  const byTurn = [
    [t(how.evening, { hour: evening }), how.evening_how],
    [t(how.morning, { hour: morning }), how.morning_how, days],
    [how.one_list, how.one_list_how],
    [how.rest, how.rest_how],
  ];
  const byWishes = [
    [how.wishes, how.wishes_how],
    [t(how.evening, { hour: evening }), how.given_evening_how],
    [t(how.given, { hour: morning }), how.given_how],
    [how.silent, how.silent_how, days, how.one_list_how],
    [how.unwanted, how.unwanted_how],
  ];
  const whoIs = (wanted: Ground["category"]) => {
    const names = groundsOf(town?.contacts).flatMap(({ category, name }) => (category === wanted ? name.replace(/\.?$/, ".") : []));
    const heading = wanted === "out_of_turn" ? how.out_of_turn : how.first_priority;
    return names.length > 0 ? [heading, how.grounds, ...names] : [heading, privileges.ask];
  };
  const points = [
    ...(settings.halted && !town?.contacts.closed ? [[how.halted, how.halted_how]] : []),
    ...(town?.contacts.closed ? [] : [[how.home, how.home_how]]),
    [apply.no_iin, apply.no_iin_how],
    [how.town, how.town_how],
    [how.kinds, how.kinds_how],
    [how.daily, how.daily_how],
    ...(isByWishes ? byWishes : byTurn),
    [how.order, t(how.order_how, { a, b })],
    whoIs("out_of_turn"),
    whoIs("first_priority"),
    [how.back, how.back_how],
    [how.kept, how.kept_how, unused_limit > 0 ? t(how.ready, { n: unused_limit }) : ""],
    [how.papers, t(how.papers_how, { n: settings.referral_days })],
    [how.lapsed, how.lapsed_how, stop_list_days > 0 ? t(how.stop, { n: stop_list_days }) : "", isByWishes ? how.lapsed_ready : ""],
    ...(settings.protect_deadlines ? [[how.outage, how.outage_how]] : []),
    ...(settings.transfers ? [[how.transfer, how.transfer_how]] : []),
  ];
  return (
    <Frame
      territory={town ?? null}
      band={
        <>
          <h1>{how.title}</h1>
          {question}
          <ClosedTown town={town} />
          {town?.contacts.closed?.unopened ? <p class="field">{how.unopened}</p> : (
            <ul class="days hours">
              <li>
                <b>{evening}</b> {how.list}
              </li>
              <li>
                <b>{morning}</b> {isByWishes ? how.giving : how.choosing}
              </li>
            </ul>
          )}
        </>
      }
    >
      <ul class="rows open points verbatim">
        {points.map(([heading, ...lines]) => (
          <li key={heading}>
            <h2>{heading}</h2>
            <p>{lines.join(" ")}</p>
          </li>
        ))}
      </ul>
      {settings.transfers && (
        <p>
          <a href={`/${language}/help#transfers`}>{how.transfer_more}</a>
        </p>
      )}
      <p>
        <a href={`/${language}/help#privileges`}>{how.documents}</a>
      </p>
      <p>
        <a href={`/${language}/help#objections`}>{objecting.title}</a>
      </p>
    </Frame>
  );
}
