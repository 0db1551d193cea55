// SPDX-License-Identifier: Apache-2.0
/** Says what follows from an act under the territory's settings (docs/reference/rules.md, R15 to R18b, R24, R27, R37, R44 to R51, R57). */
import { desk, outcome, renewal, then } from "words/desk";

import type { Application, Settings } from "../data/answers";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import type { Act } from "./acts";
import type { Places } from "./places";
import { isReachable, reachesUnusedLimit, wishesOf } from "./related";

export interface Circumstances {
  application: Application;
  /** Missing if the territories could not be read. */
  settings?: Settings;
  kindergartens: Pick<Places, "labelOf" | "isClosed">;
  hasNotifier: boolean;
  /** The act moves the application to another queue. */
  changesQueue?: boolean;
  /** The correction sets `cancel`. */
  cancels?: boolean;
  /** The family declines a transfer and wants no other one. */
  stops?: boolean;
  /** The break has an end date. */
  hasEnd?: boolean;
}

type Sentences = (string | false | undefined)[];

/** What a child can expect that waits again with LIST. */
function prospects(list: number[], { settings, kindergartens }: Circumstances): Sentences {
  const byWishes = list.length === 0 ? desk.list_first : list.every(kindergartens.isClosed) ? desk.all_closed : outcome.from_list;
  return [settings?.by_wishes && byWishes, settings?.halted && outcome.halted];
}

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

/** Fills SENTENCE with the kindergarten that the child attends, if there is one. */
function presentPlace(sentence: string, { application, kindergartens }: Circumstances): string | undefined {
  const attends = application.family?.attends;
  return attends ? t(sentence, { name: kindergartens.labelOf(attends) }) : undefined;
}

/** Says that a transfer can begin with LIST, if it can (R48). */
function mayMatch(list: number[], { settings, kindergartens }: Circumstances): string | undefined {
  return settings?.transfers && !settings.halted && !list.every(kindergartens.isClosed) ? outcome.may_match : undefined;
}

function untilDropped({ family }: Application): string | undefined {
  return family?.until ? t(outcome.until_dropped, { date: fullDate(family.until) }) : undefined;
}

/** What follows when an attending child loses its last wish. */
const listErased = ({ hasNotifier }: Circumstances): Sentences => [outcome.transfer_list_erased, hasNotifier && outcome.addresses_erased];

function declineTransfer(circumstances: Circumstances): Sentences {
  const { application, settings, kindergartens, stops } = circumstances;
  if (!application.family?.transfer) return [];
  const { destination, single } = application.family.transfer;
  const left = wishesOf(application).filter((wish) => wish !== destination);
  return [
    presentPlace(outcome.cancelled, circumstances),
    !single ? outcome.others_stay : settings?.halted ? outcome.place_halted : outcome.place_returns,
    ...(stops ? listErased(circumstances) : [t(outcome.leaves_list, { name: kindergartens.labelOf(destination) }), mayMatch(left, circumstances)]),
  ];
}

function leave(circumstances: Circumstances): Sentences {
  return [presentPlace(outcome.leave, circumstances), outcome.place_not_freed, ...(wishesOf(circumstances.application).length > 0 ? listErased(circumstances) : [])];
}

function decline(circumstances: Circumstances): Sentences {
  const { application, settings, kindergartens } = circumstances;
  const { by_grant, kindergarten } = application.family ?? {};
  const rests = reachesUnusedLimit(application, settings);
  const left = wishesOf(application).filter((wish) => wish !== kindergarten);
  return [
    returnedPlace(circumstances),
    by_grant && then.unused,
    rests ? outcome.rests_now : then.ready,
    left.length < wishesOf(application).length && t(outcome.leaves_list, { name: kindergartens.labelOf(kindergarten!) }),
    ...(rests ? [] : prospects(left, circumstances)),
  ];
}

function revoke(circumstances: Circumstances): Sentences {
  const { application } = circumstances;
  const list = wishesOf(application);
  if (application.family?.transfer) return [presentPlace(outcome.cancelled, circumstances), outcome.place_gone, outcome.list_stays, mayMatch(list, circumstances)];
  return [application.family?.by_grant ? desk.revoke_first : desk.revoke_again, list.length > 0 && outcome.list_stays, ...prospects(list, circumstances)];
}

function unsuitable(circumstances: Circumstances): Sentences {
  const { application, kindergartens } = circumstances;
  const { by_grant, kindergarten } = application.family ?? {};
  const left = wishesOf(application).filter((wish) => wish !== kindergarten);
  return [
    by_grant ? outcome.unsuitable_first : outcome.unsuitable_again,
    left.length < wishesOf(application).length && t(outcome.leaves_list, { name: kindergartens.labelOf(kindergarten!) }),
    ...prospects(left, circumstances),
  ];
}

