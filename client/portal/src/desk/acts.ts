// SPDX-License-Identifier: Apache-2.0
/** What staff may do to an application (docs/reference/rules.md, R15 to R18b, R35 to R38, R43 to R52, R56, R57). */
import { desk, unavailable } from "words/desk";

import type { Application, Settings, State } from "../data/answers";
import type { Command } from "../record/record";
import type { Role } from "../staff/answers";
import { addDays, fullDate } from "../words/dates";
import { t } from "../words/say";
import { isAttending, isLive, isReachable, takesWishes, wishesOf } from "./related";

export type Act =
  | "renew"
  | "reclassify"
  | "correct"
  | "claim"
  | "decline"
  | "ready"
  | "rest"
  | "secret"
  | "withdraw"
  | "reinstate"
  | "twin"
  | "part"
  | "extend"
  | "revoke"
  | "redate"
  | "wish"
  | "contact"
  | "attend"
  | "leave"
  | "postpone"
  | "identify"
  | "transfer_wish"
  | "transfer_decline";

const ACTS: Record<State, Act[]> = {
  waiting: ["reclassify", "correct", "claim", "rest", "secret", "withdraw"],
  called: ["claim", "reclassify", "rest", "secret", "withdraw"],
  resting: ["ready", "reclassify", "correct", "claim", "secret", "withdraw"],
  referred: ["decline", "secret", "withdraw"],
  paused: ["reclassify", "correct", "secret", "withdraw"],
  enrolled: ["reinstate"],
  withdrawn: ["reinstate"],
};

/** What version 4 of the rules adds. */
const ADDED: Partial<Record<State, Act[]>> = {
  waiting: ["twin", "part", "redate"],
  called: ["twin", "part"],
  resting: ["twin", "part", "redate"],
  referred: ["extend", "revoke", "twin", "part"],
  paused: ["twin", "part", "redate"],
};

/** Returns what version 5 of the rules adds. */
function addedInVersion5(application: Application): Act[] {
  const { state, family } = application;
  if (family?.transfer) return ["extend", "transfer_decline", "revoke", "secret", "identify"];
  if (isAttending(application)) return ["transfer_wish", "leave", "secret", "identify"];
  if (state === "waiting" || state === "resting") return ["postpone", "attend", "identify"];
  if (state === "called") return ["postpone", "identify"];
  if (state === "enrolled") return ["attend"];
  return isLive(application) ? ["identify"] : [];
}

/** The corrections that a state allows only with `cancel`, from version 6 of the rules. */
export const CANCELLING: Partial<Record<State, Act[]>> = { called: ["correct"], referred: ["correct", "reclassify"] };

/** Returns the reasons why actions of version 5 of the rules are not offered. */
export function whyUnavailable(application: Application, role: Role, settings?: Settings): string[] {
  const { state, family } = application;
  const attends = isAttending(application);
  const reasons = [
    family?.transfer && unavailable.in_transfer,
    family?.transfer && !family.transfer.single && unavailable.exchange,
    family?.transfer && whyNoMoreTime(application),
    attends && !family?.transfer && settings?.transfers === false && unavailable.transfers_off,
    state === "enrolled" && !attends && unavailable.no_place,
    (state === "called" || state === "referred" || state === "paused") && unavailable[state],
    role !== "administrator" && addedInVersion5(application).includes("identify") && unavailable.identify,
  ];
  return reasons.filter((reason): reason is string => Boolean(reason));
}

/** The days that can end a rest (R51). */
export const postponedDays = ({ as_of }: Application): { first: string; last: string } => ({ first: addDays(as_of, 1), last: addDays(as_of, 1100) });

/** Days from today within which papers can be brought (R36). */
const EXTENDED_DAYS_MAX = 30;

/** The days to which the time for the papers of a referral or a transfer can be extended. */
export const extendedDays = ({ family, as_of }: Application) => ({
  first: addDays((family?.transfer ?? family)?.last_day ?? as_of, 1),
  last: addDays(as_of, EXTENDED_DAYS_MAX),
});

/** Returns: why a family gets no more time for its papers; nothing when it can. */
export function whyNoMoreTime(application: Application): string | undefined {
  const { extended, last_day } = application.family?.transfer ?? application.family ?? {};
  const { first, last } = extendedDays(application);
  if (!last_day || (!extended && first <= last)) return undefined;
  return t(extended ? desk.extended : desk.extended_most, { date: fullDate(last_day) });
}

/** Whether an application in STATE can get another date. */
export const isRedated = (state: State): boolean => Boolean(ADDED[state]?.includes("redate"));

/** What ROLE may do to it by the rules of that version. */
export function actsOf(application: Application, role: Role, rules: number, hasNotifier: boolean, settings?: Settings): Act[] {
  const { state, family } = application;
  const isOffered: Partial<Record<Act, boolean>> = {
    renew: Boolean(family?.lapse),
    reclassify: state !== "referred" || application.category !== "general",
    part: Boolean(family?.twins?.length),
    extend: !whyNoMoreTime(application),
    redate: role === "administrator",
    wish: takesWishes(application) && Boolean(family?.wishes),
    contact: hasNotifier && isReachable(application),
    revoke: !family?.transfer || Boolean(family.transfer.single),
    reinstate: !family?.transfer,
    identify: role === "administrator",
    transfer_wish: settings?.transfers !== false || wishesOf(application).length > 0,
  };
  const older = [...ACTS[state], ...((rules >= 4 && ADDED[state]) || [])];
  const newer = [...((rules >= 6 && CANCELLING[state]) || []), ...(rules >= 5 ? addedInVersion5(application) : [])];
  const acts: Act[] = state === "enrolled" ? [...newer, ...older, "contact"] : ["renew", "wish", ...older, ...newer, "contact"];
  return acts.filter((act) => isOffered[act] ?? true);
}

/** Why the list of wishes cannot be changed in a state (R31). */
export const LIST_LOCKED: Partial<Record<State, string>> = {
  called: desk.list_called,
  referred: desk.list_referred,
  paused: desk.list_paused,
};

/** What the clerk fills in. An act takes what it needs. */
interface Filled {
  kindergarten: number;
  secret_hash: string;
  /** The last day of an extension, or the end of a rest. */
  day: string;
}

/** The acts that have a form of their own. */
export type OwnForm = "renew" | "reclassify" | "correct" | "twin" | "part" | "redate" | "wish" | "contact" | "revoke" | "attend" | "identify" | "transfer_wish" | "transfer_decline";

export function commandOf(type: Exclude<Act, OwnForm>, application: number, filled: Filled): Command {
  switch (type) {
    case "claim":
      return { type, application, kindergarten: filled.kindergarten };
    case "secret":
      return { type, application, secret_hash: filled.secret_hash };
    case "extend":
      return { type, application, last_day: filled.day };
    case "postpone":
      return { type, application, until: filled.day };
    default:
      return { type, application };
  }
}

/** What the clerk sees of an application. If it is something else by now, nothing is written. */
export const seenOf = ({ state, category, birth_year, kind, applied_at, last_day, family }: Application) => ({
  seen: {
    ...{ state, category, birth_year, kind, applied_at, last_day },
    ...{ referral: family?.referral, extended: family?.extended, twins: family?.twins },
    ...{ attends: family?.attends, transfer: family?.transfer, until: family?.until, lapse: family?.lapse },
  },
});
