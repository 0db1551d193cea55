// SPDX-License-Identifier: Apache-2.0
/** Decides for which of the device's other children a list is sent too, and asks the rules what will follow. */
import { useState } from "preact/hooks";

import type { Application } from "../data/answers";
import { childOf } from "../data/children";
import { type AskedOutlook, mustActTogether, useOutlook } from "../losses/outlook";
import { hasOtherList, nameTwins, type OwnTwin, ownTwins, restingTwins, takesList, type Twin } from "./twins";
import type { Wished } from "./wished";

export interface Sharing {
  isOffered: (twin: Twin) => boolean;
  isIncluded: (twin: Twin) => boolean;
  include: (twin: Twin, isIncluded: boolean) => void;
  /** The included twins that get the list in the child's own request. The others get a request each. */
  tied: OwnTwin[];
  /** The twins that stay on a break. */
  resting: number[];
  asked: AskedOutlook;
}

const endsBreak = (application?: Application): boolean =>
  application?.state === "resting" && !!application.family && !application.family.until;

export function useSharing(own: Application, { list, isSent, isOnWay }: Wished, twins: Twin[]): Sharing {
  const [choices, setChoices] = useState<Record<number, boolean>>({});
  const returnsToo = (twin: Twin): boolean =>
    twin.isJoined && list.length > 0 && endsBreak(own) && endsBreak(twin.application);
  const isOffered = (twin: Twin): boolean => hasOtherList(twin, list) || returnsToo(twin);
  // The family must tick the box to end only the twin's break, and for a child that may be a stranger's.
  const isUsual = (twin: Twin): boolean => returnsToo(twin) || (twin.isJoined && twin.application?.state === "waiting");
  const isIncluded = (twin: Twin): boolean => isOffered(twin) && (choices[twin.number] ?? isUsual(twin));

  const included = ownTwins(twins.filter(isIncluded));
  const named = ownTwins(twins.filter((twin) => isIncluded(twin) || (twin.application && !takesList(twin))));
  const isAsked = !isSent && !isOnWay && (own.state === "waiting" || own.state === "resting");
  const code = childOf(own.application)?.code;
  const asked = useOutlook(isAsked ? { type: "wish", list } : undefined, own, nameTwins(named), { code });
  return {
    isOffered,
    isIncluded,
    include: ({ number }, value) => setChoices({ ...choices, [number]: value }),
    tied: mustActTogether([own, ...included.map(({ application }) => application)], asked) ? included : [],
    resting: restingTwins(twins.filter((twin) => !isIncluded(twin) || !endsBreak(twin.application))),
    asked,
  };
}
