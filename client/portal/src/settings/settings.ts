// SPDX-License-Identifier: Apache-2.0
/** A town's settings, and what each means for a family. */
import { setting, settings as words } from "words/settings";

import type { Settings } from "../data/answers";
import { t } from "../words/say";

export type Name = keyof Settings;
export type NamesOf<Value> = { [One in Name]-?: Required<Settings>[One] extends Value ? One : never }[Name];

/** One thing that an administrator decides. It may have two fields of the policy. */
export interface Setting {
  names: Name[];
  title: string;
  value: (settings: Settings) => string;
  means: (settings: Settings) => string;
  /** What else an administrator should know before changing it. */
  follows?: (settings: Settings) => string[];
  /** A replay of the territory's history cannot show its effect. */
  isUnsimulated?: true;
}

const daysOf = ({ access_unit, access_days: n }: Settings) => t(access_unit === "working" ? setting.working : setting.calendar, { n });

/** By wishes, whoever forgot its papers rests until it says that it is ready (R23). */
function pauseOf({ stop_list_days: days, by_wishes }: Settings): string {
  if (days === 0) return by_wishes ? setting.no_stop_ready : setting.no_stop_how;
  return by_wishes ? `${setting.stop_how} ${setting.then_ready}` : setting.stop_how;
}

export const PROTECTION = {
  names: ["protect_deadlines"],
  title: setting.protection,
  value: ({ protect_deadlines }) => (protect_deadlines ? setting.protection_on : setting.protection_off),
  means: ({ protect_deadlines }) => (protect_deadlines ? setting.protection_on_how : setting.protection_off_how),
  follows: ({ protect_deadlines }) => (protect_deadlines ? [setting.protection_limits] : []),
  isUnsimulated: true,
} satisfies Setting;

export const WAY = {
  names: ["by_wishes"],
  title: setting.way,
  value: ({ by_wishes }) => (by_wishes ? setting.by_wishes : setting.by_hand),
  means: ({ by_wishes }) => (by_wishes ? setting.by_wishes_how : setting.by_hand_how),
} satisfies Setting;

const LISTED = [
  PROTECTION,
  WAY,
  {
    names: ["transfers"],
    title: setting.transfers,
    value: ({ transfers }) => (transfers ? setting.transfers_on : setting.transfers_off),
    means: ({ transfers }) => (transfers ? setting.transfers_on_how : setting.transfers_off_how),
    follows: ({ transfers }) =>
      transfers ? [setting.transfers_safe, setting.transfers_one_place, setting.transfers_by_wishes] : [setting.transfers_go_on, setting.transfers_apply_again],
    isUnsimulated: true,
  },
  { names: ["access_days", "access_unit"], title: setting.access, value: daysOf, means: () => setting.access_how },
  {
    names: ["referral_days"],
    title: setting.referral,
    value: ({ referral_days: n }) => t(setting.working, { n }),
    means: () => setting.referral_how,
  },
  {
    names: ["unused_limit"],
    title: setting.unused,
    value: ({ unused_limit: limit }) => (limit ? String(limit) : setting.unlimited),
    means: ({ unused_limit: limit }) => (limit ? setting.unused_how : setting.unlimited_how),
  },
  {
    names: ["stop_list_days"],
    title: setting.stop,
    value: ({ stop_list_days: n }) => (n ? t(setting.stop_days, { n }) : setting.no_stop),
    means: pauseOf,
  },
  {
    names: ["first_priority", "general"],
    title: setting.ratio,
    value: ({ first_priority, general }) => `${first_priority}:${general}`,
    means: ({ first_priority: a, general: b }) => t(setting.ratio_how, { a, b }),
  },
  { names: ["evening"], title: setting.evening, value: ({ evening }) => evening, means: () => setting.evening_how },
  { names: ["morning"], title: setting.morning, value: ({ morning }) => morning, means: () => setting.morning_how },
  {
    names: ["halted"],
    title: setting.lists,
    value: ({ halted }) => (halted ? setting.halted : setting.daily),
    means: ({ halted }) => (halted ? setting.halted_how : setting.daily_how),
    follows: ({ halted, access_unit }) => (halted ? [setting.halted_deadlines, ...(access_unit === "calendar" ? [setting.halted_calendar_days] : [])] : []),
  },
  {
    names: ["register_closed"],
    title: setting.register,
    value: ({ register_closed }) => (register_closed ? setting.closed : setting.open),
    means: ({ register_closed }) => (register_closed ? setting.closed_how : setting.open_how),
  },
] satisfies Setting[];

type Unlisted = Exclude<Name, (typeof LISTED)[number]["names"][number]>;
export const SETTINGS: Setting[] & Record<Unlisted, "add it to LISTED"> = LISTED;

/** "Working days: 3 → 1". */
export function fromTo({ value }: Setting, old: Settings, now: Settings): string {
  const [before, after] = [value(old), value(now)];
  const [label] = before.match(/^.*:\s/) ?? [""];
  return `${before} → ${after.startsWith(label) ? after.slice(label.length) : after}`;
}

/** Those that differ. */
export const changesOf = (old: Settings, now: Settings): Setting[] =>
  SETTINGS.filter(({ names }) => names.some((name) => old[name] !== now[name]));

/** What somebody typed or chose, as text. */
export type Typed = Partial<Record<Name, string>>;

/** NOW with what was typed. What is no number is NaN. */
export function read(now: Settings, typed: Typed): Settings {
  const settings = { ...now } as Record<string, unknown>;
  for (const [name, text] of Object.entries(typed)) {
    const form = typeof now[name as Name];
    if (form === "number") settings[name] = /^\s*\d{1,3}\s*$/.test(text) ? Number(text) : NaN;
    else settings[name] = form === "boolean" ? text === "true" : text;
  }
  return settings as unknown as Settings;
}

/** The least value of each number (R11). */
const LEAST: Record<NamesOf<number>, number> = {
  first_priority: 1,
  general: 1,
  access_days: 1,
  referral_days: 1,
  stop_list_days: 0,
  unused_limit: 0,
};
const MOST = 255;

/** What is wrong with SETTINGS, by their names. */
export function wrongIn(settings: Settings): Typed {
  const wrong: Typed = {};
  for (const [name, least] of Object.entries(LEAST) as [Name, number][]) {
    const value = settings[name] as number;
    if (!(value >= least && value <= MOST)) wrong[name] = t(words.number, { a: least, b: MOST });
  }
  if (settings.evening <= settings.morning) wrong.evening = wrong.morning = words.order;
  if (settings.transfers && !settings.by_wishes) wrong.transfers = wrong.by_wishes = words.needs_wishes;
  return wrong;
}
