// SPDX-License-Identifier: Apache-2.0
import { useEffect, useMemo, useState } from "preact/hooks";
import { register } from "words/register";

import type { Territory } from "../data/answers";
import type { Problem } from "../data/ask";
import { useNotifications } from "../data/config";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import type { Actor } from "../staff/answers";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { useWork, Working } from "../staff/working";
import { t } from "../words/say";
import type { Checked, Fault } from "./check";
import { Contacts } from "./contacts";
import { Done } from "./done";
import { Faults } from "./faults";
import { bring, compare, type Compared, renew } from "./queue";

/** What the queue says against a child; nothing for those that are in it as the file has them, or can be. */
function faultOf({ sheet, row, place, application, day: filed, applied_day: day }: Compared): Fault | undefined {
  if (place === "nobody") return { sheet, row, wrong: "nobody" };
  if (place === "queued") return { sheet, row, wrong: "in_queue", application, day };
  if (place === "ended") return { sheet, row, wrong: "ended", application, day };
  return day === filed ? undefined : { sheet, row, wrong: "other_day", application, day };
}

/** Whether the queue lacks the child of such a row. */
const isLeftOut = ({ wrong }: Fault) => !["twice", "overruled", "left", "skipped", "stray_iin", "in_queue", "other_day", "ended"].includes(wrong);

/** New codes end those that families may have on paper, so this asks. The question stands below, where a double click does not
 * reach its answer. */
function Renew({ n, hasNotifier, onYes }: { n: number; hasNotifier: boolean; onYes: () => void }) {
  const [isAsking, setAsking] = useState(false);
  return (
    <>
      <section class="notice">
        <h2>{t(register.elsewhere, { n })}</h2>
        <p>{register.elsewhere_how}</p>
        <Button onClick={() => setAsking(true)}>{t(register.new_codes, { n })}</Button>
      </section>
      {isAsking && (
        <Confirm question={t(register.renew_sure, { n })} act={register.renew_yes} onYes={onYes} onNo={() => setAsking(false)}>
          {register.renew_ends} {hasNotifier && register.renew_erases}
        </Confirm>
      )}
    </>
  );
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
  const work = useWork();
  const [compared, setCompared] = useState<Compared[]>();
  const [refused, setRefused] = useState(new Map<number, Problem>());
  const [reachable, setReachable] = useState(new Set<number>());
  const hasNotifier = useNotifications();
  const imported = useMemo(() => compared?.filter(({ place }) => place === "ours" || place === "elsewhere") ?? [], [compared]);
  const job = { session, actor, town, mark, tell: work.tell };

  useEffect(() => setCompared(undefined), [checked]);

  const at = (place: Compared["place"]) => compared?.filter((child) => child.place === place && !refused.has(child.row)) ?? [];
  const [missing, elsewhere, ours] = [at("new"), at("elsewhere"), at("ours")];
  const isClosed = town.settings.register_closed;

  /** Does ACT, then looks at the queue again. */
  const lookAfter = (sentence?: string, act?: () => Promise<void>) =>
    work.run(async (begin) => {
      if (sentence) begin(sentence);
      await act?.();
      begin(register.comparing);
      setCompared(await compare(checked.children, job));
    });
  const bringIn = () => lookAfter(register.bringing, async () => setRefused(await bring(missing, job)));

  const faults = [
    ...(compared ?? []).flatMap((child) => faultOf(child) ?? []),
    ...[...refused].map(([row, { title }]): Fault => ({ sheet: "", row, wrong: "refused", why: title })),
  ].sort((a, b) => a.row - b.row);
  const isBusy = work.sentence !== undefined;
  const counts = { present: ours.length + elsewhere.length + at("queued").length, missing: missing.length, left: [...checked.faults, ...faults].filter(isLeftOut).length };
  return (
    <>
      <Faults faults={faults} title={t(register.wrong, { n: faults.length })} />
      <section>
        {!compared && !isBusy && checked.children.length > 0 && (
          <>
            <p>{register.compare_how}</p>
            <Button filled onClick={() => lookAfter()}>
              {register.compare}
            </Button>
          </>
        )}
        {missing.length > 0 && !isBusy && !isClosed && (
          <Button filled onClick={bringIn}>
            {t(register.bring, { n: missing.length })}
          </Button>
        )}
        {missing.length > 0 && isClosed && <p>{t(register.closed, { town: town.name })}</p>}
        <Working {...work} />
        <Refused problem={work.problem} better={{ too_many: register.used_up }} />
      </section>
      {elsewhere.length > 0 && !isBusy && (
        <Renew n={elsewhere.length} hasNotifier={hasNotifier} onYes={() => lookAfter(register.bringing, () => renew(elsewhere, job))} />
      )}
      {hasNotifier && imported.length > 0 && !isBusy && <Contacts imported={imported} job={job} onSaved={(saved) => setReachable(new Set(saved))} />}
      {ours.length > 0 && !isBusy && <Done children={ours} reachable={reachable} counts={counts} session={session} actor={actor} town={town} />}
    </>
  );
}
