// SPDX-License-Identifier: Apache-2.0
/** For administrators: imports a register from Excel into the queue of a territory. */
import type { JSX } from "preact";
import { useEffect, useErrorBoundary, useMemo, useState } from "preact/hooks";
import { asking } from "words/layout";
import { register } from "words/register";

import { Bringing } from "../../register/bringing";
import { type Answers, check, survey } from "../../register/check";
import { FileChooser, type Opened } from "../../register/fileChooser";
import { recallAll } from "../../register/kept";
import { Questions } from "../../register/questions";
import { Reconciliation } from "../../register/reconciliation";
import { keepAnswers, recallAnswers } from "../../register/remembered";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";
import { t } from "../../words/say";

export const title = register.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="administrator" title={title} intro={register.intro}>
      {(scope) => <Register {...scope} />}
    </TerritoryGate>
  );
}

function Register(scope: Scope): JSX.Element {
  const [opened, setOpened] = useState<Opened>();
  const [kept, setKept] = useState(0);
  // A failed assertion must not leave a page that looks complete.
  const [failure, reset] = useErrorBoundary();

  useEffect(() => void recallAll("codes").then(({ size }) => setKept(size), () => {}), []);

  function open(file?: Opened): void {
    reset();
    setOpened(file);
  }
  return (
    <>
      {kept > 0 && !opened && <p class="bold">{t(register.interrupted, { n: kept })}</p>}
      <FileChooser onOpened={open} />
      {failure && (
        <p class="error" role="alert">
          {t(asking.failed, { why: String(failure) })}
        </p>
      )}
      {opened && !failure && <File key={opened.mark} {...opened} {...scope} />}
    </>
  );
}

function File({ sheets, mark, session, actor, territory }: Opened & Scope): JSX.Element {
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
