// SPDX-License-Identifier: Apache-2.0
/** The fields for a territory's grounds of privilege. A built-in ground is stored as its id, because its texts in three
 * languages would fill the entry. */
import type { JSX } from "preact";
import { category as categories } from "words";
import { fact, grounds as words } from "words/kindergartens";

import { BUILT_IN_GROUNDS } from "../data/grounds";
import { Button } from "../parts/button";
import { Select } from "../parts/select";
import { begin, t } from "../words/say";
import { GROUND_COUNT_MAX, PRIVILEGES, storedGroundsOf } from "./content";
import { type ContentProps, focusLater, labelOf, TextField } from "./fields";
import type { Content } from "./stored";

const CATEGORIES = PRIVILEGES.map((value) => ({ value, label: begin(categories[value]) }));

interface GroundProps {
  id: string;
  ground: Content;
  error?: string;
  onChange: (part: Content) => void;
  onRemove: () => void;
}

function Ground({ id, ground, error, onChange, onRemove }: GroundProps): JSX.Element {
  const builtIn = BUILT_IN_GROUNDS.find((one) => one.id === ground.id);
  const hasOwnTexts = !builtIn || "name" in ground || "document" in ground;
  const hint = builtIn && words.empty_is_standard;

  function reword(): void {
    onChange({ name: "" });
    focusLater(`${id}-name`);
  }
  return (
    <div class="card edged note" role="group" aria-label={labelOf(id)} id={id} tabIndex={-1}>
      <b>{builtIn?.name ?? labelOf(id)}</b>
      {builtIn && <p class="quiet">{builtIn.document}</p>}
      {error && <p class="error">{error}</p>}
      {hasOwnTexts ? (
        <>
          <TextField id={`${id}-name`} label={words.name} hint={hint} value={ground.name} isTranslatable onChange={(name) => onChange({ name })} />
          <TextField id={`${id}-document`} label={words.document} hint={hint} value={ground.document} isTranslatable onChange={(text) => onChange({ document: text })} />
        </>
      ) : (
        <button type="button" class="plain small" onClick={reword}>
          {words.reword}
        </button>
      )}
      <Select id={`${id}-category`} label={words.category} value={PRIVILEGES.find((one) => one === ground.category)} options={CATEGORIES} onChange={(category) => onChange({ category })} />
      <button type="button" class="plain note" onClick={onRemove}>
        {words.remove}
      </button>
    </div>
  );
}

function OwnList({ content, errorOf, onChange }: ContentProps): JSX.Element {
  const grounds = storedGroundsOf(content);
  const removed = BUILT_IN_GROUNDS.filter(({ id }) => !grounds.some((ground) => ground.id === id));

  function replace(next: Content[] | undefined, focused = "grounds"): void {
    onChange({ grounds: next });
    focusLater(focused);
  }
  const add = (ground: Content): void => replace([...grounds, ground], `grounds.${grounds.length}`);
  return (
    <>
      {grounds.map((ground, i) => (
        <Ground
          key={i}
          id={`grounds.${i}`}
          ground={ground}
          error={errorOf(`grounds.${i}`)}
          onChange={(part) => onChange({ grounds: grounds.map((one) => (one === ground ? { ...one, ...part } : one)) })}
          onRemove={() => replace(grounds.filter((one) => one !== ground))}
        />
      ))}
      {grounds.length < GROUND_COUNT_MAX && (
        <>
          <Button icon="plus" onClick={() => add({ category: "first_priority" })}>
            {words.add}
          </Button>
          {removed.map(({ id, category, name }) => (
            <Button key={id} icon="plus" onClick={() => add({ id, category })}>
              {t(words.put_back, { name })}
            </Button>
          ))}
        </>
      )}
      <button type="button" class="plain note" onClick={() => replace(undefined)}>
        {words.reset}
      </button>
    </>
  );
}

export function GroundFields(props: ContentProps): JSX.Element {
  function edit(): void {
    props.onChange({ grounds: BUILT_IN_GROUNDS.map(({ id, category }) => ({ id, category })) });
    focusLater("grounds");
  }
  return (
    <div class="field" id="grounds" tabIndex={-1}>
      <h3>{fact.grounds}</h3>
      <p class="quiet">{words.hint}</p>
      {props.content.grounds === undefined ? (
        <>
          <p class="note">{words.standard}</p>
          <Button onClick={edit}>{words.edit}</Button>
        </>
      ) : (
        <OwnList {...props} />
      )}
    </div>
  );
}
