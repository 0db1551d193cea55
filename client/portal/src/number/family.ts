// SPDX-License-Identifier: Apache-2.0
/** Gathers what the receipt and the position page know about a family: its list, its twins and its notifications. */
import { useState } from "preact/hooks";

import type { Addresses, Application, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { useNotifier } from "../data/config";
import { useKindergartens } from "../data/kindergartens";
import { isWorking } from "../notifications/reach";
import { useGroups } from "../wishes/groups";
import { hasOtherList, lacksCode, useTwins } from "../wishes/twins";
import { useWished } from "../wishes/wished";
import { placedTwinsOf } from "./advice";
import { useChangedWishes } from "./changedWishes";
import type { ListFacts, Reach } from "./progress";

export type Family = ReturnType<typeof useFamily>;

function reachOf({ ways, addresses }: Addresses): Reach {
  if (addresses.some(isWorking)) return "reached";
  if (ways.length === 0) return "not_offered";
  return addresses.length > 0 ? "unreached" : "none";
}

/** CHILD is omitted if this phone has no valid code. AGAIN requests the application again. */
export function useFamily(application: Application | undefined, child: Child | undefined, town: Territory | undefined, again: () => void) {
  const sent = child && (application?.state === "waiting" || application?.state === "resting") ? application.family?.wishes : undefined;
  const wished = useWished(application, child, application, again);
  const hasKindergarten = sent || application?.family?.attends || application?.family?.kindergarten;
  const kindergartens = useKindergartens(hasKindergarten ? application!.territory : undefined, application?.kind);
  const changed = useChangedWishes(child && application, kindergartens);
  const twins = useTwins(sent && application);
  const { exists: hasNotifications, outage } = useNotifier(!!child);
  const [addresses, onAddresses] = useState<Addresses | null>();
  const groups = useGroups(sent?.length && town?.settings.by_wishes ? application : undefined);

  const reach: Reach = addresses ? reachOf(addresses) : hasNotifications === false ? "not_offered" : "unknown";
  let list: ListFacts | undefined;
  if (sent && town?.settings.by_wishes) {
    const joined = twins.all.filter((twin) => twin.isJoined);
    const differs = joined.some((twin) => hasOtherList(twin, sent));
    const open = sent.filter((number) => !kindergartens.isClosed(number));
    list = {
      sent,
      isChanged: !wished.isSent || !!wished.offer,
      closedCount: sent.length - open.length,
      isPassedOver: !!application!.family?.passed_over,
      lacksSpecial: open.every((number) => groups.lacksSpecial(kindergartens.find(number))),
      lacksGroup: open.every((number) => groups.groupIn(number) === "no"),
      twin: differs ? "differs" : joined.some(lacksCode) ? "no_code" : undefined,
      hasPlacedTwin: application!.state === "waiting" && placedTwinsOf(application!).length > 0,
      isComplete: kindergartens.isAnswered && !!groups.answer && twins.all.every((twin) => twin.application),
    };
  }
  /** A read on which the family's next step depends has neither succeeded nor failed. */
  const isLoading =
    (!!child && reach === "unknown" && addresses !== null) ||
    (!!sent && !kindergartens.isAnswered && !kindergartens.problem) ||
    twins.all.some((twin) => !twin.application && !twin.problem) ||
    groups.isLoading;
  return { hasList: !!sent, wished, changed, kindergartens, twins, list, isLoading, hasNotifications, reach, outage, onAddresses };
}
