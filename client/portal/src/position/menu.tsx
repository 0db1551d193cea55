// SPDX-License-Identifier: Apache-2.0
/** The links from the overview to the other views. */
import type { VNode } from "preact";
import { views } from "words/families";

import type { Family } from "../number/family";
import { Way } from "../parts/button";
import type { Titles } from "./view";

const ICONS = { wishes: "list", telling: "mail", why: "info", more: "print", break: "clock", decline: "undo", leave: "leave" } as const;

export function Menu({ titles, family: { reach, changed } }: { titles: Titles; family: Family }): VNode {
  const warnings: Titles = { telling: reach === "unreached" && views.unreached, wishes: changed.list.length > 0 && views.changed };
  // A family that has got its place may think that it should leave the queue, so it is offered declining instead.
  const offered: Titles = { ...titles, leave: !titles.decline && titles.leave };
  const listed = (Object.keys(ICONS) as (keyof typeof ICONS)[]).filter((view) => offered[view]);
  return (
    <div class="rows open screen menu">
      {listed.map((view) => (
        <Way key={view} icon={ICONS[view]} href={`#${view}`}>
          {warnings[view] || titles[view]}
        </Way>
      ))}
    </div>
  );
}
