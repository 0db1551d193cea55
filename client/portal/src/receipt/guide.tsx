// SPDX-License-Identifier: Apache-2.0
/** Leads a family on from its receipt, one step on each screen: the code, the kindergartens, the notifications. The
 * fragment names the step, so that the back button and a reload work. The position page is the last step. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { network } from "words";
import { receipt, steps, task } from "words/families";

import type { Application, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { useFragment } from "../data/fragment";
import { Checklist, type StepName, stepsOf } from "../number/checklist";
import { useFamily, useForms } from "../number/family";
import { findListTask } from "../number/progress";
import { Button } from "../parts/button";
import { NotLoaded } from "../parts/failed";
import { Frame } from "../parts/frame";
import { t } from "../words/say";

/** The list of steps, and the link to the next one. */
export interface Guidance {
  checklist: VNode;
  href: string;
  label: string;
}

const PREFIX = "#step-";

/** Returns the screen of a later step, or else the guidance for the receipt itself. Returns neither if the family has no
 * further step. */
export function useGuide(child: Child, application: Application | undefined, town: Territory | undefined, again: () => void) {
  const family = useFamily(application, child, town, again);
  const [wanted, setWanted] = useState("");
  useFragment(() => setWanted(location.hash));

  const names = stepsOf(!!family.list, family.hasNotifications);
  const current = names.find((name) => name !== "done" && PREFIX + name === wanted) ?? "code";
  const forms = useForms(current !== "code");
  if (application?.state !== "waiting" || names.length === 2) return {};

  const done = { code: current !== "code", wishes: !!family.list && !findListTask(family.list), telling: family.reach === "reached", done: false };
  const following = names[names.indexOf(current) + 1] as Exclude<StepName, "code">;
  const guidance: Guidance = {
    checklist: <Checklist names={names} current={current} isDone={(name) => done[name]} />,
    href: following === "done" ? `/${language}/n/${child.application}` : PREFIX + following,
    label: receipt[`to_${following}`],
  };
  if (current === "code") return { guidance };

  const mayGoOn = done[current] || (current === "telling" && family.reach !== "none" && family.reach !== "unknown");
  const band = (
    <>
      <Heading key={current} text={t(steps.step, { n: names.indexOf(current) + 1, all: names.length })} />
      {guidance.checklist}
    </>
  );
  const screen = (
    <Frame territory={town} band={band}>
      {current === "wishes" && family.list!.sent.length === 0 && <p>{task.choose_how}</p>}
      {forms === undefined && <p role="status">{network.loading}</p>}
      {forms === null && <NotLoaded />}
      {forms && current === "wishes" && <forms.Wishes {...family} application={application} byWishes />}
      {forms && current === "telling" && <forms.Section application={application} child={child} onAddresses={family.onAddresses} />}
      {mayGoOn ? (
        <Button filled href={guidance.href}>
          {guidance.label}
        </Button>
      ) : (
        <p>
          <a href={guidance.href}>{receipt.skip}</a>
        </p>
      )}
    </Frame>
  );
  return { screen };
}

/** A new step begins at the top, with the focus on its heading. */
function Heading({ text }: { text: string }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => {
    heading.current!.focus();
    scrollTo(0, 0);
  }, []);
  return (
    <h1 tabIndex={-1} ref={heading}>
      {text}
    </h1>
  );
}
