// SPDX-License-Identifier: Apache-2.0
/** Leads a family on from its receipt, one step on each screen: the code, the kindergartens, the notifications. The
 * fragment names the step, so that the back button and a reload work. The position page is the last step. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { network } from "words";
import { receipt, steps, task } from "words/families";

import type { Application, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { useFragment } from "../data/fragment";
import { Checklist, type StepName, stepsOf } from "../number/checklist";
import { useFamily, useForms } from "../number/family";
import { standingOf } from "../number/standing";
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
 * further step. A list can lead to a referral at once, which only the position page shows. */
export function useGuide(child: Child, application: Application | undefined, town: Territory | undefined, again: () => void) {
  const family = useFamily(application, child, town, again);
  const [wanted, setWanted] = useState("");
  useFragment(() => setWanted(location.hash));

  const names = stepsOf(!!family.list, family.hasNotifications);
  const current = names.find((name) => name !== "done" && PREFIX + name === wanted) ?? "code";
  const forms = useForms(current !== "code");
  const page = `/${language}/n/${child.application}`;
  const hasMovedOn = !!application && application.state !== "waiting";
  const hasEnded = application?.state === "enrolled" || application?.state === "withdrawn";
  // The step of the notifications stays, because the family may be typing an address.
  const stays = !hasMovedOn || (wanted === `${PREFIX}telling` && !hasEnded);
  const mustLeave = !stays && wanted.startsWith(PREFIX);
  useEffect(() => {
    if (mustLeave) location.replace(page);
  }, [mustLeave]);
  if (!application || !stays || names.length === 2) return {};

  const done = { code: current !== "code", wishes: !!family.list && !findListTask(family.list), telling: family.reach === "reached", done: false };
  const following = names[names.indexOf(current) + 1] as Exclude<StepName, "code">;
  const guidance: Guidance = {
    checklist: <Checklist names={names} current={current} isDone={(name) => done[name]} />,
    href: following === "done" ? page : PREFIX + following,
    label: receipt[`to_${following}`],
  };
  if (current === "code") return { guidance };

  const mayGoOn = done[current] || (current === "telling" && family.reach !== "none" && family.reach !== "unknown");
  const band = (
    <>
      <p class="quiet">{t(steps.step, { n: names.indexOf(current) + 1, all: names.length })}</p>
      <Heading key={current} text={steps[current]} />
      {hasMovedOn && (
        <section class="card" role="status">
          <h2>{standingOf(application)}</h2>
          <Button href={page}>{receipt.open}</Button>
        </section>
      )}
    </>
  );
  const screen = (
    <Frame territory={town} band={band}>
      {forms === undefined && <p role="status">{network.loading}</p>}
      {forms === null && <NotLoaded />}
      {forms && current === "wishes" && <forms.Wishes {...family} application={application} byWishes />}
      {forms && current === "telling" && <forms.Section application={application} child={child} outage={family.outage} onAddresses={family.onAddresses} />}
      {current === "wishes" && family.list!.sent.length === 0 && <p>{task.choose_how}</p>}
      {mayGoOn ? (
        <Button filled href={guidance.href}>
          {guidance.label}
        </Button>
      ) : (
        <p>
          <a href={guidance.href}>{receipt.skip}</a>
        </p>
      )}
      {guidance.checklist}
      {following !== "done" && (
        <p>
          <a href={page}>{receipt.open}</a>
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
