// SPDX-License-Identifier: Apache-2.0
/** The notice that the history was restarted, for families and for staff. */
import type { JSX } from "preact";
import { observers as words } from "words/families";

import { useLocalClock } from "./localClock";
import { sayRestart } from "./sentences";
import type { Restart } from "./status";

interface Props {
  restart: Restart;
  territory?: number;
  /** What the reader should do. */
  advice?: string;
}

export function RestartNotice({ restart, territory, advice }: Props): JSX.Element | null {
  const clock = useLocalClock(territory);
  if (!clock) return null;
  return (
    <section class="notice witnesses">
      <h2>{words.restart}</h2>
      <p>{sayRestart(restart, clock)}</p>
      {advice && <p>{advice}</p>}
    </section>
  );
}
