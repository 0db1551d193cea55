// SPDX-License-Identifier: Apache-2.0
/** A checkbox with which a person confirms a statement. */
import type { VNode } from "preact";

interface CheckboxProps {
  id: string;
  label: string;
  isChecked: boolean;
  onChange: (isChecked: boolean) => void;
  error?: string;
}

export function Checkbox({ id, label, isChecked, onChange, error }: CheckboxProps): VNode {
  return (
    <div class="checkbox">
      {error && (
        <p class="error" id={`${id}-error`}>
          {error}
        </p>
      )}
      <label>
        <input type="checkbox" id={id} checked={isChecked} onChange={() => onChange(!isChecked)} aria-invalid={!!error} aria-describedby={error && `${id}-error`} />
        <span>{label}</span>
      </label>
    </div>
  );
}
