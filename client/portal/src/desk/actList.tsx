// SPDX-License-Identifier: Apache-2.0
/** The actions that apply to an application: the likely one as a button, and the others under their headings. */
import type { JSX } from "preact";
import { network } from "words";
import { act_group as headings, desk } from "words/desk";

import type { Bulletins } from "../data/answers";
import { useAsk } from "../data/ask";
import { useTowns } from "../data/territories";
import { Button } from "../parts/button";
import { territoriesOf } from "../staff/scope";
import { nearTime } from "../words/dates";
import { t } from "../words/say";
import { type Act, actsOf, GROUPS, hintsOf, likelyAct } from "./acts";
import type { FormProps } from "./form";
import { freePlacesFor, openingFor } from "./related";

interface ActListProps extends Pick<FormProps, "application" | "session" | "actor" | "settings" | "hasNotifier"> {
  /** The page already has its primary button, which prints a slip. */
  hasSlips: boolean;
  onChoose: (act: Act) => void;
}

export function ActList({ application, session, actor, settings, hasNotifier, hasSlips, onChoose }: ActListProps): JSX.Element {
  const isOther = (territory: number): boolean => territory !== application.territory;
  const bulletins = useAsk<Bulletins>(`bulletins?territory=${application.territory}`);
  const towns = useTowns({ onlyOpen: true });
  // The list appears at once, so that no action moves under the pointer. If the places or towns are unknown, the form decides.
  if (![bulletins, towns].every(({ value, problem }) => value || problem)) return <p role="status">{network.loading}</p>;

  const office = {
    settings,
    isAdministrator: actor.role === "administrator",
    hasNotifier,
    hasOpenPlace: !bulletins.value || freePlacesFor(application, bulletins.value).size > 0,
    hasOtherTowns: towns.few?.some(({ territory }) => isOther(territory)) ?? true,
    administersOthers: territoriesOf(session.actors, "administrator")?.some(isOther) ?? true,
  };
  const opening = bulletins.value && openingFor(application, bulletins.value);
  const likely = likelyAct(application, office);
  const others = actsOf(application, office).filter((act) => act !== likely);
  const groups = (Object.keys(GROUPS) as (keyof typeof GROUPS)[]).map((name) => ({ name, acts: GROUPS[name].filter((act) => others.includes(act)) }));
  return (
    <div id="acts">
      {likely && (
        <Button filled={!hasSlips} onClick={() => onChoose(likely)}>
          {desk[likely]}
        </Button>
      )}
      <div class="groups">
        {groups.filter(({ acts }) => acts.length > 0).map(({ name, acts }) => (
          <div key={name}>
            <h3>{headings[name]}</h3>
            {acts.map((act) => (
              <button key={act} class="plain" type="button" onClick={() => onChoose(act)}>
                {desk[act]}
              </button>
            ))}
          </div>
        ))}
      </div>
      {opening && <p class="quiet note">{t(desk.next_opening, { when: nearTime(opening, bulletins.value!.now) })}</p>}
      {hintsOf(application, office).map((hint) => (
        <p key={hint} class="quiet note">{hint}</p>
      ))}
    </div>
  );
}
