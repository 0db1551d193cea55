// SPDX-License-Identifier: Apache-2.0
/** Writes the sentences about witnesses, whom the pages call outside observers. */
import { observers as words } from "words/families";

import type { Sighting } from "../proof/witnessLink";
import { dayMonth, daysBetween, fullDate, hour } from "../words/dates";
import { t } from "../words/say";
import type { Restart } from "./status";

export interface LocalClock {
  /** A territory's time with its offset. Without it, times are written in UTC. */
  now?: string;
  /** NOW was not remembered from an earlier visit, so it says which day today is. */
  isCurrent: boolean;
}

/** "today at 18:02", "yesterday at 18:02" or "on 24 November at 18:02" */
export function sayWhen(timeMs: number, { now, isCurrent }: LocalClock): string {
  const offsetMs = now ? Date.parse(now.replace(/[+-]\d\d:\d\d$/, "Z")) - Date.parse(now) : 0;
  const time = new Date(timeMs + offsetMs).toISOString();
  if (!now || !isCurrent) return t(words.on_date, { date: fullDate(time), hour: now ? hour(time) : `${hour(time)}\u00a0UTC` });
  const sentence = [words.today, words.yesterday][daysBetween(time, now)] ?? words.on_date;
  return t(sentence, { date: dayMonth(time, now), hour: hour(time) });
}

/** "A, B and C". Chromium 80 has Intl.ListFormat, but not for Kazakh. */
export const sayList = (items: string[]): string =>
  items.length < 2 ? items.join("") : t(words.and, { first: items.slice(0, -1).join(", "), last: items[items.length - 1] });

/** "Also seen by A and B today at 18:02." Witnesses share a time only if it is the same to the minute. */
export function saySeen(sightings: Sighting[], clock: LocalClock): string {
  const groups = new Map<string, string[]>();
  for (const { name, timeMs } of sightings) {
    const when = sayWhen(timeMs, clock);
    groups.set(when, [...(groups.get(when) ?? []), name]);
  }
  const seen = sayList([...groups].map(([when, names]) => t(words.sighting, { names: sayList(names), when })));
  return t(sightings.length === 1 ? words.seen_by_one : words.seen_by_several, { seen });
}

/** Says when the history was restarted and from which entry, as far as the gateway knows. */
export function sayRestart({ from_entry, time, kept_time }: Restart, clock: LocalClock): string {
  const sentences = [
    time ? t(words.restart_when, { when: sayWhen(Date.parse(time), clock) }) : words.restart_undated,
    t(words.restart_from, { entry: from_entry }),
  ];
  if (kept_time) sentences.push(t(words.restart_kept, { when: sayWhen(Date.parse(kept_time), clock) }));
  return sentences.join(" ");
}
