// SPDX-License-Identifier: Apache-2.0
/** The fields in which a family says which languages and which profile it needs. Neither ever leaves the device. A profile
 * reveals a diagnosis, so it is not stored either. */
import { useLayoutEffect, useState } from "preact/hooks";
import { places, profile as profiles } from "words";
import { filtering } from "words/families";

import type { Kindergarten } from "../data/answers";
import { takesKind } from "../data/sections";
import { keep, recall } from "../data/store";
import { type ChildOf, type Needs, optionsOf } from "../data/teaching";
import { Checkbox } from "../parts/checkbox";
import { Select } from "../parts/select";
import { begin } from "../words/say";

export interface NeedsOptions {
  /** The fields' ids begin with it, so that a page can have two filters. */
  prefix?: string;
  /** All kindergartens of the town, from which the languages and profiles are taken. */
  town: Kindergarten[];
  queue?: ChildOf;
  /** The device is the family's, so it remembers the languages. A clerk's device serves many families. */
  isOwnDevice?: boolean;
}

/** The filters of this page that show the stored languages. */
const listeners = new Set<(languages: string[]) => void>();

function storeLanguages(languages: string[]): void {
  keep("languages", languages);
  listeners.forEach((listener) => listener(languages));
}

function useLanguages(isStored?: boolean): [string[], (languages: string[]) => void] {
  const [languages, setLanguages] = useState(() => (isStored ? recall<string[]>("languages") : undefined) ?? []);
  useLayoutEffect(() => {
    if (isStored) listeners.add(setLanguages);
    return () => void listeners.delete(setLanguages);
  }, []);
  return [languages, isStored ? storeLanguages : setLanguages];
}

/** Returns the fields, if the town leaves anything to choose, and only those needs that the fields show. */
export function useNeeds({ prefix = "", town, queue, isOwnDevice }: NeedsOptions) {
  const [languages, setLanguages] = useLanguages(isOwnDevice);
  const [profile, setProfile] = useState("");
  const options = town.filter((one) => one.open && takesKind(one, queue?.kind ?? "ordinary")).flatMap((one) => optionsOf(one, queue));
  const names = new Map(options.flatMap(({ taught_in: taught }) => (taught ? [[taught.language, taught.name] as const] : [])));
  const hasLanguages = names.size > 1;
  const hasProfiles = options.some((option) => option.profile);
  const needs: Needs = { languages: languages.filter((code) => hasLanguages && names.has(code)), profile: hasProfiles ? profile : "" };

  const fields = (hasLanguages || hasProfiles) && (
    <>
      {hasLanguages && (
        <fieldset class="note">
          <legend>{places.language}</legend>
          {[...names].sort().map(([code, name]) => (
            <Checkbox
              key={code}
              id={`${prefix}language-${code}`}
              label={begin(name)}
              isChecked={languages.includes(code)}
              onChange={(isChecked) => setLanguages(isChecked ? [...languages, code] : languages.filter((other) => other !== code))}
            />
          ))}
        </fieldset>
      )}
      {hasProfiles && (
        <>
          <Select
            id={`${prefix}profile`}
            label={filtering.profile}
            value={profile}
            options={[["", places.any], ...Object.entries(profiles)].map(([value, name]) => ({ value, label: begin(name) }))}
            onChange={setProfile}
          />
          <p class="quiet note">{filtering.profile_how}</p>
        </>
      )}
    </>
  );
  return { fields, needs };
}
