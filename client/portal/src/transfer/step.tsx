// SPDX-License-Identifier: Apache-2.0
/** The card with the next step of an enrolled child's family. The gateway sends `attends` only from version 5 of the
 * rules on, and before that there is no such step. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useEffect } from "preact/hooks";
import { button, turn } from "words";
import { form, moving, next, task } from "words/families";

import type { Application, Changes, Territory, Transfer } from "../data/answers";
import type { Child } from "../data/children";
import { useRules } from "../data/config";
import type { Sending } from "../data/sending";
import { FinalDecision } from "../decisions/notices";
import { Outcome } from "../number/acts";
import type { Family } from "../number/family";
import { findTask } from "../number/progress";
import { Button } from "../parts/button";
import { Department } from "../parts/frame";
import { dayMonth } from "../words/dates";
import { Move } from "./move";
import { findNews, isUnderWay, type News } from "./news";

/** The clock may match a new list a moment after it was sent. */
const SOON_MS = 2_000;
const REFRESH_MS = 30_000;

interface StepProps {
  application: Application;
  territory?: Territory;
  /** It is omitted if this phone has no valid code. */
  child?: Child;
  family: Family;
  changes?: Changes;
  sending: Sending;
  again: () => void;
}

/** Events are public, so they do not report transfers. The page of a child that has a list therefore polls. A transfer
 * can end with an empty list, so the page also polls while its history IS_UNFINISHED, as after a failed read. */
function usePolling(wishes: string, isUnfinished: boolean, again: () => void): void {
  useEffect(() => {
    if (!wishes && !isUnfinished) return;
    const poll = () => document.hidden || again();
    const soon = setTimeout(poll, SOON_MS);
    const later = setInterval(poll, REFRESH_MS);
    return () => {
      clearTimeout(soon);
      clearInterval(later);
    };
  }, [wishes, isUnfinished]);
}

/** Forgets the refusal of a list when its transfer has ended, and the refusal of a decline when the next transfer begins. */
function useForgetting(transfer: Transfer | null | undefined, { wished }: Family, sending: Sending): void {
  useEffect(() => {
    if (transfer === undefined) return;
    return transfer ? wished.forgetProblem : sending.forget;
  }, [transfer && transfer.destination]);
}

export function TransferStep({ application, territory, child, family, changes, sending, again }: StepProps): VNode | null {
  const { attends, transfer, wishes = [] } = (child && application.family) ?? {};
  usePolling(wishes.join(), !!child && isUnderWay(changes), again);
  useForgetting(transfer, family, sending);
  if (!child) return <NeedsCode number={application.application} />;
  if (attends === undefined) return null;

  const news = findNews(changes);
  const hasPlace = attends !== null && !family.kindergartens.isClosed(attends);
  if (hasPlace && !news && wishes.length === 0 && !territory?.settings.transfers) return null;
  return (
    <section class="card next">
      {attends === null ? (
        <FinalDecision {...{ application, territory, child }}>
          <NoPlace territory={territory} news={news} />
        </FinalDecision>
      ) : transfer ? (
        <Move key={transfer.destination} {...{ application, transfer, child, family, sending }} />
      ) : (
        <Staying {...{ application, territory, family, news }} />
      )}
      <Outcome sending={sending} />
      {wishes.length > 0 && <Reachable family={family} />}
    </section>
  );
}

function NeedsCode({ number }: { number: number }): VNode | null {
  if (useRules() < 5) return null;
  return (
    <section class="card next">
      <h2>{next.code}</h2>
      <p>{moving.code_how}</p>
      <Button filled href={`/${language}/receipt/${number}`}>
        {turn.enter_code}
      </Button>
      <p>
        <a href={`/${language}/help`}>{form.no_code}</a>
      </p>
    </section>
  );
}

