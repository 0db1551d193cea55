// SPDX-License-Identifier: Apache-2.0
/** For administrators: the coming year's days off, and the forms that enter holidays, decrees and local days off. */
import type { JSX } from "preact";
import { calendar as page, days as words } from "words/calendar";

import type { Calendar } from "../../calendar/days";
import { DecreeForm, HolidaysForm, PeriodForm } from "../../calendar/forms";
import { Section } from "../../calendar/section";
import { HolidayWarning } from "../../calendar/warning";
import { Year } from "../../calendar/year";
import { ask, useAsk } from "../../data/ask";
import { Failed, Pending } from "../../parts/failed";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";

export const title = page.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="administrator" title={title} intro={page.intro}>
      {(scope) => <Days scope={scope} />}
    </TerritoryGate>
  );
}

function Days({ scope }: { scope: Scope }): JSX.Element {
  const path = `territories/${scope.territory.territory}/calendar`;
  const question = { authorize: scope.session.authorize };
  const asked = useAsk<Calendar>(path, question);
  const calendar = asked.value;

  if (!calendar) return <Pending {...asked} />;
  const common = { scope, calendar, reload: () => ask<Calendar>(path, question).then(asked.take, asked.again) };
  return (
    <>
      <Failed {...asked} />
      <HolidayWarning calendar={calendar} />
      <div class="columns">
        <Section id="holidays" title={words.holidays} Form={HolidaysForm} {...common} />
        <div>
          <Section id="decree" title={words.decree} Form={DecreeForm} {...common} />
          <Section id="period" title={words.period} Form={PeriodForm} {...common} />
        </div>
      </div>
      <Year calendar={calendar} />
    </>
  );
}
