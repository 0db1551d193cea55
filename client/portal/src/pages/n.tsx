// SPDX-License-Identifier: Apache-2.0
/** The number of a child, why it changed, and what happens next. The gateway writes the first answer into the file. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { button, listed, position, turn } from "words";
import { authors, standing } from "words/families";

import type { Application, Changes, Forecast, Territory } from "../data/answers";
import { type Problem, useAsk } from "../data/ask";
import { type Child, childOf, keepChild, takeCode } from "../data/children";
import { useLive } from "../data/live";
import { chooseTown, useTerritory } from "../data/territories";
import { decidedBy } from "../decisions/entryTypes";
import { Acts } from "../number/acts";
import { useFamily, useForms } from "../number/family";
import { LastMove, linesOf } from "../number/moves";
import { NextStep } from "../number/next";
import { NumberCard, QueueLine } from "../number/number";
import { standingOf } from "../number/standing";
import { Confirmed, Telling } from "../number/telling";
import { TurnHead } from "../number/turn";
import { Wait } from "../number/wait";
import { HISTORY_DAYS, Why } from "../number/why";
import { Failed, NotLoaded } from "../parts/failed";
import { Find } from "../parts/find";
import { Frame } from "../parts/frame";
import { dayMonth, hour, nearTime } from "../words/dates";
import { begin, t } from "../words/say";

export const title = position.title;

/** How many moves are listed at first. */
const LINES = 4;

interface First {
  application: Application | null;
  changes?: Changes;
  territory?: Territory;
}

export function Page() {
  return typeof document === "undefined" ? <Unfilled /> : <Position />;
}

/** What the gateway completes: build.js turns the brackets into its comments. */
function Unfilled() {
  return (
    <Frame
      band={
        <div class="sides">
          <div>
            <p class="queue">
              {position.number}: [kezek:application]
            </p>
            <div class="place">
              <h1>
                <span class="label">{position.title}</span> [kezek:number]
              </h1>
            </div>
          </div>
          <section class="card next">
            <h2>[kezek:next]</h2>
          </section>
        </div>
      }
    />
  );
}

interface Opened {
  number: number;
  first?: First;
  /** The address had a code that is none. */
  isWrong: boolean;
}

/** Reads the address and the first answer, once. */
function open(): Opened {
  const number = Number(location.pathname.split("/")[3]);
  const text = document.getElementById("first")?.textContent;
  const first: First | undefined = text ? JSON.parse(text) : undefined;
  // Without a network the worker may give the page of another number.
  const isOwn = first?.application?.application === number;
  return { number, first: isOwn ? first : undefined, isWrong: takeCode(number).isWrong };
}

/** The application: at once as the page's file or the phone has it, then as the gateway tells it. */
function useApplication({ number, first }: Opened, onMoved: () => void) {
  const child = childOf(number);
  const known = first?.application ?? child?.seen;
  const isFresh = !!first?.application && !child && navigator.onLine;
  const asked = useAsk<Application>(number > 0 ? `applications/${number}` : null, { code: child?.code }, known, isFresh);
  const { value: application, problem } = asked;
  const again = () => {
    asked.again();
    onMoved();
  };
  useLive<Application>(
    application ? `application=${number}` : null,
    "position",
    (told) => {
      if (!application || (told.state === application.state && told.position === application.position && told.category === application.category)) return;
      if (child) asked.again(); // A family sees more.
      else asked.take(told);
      onMoved();
    },
    again,
  );
  useEffect(() => {
    if (!application) return;
    chooseTown(application.territory);
    if (child) keepChild({ ...child, seen: application });
    document.title = `${application.position || begin(listed[application.state])} · ${position.title}`;
  }, [application]);
  return { child, application, problem, again };
}

