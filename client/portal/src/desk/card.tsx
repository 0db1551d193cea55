// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { category, ending, kind, listed } from "words";
import { attended, desk, outcome, unavailable } from "words/desk";

import type { Application, Territory } from "../data/answers";
import { useNotifier } from "../data/config";
import { isSection } from "../data/sections";
import { fullName, useTerritory } from "../data/territories";
import { Way } from "../parts/button";
import { type Fact, Facts } from "../parts/facts";
import { ReferralSlip } from "../parts/referral";
import { Reach } from "../staff/reach";
import { staffPage } from "../staff/territoryGate";
import { dayWeekday, fullDate } from "../words/dates";
import { begin, count, t } from "../words/say";
import { ActList } from "./actList";
import type { Act } from "./acts";
import { appliedOn } from "./applied";
import type { FormProps, Printed } from "./form";
import { type Loaded, WithForms } from "./later";
import { type Places, usePlaces } from "./places";
import { isAttending, isLive, isReachable, wishesOf } from "./related";
import { markedName, WishList } from "./wishList";

interface CardProps extends Pick<FormProps, "application" | "iin" | "born" | "session" | "actor" | "writing"> {
  forms: Loaded;
  /** Changes each time the application is read again. */
  revision: number;
  hasSlips: boolean;
  /** A list or a contact is being sent, so no action may begin. */
  isAdding: boolean;
  /** It is called when the form of an act opens. */
  onBegin: () => void;
  onPrinted: (printed: Printed) => void;
  onChanged: () => void;
  /** Shows another application. */
  onOpen: (application: number) => void;
}

const townName = (town?: Territory): string => (town ? fullName(town.name, town.contacts) : "");

/** All that a clerk sees of an application, what can be done to it, and its history. */
export function Card({ application, iin, born, session, actor, writing, forms, revision, hasSlips, isAdding, onBegin, onPrinted, onChanged, onOpen }: CardProps) {
  const { exists } = useNotifier();
  const hasNotifier = exists === true;
  const [act, setAct] = useState<Act>();
  useLayoutEffect(() => void (isAdding && setAct(undefined)), [isAdding]);
  useLayoutEffect(() => act && onBegin(), [act]);
  const town = useTerritory(application.territory).value;
  const isOurs = actor.territory === 0 || actor.territory === application.territory;
  const heading = useRef<HTMLHeadingElement>(null);
  const kindergartens = usePlaces(application.territory, application);
  const close = () => {
    onChanged(); // What was refused or cancelled may have been begun, or done by somebody else.
    writing.forget();
    setAct(undefined);
    heading.current?.focus({ preventScroll: true });
  };
  const done = (printed: Printed) => {
    close();
    onPrinted(printed);
  };
  const common = { application, session, actor, kindergartens, settings: town?.settings, hasNotifier };
  const form = { ...common, iin, born, town: town?.name, contacts: town?.contacts, lacksNotifier: exists === false, writing, onDone: done, onClose: close, onChanged };
  const hasList = isLive(application) ? application.family?.wishes : isAttending(application) && wishesOf(application).length > 0;
  const attends = application.family?.attends ?? null;
  const mayReassign = isOurs && !application.family?.transfer && isSection(kindergartens.find(attends), application.kind);
  return (
    <div class="desk">
      <div class="screen">
        <Known application={application} town={town} kindergartens={kindergartens} onOpen={writing.isPending || isAdding ? undefined : onOpen} />
        {hasList && <WishList {...common} />}
      </div>
      {isOurs ? (
        <section class="screen">
          <h2 tabIndex={-1} ref={heading}>
            {desk.acts}
          </h2>
          {act && <WithForms forms={forms}>{({ Form }) => <Form key={act} act={act} {...form} />}</WithForms>}
          {!act && !isAdding && <ActList key={revision} {...common} hasSlips={hasSlips} onChoose={setAct} />}
          {!act && mayReassign && <Way icon="info" href={`${staffPage("reassign", application.territory)}#${attends}`}>{attended.reassign}</Way>}
        </section>
      ) : (
        <section class="notice screen">
          <p>{t(desk.other_town, { town: townName(town) })}</p>
          <p>{[town?.contacts.department, town?.contacts.phone].filter(Boolean).join(", ")}</p>
          {isLive(application) && <p class="note">{unavailable.move}</p>}
        </section>
      )}
      <div>
        <ReferralSlip application={application} town={town} kindergartens={kindergartens} />
        {isOurs && hasNotifier && isReachable(application) && (
          <Reach key={`reach ${revision}`} session={session} application={application.application} now={application.as_of} isReferred={application.state === "referred" || application.family?.transfer?.confirmed === false} />
        )}
        {forms && <forms.History key={revision} application={application} session={session} isOurs={isOurs} />}
        <Way icon="info" href={`/${language}/n/${application.application}`} detail={desk.explain_how}>
          {desk.explain}
        </Way>
      </div>
    </div>
  );
}

