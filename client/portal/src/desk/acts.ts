// SPDX-License-Identifier: Apache-2.0
/** What staff may do to an application (docs/reference/rules.md, R15 to R18b, R35 to R38, R43 to R52, R56, R57). */
import { unavailable } from "words/desk";

import type { Application, Settings, State } from "../data/answers";
import { addDays } from "../words/dates";
import { isAttending, isLive, isReachable, takesWishes, wishesOf } from "./related";

/** All actions, under their headings and in the order of the card. */
export const GROUPS = {
  place: ["claim", "renew", "extend", "decline", "transfer_wish", "transfer_decline", "revoke", "unsuitable", "attend", "leave"],
  queue: ["wish", "ready", "rest", "postpone", "reclassify", "twin", "part", "reinstate", "withdraw"],
  corrections: ["correct", "redate", "identify", "move"],
  family: ["secret", "contact"],
} as const;

export type Act = (typeof GROUPS)[keyof typeof GROUPS][number];

/** What decides, besides the application, which actions apply. */
export interface Office {
  /** Missing if the territory could not be read. */
  settings?: Settings;
  isAdministrator: boolean;
  hasNotifier: boolean;
  /** A place that a waiting child may claim is free now. */
  hasOpenPlace: boolean;
  hasOtherTowns: boolean;
  /** This device is an administrator of another territory too. */
  administersOthers: boolean;
}

/** The days that can end a break (R51). */
export const postponedDays = ({ as_of }: Application): { first: string; last: string } => ({ first: addDays(as_of, 1), last: addDays(as_of, 1100) });

/** Days from today within which papers can be brought (R36). */
const EXTENDED_DAYS_MAX = 30;

/** The days to which the time for the papers of a referral or a transfer can be extended. */
export const extendedDays = ({ family, as_of }: Application) => ({
  first: addDays((family?.transfer ?? family)?.last_day ?? as_of, 1),
  last: addDays(as_of, EXTENDED_DAYS_MAX),
});

/** Returns the actions that the rules accept for APPLICATION now. */
export function actsOf(application: Application, office: Office): Act[] {
  const { state, category, family } = application;
  const { settings, isAdministrator } = office;
  const is = (...states: State[]): boolean => states.includes(state);
  const transfer = family?.transfer;
  const live = isLive(application);
  const attends = isAttending(application);
  const hasNoOffer = is("waiting", "resting", "paused");
  const { first, last } = extendedDays(application);
  const applies: Record<Act, unknown> = {
    claim: is("called") || (is("waiting", "resting") && office.hasOpenPlace),
    renew: family?.lapse,
    extend: (is("referred") || transfer) && !(transfer ?? family)?.extended && first <= last,
    decline: is("referred"),
    transfer_wish: attends && !transfer && (settings?.transfers !== false || wishesOf(application).length > 0),
    transfer_decline: transfer,
    revoke: (is("referred") || transfer?.single),
    unsuitable: is("referred"),
    attend: is("waiting", "resting", "enrolled") && !attends,
    leave: attends && !transfer,
    wish: takesWishes(application) && family?.wishes,
    ready: is("resting"),
    rest: is("waiting", "called"),
    postpone: is("resting"),
    reclassify: is("referred") ? category !== "general" : live,
    twin: live,
    part: live && family?.twins?.length,
    reinstate: !live && !transfer,
    withdraw: live,
    correct: live,
    redate: hasNoOffer && isAdministrator,
    identify: (live || attends) && isAdministrator,
    move: hasNoOffer && isAdministrator && office.hasOtherTowns && office.administersOthers,
    secret: live || attends,
    contact: office.hasNotifier && isReachable(application),
  };
  return (Object.keys(applies) as Act[]).filter((act) => applies[act]);
}

/** Returns the action that a family in this situation most often asks for, if there is one. */
export function likelyAct(application: Application, office: Office): Act | undefined {
  const byState: Record<State, (Act | false)[]> = {
    waiting: [Boolean(office.settings?.by_wishes) && "wish", "claim", "reclassify"],
    called: ["claim"],
    resting: ["ready"],
    referred: ["extend"],
    paused: [],
    enrolled: ["extend", "transfer_wish"],
    withdrawn: [!application.ending && "reinstate"],
  };
  const offered = actsOf(application, office);
  return (["renew", ...byState[application.state]] as Act[]).find((act) => offered.includes(act));
}

/** Returns what the clerk has to do first, or whom to ask, where a missing action would otherwise be a dead end. */
export function hintsOf(application: Application, office: Office): string[] {
  const { state, family } = application;
  const lacks = (act: Act, more: Partial<Office>): boolean => !actsOf(application, office).includes(act) && actsOf(application, { ...office, ...more }).includes(act);
  const hints = [
    state === "called" && unavailable.called,
    family?.transfer && unavailable.in_transfer,
    lacks("transfer_wish", { settings: undefined }) && unavailable.transfers_off,
    (lacks("redate", { isAdministrator: true }) || lacks("identify", { isAdministrator: true })) && unavailable.administrator,
    lacks("move", { isAdministrator: true, administersOthers: true }) && unavailable.move,
  ];
  return hints.filter((hint): hint is string => Boolean(hint));
}

/** What the clerk sees of an application, with what the act REPLACES. If one differs by now, nothing is written. */
export const seenOf = ({ state, category, birth_year, kind, applied_at, last_day, family }: Application, replaces = {}) => ({
  seen: {
    ...{ state, category, birth_year, kind, applied_at, last_day },
    ...{ referral: family?.referral, extended: family?.extended, twins: family?.twins },
    ...{ attends: family?.attends, transfer: family?.transfer, until: family?.until, lapse: family?.lapse },
    ...replaces,
  },
});
