// SPDX-License-Identifier: Apache-2.0
/** The questions that more than one of the desk's forms ask. */
import { category as categories } from "words";
import { desk, kindergarten as words } from "words/staff";

import type { Category, Kind } from "../data/answers";
import { birthYears } from "../data/years";
import { Choice } from "../parts/choice";
import { Field } from "../parts/field";
import { begin } from "../words/say";

const CATEGORIES: Category[] = ["general", "first_priority", "out_of_turn"];

export function CategoryChoice({ value, onChange }: { value: Category; onChange: (category: Category) => void }) {
  return (
    <Choice
      id="category"
      label={desk.category}
      value={value}
      options={CATEGORIES.map((option) => ({ value: option, label: begin(categories[option]) }))}
      onChange={onChange}
      rows
    />
  );
}

export interface Queue {
  birth_year?: number;
  kind: Kind;
}

interface QueueChoiceProps {
  value: Queue;
  /** The territory's time. */
  now: string;
  onChange: (part: Partial<Queue>) => void;
  error?: string;
}

export function QueueChoice({ value, now, onChange, error }: QueueChoiceProps) {
  const years = birthYears(now);
  if (value.birth_year && !years.includes(value.birth_year)) years.unshift(value.birth_year);
  return (
    <>
      <Choice
        id="year"
        label={words.year}
        value={value.birth_year}
        options={years.map((year) => ({ value: year, label: year }))}
        onChange={(birth_year) => onChange({ birth_year })}
        error={error}
      />
      <Choice
        id="kind"
        label={words.group}
        value={value.kind}
        options={[
          { value: "ordinary" as Kind, label: words.ordinary },
          { value: "correctional" as Kind, label: words.correctional },
        ]}
        onChange={(kind) => onChange({ kind })}
        wide
      />
    </>
  );
}

interface PaperProps {
  /** What to write of it. */
  label?: string;
  value: string;
  onInput: (text: string) => void;
  error?: string;
}

export const Paper = ({ label = desk.paper, value, onInput, error }: PaperProps) => (
  <Field id="paper" label={label} hint={desk.paper_note} value={value} onInput={onInput} error={error} maxLength={120} />
);

/** The line whose salted hash enters the ledger, as it is printed: the paper, and WHAT it proves. */
export const textOf = (paper: string, what: string, now: string) => `${paper.trim()} · ${what} · ${now.slice(0, 10)}`;

interface SeenProps {
  /** What the clerk vouches for. */
  text: string;
  value: boolean;
  onChange: (isSeen: boolean) => void;
  error?: string;
}

export function Seen({ text, value, onChange, error }: SeenProps) {
  return (
    <div class="tick">
      {error && (
        <p class="error" id="seen-error">
          {error}
        </p>
      )}
      <label>
        <input
          id="seen"
          type="checkbox"
          checked={value}
          onChange={({ currentTarget }) => onChange(currentTarget.checked)}
          aria-describedby={error ? "seen-error" : undefined}
        />
        <span>{text}</span>
      </label>
    </div>
  );
}
