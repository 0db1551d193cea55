// SPDX-License-Identifier: Apache-2.0
/** What the links in a message lead to. Their tokens stand in for the family code. */
import { useEffect, useState } from "preact/hooks";
import { button } from "words";
import { telling } from "words/addresses";

import { ask, isUnanswered, type Problem } from "../data/ask";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";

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
  const [result, setResult] = useState<{ text: string; isFinal: boolean; isFailure: boolean }>();

  function finish(text?: string, isFailure = false) {
    forgetFragment();
    setAsking(false);
    if (text) setResult({ text, isFinal: true, isFailure });
  }
  async function send() {
    const path = `applications/${number}/addresses`;
    try {
      if (action === "stop") await ask(`${path}/unsubscribe?token=${token}`, { body: {} });
      else await ask(`${path}/confirm`, { body: { token } });
      finish(action === "stop" ? telling.stopped : telling.confirmed);
      onDone(fragment);
    } catch (error) {
      const problem = error as Problem;
      if (problem.status === 404) return action === "stop" ? finish(telling.stopped) : finish(telling.old_link, true);
      setAsking(false);
      const isFailure = !isUnanswered(problem);
      setResult({ text: isFailure ? problem.title : telling.link_down, isFinal: false, isFailure });
    }
  }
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
      ref={bringIntoView}
    >
      {result.isFailure && <p class="error">{telling.link_failed}</p>}
      <p class={result.isFailure ? undefined : "bold"}>{result.text}</p>
      {!result.isFinal && <Button onClick={send}>{button.again}</Button>}
    </section>
  ) : null;
}
