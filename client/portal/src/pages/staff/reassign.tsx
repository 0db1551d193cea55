// SPDX-License-Identifier: Apache-2.0
/** A clerk reassigns attending children between the sections of a kindergarten. The fragment names the section that they leave. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { reassigning as words } from "words/kindergartens";

import { useAsk } from "../../data/ask";
import { useFragment } from "../../data/fragment";
import { type StoredKindergartens, storedPath } from "../../kindergartens/stored";
import { sectionTitle, wholesOf } from "../../kindergartens/whole";
import { Pending } from "../../parts/failed";
import { Form } from "../../reassigning/form";
import type { Plan } from "../../reassigning/plan";
import { Result } from "../../reassigning/result";
import { forgetPlan, recallPlan, writePlan } from "../../reassigning/writing";
import { LongSelect } from "../../staff/longSelect";
import { Refused } from "../../staff/refused";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";
import { useWork, Working } from "../../staff/working";
import { byName } from "../../words/names";

export const title = words.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="clerk" title={title} intro={words.intro}>
      {(scope) => <Reassigning {...scope} />}
    </TerritoryGate>
  );
}

function Reassigning(scope: Scope): JSX.Element {
  const { session } = scope;
  const { territory } = scope.territory;
  const asked = useAsk<StoredKindergartens>(storedPath(territory), { authorize: session.authorize });
  const sections = useMemo(
    () =>
      wholesOf(asked.value?.kindergartens ?? [])
        .flatMap((whole) => whole.sections.map(({ stored: { kindergarten } }) => ({ whole, value: kindergarten, label: sectionTitle(whole, kindergarten) })))
        .sort((a, b) => byName(a.label, b.label)),
    [asked.value],
  );
  const [from, setFrom] = useState<number>();
  const [plan, setPlan] = useState(() => recallPlan(territory));
  const work = useWork("kindergartens");
  useFragment(() => setFrom(Number(location.hash.slice(1))));

  const write = (planned: Plan): void =>
    work.run(async (begin) => {
      begin(words.writing);
      setPlan(planned);
      await writePlan(scope, territory, planned, work.tell);
      setPlan({ ...planned, isComplete: true });
    });
  function close(done: Plan): void {
    forgetPlan(territory, done);
    setPlan(recallPlan(territory));
  }
  if (!asked.value) return <Pending {...asked} />;
  if (work.sentence !== undefined) return <Working {...work} />;
  const source = sections.find(({ value }) => value === from);
  if (plan) {
    return (
      <>
        <Refused problem={work.problem} />
        <Result key={plan.occasion} session={session} plan={plan} title={sections.find(({ value }) => value === plan.to)?.label ?? String(plan.to)} onFinish={() => write(plan)} onClose={() => close(plan)} />
      </>
    );
  }
  if (sections.length === 0) return <p>{words.no_sections}</p>;
  return (
    <>
      <LongSelect id="from" label={words.from} value={source?.value} options={sections} onChange={setFrom} />
      {source && <Form key={source.value} {...scope} whole={source.whole} from={source.value} onWrite={write} />}
    </>
  );
}
