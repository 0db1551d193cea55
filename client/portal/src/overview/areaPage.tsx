// SPDX-License-Identifier: Apache-2.0
/** The overview of a district, a region or the country, and the links that lead up to one. */
import type { JSX } from "preact";
import { useLayoutEffect } from "preact/hooks";
import { area as say, overview as words } from "words/overview";

import { useAsk } from "../data/ask";
import { useTowns } from "../data/territories";
import { Frame } from "../parts/frame";
import type { Session } from "../staff/session";
import { t } from "../words/say";
import { AREA_QUESTIONS, sayWhichParts } from "./areaQuestions";
import { type AreaAddress, areaName, figuresPath, linksAbove, pageOf } from "./areas";
import { Answers, Progress } from "./body";
import type { AreaFigures } from "./figures";
import { WitnessNotices } from "./witnesses";

export function LinksAbove({ links }: { links: { name: string; href: string }[] }): JSX.Element | null {
  if (links.length === 0) return null;
  return (
    <nav class="legend areas screen" aria-label={say.above}>
      <span class="whole">{say.above}:</span>
      {links.map(({ name, href }) => (
        <a class="whole" href={href}>
          {name}
        </a>
      ))}
    </nav>
  );
}

export function AreaOverview({ session, address }: { session: Session; address: AreaAddress }): JSX.Element {
  const asked = useAsk<AreaFigures>(figuresPath(address), { authorize: session.authorize });
  useLayoutEffect(() => document.documentElement.classList.add("of-area"), []);
  const figures = asked.value;
  const hasUnopened = Boolean(useTowns().value?.unopened);
  const refusal = asked.problem?.type === "not_allowed" ? say.not_allowed : asked.problem?.type === "unknown_territory" && asked.problem.title;
  return (
    <Frame
      territory={null}
      band={
        <>
          <p class="quiet">{figures && areaName(figures)}</p>
          <h1>{words.title}</h1>
          {figures && <p>{t(say.size, { n: figures.territories })}</p>}
          {figures && hasUnopened && <p>{say.unopened}</p>}
          {figures && <LinksAbove links={linksAbove(figures.area, figures.territory, figures)} />}
        </>
      }
    >
      {refusal ? (
        <p class="notice" role="alert">
          {refusal} <a href={location.pathname}>{say.back}</a>
        </p>
      ) : (
        <Progress asked={asked} />
      )}
      {figures && !refusal && (
        <>
          <WitnessNotices territory={figures.territory} />
          <Pages figures={figures} />
          <Answers
            questions={AREA_QUESTIONS}
            figures={figures}
            subject={{ label: say.area, name: areaName(figures), fileName: figures.area === "country" ? "country" : `${figures.area}-${figures.territory}` }}
            reports={figures.last_reports}
            bounds={figures.report_weeks}
          />
        </>
      )}
    </Frame>
  );
}

/** Leads to the other parts of an area that has more than one response holds. */
function Pages({ figures }: { figures: AreaFigures }): JSX.Element | null {
  const { area, territory, first, next } = figures;
  const which = sayWhichParts(figures);
  if (!which) return null;
  return (
    <div class="notice">
      <p>{which}</p>
      <p class="legend areas screen">
        {first > 1 && (
          <a class="whole" href={pageOf(area, territory)}>
            {say.first_parts}
          </a>
        )}
        {next !== null && (
          <a class="whole" href={pageOf(area, territory, next)}>
            {say.next_parts}
          </a>
        )}
      </p>
    </div>
  );
}
