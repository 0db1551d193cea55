// SPDX-License-Identifier: Apache-2.0
/** Asks for the reason of an adverse action, says what the family will receive, and stores the reason in the notifier.
 *
 * The reason is stored before the command is sent, under the command's request id. If that fails, the clerk may write
 * the command anyway and store the reason later. A quiet command is never written that way, because the notifier would
 * send its usual notification when it returns. */
import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { deciding as words } from "words/desk";

import { newKey, Problem, useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { post } from "../data/write";
import { Checkbox } from "../parts/checkbox";
import { Field } from "../parts/field";
import type { ReachStatus } from "../staff/answers";
import { refusalOf } from "../staff/refused";
import type { Session } from "../staff/session";
import { t } from "../words/say";
import type { FormProps, Printed } from "./form";
import { isReachable } from "./related";

const REASON_LENGTH_MAX = 500;
/** These statuses refuse the reason or its author. Any other failure means that the notifier is unavailable. */
const REFUSALS = [400, 401, 403, 409, 413, 422];

/** Only an `ending` can be quiet. */
export type Adverse = "change" | "ending";

/** The request id that the command must have, and what the form must pass on in its `Printed`. */
export interface Reasoned extends Pick<Printed, "unsentReasons" | "givenReason" | "mustInform"> {
  request?: string;
}

interface Reason {
  /** The validation error of the field `reason`. */
  wrong?: string;
  fields?: (error?: string) => ComponentChildren;
  /** What the family will receive. */
  sentences: string[];
  /** Replaces the label of the button that writes. */
  label?: string;
  /** Stores the reason. Throws: a Problem, if the command must not be written. */
  decide: () => Promise<Reasoned>;
}

export function saveReason(application: number, body: Schemas["NewDecision"], { authorize }: Session): Promise<unknown> {
  return post(`applications/${application}/decisions`, { authorize, body });
}

/** ADVERSE is undefined while the action, as it is filled in, takes nothing from the family. */
export function useReason({ application, session, writing, lacksNotifier }: FormProps, adverse?: Adverse): Reason {
  const [typed, setTyped] = useState("");
  const [wantsQuiet, setQuiet] = useState(false);
  const [isDown, setDown] = useState(false);
  const mayHaveAddress = adverse && !lacksNotifier && isReachable(application);
  const status = useAsk<ReachStatus>(mayHaveAddress ? `applications/${application.application}/addresses/status` : null, { authorize: session.authorize }).value;
  if (!adverse) return { sentences: [], decide: async () => ({}) };
  if (lacksNotifier) return { sentences: [words.no_notifier], decide: async () => ({ mustInform: true }) };

  const quiet = wantsQuiet && adverse === "ending";
  const reason = typed.replace(/[\s\p{Cc}]+/gu, " ").trim();
  const hasAddress = mayHaveAddress && status?.addresses.some(({ confirmed, outcome }) => confirmed && outcome !== "failed");
  const maySkip = isDown && !quiet;
  const delivery = hasAddress === undefined ? words.may_be_sent : hasAddress ? words.sent : words.no_address;

  async function decide(): Promise<Reasoned> {
    const request = newKey();
    const givenReason = { after: application.index, quiet };
    if (maySkip) return { request, givenReason, unsentReasons: [{ request, reason }], mustInform: true };
    setDown(false);
    try {
      await saveReason(application.application, { request, reason, quiet: quiet || undefined }, session);
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      const isRefused = REFUSALS.includes(error.status);
      const why = isRefused ? refusalOf(error) : quiet ? words.down_quiet : words.down;
      setDown(!isRefused);
      throw new Problem("not_done", `${words.not_saved} ${why}`);
    }
    return { request, givenReason, mustInform: quiet || hasAddress === false };
  }
  return {
    wrong: !reason ? words.missing : [...reason].length > REASON_LENGTH_MAX ? t(words.too_long, { n: REASON_LENGTH_MAX }) : undefined,
    fields: (error) => (
      <fieldset class="deciding" disabled={writing.isBusy}>
        <Field id="reason" label={words.reason} hint={words.hint} value={typed} onInput={setTyped} error={error} long />
        {adverse === "ending" && <Checkbox id="quiet" label={words.quiet} isChecked={quiet} onChange={setQuiet} />}
      </fieldset>
    ),
    sentences: [quiet ? words.not_sent : delivery, words.on_page],
    label: maySkip ? words.write_anyway : undefined,
    decide,
  };
}
