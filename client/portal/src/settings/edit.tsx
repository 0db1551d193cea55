// SPDX-License-Identifier: Apache-2.0
import { setting } from "words/settings";

import type { Settings } from "../data/answers";
import { Choice } from "../parts/choice";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { Alert } from "../staff/refused";
import type { Name, NamesOf, Setting, Typed } from "./settings";

export interface EditProps {
  of: Setting;
  now: Settings;
  typed: Typed;
  wrong: Typed;
  onType: (name: Name, text: string) => void;
}

/** What a number is called where it is typed. */
const LABELS: Partial<Record<Name, string>> = {
  first_priority: setting.first_priority,
  general: setting.general,
  unused_limit: setting.times,
  stop_list_days: setting.pause,
};

const CHOICES: Partial<Record<Name, [value: string, label: string][]>> & Record<NamesOf<boolean>, unknown> = {
  by_wishes: [["false", setting.by_hand], ["true", setting.by_wishes]],
  transfers: [["false", setting.transfers_off], ["true", setting.transfers_on]],
  protect_deadlines: [["false", setting.protection_off], ["true", setting.protection_on]],
  access_unit: [["working", setting.only_working], ["calendar", setting.all_days]],
  halted: [["false", setting.daily], ["true", setting.halted]],
  register_closed: [["false", setting.open], ["true", setting.closed]],
};

/** Every half hour of a day, and the one that is set. */
function hoursWith(hour: string): string[] {
  const hours = Array.from({ length: 48 }, (_, i) => `${String(i >> 1).padStart(2, "0")}:${i % 2 ? "30" : "00"}`);
  return hours.includes(hour) ? hours : [...hours, hour].sort();
}

/** The fields of one setting. */
export function Edit({ of, now, typed, wrong, onType }: EditProps) {
  return (
    <>
      {of.names.map((name) => {
        const value = typed[name] ?? String(now[name]);
        const choices = CHOICES[name];
        const common = { id: name, value, onChange: (text: string) => onType(name, text) };
        if (choices) {
          const options = choices.map(([value, label]) => ({ value, label }));
          return <Choice key={name} label={name === "access_unit" ? setting.unit : of.title} options={options} error={wrong[name]} rows {...common} />;
        }
        if (name === "evening" || name === "morning") {
          return (
            <div key={name}>
              <Select label={setting.hour} options={hoursWith(String(now[name])).map((value) => ({ value, label: value }))} {...common} />
              <Alert text={wrong[name]} />
            </div>
          );
        }
        return (
          <Field
            key={name}
            id={name}
            label={LABELS[name] ?? setting.days}
            value={value}
            onInput={(text) => onType(name, text)}
            error={typed[name] === undefined ? undefined : wrong[name]}
            maxLength={3}
            digits
          />
        );
      })}
    </>
  );
}
