// SPDX-License-Identifier: Apache-2.0
/** Says what follows from an act under the territory's settings (docs/reference/rules.md, R15 to R18b, R24, R27, R37,
 * R44 to R51, R57). What the act ends comes first, from losses/. This file adds what happens next. */
import { desk, lost, outcome, renewal, then } from "words/desk";

import type { Application } from "../data/answers";
import { type Action, type Circumstances as Facts, listAfter } from "../losses/losses";
import { describeLosses } from "../losses/sentences";
import { t } from "../words/say";
import type { Places } from "./places";
import { isReachable, reachesUnusedLimit, wishesOf } from "./related";

export interface Circumstances extends Facts {
  kindergartens: Pick<Places, "labelOf" | "isClosed">;
}

type Sentences = (string | false | undefined)[];

/** What a child can expect that waits again with LIST. */
function prospects(list: number[], { settings, kindergartens }: Circumstances): Sentences {
  const byWishes = list.length === 0 ? desk.list_first : list.every(kindergartens.isClosed) ? desk.all_closed : outcome.from_list;
  return [settings?.by_wishes && byWishes, settings?.halted && outcome.halted];
}

/** The prospects that the outlook of losses/coming.tsx does not give. */
const obstacles = (list: number[], circumstances: Circumstances): Sentences =>
  prospects(list, circumstances).filter((sentence) => sentence !== outcome.from_list);

/** What becomes of the place of a referral that is given back. */
function returnedPlace({ application, settings, kindergartens }: Circumstances): string | undefined {
  const kindergarten = application.state === "referred" && application.family?.kindergarten;
  if (!kindergarten) return undefined;
  if (kindergartens.isClosed(kindergarten)) return outcome.place_closed;
  return settings?.halted ? outcome.place_halted : outcome.place_returns;
}

function twinsSentence(sentence: string, { family }: Application): string | undefined {
  return family?.twins?.length ? t(sentence, { twins: family.twins.join(", ") }) : undefined;
}

function presentPlace({ application, kindergartens }: Circumstances): string | undefined {
  const attends = application.family?.attends;
  return attends ? t(outcome.cancelled, { name: kindergartens.labelOf(attends) }) : undefined;
}

/** Says that a transfer can begin with LIST, if it can (R48). */
function mayMatch(list: number[], { settings, kindergartens }: Circumstances): string | undefined {
  return settings?.transfers && !settings.halted && !list.every(kindergartens.isClosed) ? outcome.may_match : undefined;
}

function decline(circumstances: Circumstances, action: Action): Sentences {
  const { application, settings } = circumstances;
  const left = listAfter(action, application);
  const transfer = application.family?.transfer;
  if (transfer) {
    const place = settings?.halted ? outcome.place_halted : outcome.place_returns;
    return [presentPlace(circumstances), transfer.single ? place : outcome.others_stay, mayMatch(left, circumstances)];
  }
  const rests = reachesUnusedLimit(application, settings) && !("list" in action && action.list);
  return [returnedPlace(circumstances), ...(rests ? [] : obstacles(left, circumstances))];
}

function revoke(circumstances: Circumstances): Sentences {
  const { application } = circumstances;
  const list = wishesOf(application);
  if (application.family?.transfer) return [presentPlace(circumstances), outcome.place_gone, outcome.list_stays, mayMatch(list, circumstances)];
  return [application.family?.by_grant ? desk.revoke_first : desk.revoke_again, list.length > 0 && outcome.list_stays, ...prospects(list, circumstances)];
}

function unsuitable(circumstances: Circumstances, action: Action): Sentences {
  const { application } = circumstances;
  const waiting = application.family?.by_grant ? outcome.unsuitable_first : outcome.unsuitable_again;
  return [waiting, ...prospects(listAfter(action, application), circumstances), outcome.choose_another];
}

function correct(circumstances: Circumstances, action: Action): Sentences {
  const { application } = circumstances;
  const list = wishesOf(application);
  const changesQueue = action.type === "correct" && action.changesQueue;
  const cancelsOffer = "cancels" in action && action.cancels && application.state !== "waiting";
  return [
    ...(cancelsOffer ? [outcome.not_declined, returnedPlace(circumstances), list.length > 0 && outcome.list_stays] : []),
    changesQueue && twinsSentence(outcome.twins_part, application),
    ...(cancelsOffer || (changesQueue && application.state === "waiting") ? prospects(list, circumstances) : []),
  ];
}

function move({ application, hasNotifier }: Circumstances): Sentences {
  return [
    outcome.moved,
    application.state === "paused" && outcome.moved_pause,
    twinsSentence(outcome.moved_twins, application),
    hasNotifier && outcome.last_notification,
  ];
}

function renew(circumstances: Circumstances): Sentences {
  const { application, kindergartens } = circumstances;
  const lapse = application.family?.lapse;
  if (!lapse) return [];
  return [t(renewal[lapse.outcome], { name: kindergartens.labelOf(lapse.kindergarten) }), ...(lapse.outcome === "referred" ? [] : prospects(wishesOf(application), circumstances)), renewal.once];
}

function reinstate(circumstances: Circumstances): Sentences {
  const { application, hasNotifier } = circumstances;
  const { territory, ending } = application;
  return [
    (ending?.territory ?? territory) !== territory && outcome.two_towns,
    then.ready,
    application.state === "enrolled" && outcome.place_not_freed,
    application.family?.wishes?.length === 0 && outcome.list_gone,
    ...prospects([], circumstances),
    ...(hasNotifier && wishesOf(application).length === 0 ? [outcome.addresses_gone, outcome.add_again] : []),
  ];
}

const OUTCOMES: Partial<Record<Action["type"], (circumstances: Circumstances, action: Action) => Sentences>> = {
  claim: () => [then.claim],
  ready: (circumstances) => obstacles(wishesOf(circumstances.application), circumstances),
  secret: ({ application, hasNotifier }) => (hasNotifier && isReachable(application) ? [outcome.last_notification, outcome.add_again] : []),
  extend: ({ application: { family } }) => [family?.transfer?.single === false && outcome.extend_all],
  rest: ({ settings }) => [settings?.by_wishes ? outcome.rest_by_wishes : then.rest],
  postpone: () => [outcome.postpone],
  leave: () => [outcome.leave, outcome.place_not_freed],
  withdraw: (circumstances) => [returnedPlace(circumstances)],
  reclassify: correct,
  stop: decline,
  correct,
  decline,
  move,
  reinstate,
  renew,
  revoke,
  unsuitable,
};

/** A family may expect these acts to apply to its twins too. */
const FOR_ONE_CHILD: Action["type"][] = [
  "claim", "decline", "rest", "postpone", "revoke", "unsuitable", "withdraw", "extend", "reclassify", "attend",
  "renew",
];

export function outcomeOf(action: Action, circumstances: Circumstances): string[] {
  const sentences = [
    ...describeLosses(action, circumstances, lost, circumstances.kindergartens.labelOf),
    ...(OUTCOMES[action.type]?.(circumstances, action) ?? []),
    FOR_ONE_CHILD.includes(action.type) && twinsSentence(outcome.only_this_child, circumstances.application),
  ];
  return sentences.filter((sentence): sentence is string => Boolean(sentence));
}
