// SPDX-License-Identifier: Apache-2.0
/** Filters kindergartens by language and profile and, if there are many, by words and district. */
import { useState } from "preact/hooks";
import { places } from "words";
import { filtering } from "words/families";

import type { Kindergarten } from "../data/answers";
import { byParent, parentOf, wholeNameOf } from "../data/sections";
import { fitOf, optionsOf } from "../data/teaching";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { byName, hasWords } from "../words/names";
import { t } from "../words/say";
import { type NeedsOptions, useNeeds } from "./needs";

/** Fewer are seen at a glance. */
const MANY = 12;

/** Whether each word of TEXT is in the name, the number or the address, in any order. */
function isFound(one: Kindergarten, text: string, district: string): boolean {
  const words = `${wholeNameOf(one)} ${parentOf(one)} ${one.address ?? ""} ${one.district ?? ""}`;
  return hasWords(words, text) && (!district || one.district === district);
}

/** Returns the fields, and the kindergartens that are not ruled out. `isFiltered` says that a language or profile is chosen,
 * and `isUncertain` that a kindergarten has not published enough to be compared with it. */
export function useFilter<T extends Kindergarten>(all: T[], options: Partial<NeedsOptions> = {}) {
  const { prefix = "", queue } = options;
  const [text, setText] = useState("");
  const [district, setDistrict] = useState("");
  const { needs, fields: needFields } = useNeeds({ town: all, ...options });
  const isSearched = !!text.trim() || !!district;
  const isFiltered = needs.languages.length > 0 || !!needs.profile;
  const fit = (one: Kindergarten) => fitOf(optionsOf(one, queue), needs);
  const found = isSearched ? all.filter((one) => isFound(one, text, district)) : all;
  const fitting = isFiltered ? found.filter((one) => fit(one) !== "no") : found;

  const isMany = byParent(all).length > MANY;
  const districts = [...new Set(all.map((one) => one.district ?? "").filter(Boolean))].sort(byName);
  const status = [
    isSearched && found.length === 0 && places.not_found,
    isSearched && fitting.length > 0 && t(places.found, { n: byParent(fitting).length }),
    isFiltered && found.length > 0 && !fitting.some((one) => fit(one) === "yes") && (fitting.length > 0 ? filtering.unsure : filtering.none),
    found.length > fitting.length && t(filtering.hidden, { n: found.length - fitting.length }),
  ];
  // The status is printed, so that a filtered list does not pass for a complete one.
  const fields = (isMany || (all.length > 0 && needFields)) && (
    <section role={isMany ? "search" : undefined}>
      <div class="screen">
        {isMany && <Field id={`${prefix}search`} label={places.search} value={text} onInput={setText} maxLength={60} />}
        {isMany && districts.length > 1 && (
          <Select
            id={`${prefix}district`}
            label={places.district}
            value={district}
            options={["", ...districts].map((value) => ({ value, label: value || places.any }))}
            onChange={setDistrict}
          />
        )}
        {needFields}
      </div>
      <p role="status" class="quiet">
        {status.filter(Boolean).join(" ")}
      </p>
    </section>
  );
  return { fields, fitting, isFiltered, isUncertain: (one: Kindergarten) => isFiltered && fit(one) === "unknown" };
}
