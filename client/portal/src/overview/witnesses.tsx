// SPDX-License-Identifier: Apache-2.0
/** Warns the department's staff of a witness that is silent or refuses, and shows a restart of the history. */
import type { JSX } from "preact";
import { observer_warnings as words } from "words/overview";

import { useAsk } from "../data/ask";
import { useLocalClock } from "../witnesses/localClock";
import { RestartNotice } from "../witnesses/restart";
import { sayWhen } from "../witnesses/sentences";
import type { Witness, WitnessStatus } from "../witnesses/status";
import { t } from "../words/say";

const REFUSALS: Partial<Record<Witness["state"], string>> = {
  fork: words.fork,
  unknown_log: words.unknown_log,
  unknown_key: words.unknown_key,
  invalid: words.invalid,
};

export function WitnessNotices({ territory }: { territory: number }): JSX.Element {
  const status = useAsk<WitnessStatus>("witnesses").value;
  const troubled = status?.witnesses.filter(({ state, is_silent }) => is_silent || state in REFUSALS) ?? [];
  return (
    <>
      {troubled.length > 0 && <Warnings witnesses={troubled} territory={territory} />}
      {status?.restart && <RestartNotice restart={status.restart} territory={territory} advice={words.restart_advice} />}
    </>
  );
}

function Warnings({ witnesses, territory }: { witnesses: Witness[]; territory: number }): JSX.Element {
  const clock = useLocalClock(territory);
  return (
    <section class="notice witnesses">
      <h2>{words.title}</h2>
      {witnesses.map(({ name, state, time }) => (
        <p key={name}>
          <span class={state === "fork" ? "bold" : undefined}>{t(REFUSALS[state] ?? words.silent, { name })}</span>{" "}
          {time && clock && t(words.last_seen, { when: sayWhen(Date.parse(time), clock) })}
        </p>
      ))}
      <p>{witnesses.some(({ state }) => state === "fork") ? words.fork_advice : words.advice}</p>
    </section>
  );
}
