// SPDX-License-Identifier: Apache-2.0
/** Continues the form's numbered steps: the code, the kindergartens, the notifications. The query has the number of the
 * form's steps and the fragment names the current one, so that the back button and a reload work. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { network } from "words";
import { receipt, steps, task } from "words/families";

import { findLaterSteps, type LaterStep, nameStep } from "../apply/sequence";
import type { Application, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { useFragment } from "../data/fragment";
import { DeletionOffer } from "../deleting/offer";
import { useFamily } from "../number/family";
import { findListTask } from "../number/progress";
import { standingOf } from "../number/standing";
import { Button } from "../parts/button";
import { NotLoaded } from "../parts/failed";
import { Frame } from "../parts/frame";
import { Heading } from "../parts/heading";
import { useLater } from "../parts/later";

/** The step's number, and the way forward. */
export interface Guidance {
  caption?: string;
  href: string;
  label: string;
}

const PREFIX = "#step-";

/** Returns the screen of a later step, if that is the current one, and the guidance for the current step. A list can lead
 * to a referral at once, which only the position page shows. */
export function useGuide(child: Child, application: Application | undefined, town: Territory | undefined, again: () => void): { screen?: VNode; guidance: Guidance } {
  const family = useFamily(application, child, town, again);
  const [wanted, setWanted] = useState("");
  useFragment(() => setWanted(location.hash));
  const formCount = Number(/[?&]after=(\d)\b/.exec(location.search)?.[1]);

  const names = findLaterSteps(town, family.hasNotifications);
  const current = names?.find((name) => PREFIX + name === wanted) ?? "code";
  const forms = useLater(() => import("./forms"), current !== "code");
  const page = `/${language}/n/${child.application}`;
  const hasMovedOn = !!application && application.state !== "waiting";
  const hasEnded = application?.state === "enrolled" || application?.state === "withdrawn";
  // The step of the notifications stays, because the family may be typing an address.
  const stays = !hasMovedOn || (wanted === `${PREFIX}telling` && !hasEnded);
  const mustLeave = !stays && wanted.startsWith(PREFIX);
  useEffect(() => {
    if (mustLeave) location.replace(page);
  }, [mustLeave]);

  const at = names?.indexOf(current) ?? 0;
  const caption = formCount && stays ? nameStep(formCount + at + 1, formCount, names) : undefined;
  if (!application || !names || !stays || (!formCount && current === "code")) return { guidance: { caption, href: page, label: receipt.open } };
  const following = names[at + 1] as Exclude<LaterStep, "code"> | undefined;
  const guidance = { caption, href: following ? PREFIX + following : page, label: receipt[`to_${following ?? "done"}`] };
  if (current === "code") return { guidance };

  const { list, reach } = family;
  const mayGoOn = current === "wishes" ? !!list && !findListTask(list) : reach !== "none" && reach !== "unknown";
  const band = (
    <>
      <Heading caption={caption} title={steps[current]} onBack={() => (location.hash = PREFIX + names[at - 1])} />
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
      {forms && current === "wishes" && list && <forms.Wishes {...family} application={application} byWishes />}
      {forms && current === "telling" && <forms.Section application={application} child={child} outage={family.outage} onAddresses={family.onAddresses} />}
      {current === "wishes" && list?.sent.length === 0 && <p>{task.choose_how}</p>}
      {mayGoOn ? (
        <div class="onward">
          <Button filled href={guidance.href}>
            {guidance.label}
          </Button>
        </div>
      ) : (
        <p>
          <a href={guidance.href}>{receipt.skip}</a>
        </p>
      )}
      {!following && <DeletionOffer owner={child} />}
    </Frame>
  );
  return { screen, guidance };
}
