// SPDX-License-Identifier: Apache-2.0
/** The form fields for a kindergarten's languages of teaching and its groups. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { kind, profile as profiles } from "words";
import { fact, kindergartens as words } from "words/kindergartens";

import { Button } from "../parts/button";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { begin } from "../words/say";
import { GROUP_COUNT_MAX, groupsOf, isLanguageCode, languageName, languageNamesOf, LANGUAGES, languagesOf, NAMED_LANGUAGES, PROFILES, stringOf } from "./content";
import { type ContentProps, focusLater, labelOf, numberOf, TextField } from "./fields";
import { isSpecial } from "./groups";
import type { Content } from "./stored";

const inOrder = (...codes: unknown[]): string[] => languagesOf({ languages: codes });

/** The languages of SECTIONS cannot be unmarked, because a section is closed and never removed. */
export function LanguageFields(props: ContentProps & { sections: string[] }): JSX.Element {
  const { content, errorOf, sections, onChange } = props;
  const chosen = inOrder(...languagesOf(content), ...sections);
  const [usual] = useState(inOrder(...LANGUAGES, ...chosen));
  const [hasAll, setHasAll] = useState(content.language_names !== undefined);
  const offered = inOrder(...(hasAll ? NAMED_LANGUAGES : []), ...usual, ...chosen, ...languageNamesOf(content).map(({ language }) => language));

  function showAll(): void {
    setHasAll(true);
    focusLater(`languages-${NAMED_LANGUAGES.find((code) => !offered.includes(code))}`);
  }
  const toggle = (code: string): void => onChange({ languages: offered.filter((one) => chosen.includes(one) !== (one === code)) });
  return (
    <div>
      <fieldset class="chips" id="languages">
        <legend>{fact.languages}</legend>
        {errorOf("languages") && <p class="error">{errorOf("languages")}</p>}
        <div>
          {offered.map((code) => (
            <label key={code}>
              <input type="checkbox" id={`languages-${code}`} checked={chosen.includes(code)} disabled={sections.includes(code)} onChange={() => toggle(code)} />
              <span>{begin(languageName(code, content))}</span>
            </label>
          ))}
        </div>
      </fieldset>
      {chosen.length > Math.max(1, sections.length) && <p class="quiet">{words.languages_hint}</p>}
      {hasAll ? (
        <LanguageNames {...props} />
      ) : (
        <button type="button" class="plain small" onClick={showAll}>
          {words.more_languages}
        </button>
      )}
    </div>
  );
}

/** A language that the catalogue does not name is marked when its code is entered. */
function LanguageNames({ content, errorOf, onChange }: ContentProps): JSX.Element {
  const names = languageNamesOf(content);
  const isOwn = (code: unknown): boolean => isLanguageCode(code) && !NAMED_LANGUAGES.includes(code);

  function replace(old: Content, next?: Content): void {
    const kept = next ? names.map((one) => (one === old ? next : one)) : names.filter((one) => one !== old);
    const others = languagesOf(content).filter((code) => code !== old.language || !isOwn(code) || kept.some(({ language }) => language === code));
    const languages = old.language === next?.language ? content.languages : inOrder(...others, isOwn(next?.language) && next?.language);
    onChange({ language_names: kept.length > 0 ? kept : undefined, languages });
    if (!next) focusLater("language_names");
  }
  function add(): void {
    onChange({ language_names: [...names, {}] });
    focusLater(`language_names.${names.length}`);
  }
  return (
    <div id="language_names" tabIndex={-1}>
      {errorOf("language_names") && <p class="error">{errorOf("language_names")}</p>}
      {names.map((one, i) => (
        <div key={i} class="card edged note">
          <TextField id={`language_names.${i}`} label={fact.language_name} value={one.name} isTranslatable onChange={(name) => replace(one, { ...one, name })} />
          <Field
            id={`language_names.${i}-code`}
            label={fact.language_code}
            hint={words.language_code_hint}
            value={stringOf(one.language)}
            onInput={(text) => replace(one, { ...one, language: text.trim().toLowerCase() })}
          />
          <button type="button" class="plain note" onClick={() => replace(one)}>
            {words.remove_language}
          </button>
        </div>
      ))}
      <button type="button" class="plain small" onClick={add}>
        {words.add_language}
      </button>
    </div>
  );
}

const KINDS = [
  { value: "ordinary", label: kind.ordinary },
  { value: "correctional", label: kind.correctional },
];
const NOT_GIVEN = { value: "", label: words.not_given };
const PROFILE_OPTIONS = [NOT_GIVEN, ...PROFILES.map((value) => ({ value: value as string, label: profiles[value] }))];

interface GroupProps {
  id: string;
  group: Content;
  /** The details that have the group. */
  content: Content;
  error?: string;
  onChange: (part: Content) => void;
  onRemove: () => void;
}

function Group({ id, group, content, error, onChange, onRemove }: GroupProps): JSX.Element {
  const languages = inOrder(...LANGUAGES, ...languagesOf(content), group.language).map((value) => ({ value, label: languageName(value, content) }));
  return (
    <div class="card edged note" role="group" aria-label={labelOf(id)}>
      <b>{labelOf(id)}</b>
      <TextField id={id} label={fact.group_name} error={error} value={group.name} onChange={(name) => onChange({ name })} />
      <div class="pairs">
        <Field id={`${id}-year`} label={fact.birth_year} digits value={stringOf(group.birth_year)} onInput={(text) => onChange({ birth_year: numberOf(text) })} />
        <Field id={`${id}-capacity`} label={fact.capacity} digits value={stringOf(group.capacity)} onInput={(text) => onChange({ capacity: numberOf(text) })} />
        <Select id={`${id}-kind`} label={fact.kind} value={stringOf(group.kind) || "ordinary"} options={KINDS} onChange={(one) => onChange({ kind: one, profile: undefined })} />
        <Select id={`${id}-language`} label={fact.language} value={stringOf(group.language)} options={[NOT_GIVEN, ...languages]} onChange={(one) => onChange({ language: one || undefined })} />
      </div>
      {isSpecial(group) && <Select id={`${id}-profile`} label={fact.profile} value={stringOf(group.profile)} options={PROFILE_OPTIONS} onChange={(one) => onChange({ profile: one || undefined })} />}
      <button type="button" class="plain note" onClick={onRemove}>
        {words.remove_group}
      </button>
    </div>
  );
}

export function GroupFields({ content, errorOf, onChange }: ContentProps): JSX.Element {
  const groups = groupsOf(content);
  function add(): void {
    onChange({ groups: [...groups, {}] });
    focusLater(`groups.${groups.length}`);
  }
  function remove(group: Content): void {
    onChange({ groups: groups.filter((one) => one !== group) });
    document.getElementById("groups")?.focus();
  }
  return (
    <div class="field" id="groups" tabIndex={-1}>
      <h3>{fact.groups}</h3>
      <p class="quiet">{words.groups_hint}</p>
      {groups.map((group, i) => (
        <Group
          key={i}
          id={`groups.${i}`}
          group={group}
          content={content}
          error={errorOf(`groups.${i}`)}
          onChange={(part) => onChange({ groups: groups.map((one) => (one === group ? { ...one, ...part } : one)) })}
          onRemove={() => remove(group)}
        />
      ))}
      {groups.length < GROUP_COUNT_MAX && (
        <Button icon="plus" onClick={add}>
          {words.add_group}
        </Button>
      )}
    </div>
  );
}
