// SPDX-License-Identifier: Apache-2.0
/** The department's overview of a territory, or of the area that the address names. Each of its questions is answered in
 * words, by a chart and by a table. */
import { language } from "calendar";
import type { JSX } from "preact";
import { useLayoutEffect, useMemo, useState } from "preact/hooks";
import { table as tableWords } from "words";
import { overview as words } from "words/overview";

import { useAsk } from "../../data/ask";
import { sum, withDistinctNames } from "../../overview/answer";
import { AreaOverview, LinksAbove } from "../../overview/areaPage";
import { type AreaAddress, linksAbove, readAddress } from "../../overview/areas";
import { Answers, Progress } from "../../overview/body";
import type { Figures } from "../../overview/figures";
import { SHORTAGE_QUESTIONS } from "../../overview/shortage";
import { lastReportsOf, UNUSED_QUESTIONS, WEEK_BOUNDS } from "../../overview/unused";
import { WAITING_QUESTIONS } from "../../overview/waiting";
import { WitnessNotices } from "../../overview/witnesses";
import { Gate } from "../../staff/gate";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";

export const title = words.title;

const QUESTIONS = [...WAITING_QUESTIONS, ...SHORTAGE_QUESTIONS, ...UNUSED_QUESTIONS];

export function Page(): JSX.Element {
  const [address, setAddress] = useState<AreaAddress>();
  useLayoutEffect(() => setAddress(readAddress(location.search)), []);
  return address ? (
    <Gate role="clerk" title={title}>
      {(session) => <AreaOverview {...{ session, address }} />}
    </Gate>
  ) : (
    <TerritoryGate role="clerk" title={title} intro={words.intro} belowChoice={(chosen) => <LinksAbove links={linksAbove("territory", chosen?.territory, chosen?.contacts)} />}>
      {(scope) => <Overview {...scope} />}
    </TerritoryGate>
  );
}

function Overview({ session, territory }: Scope): JSX.Element {
  const asked = useAsk<Figures>(`territories/${territory.territory}/overview?lang=${language}`, { authorize: session.authorize });
  const figures = useMemo(() => asked.value && withDistinctNames(asked.value), [asked.value]);
  const isEmpty = figures && figures.queues.length + figures.kindergartens.length + sum(Object.values(figures.states)) === 0;
  const subject = { label: tableWords.territory, name: territory.name, number: territory.territory, fileName: String(territory.territory) };
  return (
    <>
      <WitnessNotices territory={territory.territory} />
      <Progress asked={asked} />
      {isEmpty && <p class="notice">{words.empty}</p>}
      {figures && !isEmpty && <Answers questions={QUESTIONS} {...{ figures, subject }} reports={lastReportsOf(figures)} bounds={WEEK_BOUNDS} />}
    </>
  );
}
