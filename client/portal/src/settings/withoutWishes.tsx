// SPDX-License-Identifier: Apache-2.0
/** Says how many families have no list of wishes, before a territory starts to assign places by wishes. */
import { network } from "words";
import { settings as words } from "words/settings";

import type { Queues } from "../data/answers";
import { useAsk } from "../data/ask";
import { Failed } from "../parts/failed";
import type { Session } from "../staff/session";
import { t } from "../words/say";

export function WithoutWishes({ session, territory }: { session: Session; territory: number }) {
  const asked = useAsk<Queues>(`territories/${territory}/queues`, { authorize: session.authorize });
  const n = asked.value?.queues.reduce((sum, { without_wishes = 0 }) => sum + without_wishes, 0);
  return (
    <div id="without-wishes" class="note" role="status">
      {n !== undefined && <p class="bold">{t(words.without_wishes, { n })}</p>}
      {n === undefined && !asked.problem && <p>{network.loading}</p>}
      {n === undefined && asked.problem && <p class="bold">{words.without_wishes_unknown}</p>}
      {n !== 0 && <p>{words.without_wishes_how}</p>}
      {n === undefined && <Failed {...asked} />}
    </div>
  );
}