/** The child attends no kindergarten by this application. */
function NoPlace({ territory, news }: { territory?: Territory; news?: News }): VNode {
  if (news?.ending === "elsewhere") {
    return (
      <>
        <h2>{moving.elsewhere}</h2>
        <p>{moving.elsewhere_how}</p>
      </>
    );
  }
  const hasLeft = news?.ending === "left";
  return (
    <>
      <h2>{hasLeft ? moving.left_next : moving.unknown}</h2>
      <p>{hasLeft ? moving.left_how : moving.unknown_how}</p>
      {!hasLeft && territory?.settings.transfers && <p>{moving.unknown_then}</p>}
      <Department contacts={territory?.contacts} />
      {hasLeft && <Button href={`/${language}/apply`}>{button.join}</Button>}
    </>
  );
}

interface StayingProps extends Pick<StepProps, "application" | "territory" | "family"> {
  news?: News;
}

/** The child attends a kindergarten and is in no transfer: what happened last, and then what the family can do. */
function Staying({ application, territory, family, news }: StayingProps): VNode {
  const { attends, wishes = [] } = application.family!;
  const { isClosed } = family.kindergartens;
  const isOffered = territory?.settings.transfers;
  const isPaused = territory && (!isOffered || territory.settings.halted);
  const hasList = wishes.length > 0;
  const isChanged = isOffered && !family.wished.isSent;
  const hasLostPlace = isClosed(attends!);
  const ending = news?.ending;
  const isOutdated = ending === "destination_closed" && !wishes.some(isClosed); // Polling omits the kindergartens.
  useEffect(() => void (isOutdated && family.kindergartens.again()), [isOutdated, application]);

  let heading: string | undefined;
  let text: string | undefined;
  if (isChanged) [heading, text] = [task.unsent, task.unsent_how];
  else if (hasList && isPaused) [heading, text] = [moving.paused, moving.paused_how];
  else if (hasList && wishes.every(isClosed)) [heading, text] = [task.closed, moving.all_closed];
  else if (hasList) [heading, text] = [moving.looking, ending ? moving.goes_on : moving.looking_how];
  else if (isOffered && hasLostPlace) [heading, text] = [moving.offer, moving.closed_list];
  else if (isOffered) [heading, text] = [moving.offer, ending && ending !== "completed" ? moving.ask_again : moving.offer_how];

  return (
    <>
      {hasLostPlace ? (
        <>
          <h2>{moving.closed}</h2>
          <p>{moving.closed_how}</p>
          <Department contacts={territory?.contacts} />
          <Button href={`/${language}/apply`}>{button.join}</Button>
        </>
      ) : (
        news && <Ended news={news} now={application.as_of} />
      )}
      {heading && <h2>{heading}</h2>}
      {hasList && !hasLostPlace && !news && <p class="bold">{moving.safe}</p>}
      {text && <p>{text}</p>}
      {heading && (
        <Button filled={!hasList && !isChanged && !news} href="#wishes">
          {hasList || isChanged ? task.to_list : moving.another}
        </Button>
      )}
    </>
  );
}

function Ended({ news: { ending, date }, now }: { news: News; now: string }): VNode | null {
  if (ending === "left" || ending === "elsewhere") return null; // The history is older than the application.
  const isCompleted = ending === "completed";
  return (
    <div role="status">
      <h2>{isCompleted ? moving.completed : moving.cancelled}</h2>
      <p class="quiet">{dayMonth(date, now)}</p>
      <p>
        {moving[`${ending}_how`]} {!isCompleted && <b>{moving.still}</b>}
      </p>
    </div>
  );
}

/** Prompts a family that has a list to set up notifications, or to look often where the town sends none. */
function Reachable({ family: { reach } }: { family: Family }): VNode | null {
  if (reach === "not_offered") return <p>{moving.look_often}</p>;
  const open = findTask(undefined, reach);
  if (!open) return null;
  return (
    <>
      <h3>{open === "notify" ? task.notify_news : task.unreached}</h3>
      <p>{open === "notify" ? moving.notify_how : task.unreached_how}</p>
      <Button href="#telling">{task.to_telling}</Button>
    </>
  );
}
