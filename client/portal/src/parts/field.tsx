// SPDX-License-Identifier: Apache-2.0
import { useLayoutEffect, useRef } from "preact/hooks";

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
  readOnly?: boolean;
  /** Takes the focus when it appears. */
  focused?: boolean;
  /** Shows what is longer than a phone's line in two. */
  long?: boolean;
}

export function Field({ id, label, hint, error, value, onInput, digits, keyboard, maxLength, readOnly, focused, long }: FieldProps) {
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
        maxlength={maxLength} // Unlike the attribute, the property `maxLength` becomes 0 when it is removed.
        readOnly={readOnly}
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
