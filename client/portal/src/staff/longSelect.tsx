// SPDX-License-Identifier: Apache-2.0
/** A choice among a territory's kindergartens, of which a city has more than a thousand. */
import type { ComponentProps, JSX } from "preact";
import { useState } from "preact/hooks";
import { places } from "words";
import { long_list as words } from "words/staff";

import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { hasWords } from "../words/names";
import { t } from "../words/say";

const OPTIONS_MAX = 50;

/** A Select that, if it has many options, gets a search field and offers only the first matches and the chosen one. */
export function LongSelect(props: ComponentProps<typeof Select<number>>): JSX.Element {
  const { id, label, value, options } = props;
  const [search, setSearch] = useState("");
  if (options.length <= OPTIONS_MAX) return <Select {...props} />;

  const found = search ? options.filter((option) => hasWords(option.label, search)) : options;
  const first = found.slice(0, OPTIONS_MAX);
  const chosen = options.filter((option) => option.value === value && !first.includes(option));
  const status = found.length > OPTIONS_MAX ? t(words.some, { shown: OPTIONS_MAX, n: found.length }) : t(places.found, { n: found.length });
  return (
    <div role="group" aria-label={label}>
      <Field id={`${id}-search`} label={words.search} value={search} onInput={setSearch} maxLength={60} />
      <Select {...props} options={[...chosen, ...first]} />
      <p class="quiet" role="status">
        {found.length > 0 ? status : places.not_found}
      </p>
    </div>
  );
}
