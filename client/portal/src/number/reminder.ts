// SPDX-License-Identifier: Apache-2.0
/** The calendar file of an application. The phone writes it, because the connection may drop right after a claim.
 * A test compares it with the gateway's `reminder.ics`. */
import { reminder } from "words";

import type { Application } from "../data/answers";
import { save } from "../data/files";

/** Turns "2026-11-24T07:00" into "20261124T070000". */
const compact = (time: string): string => `${time.slice(0, 16).replace(/[-:]/g, "")}00`;

/** A line has at most 75 bytes (RFC 5545, section 3.1), and a letter of the three languages at most two. */
const property = (name: string, text: string): string =>
  `${name}:${text.replace(/[,;\\]/g, "\\$&")}`.match(/.{1,36}/g)!.join("\r\n ");

/** Saves an event on the last day of a turn, a referral or a transfer, or else one that repeats each morning. */
export function saveReminder({ application, state, family, last_day, next_morning, as_of }: Application): void {
  const lastDay = state === "called" ? last_day : (family?.transfer ?? family)?.last_day;
  const name = !lastDay ? "look" : family?.transfer ? "transfer" : state === "called" ? "choose" : "papers";
  const morningEnd = new Date(Date.parse(`${next_morning.slice(0, 16)}Z`) + 15 * 60_000).toISOString();
  const [start, end] = lastDay ? [`${lastDay}T09:00`, `${lastDay}T18:00`] : [next_morning, morningEnd];
  const alarm = (trigger: string): string[] =>
    ["BEGIN:VALARM", "ACTION:DISPLAY", `TRIGGER:${trigger}`, property("DESCRIPTION", reminder[name]), "END:VALARM"];
  const lines = [
    "BEGIN:VCALENDAR",
    "VERSION:2.0",
    "PRODID:-//Kezek//Kezek//EN",
    "BEGIN:VEVENT",
    `UID:${name}-${application}@kezek`,
    `DTSTAMP:${compact(new Date(as_of).toISOString())}Z`,
    `DTSTART:${compact(start)}`,
    `DTEND:${compact(end)}`,
    ...(lastDay ? [] : ["RRULE:FREQ=DAILY"]),
    property("SUMMARY", reminder[name]),
    ...(lastDay ? ["-P1D", "PT0S"] : ["PT0S"]).flatMap(alarm),
    "END:VEVENT",
    "END:VCALENDAR",
  ];
  save(new Blob([`${lines.join("\r\n")}\r\n`], { type: "text/calendar" }), `kezek-${application}.ics`);
}
