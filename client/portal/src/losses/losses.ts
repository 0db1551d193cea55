// SPDX-License-Identifier: Apache-2.0
/** Lists every place and right that an action ends. The family's confirmations and the desk take their sentences from
 * this list, and tests/client/portal/test_losses.py compares it with the state machine and the notifier.
 *
 * An action ends what the application holds (holdingsOf) and the action does not keep (endedBy). What an action uses
 * for its purpose is no loss: a claim uses the call, and a renewal uses the lapse. */
import type { Application, Settings } from "../data/answers";
import { isLive, isReachable, reachesUnusedLimit, wishesOf } from "../data/application";

/** The ledger's entry types, and three actions that consist of several entries: `stop` declines a transfer and empties
 * the list, `unsuitable` revokes a referral and removes its wish, and `move` corrects the territory. */
export type Action =
  | { type: "withdraw" | "attend" | "move" | "leave" | "reinstate" | "secret" | "part" }
  | { type: "stop" | "revoke" | "unsuitable" | "claim" | "renew" | "rest" | "postpone" | "ready" }
  | { type: "extend" | "redate" | "identify" }
  | { type: "decline"; list?: number[] } // With a list, a `wish` follows in the same step.
  | { type: "wish"; list: number[] }
  | { type: "correct"; changesQueue: boolean; cancels: boolean }
  | { type: "reclassify"; lowers: boolean; cancels: boolean };

export type LossKind =
  | "queue" // The application leaves the queue.
  | "place" // The place that the child attends (R42).
  | "referral"
  | "call"
  | "transfer"
  | "owed" // The right to be called ahead of the others (R6).
  | "privilege"
  | "lapse" // The right to have a lapse undone (R56).
  | "entitlement" // The lapse can still be undone, but that no longer gives the place or an owed call.
  | "unused" // One of the turns that may go unused (R27).
  | "offers" // A break begins that nobody asked for (R27).
  | "until" // The end date of a break (R51).
  | "list"
  | "wish" // A part of the list.
  | "order" // The rank among the families that wait for a transfer (R47).
  | "twins"
  | "code"
  | "addresses"; // The notification addresses, the name and the telephone number.

export interface Loss {
  kind: LossKind;
  /** The kindergartens that the loss concerns. */
  kindergartens: number[];
  /** Whether restoring the application (R16a) brings it back. */
  isRestorable: boolean;
}

export interface Circumstances {
  /** It must have the member `family`, as the family and its clerks read it. */
  application: Application;
  /** Missing if the territory could not be read. */
  settings?: Settings;
  hasNotifier: boolean;
}

/** Returns the list of wishes that remains after ACTION. */
export function listAfter(action: Action, application: Application): number[] {
  const { type } = action;
  const offered = application.family?.transfer?.destination ?? application.family?.kindergarten;
  if ("list" in action && action.list) return action.list;
  if (type === "decline" || type === "unsuitable") return wishesOf(application).filter((wish) => wish !== offered);
  return ["withdraw", "attend", "move", "leave", "reinstate", "stop"].includes(type) ? [] : wishesOf(application);
}

/** Returns what ACTION ends if the application holds it, apart from wishes. LEFT is the list that remains. */
function endedBy(action: Action, { application, settings }: Circumstances, left: number[]): (LossKind | false)[] {
  const offer: LossKind[] = ["referral", "call", "owed"];
  const ending: LossKind[] = [...offer, "lapse", "addresses"];
  const stopsWaiting = !isLive(application) && left.length === 0 && "addresses";
  switch (action.type) {
    case "withdraw":
    case "attend":
      return ["queue", "until", ...ending];
    case "move":
      return ["twins", ...ending];
    case "leave":
      return ["place", "addresses"];
    case "reinstate":
      return ["place"];
    case "decline":
    case "stop":
      // A list ends the break that the decline begins, and the count of unused turns starts again (R31).
      if ("list" in action && action.list && reachesUnusedLimit(application, settings)) return ["referral"];
      return ["referral", "transfer", "unused", "offers", stopsWaiting];
    case "revoke":
    case "unsuitable":
      return ["referral", "transfer"];
    case "claim":
      return ["owed", "lapse", "until"];
    case "renew":
      return application.family?.lapse?.outcome === "referred" ? ["call", "owed", "until"] : ["until"];
    case "rest":
    case "postpone":
      return ["call", "owed", "lapse", "until"];
    case "ready":
      return ["until"];
    case "wish":
      return [left.length > 0 && "order", stopsWaiting];
    case "correct":
      return action.changesQueue ? [...(action.cancels ? offer : []), "owed", "twins", "entitlement"] : ["owed"];
    case "reclassify":
      return action.lowers ? [...(action.cancels ? offer : []), "privilege", "entitlement"] : [];
    case "part":
      return ["twins"];
    case "secret":
      return ["code", "addresses"];
    case "extend":
    case "redate":
    case "identify":
      return [];
  }
}

/** Returns, for each kind, a false value if the application has nothing to lose, and otherwise the kindergartens that
 * it concerns, or any other true value. The most serious losses come first. */
function holdingsOf({ application, settings, hasNotifier }: Circumstances, left: number[]): Record<LossKind, unknown> {
  const { state, family } = application;
  const list = wishesOf(application);
  const removed = list.filter((wish) => !left.includes(wish));
  const lapse = family?.lapse;
  return {
    queue: isLive(application),
    place: family?.attends && [family.attends],
    referral: state === "referred" && [family?.kindergarten ?? 0],
    call: state === "called",
    transfer: family?.transfer && [family.transfer.destination],
    owed: application.owed,
    privilege: application.category !== "general",
    lapse: lapse && [lapse.kindergarten],
    entitlement: lapse?.outcome === "referred" || lapse?.outcome === "owed",
    unused: state === "referred" && family?.by_grant,
    offers: state === "referred" && reachesUnusedLimit(application, settings),
    until: family?.until,
    list: removed.length > 0 && left.length === 0 && removed,
    wish: removed.length > 0 && left.length > 0 && removed,
    order: family?.attends && list.length > 0,
    twins: family?.twins?.length,
    code: true,
    addresses: hasNotifier && isReachable(application),
  };
}

/** Returns what ACTION ends, provided that the rules accept it. */
export function lossesOf(action: Action, circumstances: Circumstances): Loss[] {
  const left = listAfter(action, circumstances.application);
  const ended = ["list", "wish", ...endedBy(action, circumstances, left)];
  return Object.entries(holdingsOf(circumstances, left))
    .filter(([kind, held]) => held && ended.includes(kind))
    .map(([kind, held]) => ({
      kind: kind as LossKind,
      kindergartens: Array.isArray(held) ? held : [],
      isRestorable: kind === "queue",
    }));
}
