// SPDX-License-Identifier: Apache-2.0
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { network } from "words";
import { register } from "words/register";

import type { Territory } from "../data/answers";
import { Problem } from "../data/ask";
import { Button } from "../parts/button";
import type { Actor } from "../staff/answers";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { useWork, Working } from "../staff/working";
import type { Outcome } from "./ledger/outcome";
import type { Checked, Fault } from "./model";
import { compare, type Ledger } from "./queue";

/** Whether the queue lacks the child of such a row. */
const isLeftOut = ({ wrong }: Fault) => !["twice", "overruled", "left", "skipped", "stray_iin"].includes(wrong);

async function loadOutcome() {
  const loaded = await import("./ledger/outcome").catch(() => undefined);
  if (!loaded) throw new Problem("offline", network.offline);
  return loaded.Outcome;
}

interface BringingProps {
  session: Session;
  actor: Actor;
  town: Territory;
  checked: Checked;
  /** The mark of the file. */
  mark: string;
}

/** Compares the checked children with the queue, and brings them in. What is done shows in the next comparison. */
export function Bringing({ session, actor, town, checked, mark }: BringingProps) {
  const work = useWork("register");
  const [last, setLast] = useState<{ of: Checked; ledger: Ledger; Shown: typeof Outcome }>();
  /** The last comparison no longer holds, because a run that wrote entries has failed. */
  const [isStale, setStale] = useState(false);
  const status = useRef<HTMLElement>(null);
  const controller = useMemo(() => new AbortController(), [checked]);
  const job = { session, actor, town, mark, tell: work.tell, signal: controller.signal };
  const compared = last?.of === checked ? last : undefined;
  const isBusy = work.sentence !== undefined;

  useEffect(() => () => controller.abort(), [controller]);

  // What was pressed disappears during the work, and the page would otherwise stay scrolled to its end.
  useEffect(() => void (isBusy && status.current?.focus()), [isBusy]);

  /** Does ACT, then looks at the queue again. */
  const lookAfter = (sentence?: string, act?: () => Promise<void>) =>
    work.run(async (begin) => {
      setStale(true);
      if (sentence) begin(sentence);
      await act?.();
      if (job.signal.aborted) return;
      begin(register.comparing);
      const Shown = await loadOutcome();
      setLast({ of: checked, ledger: await compare(checked, job), Shown });
      setStale(false);
    });
  return (
    <>
      <section ref={status} tabIndex={-1}>
        {(!compared || isStale) && !isBusy && checked.children.length + checked.gone.length > 0 && (
          <>
            <p>{register.compare_how}</p>
            <Button filled onClick={() => lookAfter()}>
              {register.compare}
            </Button>
          </>
        )}
        <Working {...work} />
        <Refused problem={work.problem} better={{ too_many: register.used_up }} />
      </section>
      {compared && (
        <compared.Shown ledger={compared.ledger} job={job} town={town} leftOut={checked.faults.filter(isLeftOut).length} isBusy={isBusy || isStale} onAct={lookAfter} />
      )}
    </>
  );
}
