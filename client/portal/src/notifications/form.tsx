// SPDX-License-Identifier: Apache-2.0
/** The one form for a family's contacts. Each purpose is a write of its own, and a failed one stays in the form. */
import { language } from "calendar";
import { useEffect, useState } from "preact/hooks";
import { contact as words, telling } from "words/addresses";

import type { Addresses, TellingWay } from "../data/answers";
import { isUnanswered, type Problem } from "../data/ask";
import { canPush, isIphone } from "../data/push";
import { useOutcome } from "../data/write";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Field } from "../parts/field";
import { t } from "../words/say";
import { explain, type Requests } from "./requests";

const PURPOSES = ["calls", "program", "mail", "push"] as const;
const EMPTY = { phone: "", name: "", mail: "", program: false, calls: false, push: false };
const ADDRESSES_MAX = 5;
/** A shorter Retry-After comes from the gateway's general rate limit, not from the daily limit of confirmations. */
const SHORT_WAIT_S = 600;

type Purpose = (typeof PURPOSES)[number];
type Draft = typeof EMPTY;
/** The member `form` is shown above the button. */
type Errors = Partial<Record<keyof Draft | "form", string>> & { isUnknown?: boolean };

function findMistake({ name, calls, program }: Draft, phone: string): Errors | undefined {
  if (!calls && !program) return phone ? { phone: words.no_purpose } : undefined;
  // The notifier also accepts names for a department's program, but this page asks for a telephone number.
  if (!/^\+?\d+$/.test(phone)) return { phone: telling.wrong_program };
  return calls && !name.trim() ? { name: words.no_name } : undefined;
}

function errorsOf(purpose: Purpose, problem: Problem): Errors {
  if (problem.status === 429 && problem.wait >= SHORT_WAIT_S) return { [purpose]: telling.tomorrow };
  if (problem.status !== 400) return { [purpose]: explain(problem) };
  const { reason } = problem.more;
  if (reason === "addresses_full") return { [purpose]: telling.full };
  if (reason === "bad_name") return { name: words.wrong_name };
  return purpose === "mail" || purpose === "push" ? { [purpose]: telling[`wrong_${purpose}`] } : { phone: telling.wrong_program };
}

/** Names the purposes that were refused, and separately those whose outcome is unknown. */
function summarize(failed: Map<Purpose, unknown>): string {
  const sentence = (text: string, isUnknown: boolean) => {
    const some = [...failed].filter(([, problem]) => isUnanswered(problem) === isUnknown);
    return some.length > 0 ? t(text, { what: some.map(([purpose]) => words[`for_${purpose}`]).join(", ") }) : "";
  };
  return `${sentence(words.not_saved, false)} ${sentence(words.maybe_saved, true)}`.trim();
}

export function Form({ answer: { ways, addresses, contact }, requests, onSaved }: { answer: Addresses; requests: Requests; onSaved: () => void }) {
  const [draft, setDraft] = useState(EMPTY);
  const [errors = {}, setErrors] = useOutcome<Errors>();
  const change = (changed: Partial<Draft>) => setDraft((old) => ({ ...old, ...changed }));
  useEffect(() => requests.endTyping, []);

  async function save() {
    const phone = draft.phone.replace(/[\s().\u2010-\u2015-]/g, "");
    const chosen = PURPOSES.filter((purpose) => draft[purpose]);
    const mistake = findMistake(draft, phone);
    if (mistake || chosen.length === 0) return setErrors({ ...mistake, form: mistake ? words.correct : words.nothing });
    let shown: Errors = {};
    const permission = draft.push ? Notification.requestPermission() : undefined;
    const writes = {
      calls: () => requests.changeContact({ name: draft.name.trim(), phone }),
      program: () => requests.request("", { way: "program", language, address: phone }),
      mail: () => requests.request("", { way: "mail", language, address: draft.mail.trim() }),
      push: () => requests.addThisBrowser(permission!),
    };
    const failed = new Map<Purpose, unknown>();
    for (const purpose of chosen) {
      try {
        await writes[purpose]();
        change({ [purpose]: EMPTY[purpose] });
      } catch (problem) {
        const form = summarize(failed.set(purpose, problem));
        const isUnknown = [...failed.values()].some(isUnanswered);
        setErrors((shown = { ...shown, ...errorsOf(purpose, problem as Problem), form, isUnknown }));
      }
    }
    if (!failed.has("calls") && !failed.has("program")) change({ phone: "" });
    if (failed.size === 0) onSaved();
  }

  const isFull = addresses.length >= ADDRESSES_MAX;
  // What the family has chosen stays in view with its error, even if it can no longer be added.
  const isOffered = (way: TellingWay, isPossible = true) => !!draft[way] || (isPossible && !isFull && ways.includes(way));
  const field = (name: "phone" | "name" | "mail", keyboard?: "tel" | "email", hint?: string) => (
    <Field id={`contact-${name}`} label={words[name]} value={draft[name]} onInput={(text) => change({ [name]: text })} error={errors[name]} {...{ keyboard, hint }} />
  );
  const consent = (name: "program" | "calls" | "push") => (
    <Checkbox id={`contact-${name}`} label={words[name]} isChecked={draft[name]} onChange={(isOn) => change({ [name]: isOn })} error={errors[name]} />
  );
  const submit = (event: Event) => {
    event.preventDefault();
    requests.run(save);
  };
  return (
    <form onSubmit={submit} onInput={requests.beginTyping}>
      {field("phone", "tel", addresses.some(({ way }) => way === "program") ? words.old_number : undefined)}
      {isOffered("program") && consent("program")}
      {consent("calls")}
      {draft.calls && field("name", undefined, contact ? words.replaces : undefined)}
      {draft.calls && <p class="quiet note">{`${words.who} ${words.until}`}</p>}
      {isOffered("mail") && field("mail", "email")}
      {isOffered("push", canPush() && !requests.own) && consent("push")}
      {isFull && <p class="quiet">{telling.full}</p>}
      {ways.includes("push") && !canPush() && isIphone() && <p class="quiet note">{telling.iphone}</p>}
      {errors.form && (
        <p class="error note" role="alert" data-write={errors.isUnknown ? "unknown" : "refused"}>
          {errors.form}
        </p>
      )}
      <Button filled={ways.length > 0 && addresses.length === 0} disabled={requests.isBusy}>{words.save}</Button>
    </form>
  );
}
