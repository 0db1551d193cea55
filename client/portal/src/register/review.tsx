// SPDX-License-Identifier: Apache-2.0
/** Leads from an opened register to its import: the questions, the reconciliation, and then the comparison with the ledger. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { network } from "words";
import { asking } from "words/layout";
import { register } from "words/register";

import { useAsk } from "../data/ask";
import { PRIVILEGES, storedGroundsOf, stringOf, versionsOf } from "../kindergartens/content";
import type { StoredDetails } from "../kindergartens/stored";
import { Failed } from "../parts/failed";
import type { Scope } from "../staff/territoryGate";
import { t } from "../words/say";
import { Bringing } from "./bringing";
import { type Answers, check, survey } from "./check";
import type { Opened } from "./fileChooser";
import type { OwnGround } from "./layout/grounds";
import { Questions } from "./questions";
import { Reconciliation } from "./reconciliation";
import { keepAnswers, recallAnswers } from "./remembered";

const groundsIn = ({ content }: StoredDetails): OwnGround[] =>
  storedGroundsOf(content).flatMap(({ id, name, category: stored }) => {
    const category = PRIVILEGES.find((one) => one === stored);
    return category ? { id: stringOf(id), category, names: versionsOf(name) } : [];
  });

/** Reads the territory's own grounds first, in all languages, because the file's language may not be the page's. */
export function Review(props: Opened & Scope): JSX.Element {
  const { territory, contacts } = props.territory;
  const asked = useAsk<StoredDetails>(contacts.grounds ? `territories/${territory}/details` : null, { authorize: props.session.authorize });
  if (contacts.grounds && !asked.value) return asked.problem ? <Failed {...asked} /> : <p role="status">{network.loading}</p>;
  return <Steps {...props} grounds={asked.value && groundsIn(asked.value)} />;
}

function Steps({ sheets, mark, session, actor, territory, grounds }: Opened & Scope & { grounds?: OwnGround[] }): JSX.Element {
  const [remembered, setRemembered] = useState(() => recallAnswers(mark));
  const surveyed = useMemo(() => survey(sheets, territory.now), [sheets]);
  const checked = useMemo(() => check(surveyed, remembered.answers, territory.now, remembered.earlier, grounds), [surveyed, remembered]);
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
