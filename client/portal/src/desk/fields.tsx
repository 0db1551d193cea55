// SPDX-License-Identifier: Apache-2.0
/** The questions that more than one of the desk's forms ask. */
import { category as categories } from "words";
import { correction, desk } from "words/desk";
import { kindergarten as words } from "words/staff";

import type { Category, Contacts, Kind } from "../data/answers";
import { CATEGORIES } from "../data/callingOrder";
import { groundsOf } from "../data/grounds";
import { birthYears } from "../data/years";
import { Choice } from "../parts/choice";
import { Field } from "../parts/field";
import { oneLine } from "../words/line";
import { begin } from "../words/say";

interface CategoryChoiceProps {
  value: Category;
  /** The territory's details. No grounds are shown until they have been read. */
  contacts?: Contacts;
  onChange: (category: Category) => void;
  error?: string;
}

export function CategoryChoice({ contacts, ...choice }: CategoryChoiceProps) {
  const grounds = contacts ? groundsOf(contacts).filter(({ category }) => category === choice.value) : [];
  return (
    <>
      <Choice id="category" label={desk.category} options={CATEGORIES.map((option) => ({ value: option, label: begin(categories[option]) }))} {...choice} rows />
      {grounds.length > 0 && (
        <div id="grounds" class="note">
          <p class="bold">{correction.grounds}</p>
          <ul class="rows ended">
            {grounds.map(({ name, document }, i) => (
              <li key={i}>
                {name}
                {document && <p class="quiet">{document}</p>}
              </li>
            ))}
          </ul>
        </div>
      )}
    </>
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
  label: string;
  value: string;
  onInput: (text: string) => void;
  error?: string;
}

export const Paper = ({ label, value, onInput, error }: PaperProps) => (
  <Field id="paper" label={label} hint={desk.paper_note} value={value} onInput={onInput} error={error} maxLength={120} />
);

/** The line whose salted hash enters the ledger, as it is printed: the paper, and WHAT it proves. An auditor
 * types it again from the slip. */
export const textOf = (paper: string, what: string, now: string) =>
  oneLine(`${paper} · ${what} · ${now.slice(0, 10)}`);
