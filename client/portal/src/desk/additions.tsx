// SPDX-License-Identifier: Apache-2.0
/** Saves what follows an act: the list of wishes and the contact of a new application, and reasons that could not be stored
 * beforehand. The act and its slip exist already, so a failure here loses neither, and the clerk can try again. */
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { button, network } from "words";
import { contact as words, deciding, list as listWords } from "words/desk";

import type { Problem } from "../data/ask";
import { Button } from "../parts/button";
import type { Actor } from "../staff/answers";
import { Again, refusalOf } from "../staff/refused";
import type { Session } from "../staff/session";
import { useWriting } from "../staff/writing";
import { changeContact } from "./contact";
import type { Printed } from "./form";
import { saveReason } from "./reason";
import { ReasonCheck } from "./reasonCheck";
import { wishCommand } from "./wishFields";

interface AdditionsProps {
  printed: Printed;
  session: Session;
  actor: Actor;
  /** Reports what has been added, as a change to `printed`. */
  onAdded: (change: Partial<Printed>) => void;
  /** Gets 1 when a list or a contact is being sent, and -1 afterwards. A newer act could be overwritten meanwhile. */
  onPending: (change: number) => void;
}

export function Additions({ printed: { application, unsentList, unsentContact, unsentReasons = [], givenReason }, ...props }: AdditionsProps) {
  const { session, onAdded, onPending } = props;
  const saveReasons = () => Promise.all(unsentReasons.map((reason) => saveReason(application, reason, session)));
  return (
    <>
      {unsentList && <AddList application={application} list={unsentList} {...props} />}
      {unsentContact && (
        <Saving
          save={() => changeContact(application, unsentContact, 0, session)}
          failure={words.not_saved_with_application}
          better={{ unanswered: words.unsure, changed: words.kept_other }}
          onSaved={() => onAdded({ unsentContact: undefined, hasContact: true })}
          onPending={onPending}
        />
      )}
      {unsentReasons.length > 0 && <Saving key={unsentReasons.length} save={saveReasons} failure={deciding.unsent} onSaved={() => onAdded({ unsentReasons: undefined })} />}
      {unsentReasons.length === 0 && givenReason && (
        <ReasonCheck key={givenReason.after} application={application} given={givenReason} session={session} />
      )}
    </>
  );
}

function AddList({ application, list, session, actor, onAdded, onPending }: Omit<AdditionsProps, "printed"> & { application: number; list: number[] }) {
  const writing = useWriting(session, actor);
  const write = () =>
    writing.once(async () => {
      if (await writing.send(`applications/${application}/wish`, wishCommand(application, list))) onAdded({ unsentList: undefined });
    });
  useEffect(() => void write(), []);
  return <Outcome failure={listWords.not_written} problem={writing.problem} again={write} onPending={onPending} />;
}

interface StepProps extends Partial<Pick<AdditionsProps, "onPending">> {
  failure: string;
  /** Sentences that replace both `failure` and the gateway's, by the type of the problem. */
  better?: Record<string, string>;
}

/** Calls SAVE at once, and again on request. */
function Saving({ save, onSaved, ...step }: StepProps & { save: () => Promise<unknown>; onSaved: () => void }) {
  const [problem, setProblem] = useState<Problem>();
  const [attempt, setAttempt] = useState(0);
  useEffect(() => {
    let isCurrent = true;
    setProblem(undefined);
    save().then(() => isCurrent && onSaved(), setProblem);
    return () => void (isCurrent = false);
  }, [attempt]);
  return <Outcome {...step} problem={problem} again={() => setAttempt(attempt + 1)} />;
}

function Outcome({ failure, better, problem, again, onPending }: StepProps & { problem?: Problem; again: () => void }) {
  const isUnknown = problem?.type === "unsure";
  const isPending = !problem || isUnknown;
  useLayoutEffect(() => {
    if (!isPending) return;
    onPending?.(1);
    return () => onPending?.(-1);
  }, [isPending]);
  if (!problem) return <p class="screen">{network.sending}</p>;
  return (
    <div class="summary screen" role="alert">
      {!isUnknown && !better?.[problem.type] && <p class="bold">{failure}</p>}
      <p>{refusalOf(problem, undefined, better)}</p>
      {isUnknown && <Again problem={problem} />}
      {!isUnknown && problem.type !== "changed" && <Button onClick={again}>{button.again}</Button>}
    </div>
  );
}
