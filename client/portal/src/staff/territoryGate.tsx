// SPDX-License-Identifier: Apache-2.0
/** The frame of a staff page that works in one territory, with the choice among those that the device serves. */
import { language } from "calendar";
import { type ComponentChildren, type ComponentProps, Fragment, type JSX } from "preact";
import { useState } from "preact/hooks";
import { network } from "words";
import { staff } from "words/staff";

import type { Territory } from "../data/answers";
import { keep, recall } from "../data/store";
import { useTerritory } from "../data/territories";
import { Failed, NotLoaded } from "../parts/failed";
import { Frame } from "../parts/frame";
import { useLater } from "../parts/later";
import { useIsAtRisk } from "../parts/leaving";
import type { TownChooser } from "../parts/towns";
import type { Actor, Role } from "./answers";
import { Gate } from "./gate";
import { actorIn, territoriesOf } from "./scope";
import type { Session } from "./session";
import { useServedTowns } from "./towns";

const REMEMBERED = "staffTerritory";

export interface Scope {
  session: Session;
  /** The actor that has the page's role in `territory`. */
  actor: Actor;
  territory: Territory;
  /** Shows CHANGED, which the page has just written, or else reads the territory again. */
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
  return named === null ? recall<number>(REMEMBERED) : /^\d{1,10}$/.test(named) ? Number(named) : undefined;
}

/** Returns the chosen territory, and a function that chooses another one for all staff pages. */
export function useChoice(): [number | undefined, (next: number) => void] {
  const [chosen, setChosen] = useState(firstChoice);
  function choose(next: number): void {
    history.replaceState(null, "", `?territory=${next}`);
    keep(REMEMBERED, next);
    setChosen(next);
  }
  return [chosen, choose];
}

/** Loads the chooser after the page, because most devices serve one territory and never show it. */
export function LaterChooser(props: ComponentProps<typeof TownChooser>): JSX.Element {
  const loaded = useLater(() => import("../parts/towns"));
  if (loaded === undefined) return <p role="status">{!props.value && network.loading}</p>;
  return loaded ? <loaded.TownChooser {...props} /> : <NotLoaded />;
}

interface Chosen {
  /** It is missing until a territory is chosen and read. */
  scope?: Scope;
  /** The choice of territory, and its status. */
  choice: JSX.Element;
  failure: JSX.Element | false;
}

/** Lets the device choose one of the territories in which it has ROLE, and reads that territory. */
export function useChosenTerritory(session: Session, role: Role, belowChoice?: TerritoryGateProps["belowChoice"]): Chosen {
  const towns = useServedTowns(session.actors, role);
  const [chosen, choose] = useChoice();
  const served = territoriesOf(session.actors, role) ?? towns.few?.map(({ territory }) => territory);
  const isOnly = served?.length === 1;
  const number = isOnly ? served[0] : chosen;
  const actor = number ? actorIn(session.actors, role, number) : undefined;
  // A signed request is never answered from a cache, and the phone's copy is not used either.
  const asked = useTerritory(actor && number, { authorize: session.authorize });
  const territory = asked.isAnswered ? asked.value : undefined;
  const isUnknown = asked.problem?.status === 404;
  const isWanted = actor !== undefined && !isUnknown;

  const refresh = (changed?: Territory): void => (changed ? asked.take(changed) : asked.again());
  return {
    scope: territory && actor && { session, actor, territory, refresh },
    choice: (
      <>
        {!isOnly && (
          <div class="screen">
            <LaterChooser towns={towns} id="town" label={staff.town} value={isWanted ? number : undefined} onChange={choose} />
            {towns.value && belowChoice?.(territory)}
          </div>
        )}
        {!!number && !actor && !towns.few && towns.value && <p>{staff.other_device}</p>}
        {isWanted && !territory && !asked.problem && <p role="status">{network.loading}</p>}
      </>
    ),
    failure: !territory && (isWanted || isOnly) && <Failed {...asked} />,
  };
}

/** Leads back to the staff page, which has the task list of TERRITORY. */
export const HomeLink = ({ territory }: { territory?: Territory }): JSX.Element => (
  <a class="home screen" href={`/${language}/staff${territory ? `?territory=${territory.territory}` : ""}`}>
    {staff.home}
  </a>
);

function Choice({ role, title, intro, belowChoice, children, session }: TerritoryGateProps & { session: Session }): JSX.Element {
  const { scope, choice, failure } = useChosenTerritory(session, role, belowChoice);
  const isAtRisk = useIsAtRisk();
  return (
    <Frame
      territory={scope?.territory ?? null}
      band={
        <>
          <HomeLink territory={scope?.territory} />
          <p class="quiet">{scope?.territory.name}</p>
          <h1>{title}</h1>
          {intro && <p class="screen">{intro}</p>}
          <fieldset disabled={isAtRisk}>{choice}</fieldset>
        </>
      }
    >
      {failure}
      {scope && <Fragment key={scope.territory.territory}>{children(scope)}</Fragment>}
    </Frame>
  );
}
