// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { form } from "words/families";

interface FieldProps {
  /** The element's id; errors of the summary link to it. */
  id: string;
  label: string;
  hint?: string;
  error?: string;
  value: string;
  onInput: (value: string) => void;
  /** Shows the keyboard of digits. */
  digits?: boolean;
  /** Shows the keyboard for such an address. */
  keyboard?: "email" | "tel";
  maxLength?: number;
  /** Takes the focus when it appears. */
  focused?: boolean;
  /** Shows what is longer than a phone's line in two. */
  long?: boolean;
}

export function Field({ id, label, hint, error, value, onInput, digits, keyboard, maxLength, focused, long }: FieldProps) {
  const input = useRef<HTMLInputElement & HTMLTextAreaElement>(null);
  const Input = long ? "textarea" : "input";
  useLayoutEffect(() => {
    if (focused) input.current?.focus();
  }, []);
  const notes = [hint && `${id}-hint`, error && `${id}-error`].filter(Boolean).join(" ");
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {hint && (
        <span class="quiet" id={`${id}-hint`}>
          {hint}
        </span>
      )}
      {error && (
        <span class="error" id={`${id}-error`}>
          {error}
        </span>
      )}
      <Input
        id={id}
        ref={input}
        value={value}
        rows={long ? 2 : undefined}
        onInput={(event: Event) => onInput((event.currentTarget as HTMLInputElement).value)}
        onKeyDown={long ? sendByEnter : undefined}
        inputMode={digits ? "numeric" : keyboard}
        maxLength={maxLength}
        autocomplete="off"
        aria-invalid={error ? "true" : undefined}
        aria-describedby={notes || undefined}
      />
    </div>
  );
}

/** In a text of two lines, too, Enter sends the form. */
function sendByEnter(event: KeyboardEvent) {
  if (event.key !== "Enter") return;
  event.preventDefault();
  (event.currentTarget as HTMLTextAreaElement).form!.querySelector("button")!.click();
}

interface ChoiceProps<T> {
  id: string;
  label: string;
  value: T | undefined;
  options: { value: T; label: ComponentChildren }[];
  onChange: (value: T) => void;
  /** For words; without it, for figures. */
  wide?: boolean;
  /** For sentences: one below the other. */
  rows?: boolean;
  error?: string;
}

/** One of a few, all seen. */
export function Choice<T extends string | number>({ id, label, value, options, ...rest }: ChoiceProps<T>) {
  return (
    <fieldset class="chips" id={id}>
      <legend>{label}</legend>
      {rest.error && <p class="error">{rest.error}</p>}
      <div class={rest.rows ? "below" : rest.wide ? "wide" : undefined}>
        {options.map((option) => (
          <label key={option.value}>
            <input
              type="radio"
              name={id}
              value={option.value}
              checked={option.value === value}
              onChange={() => rest.onChange(option.value)}
            />
            <span>{option.label}</span>
          </label>
        ))}
      </div>
    </fieldset>
  );
}

interface Wrong {
  /** The element's id. */
  id: string;
  text: string;
}

/** What is wrong in a form: told when somebody tries to send it, and each until it is corrected. `isRight` is that try. */
export function useErrors(wrong: Wrong[]) {
  const [told, tell] = useState<Wrong[]>([]);
  const errors = told.filter(({ text }) => wrong.some((left) => left.text === text));
  const isRight = () => {
    tell(wrong);
    return wrong.length === 0;
  };
  return { errors, errorOf: (id: string) => errors.find((error) => error.id === id)?.text, isRight };
}

/** What to correct, on top of a form. It takes the focus, and leads to each field. */
export function Errors({ errors }: { errors: Wrong[] }) {
  const box = useRef<HTMLDivElement>(null);
  const before = useRef<string[]>([]);
  const texts = errors.map(({ text }) => text);
  useLayoutEffect(() => {
    if (texts.some((text) => !before.current.includes(text))) box.current?.focus(); // Not while one is corrected.
    before.current = texts;
  }, [texts.join()]);
  if (errors.length === 0) return null;
  return (
    <div class="summary" role="alert" tabIndex={-1} ref={box}>
      <h2>{form.correct}</h2>
      <ul>
        {errors.map(({ id, text }) => (
          <li key={id}>
            <a href={`#${id}`} onClick={(event) => toField(event, id)}>
              {text}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}

function toField(event: Event, id: string) {
  event.preventDefault();
  const place = document.getElementById(id);
  (place?.matches("fieldset") ? place.querySelector("input") : place)?.focus();
}
