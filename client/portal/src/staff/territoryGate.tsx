// SPDX-License-Identifier: Apache-2.0
/** The frame of a staff page that works in one territory, with the choice among those that the device serves. */
import { language } from "calendar";
import { type ComponentChildren, Fragment, type JSX } from "preact";
import { useState } from "preact/hooks";
import { network } from "words";
import { staff } from "words/staff";

import type { Territories, Territory } from "../data/answers";
import { useAsk } from "../data/ask";
import { keep, recall } from "../data/store";
import { Failed } from "../parts/failed";
import { Frame } from "../parts/frame";
import { Select } from "../parts/select";
import type { Actor, Role } from "./answers";
import { Gate } from "./gate";
import { actorIn } from "./scope";
import type { Session } from "./session";

const REMEMBERED = "staffTerritory";

export interface Scope {
  session: Session;
  /** The actor that has the page's role in `territory`. */
  actor: Actor;
  territory: Territory;
  /** All territories, including those that the device does not serve. */
  territories: Territory[];
  /** Shows CHANGED, which the page has just written, or else reads the territories again. */
  refresh: (changed?: Territory) => void;
}

interface TerritoryGateProps {
  role: Role;
  title: string;
  intro?: string;
  /** Draws something below the choice of territory. A device that serves only one territory has no such choice. */
  belowChoice?: (chosen?: Territory) => ComponentChildren;
  /** Draws the page's body. Its state is discarded when another territory is chosen. */
  children: (scope: Scope) => ComponentChildren;
}

/** Returns the address of the staff page PAGE for TERRITORY. */
export const staffPage = (page: string, territory: number): string => `/${language}/staff/${page}?territory=${territory}`;

export function TerritoryGate(props: TerritoryGateProps): JSX.Element {
  return (
    <Gate role={props.role} title={props.title}>
      {(session) => <Choice {...props} session={session} />}
    </Gate>
  );
}

/** Returns the territory that the address names, or else the device's last choice. */
function firstChoice(): number | undefined {
  const named = new URLSearchParams(location.search).get("territory");
  return named === null ? recall<number>(REMEMBERED) : Number(named);
}

function Choice({ role, title, intro, belowChoice, children, session }: TerritoryGateProps & { session: Session }): JSX.Element {
  // A signed request is never answered from a cache.
  const asked = useAsk<Territories>("territories", { authorize: session.authorize });
  const [chosen, setChosen] = useState(firstChoice);
  const territories = asked.value?.territories ?? [];
  const served = territories.filter(({ territory }) => actorIn(session.actors, role, territory));
  const territory = served.length === 1 ? served[0] : served.find((one) => one.territory === chosen);
  const actor = territory && actorIn(session.actors, role, territory.territory);

  function choose(number: number): void {
    history.replaceState(null, "", `?territory=${number}`);
    keep(REMEMBERED, number);
    setChosen(number);
  }
  function refresh(changed?: Territory): void {
    if (changed) asked.take({ ...asked.value!, territories: territories.map((one) => (one.territory === changed.territory ? changed : one)) });
    else asked.again();
  }
  return (
    <Frame
      territory={territory}
      band={
        <>
          <p class="quiet">{territory?.name}</p>
          <h1>{title}</h1>
          {intro && <p class="screen">{intro}</p>}
          {served.length > 1 && (
            <div class="screen">
              <Select
                id="town"
                label={staff.town}
                value={territory?.territory}
                options={served.map((one) => ({ value: one.territory, label: one.name }))}
                onChange={choose}
              />
              {belowChoice?.(territory)}
            </div>
          )}
          {!asked.value && !asked.problem && <p role="status">{network.loading}</p>}
        </>
      }
    >
      {!asked.value && <Failed {...asked} />}
      {territory && actor && <Fragment key={territory.territory}>{children({ session, actor, territory, territories, refresh })}</Fragment>}
    </Frame>
  );
}
