// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { useLayoutEffect, useRef } from "preact/hooks";
import { button, network } from "words";
import { apply } from "words/families";

import type { Contacts } from "../data/answers";
import type { Problem } from "../data/ask";
import { children } from "../data/children";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { CodeDigits } from "../parts/code";
import { Errors, useErrors } from "../parts/errors";
import { Department } from "../parts/frame";
import { Grounds } from "../parts/grounds";
import { t } from "../words/say";
import type { Answers } from "./answers";

export interface Row {
  name: string;
  value: string;
  /** Where it is changed; −1: nowhere. */
  step: number;
}

/** All answers, each with the way back to its question. */
export function Summary({ rows, onChange }: { rows: Row[]; onChange: (step: number) => void }) {
  return (
    <dl class="card rows open answers">
      {rows.map(({ name, value, step }) => (
        <div key={name}>
          <dt class="quiet">{name}</dt>
          <dd>
            <b>{value}</b>
            {step >= 0 && (
              <button type="button" class="plain" onClick={() => onChange(step)}>
                {button.change} <span class="unseen">{name}</span>
              </button>
            )}
          </dd>
        </div>
      ))}
    </dl>
  );
}

interface RefusedProps {
  problem: Problem;
  contacts?: Contacts;
  answers: Answers;
  /** The application was sent with the code of the one in the other queue. */
  isSecond: boolean;
}

/** Why there is no application, and where help is. It takes the focus. */
export function Refused({ problem, contacts, answers, isSecond }: RefusedProps) {
  const needsDesk = problem.type === "not_confirmed" || problem.type === "too_many";
  const hasPlace = problem.more.reason === "has_place";
  const box = useRef<HTMLElement>(null);
  useLayoutEffect(() => box.current?.focus(), [problem]);
  return (
    <section class="card summary" role="alert" tabIndex={-1} ref={box} data-write="refused">
      <h2>{hasPlace ? apply.attends : problem.title}</h2>
      {needsDesk && (contacts?.address || contacts?.phone) && (
        <div>
          <p>{apply.at_desk}</p>
          <Department contacts={contacts} />
        </div>
      )}
      {hasPlace && <ToTransfer why={problem.title} answers={answers} />}
      {problem.type === "duplicate" && !isSecond && <p class="note">{apply.both_how}</p>}
      {!hasPlace && (
        <p>
          <a href={`/${language}/help`}>{apply.duplicate_help}</a>
        </p>
      )}
    </section>
  );
}

/** The child attends a kindergarten (R46). The refusal does not name its application, so this offers each enrolled child
 * of that town and year that the phone has, and the way to enter a code. */
function ToTransfer({ why, answers: { territory, year } }: { why: string; answers: Answers }) {
  const enrolled = children().filter(
    ({ seen }) => seen?.state === "enrolled" && seen.territory === territory && seen.birth_year === year,
  );
  return (
    <div>
      <p>{why}</p>
      {enrolled.map(({ application, name }) => (
        <Button key={application} href={`/${language}/n/${application}#wishes`}>
          {t(apply.attends_open, { n: String(application) })} {name && `(${name})`}
        </Button>
      ))}
      <Button href={`/${language}/receipt`}>{apply.attends_code}</Button>
      <p>
        <a href={`/${language}/help#transfers`}>{apply.attends_help}</a>
      </p>
    </div>
  );
}

interface SendProps {
  answers: Answers;
  contacts?: Contacts;
  /** Each call also restarts the time after which the form is emptied. */
  onAnswer: (answer: Partial<Answers>) => void;
  onSend: () => void;
}

/** The end of the form: the consent, the button, and the grounds of privilege. */
export function Send({ answers: { territory, consent }, contacts, onAnswer, onSend }: SendProps) {
  const hasConsent = consent === territory;
  const { errors, errorOf, isRight } = useErrors(hasConsent ? [] : [{ id: "consent", text: apply.consent_missing }]);
  return (
    <>
      <section class="sending">
        <Errors errors={errors} />
        <Checkbox id="consent" label={apply.consent} isChecked={hasConsent} onChange={(isGiven) => onAnswer({ consent: isGiven ? territory : undefined })} error={errorOf("consent")} />
        <p>
          <a href={`/${language}/privacy/${territory}`} target="_blank" rel="noopener" onClick={() => onAnswer({})}>
            {apply.privacy}
          </a>
        </p>
        <Button filled onClick={() => isRight() && onSend()}>
          {button.send}
        </Button>
        <p class="quiet">{apply.private}</p>
      </section>
      <section>
        <h2>{apply.first}</h2>
        <p>{apply.first_how}</p>
        <details class="disclosure">
          <summary>{apply.first_who}</summary>
          <Grounds contacts={contacts} />
        </details>
      </section>
    </>
  );
}

/** On its way, or not sent yet. */
export function OnItsWay({ isUnsent }: { isUnsent: boolean }) {
  return (
    <h1 data-write={isUnsent ? "unknown" : "sending"}>
      <span role="status">{isUnsent ? network.unsent : network.sending}</span>
    </h1>
  );
}

/** For a browser that keeps nothing: the code comes before the application is sent, or nobody would ever see it. */
export function Unkept({ code, onSend }: { code: string; onSend: () => void }) {
  const heading = useRef<HTMLHeadingElement>(null);
  useLayoutEffect(() => heading.current?.focus(), []);
  return (
    <section class="card">
      <h1 tabIndex={-1} ref={heading}>
        {apply.unkept}
      </h1>
      <p>{apply.unkept_how}</p>
      <CodeDigits code={code} />
      <Button filled onClick={onSend}>
        {apply.unkept_send}
      </Button>
    </section>
  );
}
