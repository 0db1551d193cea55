// SPDX-License-Identifier: Apache-2.0
/** What the page "Check it yourself" shows about witnesses. It arrives after the check, which never waits for it. */
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { observers as words } from "words/families";

import { ask, useAsk } from "../data/ask";
import { Icon } from "../parts/icons";
import type { Report } from "../proof/verify";
import type { Sighting } from "../proof/witnessLink";
import { t } from "../words/say";
import { useLocalClock } from "./localClock";
import { findOutcome, type Outcome } from "./outcome";
import { sayList, saySeen } from "./sentences";
import type { Witness, WitnessStatus } from "./status";

/** Returns the gateway's status of its witnesses and, if REPORT is right, what they saw of it. Either may never come. */
export function useWitnesses(report?: Report): { status?: WitnessStatus; outcome?: Outcome } {
  const { value: status, take } = useAsk<WitnessStatus>("witnesses");
  const [found, setFound] = useState<{ report: Report; outcome?: Outcome }>();

  useEffect(() => {
    if (!report?.right) return undefined;
    let isShown = true;
    const find = async (): Promise<void> => {
      // The origin may have changed since the page was opened, and the link would then look wrong.
      const current = await ask<WitnessStatus>("witnesses", { isAgain: true });
      take(current);
      const outcome = await findOutcome(report.proof.checkpoint, current);
      if (isShown) setFound({ report, outcome });
    };
    find().catch(() => undefined); // Without an answer, the page claims nothing about witnesses.
    return () => {
      isShown = false;
    };
  }, [report]);
  return { status, outcome: found?.report === report ? found?.outcome : undefined };
}

/** The last row of the findings. */
export function SightingsRow({ sightings, territory }: { sightings: Sighting[]; territory?: number }): JSX.Element | null {
  const clock = useLocalClock(territory);
  const isSeen = sightings.length > 0;
  if (!clock) return null;
  return (
    <li>
      <span class={isSeen ? "forward" : "quiet"}>
        <Icon name={isSeen ? "check" : "clock"} />
      </span>
      <div class="witnesses">
        {isSeen && <h2>{words.seen}</h2>}
        <p class="quiet">{isSeen ? saySeen(sightings, clock) : words.not_yet}</p>
      </div>
    </li>
  );
}

/** True if a witness refuses the ledger and none cosigns it. One faulty witness among working ones is only a warning. */
export const isLedgerDisputed = (witnesses: Witness[] = []): boolean =>
  witnesses.some(({ state }) => state === "fork") && !witnesses.some(({ state }) => state === "cosigned");

export function ForkWarning({ witnesses = [] }: { witnesses?: Witness[] }): JSX.Element | null {
  const names = witnesses.filter(({ state }) => state === "fork").map(({ name }) => name);
  if (names.length === 0) return null;
  return (
    <div class="card witnesses" role="alert">
      <h2 class="error">{words.fork}</h2>
      <p>{t(names.length === 1 ? words.fork_by_one : words.fork_by_several, { names: sayList(names) })}</p>
      <p>{words.fork_advice}</p>
    </div>
  );
}

export const AboutWitnesses = (): JSX.Element => (
  <section class="witnesses">
    <h2>{words.about}</h2>
    <p>{words.about_who}</p>
    <p>{words.about_page}</p>
  </section>
);