function Position() {
  const [opened] = useState(open);
  const { number, first } = opened;
  const [from, setFrom] = useState("");
  const [most, setMost] = useState(LINES);
  const changes = useAsk<Changes>(number > 0 ? `applications/${number}/changes?causes=3${from}` : null, { code: childOf(number)?.code }, first?.changes);
  const { child, application, problem, again } = useApplication(opened, changes.again);
  const loaded = useTerritory(first?.territory ? undefined : application?.territory).value;
  const town = first?.territory ?? loaded;
  const forms = useForms(!!application?.ending);
  // A decision is announced until the last day to object, even if that is beyond the usual history.
  const needsAll = !!child && (town?.contacts.objections?.days ?? 0) >= HISTORY_DAYS;
  useEffect(() => void (needsAll && setFrom("&from=all")), [needsAll]);

  if (!application) {
    if (problem?.status === 404 || !(number > 0)) return <Unknown number={number} />;
    return (
      <Frame band={<h1>{position.title}</h1>}>
        <Failed problem={problem} again={again} />
      </Frame>
    );
  }
  const more = (isAll: boolean) => {
    if (isAll) setFrom("&from=all");
    setMost(isAll ? Infinity : most + 4 * LINES);
  };
  const isRefused = problem?.status === 401;
  if (application.ending) {
    return forms ? <forms.Ended {...{ application, town }} child={isRefused ? undefined : child} /> : <Frame band={<h1>{position.title}</h1>}>{forms === null && <NotLoaded />}</Frame>;
  }
  return (
    <Known
      {...{ application, town, most, more, again }}
      child={isRefused ? undefined : child}
      isWrongCode={opened.isWrong || isRefused}
      problem={isRefused ? undefined : problem}
      changes={changes.value}
    />
  );
}

interface KnownProps {
  application: Application;
  town?: Territory;
  /** It is omitted if this phone has no valid code. */
  child?: Child;
  isWrongCode: boolean;
  problem?: Problem;
  changes?: Changes;
  most: number;
  more: (isAll: boolean) => void;
  again: () => void;
}

/** The band says how things stand and what comes next. The family's forms follow, and then everything secondary. */
function Known({ application, town, child, isWrongCode, problem, changes, most, more, again }: KnownProps) {
  const { application: number, state } = application;
  const byWishes = town?.settings.by_wishes;
  const hasEnded = state === "enrolled" || state === "withdrawn";
  const family = useFamily(application, child, town, again);
  /** When an address is confirmed, all are asked for anew. */
  const [confirmed, setConfirmed] = useState("");
  const isAttending = !!child && !!application.family?.attends;
  /** The notifier keeps addresses only while a family waits for something. */
  const hasTelling = !hasEnded || (isAttending && application.family!.wishes!.length > 0);
  /** Each new decision makes the page read the reasons again. */
  const decisionCount = hasEnded && !isAttending ? 0 : linesOf(changes?.days ?? []).filter(({ move }) => decidedBy(move)).length;
  const hasNotice = decisionCount > 0 || !!application.family?.lapse;
  const forms = useForms(family.hasList || (!!child && (state === "enrolled" || state === "referred" || hasNotice)));
  useEffect(() => {
    if (location.hash === "#wishes") document.getElementById("wishes")?.scrollIntoView();
  }, [forms]);

  return (
    <Frame
      sky={state === "called" || application.family?.transfer?.confirmed === false ? "turn" : undefined}
      territory={town}
      band={
        <>
          <Confirmed number={number} onDone={setConfirmed} />
          {problem && <Old application={application} problem={problem} again={again} />}
          <div class={state === "called" ? "sides" : "sides long"}>
            <Head application={application} territory={town} changes={changes} notice={forms && child && <forms.LapseNotice application={application} territory={town} />}>
              {forms && state === "enrolled" && <forms.Attendance {...{ application, family, changes }} />}
            </Head>
            <NextStep territory={town} {...{ application, child, isWrongCode, family, changes, again }} />
          </div>
          <Announcement text={standingOf(application)} />
        </>
      }
    >
      {isWrongCode && (child || hasEnded) && (
        <section class="summary" role="alert">
          <h2>{position.wrong_code}</h2>
          <p>{position.wrong_code_how}</p>
        </section>
      )}
      {forms === null && !(hasTelling && family.hasNotifications) && <NotLoaded />}
      {forms && child && changes && decisionCount > 0 && <forms.RecentDecisions key={decisionCount} territory={town} {...{ application, child, changes }} />}
      {forms && family.hasList && <forms.Wishes {...family} {...{ application, byWishes }} />}
      {forms && isAttending && <forms.TransferList {...{ application, town, family }} />}
      {child && hasTelling && family.hasNotifications && (
        <Telling key={confirmed} application={application} child={child} outage={family.outage} onAddresses={family.onAddresses} />
      )}
      <div class="secondary">
        {state === "called" && <Missed application={application} limit={town?.settings.unused_limit ?? 0} />}
        {state === "waiting" && <Forecasted number={number} />}
        {changes && <Why {...{ application, changes, most }} onMore={more} />}
        <Acts {...{ application, child, byWishes, again }} proof={describeProof(application, changes)} />
      </div>
    </Frame>
  );
}

