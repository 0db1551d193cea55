// SPDX-License-Identifier: Apache-2.0
/** The form that revokes a referral (R37) or a single (R50) whose place does not exist. The free places of the same queue
 * cannot exist either, and the child could be referred to one of them at once (R25b). An administrator's device therefore
 * retracts them first. A clerk may not (R30), and is told who can. */
import { desk, phantom, act_step as step } from "words/desk";

import type { Application } from "../data/answers";
import { ask, Problem, useAsk } from "../data/ask";
import { Failed } from "../parts/failed";
import type { Arriving, OwnKindergarten } from "../staff/answers";
import type { Writing } from "../staff/writing";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import { destinationOf, wishesOf } from "./related";
import { type Step, useSteps } from "./steps";

/** The most places that one `retract` entry can name. */
const PLACES_MAX = 1000;

type Queued = Pick<Application, "birth_year" | "kind">;

const inQueue = <T extends Queued>(rows: T[], { birth_year, kind }: Queued) => rows.filter((row) => row.birth_year === birth_year && row.kind === kind);

/** Counts the free places of the application's queue in all stages. */
const freeIn = ({ places }: OwnKindergarten, application: Application) => inQueue(places, application).reduce((sum, { free }) => sum + free, 0);

function retractions(own: OwnKindergarten, { birth_year, kind }: Application, count: number): Step[] {
  const steps: Step[] = [];
  for (let left = count; left > 0; left -= PLACES_MAX) {
    const places = Math.min(left, PLACES_MAX);
    const command = { type: "retract", kindergarten: own.kindergarten, birth_year, kind, places } as const;
    steps.push({ name: t(step.retract, { n: places }), path: "retractions", command });
  }
  return steps;
}

/** Returns the sentences about the kindergarten's free places and its other referrals. */
function warningsOf(own: OwnKindergarten, application: Application, mayRetract: boolean, byWishes?: boolean): string[] {
  const n = freeIn(own, application);
  const others = inQueue(own.referred, application).flatMap((row) => (row.application === application.application ? [] : row.application));
  const isTransfer = Boolean(application.family?.transfer);
  const sentences = n > 0 ? [t(isTransfer ? phantom.free_transfer : phantom.free, { name: own.name, n })] : [];
  if (n > 0 && mayRetract) {
    sentences.push(isTransfer ? phantom.retracted_transfer : phantom.retracted);
    if (inQueue(own.places, application).some(({ state }) => state === "priority")) sentences.push(phantom.calls_end);
  } else if (n > 0) {
    sentences.push(phantom.must_retract, byWishes && wishesOf(application).includes(own.kindergarten) ? phantom.same_again : phantom.offered_again);
  }
  return others.length > 0 ? [...sentences, t(phantom.others, { applications: others.join(", ") })] : sentences;
}

export function Revoking(form: FormProps) {
  const { application, session, settings, onDone } = form;
  const { authorize } = session;
  const administrator = session.actors.find(({ role, territory }) => role === "administrator" && [0, application.territory].includes(territory));
  const writing: Writing = {
    ...form.writing,
    send: (...rest) => form.writing.sendAs(administrator ?? form.actor, ...rest),
  };
  const path = `kindergartens/${destinationOf(application)}`;
  const asked = useAsk<OwnKindergarten>(path, { authorize });
  const { unfinished, write } = useSteps(writing, onDone);
  const own = asked.value;
  const free = own ? freeIn(own, application) : 0;

  /** Reads the places and the referral again, so that nothing is written that the form did not announce. */
  async function revoke({ request, ...decided }: Decided) {
    const number = application.application;
    const now = await ask<OwnKindergarten>(path, { authorize });
    asked.take(now);
    const freeNow = freeIn(now, application);
    if (freeNow > 0 && freeNow !== free) throw new Problem("places_changed", phantom.changed);
    const transfer = application.family?.transfer;
    const isSameTransfer = (row: Arriving) => row.application === number && row.last_day === transfer?.last_day && row.confirmed === transfer.confirmed;
    const isReferred = transfer ? now.arriving?.some(isSameTransfer) : now.referred.some(({ referral }) => referral === application.family?.referral);
    const last: Step = { name: transfer ? step.revoke_transfer : step.revoke, path: `applications/${number}/revoke`, command: { type: "revoke", application: number }, besides: seenOf(application), request };
    const before = administrator && isReferred ? retractions(now, application, freeNow) : [];
    await write({ steps: [...before, last], printed: { ...decided, application: number } });
  }

  if (unfinished) return unfinished;
  const warnings = own && warningsOf(own, application, Boolean(administrator), settings?.by_wishes);
  return (
    <ActForm
      form={form}
      title={desk.revoke}
      adverse="change"
      then={own && paragraphs([...(warnings ?? []), ...outcomeOf({ type: "revoke" }, form)])}
      seen={free > 0 ? phantom.seen : desk.seen_revoke}
      better={{ no_place: phantom.changed }}
      isWaiting={!own}
      label={free > 0 && !administrator ? phantom.write_anyway : undefined}
      onWrite={revoke}
    >
      {() => !own && <Failed {...asked} />}
    </ActForm>
  );
}
