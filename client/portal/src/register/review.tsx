// SPDX-License-Identifier: Apache-2.0
/** Leads from an opened register to its import: the questions, the reconciliation, and then the comparison with the ledger. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { asking } from "words/layout";
import { register } from "words/register";

import type { Scope } from "../staff/territoryGate";
import { t } from "../words/say";
import { Bringing } from "./bringing";
import { type Answers, check, survey } from "./check";
import type { Opened } from "./fileChooser";
import { Questions } from "./questions";
import { Reconciliation } from "./reconciliation";
import { keepAnswers, recallAnswers } from "./remembered";

export function Review({ sheets, mark, session, actor, territory }: Opened & Scope): JSX.Element {
  const [remembered, setRemembered] = useState(() => recallAnswers(mark));
  const surveyed = useMemo(() => survey(sheets, territory.now), [sheets]);
  const checked = useMemo(() => check(surveyed, remembered.answers, territory.now, remembered.earlier), [surveyed, remembered]);
  const open = checked.questions.filter(({ answer }) => answer === undefined).length;

  function answer(answers: Answers): void {
    const next = { ...remembered, answers: { ...remembered.answers, ...answers } };
    keepAnswers(next);
    setRemembered(next);
  }
  return (
    <>
      <Questions questions={checked.questions} answers={remembered.answers} onAnswer={answer} />
      {open > 0 ? (
        <p class="error" role="status">
          {register.answer_all} {t(asking.open, { n: open })}
        </p>
      ) : (
        <>
          <Reconciliation checked={checked} settings={territory.settings} />
          <Bringing session={session} actor={actor} town={territory} checked={checked} mark={mark} />
        </>
      )}
    </>
  );
}