function describeProof({ proven, as_of }: Application, changes?: Changes): string {
  /** The nodes sign a large queue's numbers in the evening and in the morning: this one may be newer. */
  const isProven = proven && !changes?.days.some(({ moves }) => moves.some((move) => move.by !== 0 && (move.last_index ?? 0) > proven.index));
  return isProven ? `${standing.check} ${t(standing.proven, { when: nearTime(proven.time, as_of) })}` : standing.check;
}

interface HeadProps {
  application: Application;
  territory?: Territory;
  changes?: Changes;
  /** Urgent news, which comes before the next step. */
  notice: ComponentChildren;
  /** It replaces the heading of a child that is neither waiting nor called. */
  children: ComponentChildren;
}

/** What is so. */
function Head({ application, territory, changes, notice, children }: HeadProps) {
  const { state } = application;
  return (
    <div>
      {territory && <QueueLine application={application} town={territory.name} />}
      {state === "waiting" && <NumberCard application={application} changes={changes} />}
      {state === "called" && <TurnHead application={application} territory={territory} />}
      {state !== "waiting" && state !== "called" && (children || <h1 class="word">{standingOf(application)}</h1>)}
      {state === "withdrawn" && application.ended_by && <p>{authors[application.ended_by]}</p>}
      {state === "resting" && changes && <LastMove days={changes.days.slice(0, 1)} now={application.as_of} isOwn />}
      {notice}
    </div>
  );
}

/** Tells screen readers of a change while the page is open. What the page shows at first is not repeated. */
function Announcement({ text }: { text: string }) {
  const first = useRef<string | undefined>(text);
  if (text !== first.current) first.current = undefined;
  return (
    <p class="unseen" aria-live="polite">
      {!first.current && text}
    </p>
  );
}

/** What happens if a called family does not choose in time (R27). */
function Missed({ application: { family }, limit }: { application: Application; limit: number }) {
  const isLast = family && limit > 0 && family.unused + 1 >= limit;
  return (
    <section>
      <h2>{turn.missed}</h2>
      <p>{isLast ? turn.missed_rest : turn.missed_how}</p>
    </section>
  );
}

/** The last answer is still shown: from when it is, and why there is no newer one. */
function Old({ application, problem, again }: { application: Application; problem: Problem; again: () => void }) {
  const when = `${dayMonth(application.as_of)}, ${hour(application.as_of)}`;
  if (problem.type === "offline") return <p class="old" role="status">{t(position.saved, { when })}</p>;
  return (
    <p class="old" role="status">
      {problem.title}{" "}
      <button type="button" class="plain" onClick={again}>
        {button.again}
      </button>
    </p>
  );
}

function Forecasted({ number }: { number: number }) {
  const { value } = useAsk<Forecast>(`applications/${number}/forecast`);
  return value ? <Wait forecast={value} /> : null;
}

function Unknown({ number }: { number: number }) {
  return (
    <Frame band={<h1>{position.unknown}</h1>}>
      <section>
        <p>{position.unknown_how}</p>
        <Find wrong={number > 0 ? String(number) : undefined} />
      </section>
    </Frame>
  );
}
