// SPDX-License-Identifier: Apache-2.0
/** The card with the next step of an enrolled child's family. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useEffect } from "preact/hooks";
import { button } from "words";
import { moving, task } from "words/families";

import type { Territory } from "../data/answers";
import { isSection, isWholeOpen } from "../data/sections";
import { FinalDecision } from "../decisions/notices";
import { findTask } from "../number/progress";
import type { OwnSituation } from "../number/situation";
import { Button } from "../parts/button";
import { dayMonth } from "../words/dates";
import { Move } from "./move";
import { findNews, isUnderWay, type News } from "./news";

/** The clock may match a new list a moment after it was sent. */
const SOON_MS = 2_000;
const REFRESH_MS = 30_000;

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

/** Keeps every view of an enrolled child's page up to date, and shows nothing. It forgets the refusal of a list when its
 * transfer has ended, and the refusal of a decline when the next transfer begins. */
export function TransferUpdates({ application, family, changes, sending, again }: OwnSituation): null {
  const { transfer, wishes = [] } = application.family ?? {};
  usePolling(wishes.join(), isUnderWay(changes), again);
  useEffect(() => {
    if (transfer === undefined) return;
    return transfer ? family.wished.forgetProblem : sending.forget;
  }, [transfer && transfer.destination]);
  return null;
}

export function TransferStep(own: OwnSituation): VNode | null {
  const { attends, transfer } = own.application.family ?? {};
  const news = findNews(own.changes);
  if (attends === undefined) return null;
  if (attends !== null) return transfer ? <Move {...own} /> : <Staying {...own} news={news} />;
  return (
    <FinalDecision {...own}>
      <NoPlace territory={own.territory} news={news} />
    </FinalDecision>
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
      {hasLeft && <Button href={`/${language}/apply`}>{button.join}</Button>}
    </>
  );
}

/** The child attends a kindergarten and is in no transfer: what happened last, and then what the family can do. */
function Staying({ application, territory, family, news }: OwnSituation & { news?: News }): VNode {
  const { attends, wishes = [] } = application.family!;
  const { all, find, isClosed } = family.kindergartens;
  const isOffered = territory?.settings.transfers;
  const isPaused = territory && (!isOffered || territory.settings.halted);
  const hasList = wishes.length > 0;
  const isChanged = isOffered && !family.wished.isSent;
  const hasLostPlace = isClosed(attends!);
  const hasLanguages = isSection(find(attends!), application.kind);
  const offer = hasLanguages ? moving.offer_language : moving.offer;
  const mustCheck = family.changed.list.length > 0;
  const ending = news?.ending;
  const isOutdated = ending === "destination_closed" && !wishes.some(isClosed); // Polling omits the kindergartens.
  useEffect(() => void (isOutdated && family.kindergartens.again()), [isOutdated, application]);
  const isLooking = hasList && !isPaused && !isChanged && !wishes.every(isClosed);
  const addressTask = isLooking && !mustCheck && findTask(undefined, family.reach);

  let heading: string | undefined;
  let text: string | undefined;
  if (isChanged) [heading, text] = [task.unsent, task.unsent_how];
  else if (hasList && isPaused) [heading, text] = [moving.paused, moving.paused_how];
  else if (hasList && wishes.every(isClosed)) [heading, text] = [task.closed, moving.all_closed];
  else if (mustCheck) [heading, text] = [task.changed, task.changed_how];
  else if (hasList) [heading, text] = [moving.looking, ending ? moving.goes_on : moving.looking_how];
  else if (isOffered && hasLostPlace) [heading, text] = [offer, moving.closed_list];
  else if (isOffered) [heading, text] = [offer, ending && ending !== "completed" ? moving.ask_again : moving.offer_how];

  return (
    <>
      {hasLostPlace ? (
        <>
          <h2>{isWholeOpen(all, attends!) ? moving.groups_closed : moving.closed}</h2>
          <p>
            {moving.closed_how} <a href={`/${language}/apply`}>{button.join}</a>
          </p>
        </>
      ) : (
        news && <Ended news={news} now={application.as_of} />
      )}
      {heading && <h2>{heading}</h2>}
      {hasList && !hasLostPlace && !news && <p class="bold">{moving.safe}</p>}
      {text && <p>{text}</p>}
      {isLooking && family.reach === "not_offered" && <p>{moving.look_often}</p>}
      {addressTask && <p>{moving.notify_how}</p>}
      {heading && (
        <Button filled={isLooking ? !!addressTask || mustCheck : !isPaused && !news} href={addressTask ? "#telling" : "#wishes"}>
          {addressTask ? task.to_telling : hasList || isChanged ? task.to_list : hasLanguages ? moving.another_language : moving.another}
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
