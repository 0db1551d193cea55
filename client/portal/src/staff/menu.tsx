// SPDX-License-Identifier: Apache-2.0
/** The links of the staff page: the pages that a device's roles allow, grouped by how often they are needed. */
import { language } from "calendar";
import type { JSX } from "preact";
import { network } from "words";
import { calendar } from "words/calendar";
import { download_way } from "words/download";
import { kindergartens } from "words/kindergartens";
import { overview } from "words/overview";
import { way } from "words/register";
import { reorganising_pages as reorganising } from "words/reorganising";
import { settings } from "words/settings";
import { allow, staff } from "words/staff";
import { work } from "words/work";

import type { Towns } from "../data/territories";
import { TaskList } from "../firstDay/list";
import { useProgress } from "../firstDay/progress";
import { Way } from "../parts/button";
import type { IconName } from "../parts/icons";
import type { Actor, Role } from "./answers";
import { hasRole } from "./scope";
import type { Session } from "./session";
import { LaterChooser, useChoice } from "./territoryGate";
import { useServedTowns } from "./towns";

interface Entry {
  role: Role;
  page: string;
  icon: IconName;
  name: string;
  detail: string;
}

const DAILY: Entry[] = [
  { role: "kindergarten", page: "kindergarten", icon: "plus", name: staff.kindergarten, detail: staff.to_kindergarten },
  { role: "clerk", page: "desk", icon: "search", name: staff.desk, detail: staff.to_desk },
  { role: "clerk", page: "work", icon: "call", name: work.title, detail: work.to_work },
  { role: "clerk", page: "overview", icon: "info", name: overview.title, detail: overview.to_overview },
  { role: "auditor", page: "ledger", icon: "save", name: download_way.title, detail: download_way.detail },
];

/** On the first day, the task list leads to these pages instead. */
const SETUP: Entry[] = [
  { role: "administrator", page: "kindergartens", icon: "plus", name: kindergartens.title, detail: kindergartens.to_kindergartens },
  { role: "administrator", page: "calendar", icon: "calendar", name: calendar.title, detail: calendar.to_calendar },
  { role: "administrator", page: "settings", icon: "clock", name: settings.title, detail: settings.to_settings },
  { role: "administrator", page: "register", icon: "list", name: way.register, detail: way.to_register },
  { role: "administrator", page: "allow", icon: "phone", name: allow.title, detail: staff.to_devices },
];

const RARE: Entry[] = [
  { role: "administrator", page: "years", icon: "leave", name: reorganising.years, detail: reorganising.years_way },
  { role: "administrator", page: "move", icon: "forward", name: reorganising.move, detail: reorganising.move_way },
];

/** Whether the menu has a page for ACTOR. Programs, such as a gateway, have none. */
export const hasPages = (actor: Actor): boolean => DAILY.some(({ role }) => hasRole(actor, role));

export function Menu({ session }: { session: Session }): JSX.Element {
  const isAdministrator = session.actors.some((actor) => hasRole(actor, "administrator"));
  return isAdministrator ? <TerritoryMenu session={session} /> : <div class="ways columns"><Group actors={session.actors} entries={DAILY} /></div>;
}

/** An administrator of several territories chooses whose tasks are listed. */
function TerritoryMenu({ session }: { session: Session }): JSX.Element {
  const towns = useServedTowns(session.actors, "administrator");
  const [chosen, choose] = useChoice();
  return (
    <>
      {towns.value && towns.value.total > 1 && (
        <section>
          <LaterChooser towns={towns} id="territory" label={staff.town} value={chosen} onChange={choose} />
        </section>
      )}
      <AdministratorMenu key={chosen} {...{ session, chosen, towns }} />
    </>
  );
}

/** The daily pages do not wait for the task list, so that a slow request does not delay the day's work. */
function AdministratorMenu({ session, chosen, towns }: { session: Session; chosen?: number; towns: Towns }): JSX.Element {
  const progress = useProgress(session, chosen, towns);
  const { actors } = session;
  const isFirstDay = !progress.isLoading && progress.isFirstDay;
  const rare = <Group actors={actors} entries={RARE} title={staff.menu_rare} />;
  return (
    <div class="ways columns">
      {isFirstDay && (
        <div key="tasks">
          <TaskList {...progress} />
        </div>
      )}
      <div key="daily">
        <Group actors={actors} entries={DAILY} title={staff.menu_daily} />
        {isFirstDay ? rare : !progress.isLoading && <TaskList {...progress} />}
        {progress.isLoading && <p role="status">{network.loading}</p>}
      </div>
      {!isFirstDay && (
        <div key="setup">
          <Group actors={actors} entries={SETUP} title={staff.menu_setup} />
          {rare}
        </div>
      )}
    </div>
  );
}

const wholeOf = ({ kindergarten, section }: Actor): number => section?.parent ?? kindergarten;

/** A head has one link for each kindergarten, however many sections it has. The other pages offer the choice of territory themselves. */
function Group({ actors, entries, title }: { actors: Actor[]; entries: Entry[]; title?: string }): JSX.Element {
  const byRights = [...actors.filter(({ role }) => role === "administrator"), ...actors.filter(({ role }) => role !== "administrator")];
  const links = entries.flatMap(({ role, page, icon, name, detail }) => {
    const fitting = byRights.filter((actor) => hasRole(actor, role));
    const linked = role === "kindergarten" ? fitting.filter((actor) => actor === fitting.find((other) => wholeOf(other) === wholeOf(actor))) : fitting.slice(0, 1);
    return linked.map((actor) => (
      <Way key={`${actor.number} ${page}`} icon={icon} href={`/${language}/staff/${page}#${actor.number}`} detail={page === "desk" && actor.role === "administrator" ? staff.to_dates : detail}>
        {actor.section?.name ?? actor.kindergarten_name ?? name}
      </Way>
    ));
  });
  return (
    <section>
      {title && <h2>{title}</h2>}
      <div class="rows open">{links}</div>
    </section>
  );
}
