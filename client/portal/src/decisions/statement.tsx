// SPDX-License-Identifier: Apache-2.0
/** The parts of a decision that the application's page and the printed page share. */
import type { VNode } from "preact";
import { button, network } from "words";
import { authors, decided } from "words/families";

import type { Contacts } from "../data/answers";
import { causeOf } from "../number/moves";
import { WhereToObject } from "../parts/objections";
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { type Decision, lastDayToObject } from "./decisions";
import type { Reasons } from "./reasons";

interface StatementProps {
  decision: Decision;
  reasons: Reasons;
  /** The reason that the ledger itself gives, such as school age. It is used if staff stored none. */
  knownReason?: string;
  /** The page's heading already says what was decided, and the known reason. */
  isBrief?: boolean;
}

/** What was decided, by whom, when and why. */
export function Statement({ decision, reasons, knownReason, isBrief }: StatementProps): VNode {
  const { date, move, effects, reason } = decision;
  const [heading, ...others] = effects.map(causeOf);
  const author = authors[move.author!];
  const text = reason?.reason ?? knownReason;
  const isRepeated = isBrief && !reason && !!knownReason;
  return (
    <>
      <h2>{isBrief ? author : heading}</h2>
      {others.length > 0 && <p>{others.join(". ")}.</p>}
      <p class="quiet">
        {!isBrief && <span class="own-line">{author}</span>}
        {fullDate(date)}
      </p>
      {!isRepeated && <h3>{decided.reason}</h3>}
      {!isRepeated && (text ? <p class="verbatim">{text}</p> : <MissingReason {...reasons} />)}
    </>
  );
}

function MissingReason({ all, problem, again }: Reasons): VNode {
  if (!problem) return <p>{all ? decided.no_reason : network.loading}</p>;
  return (
    <p role="status">
      {decided.reason_failed}{" "}
      <button type="button" class="plain screen" onClick={again}>
        {button.again}
      </button>
    </p>
  );
}

/** By when to object to a decision of DATE, and unless IS_BRIEF, where. */
export function Objection({ date, now, contacts, isBrief }: { date: string; now: string; contacts?: Contacts; isBrief?: boolean }): VNode {
  const lastDay = lastDayToObject(date, contacts);
  return (
    <>
      <h3>{decided.object}</h3>
      <p>{lastDay ? t(lastDay < now.slice(0, 10) ? decided.object_past : decided.object_by, { date: fullDate(lastDay) }) : decided.object_soon}</p>
      {!isBrief && <WhereToObject contacts={contacts} />}
    </>
  );
}
