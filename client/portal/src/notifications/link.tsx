// SPDX-License-Identifier: Apache-2.0
/** What the links in a message lead to. Their tokens stand in for the family code. */
import { useEffect, useState } from "preact/hooks";
import { button } from "words";
import { telling } from "words/addresses";

import type { Problem } from "../data/ask";
import { post, useOutcome, useWrite } from "../data/write";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { stateOf } from "../parts/writes";

interface LinkProps {
  number: number;
  /** `#confirm=TOKEN` or `#stop=TOKEN`. */
  fragment: string;
  onDone: (fragment: string) => void;
}

/** The answer is the first thing on the page, but a tab that was already open may be scrolled. */
function bringIntoView(element: Element | null) {
  if (element) scrollTo(0, 0);
}

/** The fragment stays in the address until it is dealt with, so that a reload or a change of language keeps it. */
const forgetFragment = () => history.replaceState(null, "", location.pathname + location.search);

/** Confirms or unsubscribes an address only after a press, because mail scanners open links too. */
export function Link({ number, fragment, onDone }: LinkProps) {
  const [, action, token] = /^#(confirm|stop)=([0-9a-f]{32})$/.exec(fragment) ?? [];
  const [isAsking, setAsking] = useState(!!action);
  const [end, setEnd] = useOutcome<{ text: string; isFailure: boolean }>();
  const { problem, run } = useWrite();
  const result = problem ? { text: problem.title, isFailure: problem.type !== "unknown" } : end;

  function finish(text?: string, isFailure = false) {
    forgetFragment();
    setAsking(false);
    if (text) setEnd({ text, isFailure });
  }
  const send = () =>
    run(async () => {
      const path = `applications/${number}/addresses`;
      setAsking(false);
      try {
        if (action === "stop") await post(`${path}/unsubscribe?token=${token}`, { body: {} });
        else await post(`${path}/confirm`, { body: { token } });
      } catch (error) {
        if ((error as Problem).status !== 404) throw error;
        return action === "stop" ? finish(telling.stopped) : finish(telling.old_link, true);
      }
      finish(action === "stop" ? telling.stopped : telling.confirmed);
      onDone(fragment);
    });
  useEffect(() => {
    if (!action) finish(telling.broken_link, true);
  }, []);

  if (isAsking) {
    const [question, how, act] =
      action === "stop"
        ? [telling.stop_question, telling.stop_how, telling.stop]
        : [telling.confirm_question, telling.confirm_how, telling.confirm];
    return (
      <section class="screen link-answer" ref={bringIntoView}>
        <Confirm question={question} act={act} onYes={send} onNo={() => finish()}>
          {how}
        </Confirm>
      </section>
    );
  }
  return result ? (
    <section
      key={result.text}
      class={`card screen link-answer${result.isFailure ? " summary" : ""}`}
      role={result.isFailure ? "alert" : "status"}
      data-write={problem && stateOf(problem)}
      ref={bringIntoView}
    >
      {result.isFailure && <p class="error">{telling.link_failed}</p>}
      <p class={result.isFailure ? undefined : "bold"}>{result.text}</p>
      {problem && <Button onClick={send}>{button.again}</Button>}
    </section>
  ) : null;
}
