// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { places, speech } from "words";

import type { Kindergarten } from "../data/answers";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { byName, hasWords } from "../words/names";
import { t } from "../words/say";

/** Fewer are seen at a glance. */
const MANY = 12;

interface Wanted {
  text: string;
  district: string;
  language: string;
}

/** Whether each word is in the name, the number or the address, in any order. */
function fits({ kindergarten, name, address, district, languages }: Kindergarten, wanted: Wanted): boolean {
  return (
    hasWords(`${name} ${kindergarten} ${address ?? ""} ${district ?? ""}`, wanted.text) &&
    (!wanted.district || district === wanted.district) &&
    (!wanted.language || !!languages?.some((spoken) => spoken === wanted.language))
  );
}

/** Chooses among many kindergartens by words, district and language. The fields' ids begin with PREFIX, so that a page can
 * have two searches. Returns: the fields, and those that fit. */
export function useFilter(all: Kindergarten[], prefix = "") {
  const [wanted, want] = useState<Wanted>({ text: "", district: "", language: "" });
  const isAll = !wanted.text.trim() && !wanted.district && !wanted.language;
  const fitting = isAll ? all : all.filter((kindergarten) => fits(kindergarten, wanted));
  const districts = [...new Set(all.map(({ district }) => district ?? "").filter(Boolean))].sort(byName);
  const languages = [...new Set(all.flatMap((kindergarten) => kindergarten.languages ?? []))];
  const fields = all.length > MANY && (
    <section class="screen" role="search">
      <Field id={`${prefix}search`} label={places.search} value={wanted.text} onInput={(text) => want({ ...wanted, text })} maxLength={60} />
      {districts.length > 1 && (
        <Few id={`${prefix}district`} label={places.district} value={wanted.district} options={districts.map((name) => [name, name])} onChange={(district) => want({ ...wanted, district })} />
      )}
      {languages.length > 1 && (
        <Few
          id={`${prefix}language`}
          label={places.language}
          value={wanted.language}
          options={languages.map((spoken) => [spoken, speech[spoken]])}
          onChange={(language) => want({ ...wanted, language })}
        />
      )}
      <p role="status" class="quiet">
        {!isAll && (fitting.length > 0 ? t(places.found, { n: fitting.length }) : places.not_found)}
      </p>
    </section>
  );
  return { fields, fitting, isAll };
}

interface FewProps {
  id: string;
  label: string;
  value: string;
  options: [string, string][];
  onChange: (value: string) => void;
}

/** One of some, or all. */
const Few = ({ options, onChange, ...rest }: FewProps) => (
  <Select {...rest} options={[["", places.any], ...options].map(([value, label]) => ({ value, label }))} onChange={onChange} />
);