function stateOf({ state, ended_by: author, ending: ended }: Application): string {
  if (ended) return ending[ended.reason];
  if (state === "withdrawn" && (author === "family" || author === "department")) return desk[`ended_by_${author}`];
  return begin(listed[state]);
}

interface KnownProps {
  application: Application;
  town?: Territory;
  kindergartens: Places;
  onOpen?: (application: number) => void;
}

function Known({ application, town, kindergartens, onOpen }: KnownProps) {
  const { family } = application;
  const nameOf = (number?: number | null) => number && markedName(kindergartens, number);
  const transfer = family?.transfer;
  const last = transfer?.last_day ?? family?.last_day ?? application.last_day;
  const facts: Fact[] = [
    [desk.queue, `${townName(town)} · ${application.birth_year} · ${kind[application.kind]}`],
    [desk.state, stateOf(application)],
    [ending.new_number, application.ending?.application && <Twin number={application.ending.application} onOpen={onOpen} />],
    [desk.position, application.position > 0 && count(application.position)],
    [desk.category, begin(category[application.category])],
    [desk.applied, appliedOn(application.applied_at)],
    [desk.population, family?.population && desk[`population_${family.population}`]],
    [desk.kindergarten, !family?.attends && nameOf(family?.kindergarten)],
    [attended.attends, application.state === "enrolled" && family?.attends === null ? attended.none : nameOf(family?.attends)],
    [attended.destination, nameOf(transfer?.destination)],
    [attended.documents, transfer && (transfer.confirmed ? attended.confirmed : attended.unconfirmed)],
    [attended.until, family?.until && fullDate(family.until)],
    [application.state === "paused" ? desk.paused_until : desk.last_day, last && dayWeekday(last)],
    [desk.more_time, (transfer ?? family)?.extended && last && desk.extended],
    [desk.lapsed, family?.lapse && [nameOf(family.lapse.kindergarten), fullDate(family.lapse.date)].filter(Boolean).join(" · ")],
    [desk.renew_until, family?.lapse && fullDate(family.lapse.last_day)],
    [desk.unused, family?.unused],
    [desk.twins, family?.twins?.length && family.twins.map((twin) => <Twin key={twin} number={twin} onOpen={onOpen} />)],
  ];
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus({ preventScroll: true }), []);
  return (
    <>
      <h2 class="found" tabIndex={-1} ref={heading}>
        <small>{desk.number}</small> {application.application}
      </h2>
      <Facts facts={facts} />
      {town?.settings.halted && isLive(application) && <p class="notice note">{outcome.halted}</p>}
    </>
  );
}

const Twin = ({ number, onOpen }: { number: number; onOpen?: (application: number) => void }) => (
  <button class="plain twin" type="button" disabled={!onOpen} onClick={() => onOpen?.(number)}>
    {number}
  </button>
);
