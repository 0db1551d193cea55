// SPDX-License-Identifier: Apache-2.0
/** A checkbox that confirms a statement or chooses a row. */
import type { ComponentChildren, VNode } from "preact";

interface CheckboxProps {
  id: string;
  label: ComponentChildren;
  isChecked: boolean;
  onChange: (isChecked: boolean) => void;
  error?: string;
  disabled?: boolean;
}

export function Checkbox({ id, label, isChecked, onChange, error, disabled }: CheckboxProps): VNode {
  return (
    <div class="checkbox">
      {error && (
        <p class="error" id={`${id}-error`}>
          {error}
        </p>
      )}
      <label>
        <input type="checkbox" id={id} checked={isChecked} disabled={disabled} onChange={() => onChange(!isChecked)} aria-invalid={!!error} aria-describedby={error && `${id}-error`} />
        <span>{label}</span>
      </label>
    </div>
  );
}
