// SPDX-License-Identifier: Apache-2.0
/** Leads from an opened register through its questions to the comparison with the ledger, and runs the work of the later steps. */
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { network } from "words";
import { asking, chooser } from "words/layout";
import { register } from "words/register";

import { useAsk } from "../data/ask";
import { PRIVILEGES, storedGroundsOf, stringOf, versionsOf } from "../kindergartens/content";
import type { StoredDetails } from "../kindergartens/stored";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Refused } from "../staff/refused";
import type { Scope } from "../staff/territoryGate";
import { Working } from "../staff/working";
import { t } from "../words/say";
import { type Answers, check, survey } from "./check";
import { EncodingInUse } from "./encodingChoice";
import type { Opened } from "./fileChooser";
import type { OwnGround } from "./layout/grounds";
import { type Act, Outcome } from "./ledger/outcome";
import type { Picks } from "./ledger/picks";
import { withStored } from "./ledger/stored";
import { Questions } from "./questions";
import { compare, type Ledger, useJob } from "./queue";
import { keepAnswers, recallAnswers } from "./remembered";
import { Reprint, savedCodesIn } from "./reprint";
import { Screen } from "./step";
import { findOtherTown } from "./titles";

export { Imports } from "./ledger/undoing";

interface ReviewProps extends Opened, Scope {
  /** The page was reloaded while it showed the letters of this file. */
  isReloaded: boolean;
  onBack: () => void;
  /** Shows the past imports. */
  onPast: () => void;
  /** Returns to the file, and asks for its encoding. */
  onEncoding: () => void;
}

const groundsIn = ({ content }: StoredDetails): OwnGround[] =>
  storedGroundsOf(content).flatMap(({ id, name, category: stored }) => {
    const category = PRIVILEGES.find((one) => one === stored);
    return category ? { id: stringOf(id), category, names: versionsOf(name) } : [];
  });

/** Reads the territory's own grounds first, in all languages, because the file's language may not be the page's. */
export function Review(props: ReviewProps): JSX.Element {
  const { territory, contacts } = props.territory;
  const asked = useAsk<StoredDetails>(contacts.grounds ? `territories/${territory}/details` : null, { authorize: props.session.authorize });
  const saved = useMemo(() => savedCodesIn(props.sheets), []);
  if (saved.length > 0) return <Reprint {...props} saved={saved} />;
  if (contacts.grounds && !asked.value) return asked.problem ? <Failed {...asked} /> : <p role="status">{network.loading}</p>;
  return <Steps {...props} grounds={asked.value && groundsIn(asked.value)} />;
}

function Steps(props: ReviewProps & { grounds?: OwnGround[] }): JSX.Element {
  const { file, sheets, mark, decoding, grounds, isReloaded, onBack, onPast, onEncoding, ...scope } = props;
  const { territory } = scope;
  const { job, work } = useJob(scope, mark);
  const [remembered, setRemembered] = useState(() => recallAnswers(mark, territory.territory));
  const [compared, setCompared] = useState<{ ledger: Ledger; otherTown?: string }>();
  const [isTooEarly, setTooEarly] = useState(false);
  const [isResuming, setResuming] = useState(isReloaded);
  const [picks, onPicks] = useState<Picks>({});
  const surveyed = useMemo(() => survey(sheets, territory.now), [sheets]);
  const checked = useMemo(() => check(surveyed, remembered.answers, territory.now, remembered.earlier, grounds), [surveyed, remembered]);
  const open = checked.questions.filter(({ answer }) => answer === undefined).length;
  const isBusy = work.sentence !== undefined;

  function answer(answers: Answers): void {
    const next = { ...remembered, answers: { ...remembered.answers, ...answers } };
    keepAnswers(next, territory.territory);
    setRemembered(next);
  }
  /** Does ACT, and then compares. After a failure no comparison holds, so the page returns to the button that makes one. */
  const run = (act?: Act): void =>
    work.run(async (begin) => {
      try {
        await act?.(begin, () => compare(checked, job));
        if (job.signal.aborted) return;
        begin(register.comparing);
        const ledger = await withStored(await compare(checked, job), job);
        setCompared({ ledger, otherTown: compared ? compared.otherTown : await findOtherTown(sheets, job) });
      } catch (error) {
        setCompared(undefined);
        throw error;
      }
    });
  function proceed(): void {
    setTooEarly(open > 0);
    if (open > 0) document.querySelector<HTMLElement>(".unanswered select")?.focus();
    else run();
  }
  function showQuestions(): void {
    setResuming(false);
    setCompared(undefined);
  }
  useEffect(() => void (isReloaded && proceed()), []);
  return (
    <>
      {isBusy && (
        <Screen step={compared ? "check" : "questions"} title={register.working} onBack={compared ? undefined : onBack}>
          <Working {...work} />
        </Screen>
      )}
      {compared && <Outcome {...compared} checked={checked} job={job} {...{ file, isBusy, isResuming, picks, onPicks, onPast }} onAct={run} onBack={showQuestions} />}
      {!compared && !isBusy && (
        <Screen step="questions" depth={isResuming && !work.problem ? undefined : 1} onBack={onBack}>
          <p class="bold">{t(chooser.chosen, { name: file.name })}</p>
          <EncodingInUse decoding={decoding} onChange={onEncoding} />
          <Refused problem={work.problem} better={{ too_many: register.used_up }} />
          <Questions questions={checked.questions} answers={remembered.answers} onAnswer={answer} />
          <p class={isTooEarly && open > 0 ? "error note" : "note"} role="status">
            {open > 0 ? `${register.answer_all} ${t(asking.open, { n: open })}` : register.compare_how}
          </p>
          <Button filled onClick={proceed}>
            {register.compare}
          </Button>
        </Screen>
      )}
    </>
  );
}
