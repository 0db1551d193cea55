// SPDX-License-Identifier: Apache-2.0
/** The links of the staff page: the pages that a device's roles allow, grouped by how often they are needed. */
import { language } from "calendar";
import type { JSX } from "preact";
import { calendar } from "words/calendar";
import { download_way } from "words/download";
import { invitations_way } from "words/invitations";
import { kindergartens } from "words/kindergartens";
import { overview } from "words/overview";
import { way } from "words/register";
import { reorganising_pages as reorganising } from "words/reorganising";
import { settings } from "words/settings";
import { staff } from "words/staff";
import { work } from "words/work";

import { Way } from "../parts/button";
import type { IconName } from "../parts/icons";
import type { Actor, Role } from "./answers";
import { hasRole } from "./scope";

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

/** In the order of a department's first day. */
const SETUP: Entry[] = [
  { role: "administrator", page: "kindergartens", icon: "plus", name: kindergartens.title, detail: kindergartens.to_kindergartens },
  { role: "administrator", page: "calendar", icon: "calendar", name: calendar.title, detail: calendar.to_calendar },
  { role: "administrator", page: "settings", icon: "clock", name: settings.title, detail: settings.to_settings },
  { role: "administrator", page: "register", icon: "list", name: way.register, detail: way.to_register },
  { role: "administrator", page: "invitations", icon: "mail", name: invitations_way.name, detail: invitations_way.detail },
  { role: "administrator", page: "allow", icon: "phone", name: staff.devices, detail: staff.to_devices },
];

const RARE: Entry[] = [
  { role: "administrator", page: "years", icon: "leave", name: reorganising.years, detail: reorganising.years_way },
  { role: "administrator", page: "move", icon: "forward", name: reorganising.move, detail: reorganising.move_way },
];

/** Whether the menu has a page for ACTOR. Programs, such as a gateway, have none. */
export const hasPages = (actor: Actor): boolean => DAILY.some(({ role }) => hasRole(actor, role));

export function Menu({ actors }: { actors: Actor[] }): JSX.Element {
  const administrators = actors.filter(({ role }) => role === "administrator");
  const byRights = [...administrators, ...actors.filter(({ role }) => role !== "administrator")];

  /** A head has a link for each kindergarten. The other pages offer the choice of territory themselves. */
  function linksOf(entries: Entry[]): JSX.Element[] {
    return entries.flatMap((entry) => {
      const fitting = byRights.filter((actor) => hasRole(actor, entry.role));
      const linked = entry.role === "kindergarten" ? fitting : fitting.slice(0, 1);
      return linked.map((actor) => <Link key={`${actor.number} ${entry.page}`} actor={actor} entry={entry} />);
    });
  }
  return (
    <div class="ways">
      <div class="card rows open">{linksOf(DAILY)}</div>
      {administrators.length > 0 && (
        <>
          <h2>{staff.menu_setup}</h2>
          <div class="card rows open">{linksOf(SETUP)}</div>
          <h2>{staff.menu_rare}</h2>
          <div class="card rows open">{linksOf(RARE)}</div>
        </>
      )}
    </div>
  );
}

function Link({ actor, entry: { page, icon, name, detail } }: { actor: Actor; entry: Entry }): JSX.Element {
  return (
    <Way icon={icon} href={`/${language}/staff/${page}#${actor.number}`} detail={page === "desk" && actor.role === "administrator" ? staff.to_dates : detail}>
      {actor.kindergarten_name ?? name}
    </Way>
  );
}
