// SPDX-License-Identifier: Apache-2.0
/** The links from the overview to the other views. */
import type { VNode } from "preact";
import { views } from "words/families";

import type { Reach } from "../number/progress";
import { Way } from "../parts/button";
import type { Titles, View } from "./view";

const ICONS = { wishes: "list", telling: "mail", why: "info", more: "print", break: "clock", leave: "leave" } as const;

export function Menu({ titles, reach }: { titles: Titles; reach: Reach }): VNode {
  const labelOf = (view: View) => (view === "telling" && reach === "unreached" ? views.unreached : titles[view]);
  const listed = (Object.keys(ICONS) as (keyof typeof ICONS)[]).filter((view) => titles[view]);
  return (
    <div class="rows open screen menu">
      {listed.map((view) => (
        <Way key={view} icon={ICONS[view]} href={`#${view}`}>
          {labelOf(view)}
        </Way>
      ))}
    </div>
  );
}
