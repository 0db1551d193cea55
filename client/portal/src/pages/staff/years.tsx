// SPDX-License-Identifier: Apache-2.0
/** An administrator closes the birth years that have reached school age. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { reorganising_pages as pages, years as words } from "words/reorganising";

import { lastSchoolYear } from "../../data/years";
import { Pending } from "../../parts/failed";
import { closeYears } from "../../reorganising/closing";
import { ClosingForm } from "../../reorganising/closingForm";
import type { Refusals } from "../../reorganising/job";
import { readCurrent } from "../../reorganising/listing";
import { RefusedEntries, Running, useJob } from "../../reorganising/parts";
import { useRead } from "../../staff/read";
import { Refused } from "../../staff/refused";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";
import { t } from "../../words/say";

export const title = pages.years;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="administrator" title={title} intro={pages.years_intro}>
      {(scope) => <Years {...scope} />}
    </TerritoryGate>
  );
}

function Years(scope: Scope): JSX.Element {
  const { session, territory: town } = scope;
  const read = useRead(() => readCurrent(session, town.territory, lastSchoolYear(town.now)));
  const [result, setResult] = useState<{ ended: number; refusals: Refusals }>();
  const { work, isBusy, start } = useJob(scope, () => {
    scope.refresh();
    read.again();
  });
  const { value } = read;

  if (isBusy) return <Running work={work} />;
  return (
    <>
      <Refused problem={work.problem} />
      {result && (
        <p class="notice" role="status">
          {t(words.done, { n: result.ended })}
        </p>
      )}
      <RefusedEntries refusals={result?.refusals} />
      {!value && <Pending {...read} />}
      {value && (
        <ClosingForm
          all={value.applications}
          town={town}
          onClose={(closing) => {
            setResult(undefined);
            start(async (job) => setResult(await closeYears(job, town, closing)));
          }}
        />
      )}
    </>
  );
}
