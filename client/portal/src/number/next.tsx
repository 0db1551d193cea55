// SPDX-License-Identifier: Apache-2.0
/** The one main thing on the position page: the card with the family's next step, for each state of the application. */
import { language } from "calendar";
import type { ComponentChildren } from "preact";
import { button, network, position, state as sentences, turn } from "words";
import { form, next } from "words/families";

import type { Application, Changes, Territory } from "../data/answers";
import type { Child } from "../data/children";
import { useSending } from "../data/sending";
import { isStaff } from "../decisions/entryTypes";
import { Button } from "../parts/button";
import { dayWeekday } from "../words/dates";
import { t } from "../words/say";
import { Outcome } from "./acts";
import { type Family, useForms } from "./family";
import { Choosing } from "./turn";
import { Outlook, Waiting } from "./waiting";

interface NextProps {
  application: Application;
  territory?: Territory;
  /** It is omitted if this phone has no valid code. */
  child?: Child;
  /** The code in the link or on the phone was refused. */
  isWrongCode: boolean;
  family: Family;
  changes?: Changes;
  again: () => void;
}

const Card = ({ children }: { children: ComponentChildren }) => <section class="card next">{children}</section>;

export function NextStep({ application, territory, child, isWrongCode, family, changes, again }: NextProps) {
  const { application: number, state, last_day: lastDay } = application;
  const sending = useSending(`next.${number}`, again, again);
  const claim = useSending(`claim.${number}`, again, again);
  const until = application.family?.until;
  const isRemoved = state === "withdrawn" && isStaff(application.ended_by);
  const forms = useForms(state === "enrolled" || (!!child && (state === "referred" || state === "resting" || isRemoved)) || family.reach === "none" || family.reach === "unreached");
  const pause = state === "paused" && lastDay && <p>{t(sentences.paused, { date: dayWeekday(lastDay) })}</p>;

  if (state === "enrolled") return forms ? <forms.TransferStep {...{ application, territory, child, family, changes, sending, again }} /> : null;
  if (state === "withdrawn") {
    return (
      <Card>
        {isRemoved && child && forms ? <forms.FinalDecision {...{ application, territory, child }} /> : <p>{sentences.withdrawn}</p>}
        {isRemoved && !child && (
          <p>
            <a href={`/${language}/receipt/${number}`}>{next.code_decision}</a>
          </p>
        )}
      </Card>
    );
  }
  if (!child) {
    return (
      <Card>
        <h2>{isWrongCode ? position.wrong_code : next.code}</h2>
        {isWrongCode && <p role="alert">{position.wrong_code_how}</p>}
        <p>{next[`code_${state}`]}</p>
        <Button filled href={`/${language}/receipt/${number}`}>
          {turn.enter_code}
        </Button>
        <p>
          <a href={`/${language}/help`}>{form.no_code}</a>
        </p>
        {pause}
        {state === "waiting" && <Outlook {...{ application, territory, again }} />}
      </Card>
    );
  }
  if (state === "waiting") return <Waiting {...{ application, territory, family, again }} />;
  if (state === "called") return <Choosing {...{ application, child, claim }} />;
  return (
    <Card>
      {state === "referred" && (forms ? <forms.Referral {...{ application, territory, child, sending }} /> : <p>{forms === null ? network.offline : network.loading}</p>)}
      {state === "paused" && (
        <>
          <h2>{next.paused}</h2>
          {pause}
          {territory && <p>{territory.settings.by_wishes ? next.then_ready : next.then_back}</p>}
        </>
      )}
      {state === "resting" && (
        <>
          {until && forms ? (
            <forms.RestUntil until={until} />
          ) : (
            <>
              <h2>{next.ready}</h2>
              <p>{sentences.resting}</p>
            </>
          )}
          <Button filled={!until} disabled={sending.state !== "idle"} onClick={() => sending.send(`applications/${number}/ready`, {}, child.code)}>
            {button.ready}
          </Button>
          {forms && <forms.NotBefore {...{ application, child, again }} />}
        </>
      )}
      <Outcome sending={sending} />
      {forms && <forms.AddressTask reach={family.reach} />}
    </Card>
  );
}
