// SPDX-License-Identifier: Apache-2.0
/** The links from the overview to the other views. */
import type { VNode } from "preact";
import { views } from "words/families";

import { adviseOn } from "../number/advice";
import { findTask, viewOf } from "../number/progress";
import type { Situation } from "../number/situation";
import { Way } from "../parts/button";
import type { Titles } from "./view";

const ICONS = { wishes: "list", telling: "mail", why: "info", more: "print", break: "clock", decline: "undo", leave: "leave" } as const;

export function Menu({ titles, application, family: { list, reach, changed } }: Situation & { titles: Titles }): VNode {
  const advice = adviseOn(application);
  const hasChanged = changed.list.length > 0;
  const warnings: Titles = {
    telling: reach === "unreached" && views.unreached,
    wishes: hasChanged ? views.changed : advice === "option" && views.open,
  };
  // A family that has got its place may think that it should leave the queue, so it is offered declining instead.
  const offered: Titles = { ...titles, leave: !titles.decline && titles.leave };
  // Below an open place or a twin's, the task's button replaces its link here, so that the page gains no control.
  const task = (advice === "take" || list?.hasPlacedTwin) && findTask(list, reach, hasChanged);
  if (task) offered[viewOf(task)] = false;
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
