// SPDX-License-Identifier: Apache-2.0
/** Saves what follows an act: the list of wishes and the contact of a new application, and reasons that could not be stored
 * beforehand. The act and its slip exist already, so a failure here loses neither, and the clerk can try again. */
import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { button, network } from "words";
import { contact as words, deciding, list as listWords } from "words/desk";

import { useWrite } from "../data/write";
import { Button } from "../parts/button";
import { useLeaveWarning } from "../parts/leaving";
import { stateOf } from "../parts/writes";
import type { Actor } from "../staff/answers";
import { refusalOf } from "../staff/refused";
import { type Session, write } from "../staff/session";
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
  const { session, actor, onAdded, onPending } = props;
  const saveReasons = () => Promise.all(unsentReasons.map((reason) => saveReason(application, reason, session)));
  return (
    <>
      {unsentList && (
        <Saving
          save={() => write(session, actor, `applications/${application}/wish`, wishCommand(application, unsentList))}
          failure={listWords.not_written}
          onSaved={() => onAdded({ unsentList: undefined })}
          onPending={onPending}
        />
      )}
      {unsentContact && (
        <Saving
          save={() => changeContact(application, unsentContact, 0, session)}
          failure={words.not_saved_with_application}
          better={{ unknown: network.no_notifier, changed: words.kept_other }}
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

interface SavingProps extends Partial<Pick<AdditionsProps, "onPending">> {
  save: () => Promise<unknown>;
  onSaved: () => void;
  failure: string;
  /** Sentences that replace both `failure` and the gateway's, by the type of the problem. */
  better?: Record<string, string>;
}

/** Calls SAVE at once, and again on request. */
function Saving({ save, onSaved, failure, better, onPending }: SavingProps): JSX.Element | null {
  const { isBusy, problem, run } = useWrite();
  const isShown = useRef(true);
  const start = (): void => void run(() => save().then(() => isShown.current && onSaved()));
  useLeaveWarning(isBusy);
  useLayoutEffect(() => {
    start();
    return () => void (isShown.current = false);
  }, []);
  useLayoutEffect(() => {
    if (!isBusy) return;
    onPending?.(1);
    return () => onPending?.(-1);
  }, [isBusy]);
  if (!problem) return null;
  return (
    <div class="summary screen" role="alert" data-write={stateOf(problem)}>
      {!better?.[problem.type] && <p class="bold">{failure}</p>}
      <p>{refusalOf(problem, undefined, better)}</p>
      {problem.type !== "changed" && <Button onClick={start}>{button.again}</Button>}
    </div>
  );
}
