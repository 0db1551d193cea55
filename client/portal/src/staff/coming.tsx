// SPDX-License-Identifier: Apache-2.0
/** The children who are referred to a kindergarten or come by a transfer, by last day: to find, to reach, to enrol and to print. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { button, when } from "words";
import { arrival, kindergarten } from "words/staff";

import type { Problem } from "../data/ask";
import { useNotifications } from "../data/config";
import type { Schemas } from "../data/schemas";
import { useOutcome } from "../data/write";
import { Button, Way } from "../parts/button";
import { Icon } from "../parts/icons";
import { daysBetween, dayWeekday, fullDate, hour } from "../words/dates";
import { t } from "../words/say";
import type { Arriving, Referred } from "./answers";
import { EndedRows } from "./ended";
import { Enrolment } from "./enrolment";
import type { Identity } from "./identity";
import type * as Later from "./later";
import { queueName } from "./report";
import { type Matches, Search } from "./search";
import type { Session } from "./session";
import { type InPart, languageIn, type Whole } from "./whole";
import type { Writing } from "./writing";

/** A longer list would hide the rest of the page. Paper always has all rows. */
const FIRST_ROWS = 20;

type Part = "enrolment" | "reach";

type Expected = InPart<Referred | Arriving>;

const isArriving = (child: Expected): child is InPart<Arriving> => "confirmed" in child;

/** What the sections of the head's page get. */
export interface SectionProps {
  session: Session;
  own: Whole;
  town?: string;
  writing: Writing;
  /** Loads the list again. */
  onChange: () => void;
  /** As `onChange`, but it waits for the list. Throws: a Problem. */
  reload: () => Promise<Whole>;
}

export function Coming({ session, own, town, writing, onChange, reload, later }: SectionProps & { later?: typeof Later | null }) {
  const [open, setOpen] = useState<{ application: number; part: Part }>();
  const [matches, setMatches] = useState<Matches>();
  const [isWhole, setWhole] = useState(false);
  const [done, setDone] = useOutcome();
  /** The head's latest confirmation of a transfer, with its ledger index. */
  const [confirmed, setConfirmed] = useOutcome<{ application: number; index: number }>();
  /** A new key empties the search field. */
  const [searchKey, setSearchKey] = useState(0);
  const canReach = useNotifications() && later;

  const referred = [...own.referred, ...own.arriving].sort((a, b) => a.last_day.localeCompare(b.last_day) || a.application - b.application);
  const title = t(referred.some(isArriving) ? arrival.coming : kindergarten.coming, { n: referred.length });
  const isMatch = ({ application }: { application: number }) => !!matches?.applications.includes(application);
  const shown = matches ? referred.filter(isMatch) : isWhole ? referred : referred.slice(0, FIRST_ROWS);
  const endedMatches = matches && shown.length === 0 && !own.attending.some(isMatch) ? own.ended.filter(isMatch) : [];
  const notFound = own.withheld.length > 0 ? kindergarten.none_visible : kindergarten.not_found;
  const notExpected = own.attending.some(isMatch) ? arrival.attends : endedMatches.length > 0 ? kindergarten.found_ended : notFound;
  const outcome = shown.some(isArriving) ? arrival.found : shown.length > 0 ? kindergarten.found : notExpected;
  /** A list that is older than the confirmation does not show it yet. */
  const pending = own.arriving.find((child) => child.application === confirmed?.application && (child.confirmed || child.part.own.index < confirmed.index));
  /** The identity number of a search leads straight to the enrolment of that child. */
  const opened = open ?? (matches?.iin && shown[0] ? { application: shown[0].application, part: "enrolment" } : undefined);

  function showMatches(found?: Matches) {
    writing.forget();
    setDone();
    setOpen(undefined);
    setMatches(found);
    if (found) onChange(); // The referral may have ended since the list was read.
  }
  function showAll() {
    setWhole(isWhole || !matches);
    showMatches(undefined);
    setSearchKey(searchKey + 1);
  }
  function toggle(application: number, part: Part) {
    writing.forget();
    setDone();
    setOpen(opened?.application === application && opened.part === part ? { application: 0, part } : { application, part });
  }
  /** Shows what became of the child if its referral or transfer has ended. Throws: PROBLEM otherwise. */
  async function explain(problem: Problem, application: number): Promise<void> {
    if (!["not_allowed", "wrong_state"].includes(problem.type)) throw problem;
    const now = await reload();
    if ([...now.referred, ...now.arriving].some((child) => child.application === application)) throw problem;
    setOpen(undefined);
    setMatches({ applications: [application] });
  }
  async function enrol(child: Expected, identity: Identity) {
    const { application } = child;
    const written = await writing
      .sendAs<Schemas["Changed"]>(child.part.actor, `applications/${application}/enrol`, { type: "enrol", application }, identity)
      .catch((problem: Problem) => explain(problem, application));
    if (!written) return;
    onChange();
    showMatches(undefined);
    setSearchKey(searchKey + 1);
    if (isArriving(child)) setConfirmed({ application, index: written.index });
    else setDone(t(kindergarten.enrolled, { application: String(application) }));
  }

  const row = (child: Expected) => {
    const { application, birth_year } = child;
    const isTransfer = isArriving(child);
    const isConfirmed = isTransfer && child.confirmed;
    const act = isTransfer ? arrival.confirm : kindergarten.enrol;
    const part = opened?.application === application ? opened.part : undefined;
    return (
      <li key={application}>
        <div class="entry">
          <Name child={child} isOpen={part === "reach"} disabled={writing.isBusy} onToggle={canReach ? () => toggle(application, "reach") : undefined} />
          {!isConfirmed && <Button disabled={writing.isBusy} onClick={() => toggle(application, "enrolment")}>{part === "enrolment" ? button.cancel : act}</Button>}
        </div>
        {isTransfer && <p class="quiet remark">{transferRemark(child, own)}</p>}
        {part === "reach" && later && <later.Reach session={session} application={application} now={own.now} isReferred={!isConfirmed} />}
        {part === "enrolment" && (!isConfirmed || writing.isBusy) && (
          <Enrolment
            year={birth_year}
            iin={matches?.iin}
            isTransfer={isTransfer}
            isInternal={!!languageIn(own.attending, application)}
            town={town}
            writing={writing}
            onEnrol={(identity) => writing.run(() => enrol(child, identity))}
          />
        )}
      </li>
    );
  };
  return (
    <section class="coming roll" id="coming">
      <h2>{title}</h2>
      {referred.length + own.ended.length > 0 && (
        <Search key={searchKey} id="find" name={title} session={session} number={own.parts[0].own.kindergarten} listed={referred} reload={reload} onResult={showMatches} isLocked={writing.isBusy} />
      )}
      <p class={matches ? "screen" : "forward screen"} role="status">
        {matches ? outcome : done || (pending && t(arrival.confirmed, { application: String(pending.application) }))}
      </p>
      {later && <later.TransferNews own={own} />}
      {referred.length === 0 && !matches && <p class="quiet">{own.withheld.length > 0 ? kindergarten.none_visible : kindergarten.nobody}</p>}
      <div class="screen">
        <Days referred={shown} now={own.now} row={row} />
        {endedMatches.length > 0 && <EndedRows ended={endedMatches} own={own} />}
        {(matches || shown.length < referred.length) && <Button disabled={writing.isBusy} onClick={showAll}>{kindergarten.all}</Button>}
      </div>
      {referred.length > 0 && (
        <>
          <Sheet referred={referred} own={own} />
          <p class="quiet note">{kindergarten.ask_clerk}</p>
          <Way icon="print" onClick={() => print()}>
            {kindergarten.print}
          </Way>
        </>
      )}
    </section>
  );
}

