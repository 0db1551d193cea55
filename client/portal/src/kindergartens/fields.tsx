// SPDX-License-Identifier: Apache-2.0
/** The form fields for the values of a `details` entry. Each edits the stored value in place, so unknown keys are kept. */
import type { ComponentChildren, JSX } from "preact";
import { speech } from "words";
import { fact, fault, kindergartens as words } from "words/kindergartens";

import { useWrite } from "../data/write";
import { Button } from "../parts/button";
import { Errors, type useErrors } from "../parts/errors";
import { Field } from "../parts/field";
import { Refused } from "../staff/refused";
import { t } from "../words/say";
import { type Faults, isObject, languageOf, LANGUAGES, stringOf, type TextKey } from "./content";
import type { Content } from "./stored";

export function labelOf(key: string): string {
  const [, list, index] = /^(groups|grounds)\.(\d+)$/.exec(key) ?? [];
  return list ? t(list === "groups" ? words.group : words.ground, { n: Number(index) + 1 }) : ((fact as Record<string, string>)[key] ?? key);
}

/** Returns the errors of a form, whose fields have the keys as their ids. */
export const errorsOf = (faults: Faults): { id: string; text: string }[] =>
  faults.map(([key, one]) => ({ id: key || "save", text: key ? `${labelOf(key)}. ${fault[one]}` : fault[one] }));

/** Returns a number for digits, and any other text as it is, so that the validation can refuse it. */
export const numberOf = (text: string): unknown => (/^[1-9]\d*$/.test(text.trim()) ? Number(text) : text.trim() || undefined);

/** Moves the focus to a field that the current change is about to show. */
export const focusLater = (id: string): void => void requestAnimationFrame(() => document.getElementById(id)?.focus());

interface TextProps {
  id: string;
  label: string;
  hint?: string;
  error?: string;
  value: unknown;
  /** Offers to write one version for each language. */
  isTranslatable?: boolean;
  onChange: (value: unknown) => void;
}

export function TextField({ id, label, value, isTranslatable, onChange, ...notes }: TextProps): JSX.Element {
  const text = stringOf(value);
  function translate(): void {
    onChange(text ? { [languageOf(text)]: text } : {});
    focusLater(id);
  }
  if (isObject(value)) {
    return (
      <div>
        {LANGUAGES.map((one, i) => (
          <Field
            key={one}
            id={i === 0 ? id : `${id}-${one}`}
            label={`${label} (${speech[one]})`}
            {...(i === 0 && notes)}
            value={stringOf(value[one])}
            onInput={(version) => onChange({ ...value, [one]: version })}
          />
        ))}
      </div>
    );
  }
  return (
    <div>
      <Field id={id} label={label} {...notes} value={text} onInput={onChange} />
      {isTranslatable && (
        <button type="button" class="plain small" onClick={translate}>
          {words.translate}
          <span class="unseen">: {label}</span>
        </button>
      )}
    </div>
  );
}

export interface ContentProps {
  content: Content;
  errorOf: (id: string) => string | undefined;
  onChange: (part: Content) => void;
}

export function TextFields({ keys, hints = {}, content, errorOf, onChange }: ContentProps & { keys: readonly TextKey[]; hints?: { [key in TextKey]?: string } }): JSX.Element {
  const fieldOf = (key: TextKey): TextProps => ({ id: key, label: fact[key], hint: hints[key], error: errorOf(key), value: content[key], onChange: (value) => onChange({ [key]: value }) });
  return <>{keys.map((key) => <TextField key={key} {...fieldOf(key)} isTranslatable={key !== "phone" && key !== "url"} />)}</>;
}

/** Calls ON_SAVE if the form has no errors, and shows the Problem that it throws. */
export function DetailsForm({ errors, isRight, onSave, children }: Omit<ReturnType<typeof useErrors>, "errorOf"> & { onSave: () => Promise<void>; children: ComponentChildren }): JSX.Element {
  const saving = useWrite();
  function submit(event: Event): void {
    event.preventDefault();
    if (isRight()) saving.run(onSave);
  }
  return (
    <form onSubmit={submit} noValidate>
      <Errors errors={errors} />
      {children}
      <p class="quiet note" id="save" tabIndex={-1}>{words.public}</p>
      <Refused problem={saving.problem} />
      <Button filled disabled={saving.isBusy}>{words.save}</Button>
    </form>
  );
}
