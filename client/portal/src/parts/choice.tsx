// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from "preact";

interface ChoiceProps<T> {
  id: string;
  label: string;
  value: T | undefined;
  options: { value: T; label: ComponentChildren }[];
  onChange: (value: T) => void;
  /** Makes the buttons wide enough for words. By default, they fit numbers. */
  wide?: boolean;
  /** Puts each option on its own row, for long labels. */
  rows?: boolean;
  error?: string;
}

/** A group of radio buttons for a choice among a few options. */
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