function cancel(circumstances: Circumstances): Sentences {
  const { application } = circumstances;
  const list = wishesOf(application);
  if (application.state === "waiting") return [outcome.not_first];
  return [outcome.not_declined, returnedPlace(circumstances), list.length > 0 && outcome.list_stays, ...prospects(list, circumstances)];
}

function correct(circumstances: Circumstances): Sentences {
  const { application, changesQueue, cancels } = circumstances;
  return [
    ...(cancels ? cancel(circumstances) : []),
    application.owed && outcome.not_first,
    changesQueue && twinsSentence(outcome.twins_part, application),
    ...(changesQueue && application.state === "waiting" ? prospects(wishesOf(application), circumstances) : []),
  ];
}

function rest({ application, settings, hasEnd }: Circumstances): Sentences {
  return [
    hasEnd ? outcome.postpone : settings?.by_wishes ? outcome.rest_by_wishes : then.rest,
    untilDropped(application),
    application.state === "called" && outcome.turn_ends,
    application.owed && outcome.not_first,
    application.family?.lapse ? outcome.lapse_final : undefined,
  ];
}

function move({ application, hasNotifier }: Circumstances): Sentences {
  return [
    outcome.moved,
    application.state === "paused" && outcome.moved_pause,
    application.owed && outcome.not_first,
    application.family?.lapse ? outcome.lapse_final : undefined,
    wishesOf(application).length > 0 && outcome.list_erased,
    twinsSentence(outcome.moved_twins, application),
    ...(hasNotifier ? [outcome.addresses_erased, outcome.last_notification] : []),
  ];
}

function withdraw(circumstances: Circumstances): Sentences {
  const { application, hasNotifier } = circumstances;
  return [then.withdraw, returnedPlace(circumstances), wishesOf(application).length > 0 && outcome.list_erased, hasNotifier && outcome.addresses_erased];
}

function renew(circumstances: Circumstances): Sentences {
  const { application, kindergartens } = circumstances;
  const lapse = application.family?.lapse;
  if (!lapse) return [];
  return [t(renewal[lapse.outcome], { name: kindergartens.labelOf(lapse.kindergarten) }), ...(lapse.outcome === "referred" ? [] : prospects(wishesOf(application), circumstances)), renewal.once];
}

function reinstate(circumstances: Circumstances): Sentences {
  const { application, hasNotifier } = circumstances;
  return [
    then.ready,
    presentPlace(outcome.stops_attending, circumstances),
    application.state === "enrolled" && outcome.place_not_freed,
    application.family?.wishes && outcome.list_gone,
    ...prospects([], circumstances),
    ...(hasNotifier && wishesOf(application).length === 0 ? [outcome.addresses_gone, outcome.add_again] : []),
  ];
}

const OUTCOMES: Partial<Record<Act, (circumstances: Circumstances) => Sentences>> = {
  claim: () => [then.claim],
  ready: (circumstances) => [then.ready, untilDropped(circumstances.application), ...prospects(wishesOf(circumstances.application), circumstances)],
  secret: ({ application, hasNotifier }) => [then.secret, ...(hasNotifier && isReachable(application) ? [outcome.addresses_erased, outcome.last_notification, outcome.add_again] : [])],
  extend: ({ application: { family } }) => [family?.transfer?.single === false && outcome.extend_all],
  attend: ({ application, hasNotifier }) => [hasNotifier && isReachable(application) && outcome.addresses_erased],
  reclassify: (circumstances) => (circumstances.cancels ? cancel(circumstances) : []),
  transfer_decline: declineTransfer,
  correct,
  decline,
  leave,
  move,
  reinstate,
  renew,
  rest,
  revoke,
  unsuitable,
  withdraw,
};

/** A family may expect these acts to apply to its twins too. */
const FOR_ONE_CHILD: Act[] = ["claim", "decline", "ready", "rest", "revoke", "unsuitable", "withdraw", "extend", "reclassify", "attend", "renew"];

export function outcomeOf(act: Act, circumstances: Circumstances): string[] {
  const sentences = [...(OUTCOMES[act]?.(circumstances) ?? []), FOR_ONE_CHILD.includes(act) && twinsSentence(outcome.only_this_child, circumstances.application)];
  return sentences.filter((sentence): sentence is string => Boolean(sentence));
}
