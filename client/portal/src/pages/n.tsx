// SPDX-License-Identifier: Apache-2.0
/** The number of a child, why it changed, and what happens next. The gateway writes the first answer into the file. */
import { language } from "calendar";
import { useEffect, useState } from "preact/hooks";
import { button, listed, position, turn } from "words";

import type { Application, Changes, Forecast, Territory } from "../data/answers";
import { type Problem, useAsk } from "../data/ask";
import { type Child, childOf, keepChild, takeCode } from "../data/children";
import { useLive } from "../data/live";
import { type Sending, useSending } from "../data/sending";
import { chooseTown, useTerritories } from "../data/territories";
import { Acts } from "../number/acts";
import { NextStep, sentenceOf } from "../number/next";
import { NumberCard, QueueLine } from "../number/number";
import { StateCard, StateHead } from "../number/other";
import { Confirmed, Telling } from "../number/telling";
import { Choosing, TurnHead } from "../number/turn";
import { Wait } from "../number/wait";
import { Why } from "../number/why";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Find } from "../parts/find";
import { Frame } from "../parts/frame";
import { useWished } from "../wishes/wished";
import { Wishes } from "../wishes/wishes";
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
      if (!application || (told.state === application.state && told.position === application.position)) return;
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
  /** When an address is confirmed, all are asked for anew. */
  const [confirmed, setConfirmed] = useState("");
  const changes = useAsk<Changes>(number > 0 ? `applications/${number}/changes?causes=2${from}` : null, { code: childOf(number)?.code }, first?.changes);
  const { child, application, problem, again } = useApplication(opened, changes.again);
  const sending = useSending(`act.${number}`, again, again);
  const claim = useSending(`claim.${number}`, again, again);
  const towns = useTerritories(!first?.territory).value?.territories;
  const town = first?.territory ?? towns?.find(({ territory }) => territory === application?.territory);

  if (!application) {
    if (problem?.status === 404 || !(number > 0)) return <Unknown number={number} />;
    return (
      <Frame band={<h1>{position.title}</h1>}>
        <Failed problem={problem} again={again} />
      </Frame>
    );
  }
  const { state, proven } = application;
  /** The nodes sign a large queue's numbers in the evening and in the morning: this one may be newer. */
  const isProven = proven && !changes.value?.days.some(({ moves }) => moves.some((move) => move.by !== 0 && move.last_index > proven.index));
  const isCalled = state === "called";
  const more = (isAll: boolean) => {
    if (isAll) setFrom("&from=all");
    setMost(isAll ? Infinity : most + 4 * LINES);
  };
  return (
    <Frame
      sky={isCalled ? "turn" : undefined}
      territory={town}
      band={
        <>
          {problem && problem.status !== 401 && <Old application={application} problem={problem} again={again} />}
          <Head {...{ application, claim, sending, again }} child={problem?.status === 401 ? undefined : child} territory={town} changes={changes.value} />
        </>
      }
    >
      {(opened.isWrong || problem?.status === 401) && (
        <section class="summary" role="alert">
          <h2>{position.wrong_code}</h2>
          <p>{position.wrong_code_how}</p>
        </section>
      )}
      <Confirmed number={number} onDone={setConfirmed} />
      {child && application.family?.wishes && (state === "waiting" || state === "resting") && (
        <Wanted {...{ application, child, again }} byWishes={town?.settings.by_wishes} />
      )}
      {child && problem?.status !== 401 && state !== "enrolled" && state !== "withdrawn" && (
        <Telling key={confirmed} application={application} child={child} />
      )}
      {isCalled && (
        <section>
          <h2>{turn.missed}</h2>
          <p>{turn.missed_how}</p>
        </section>
      )}
      {state === "waiting" && <Forecasted number={number} />}
      {changes.value && <Why {...{ application, most }} changes={changes.value} onMore={more} />}
      {(state === "waiting" || isCalled) && (
        <section class="notice screen">
          <h2>{isCalled ? position.all_right : position.right}</h2>
          <p>
            {isCalled ? position.all_right_how : position.right_how}
            {isProven && ` ${t(position.proven, { when: nearTime(proven.time, application.as_of) })}`}
          </p>
          <Button icon="check" href={`/${language}/check/${number}`}>
            {button.check}
          </Button>
        </section>
      )}
      <Acts application={application} child={child} sending={sending} />
    </Frame>
  );
}

interface HeadProps {
  application: Application;
  child?: Child;
  territory?: Territory;
  changes?: Changes;
  claim: Sending;
  sending: Sending;
  again: () => void;
}

/** What is so, and beside it what comes next. */
function Head({ application, child, territory, changes, claim, sending, again }: HeadProps) {
  const { state } = application;
  const isWaiting = state === "waiting";
  const isCalled = state === "called";
  return (
    <>
      <div class={isWaiting || isCalled ? "sides" : "sides long"}>
        <div>
          {territory && <QueueLine application={application} town={territory.name} />}
          {isWaiting && <NumberCard application={application} changes={changes} />}
          {isCalled && <TurnHead application={application} territory={territory} />}
          {!isWaiting && !isCalled && <StateHead application={application} />}
        </div>
        {isWaiting && <NextStep application={application} byWishes={territory?.settings.by_wishes} again={again} />}
        {isCalled && <Choosing application={application} child={child} claim={claim} />}
        {!isWaiting && !isCalled && <StateCard {...{ application, territory, child, sending }} />}
      </div>
      <p class="unseen" aria-live="polite">
        {sentenceOf(application)}
      </p>
    </>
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

function Wanted({ application, child, byWishes, again }: { application: Application; child: Child; byWishes?: boolean; again: () => void }) {
  const wished = useWished(application, child, application, again);
  return <Wishes {...{ application, wished, byWishes }} />;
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
