// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { category, ending, kind, listed } from "words";
import { attended, desk, unavailable } from "words/desk";

import type { Application, Settings, Territory } from "../data/answers";
import { useAsk } from "../data/ask";
import { useNotifier, useRules } from "../data/config";
import type { Schemas } from "../data/schemas";
import { fullName, useTerritory } from "../data/territories";
import { Way } from "../parts/button";
import { type Fact, Facts } from "../parts/facts";
import type { IconName } from "../parts/icons";
import type { Actor, Role } from "../staff/answers";
import { Reach } from "../staff/reach";
import type { Session } from "../staff/session";
import type { Writing } from "../staff/writing";
import { dayWeekday, fullDate } from "../words/dates";
import { begin, count, t } from "../words/say";
import { type Act, actsOf, CANCELLING, isRedated, LIST_LOCKED, whyNoMoreTime, whyUnavailable } from "./acts";
import { appliedOn } from "./applied";
import type { Printed } from "./form";
import { type Loaded, WithForms } from "./later";
import { Referral } from "./referral";
import { isAttending, isLive, isReachable, wishesOf } from "./related";
import { TransferList, WishList } from "./wishList";

const ICONS: Record<Act, IconName> = {
  renew: "undo",
  reclassify: "up",
  correct: "copy",
  claim: "check",
  decline: "undo",
  ready: "check",
  rest: "clock",
  secret: "phone",
  withdraw: "leave",
  reinstate: "undo",
  twin: "plus",
  part: "leave",
  extend: "clock",
  revoke: "undo",
  redate: "calendar",
  wish: "list",
  contact: "call",
  attend: "check",
  leave: "leave",
  postpone: "calendar",
  identify: "copy",
  transfer_wish: "list",
  transfer_decline: "cross",
};

interface CardProps {
  application: Application;
  /** The child's day of birth, or its year. */
  born: string;
  session: Session;
  actor: Actor;
  writing: Writing;
  forms: Loaded;
  /** Changes each time the application is read again. */
  revision: number;
  onPrinted: (printed: Printed) => void;
  onChanged: () => void;
  /** Shows another application. */
  onOpen: (application: number) => void;
}

const townName = (town?: Territory): string => (town ? fullName(town.name, town.contacts) : "");

/** All that a clerk sees of an application, what can be done to it, and its history. */
export function Card({ application, born, session, actor, writing, forms, revision, onPrinted, onChanged, onOpen }: CardProps) {
  const { exists } = useNotifier();
  const hasNotifier = exists === true;
  const rules = useRules();
  const [act, setAct] = useState<Act>();
  const town = useTerritory(application.territory).value;
  const isOurs = actor.territory === 0 || actor.territory === application.territory;
  const close = (again?: boolean) => {
    if (again || writing.problem) onChanged(); // What was refused may have been begun, or done by somebody else.
    writing.forget();
    setAct(undefined);
  };
  const done = (printed: Printed) => {
    close(true);
    onPrinted(printed);
  };
  return (
    <>
      <section class="screen">
        <Known application={application} town={town} onOpen={onOpen} />
      </section>
      {((application.state === "referred" && application.family) || application.family?.transfer) && <Referral application={application} town={town} />}
      {application.family?.wishes && isLive(application) && <WishList application={application} settings={town?.settings} session={session} />}
      {isAttending(application) && wishesOf(application).length > 0 && <TransferList application={application} />}
      {isOurs ? (
        <section class="screen">
          <h2>{desk.acts}</h2>
          {!act ? (
            <Acts application={application} role={actor.role} rules={rules} settings={town?.settings} hasNotifier={hasNotifier} onChoose={setAct} />
          ) : (
            <WithForms forms={forms}>
              {({ Form }) => (
                <Form
                  key={act}
                  act={act}
                  application={application}
                  born={born}
                  session={session}
                  actor={actor}
                  town={town?.name}
                  settings={town?.settings}
                  contacts={town?.contacts}
                  rules={rules}
                  hasNotifier={hasNotifier}
                  lacksNotifier={exists === false}
                  writing={writing}
                  onDone={done}
                  onClose={close}
                />
              )}
            </WithForms>
          )}
        </section>
      ) : (
        <section class="notice screen">
          <p>{t(desk.other_town, { town: townName(town) })}</p>
          <p>{[town?.contacts.department, town?.contacts.phone].filter(Boolean).join(", ")}</p>
        </section>
      )}
      {isOurs && hasNotifier && isReachable(application) && (
        <section class="screen">
          <Reach key={revision} session={session} application={application.application} now={application.as_of} isReferred={application.state === "referred" || application.family?.transfer?.confirmed === false} />
        </section>
      )}
      {forms && "History" in forms && <forms.History key={revision} application={application} session={session} isOurs={isOurs} />}
      <div class="rows open screen">
        <Way icon="info" href={`/${language}/n/${application.application}`} detail={desk.explain_how}>
          {desk.explain}
        </Way>
      </div>
    </>
  );
}

interface ActsProps {
  application: Application;
  role: Role;
  rules: number;
  settings?: Settings;
  hasNotifier: boolean;
  onChoose: (act: Act) => void;
}

function Acts({ application, role, rules, settings, hasNotifier, onChoose }: ActsProps) {
  const { state } = application;
  const acts = actsOf(application, role, rules, hasNotifier, settings);
  const notes = [
    rules > 0 && rules < 6 && CANCELLING[state] && unavailable.cancel,
    application.family?.renewed && isLive(application) && unavailable.renewed,
    application.family?.wishes && LIST_LOCKED[state],
    ...(rules >= 4 ? [state === "referred" && whyNoMoreTime(application), isRedated(state) && role !== "administrator" && desk.redate_who] : []),
    ...(rules >= 5 ? whyUnavailable(application, role, settings) : []),
  ];
  return (
    <>
      <div class="rows">
        {acts.map((act) => (
          <Way key={act} icon={ICONS[act]} onClick={() => onChoose(act)}>
            {desk[act]}
          </Way>
        ))}
      </div>
      {notes.map((note) => note && <p class="quiet note">{note}</p>)}
    </>
  );
}

interface KnownProps {
  application: Application;
  town?: Territory;
  onOpen: (application: number) => void;
}

function Known({ application, town, onOpen }: KnownProps) {
  const { territory, family } = application;
  const gardens = useAsk<Schemas["Kindergartens"]>(
    family?.kindergarten || family?.attends || family?.lapse ? `territories/${territory}/kindergartens` : null,
  ).value?.kindergartens;
  const nameOf = (number?: number | null) => {
    const garden = gardens?.find(({ kindergarten }) => kindergarten === number);
    return garden && (garden.open ? garden.name : t(desk.closed, { name: garden.name }));
  };
  const transfer = family?.transfer;
  const last = transfer?.last_day ?? family?.last_day ?? application.last_day;
  const facts: Fact[] = [
    [desk.queue, `${townName(town)} · ${application.birth_year} · ${kind[application.kind]}`],
    [desk.state, application.ending ? ending[application.ending.reason] : begin(listed[application.state])],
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
    [desk.last_day, last && dayWeekday(last)],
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
    </>
  );
}

const Twin = ({ number, onOpen }: { number: number; onOpen: (application: number) => void }) => (
  <button class="plain twin" type="button" onClick={() => onOpen(number)}>
    {number}
  </button>
);