function transferRemark({ application, confirmed }: Arriving, { attending }: Whole): string {
  const language = languageIn(attending, application);
  if (language) return `${t(arrival.internal, { language })} ${confirmed ? arrival.waits_internal : ""}`;
  return confirmed ? arrival.waits : arrival.transfer;
}

function Name({ child, isOpen, disabled, onToggle }: { child: Expected; isOpen?: boolean; disabled?: boolean; onToggle?: () => void }) {
  const name = (
    <span>
      <b>{child.application}</b> <span class="quiet whole">{queueName(child)}</span>
    </span>
  );
  if (!onToggle) return <div>{name}</div>;
  return (
    <button class="way" type="button" aria-expanded={isOpen} disabled={disabled} onClick={onToggle}>
      <Icon name={isOpen ? "open" : "forward"} size={20} />
      {name}
    </button>
  );
}

interface DaysProps {
  /** Sorted by last day. */
  referred: Expected[];
  now: string;
  row: (child: Expected) => ComponentChildren;
}

function Days({ referred, now, row }: DaysProps) {
  const days = [...new Set(referred.map(({ last_day }) => last_day))];
  return (
    <>
      {days.map((day) => (
        <div key={day}>
          <h3 class={daysBetween(now, day) <= 0 ? "back" : undefined}>
            {t(kindergarten.last_day, { date: dayWeekday(day, now) })}
            {daysBetween(now, day) === 0 && <span class="screen"> ({when.today})</span>}
          </h3>
          <ul class="rows">{referred.filter(({ last_day }) => last_day === day).map(row)}</ul>
        </div>
      ))}
    </>
  );
}

/** The whole list for paper, whatever is open or searched for on the screen. It has no personal data. */
function Sheet({ referred, own }: { referred: Expected[]; own: Whole }) {
  const { now } = own;
  const row = (child: Expected) => (
    <li key={child.application}>
      <Name child={child} />
      {isArriving(child) && <small>{transferRemark(child, own)}</small>}
    </li>
  );
  return (
    <div class="paper">
      <p>{t(kindergarten.printed, { when: `${fullDate(now)}, ${hour(now)}` })}</p>
      <Days referred={referred} now={now} row={row} />
    </div>
  );
}
