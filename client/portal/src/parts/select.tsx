// SPDX-License-Identifier: Apache-2.0
interface SelectProps<T> {
  id: string;
  label: string;
  value: T | undefined;
  options: { value: T; label: string }[];
  onChange: (value: T) => void;
  error?: string;
}

/** One of many. Nothing is chosen at first, unless VALUE is. */
export function Select<T extends string | number>({ id, label, value, options, onChange, error }: SelectProps<T>) {
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {error && (
        <span class="error" id={`${id}-error`}>
          {error}
        </span>
      )}
      <select
        id={id}
        value={value ?? ""}
        onChange={({ currentTarget }) => onChange(options[currentTarget.selectedIndex - (value === undefined ? 1 : 0)].value)}
        aria-invalid={error ? "true" : undefined}
        aria-describedby={error && `${id}-error`}
        required
      >
        {value === undefined && <option value="" />}
        {options.map((option) => (
          <option key={option.value} value={option.value}>
            {option.label}
          </option>
        ))}
      </select>
    </div>
  );
}
