// SPDX-License-Identifier: Apache-2.0
/** The form for the details of a territory's education department. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { network } from "words";
import { fact, fault, kindergartens as words } from "words/kindergartens";

import { ask, Problem, useAsk } from "../data/ask";
import { NO_LAST_YEAR } from "../data/years";
import { useErrors } from "../parts/errors";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import { t } from "../words/say";
import { Conflict } from "./changes";
import { CONTENT_SIZE_MAX, formerNamesOf, isObject, isSame, objectionsOf, phoneFaults, rebase, sizeOf, stringOf, TERRITORY_TEXTS, territoryFaults, tidyTerritory } from "./content";
import type { Author } from "./create";
import { type ContentProps, DetailsForm, errorsOf, numberOf, TextField, TextFields } from "./fields";
import { GroundFields } from "./grounds";
import { Heading } from "./heading";
import { saveDetails } from "./saving";
import type { Content, StoredDetails, StoredKindergartens } from "./stored";

interface DepartmentProps {
  author: Author;
  list: StoredKindergartens;
  onDone: (said?: string) => void;
}

const pathOf = (territory: number): string => `territories/${territory}/details`;

export function Department(props: DepartmentProps): JSX.Element {
  const { author, list, onDone } = props;
  const asked = useAsk<StoredDetails>(pathOf(list.territory), { authorize: author.session.authorize });
  return (
    <section>
      <Heading title={words.department} onBack={onDone} />
      <p>{words.department_intro}</p>
      {!asked.value && (asked.problem ? <Failed {...asked} /> : <p role="status">{network.loading}</p>)}
      {asked.value && <Form {...props} stored={asked.value} />}
    </section>
  );
}

function ObjectionFields({ content, errorOf, onChange }: ContentProps): JSX.Element {
  const objections = objectionsOf(content);
  const change = (part: Content): void => onChange({ objections: { ...objections, ...part } });
  return (
    <div class="field">
      <h3>{fact.objections}</h3>
      <p class="quiet">{words.objections_hint}</p>
      <TextField id="objections_where" label={fact.objections_where} error={errorOf("objections_where")} value={objections.where} isTranslatable onChange={(where) => change({ where })} />
      <Field id="objections_days" label={fact.objections_days} digits error={errorOf("objections_days")} value={stringOf(objections.days)} onInput={(text) => change({ days: numberOf(text) })} />
    </div>
  );
}

/** Says how much more fits into the entry, in Cyrillic letters of two bytes each. */
function Room({ content }: { content: Content }): JSX.Element {
  const letters = Math.floor((CONTENT_SIZE_MAX - sizeOf(content)) / 2);
  return <p class={letters < 0 ? "error note" : "quiet note"}>{t(letters < 0 ? words.room_exceeded : words.room_left, { n: Math.abs(letters) })}</p>;
}

function Form({ author, stored, onDone }: DepartmentProps & { stored: StoredDetails }): JSX.Element {
  const [base, setBase] = useState(stored);
  const [draft, setDraft] = useState(stored.content);
  const [outdated, setOutdated] = useState<{ before: Content; after: Content }>();
  const content = tidyTerritory(draft);
  const { errorOf, ...checked } = useErrors(errorsOf([...phoneFaults(content, base.content), ...territoryFaults(content)]));
  const years = isObject(draft.birth_years) ? draft.birth_years : {};
  const lastYear = years.to === NO_LAST_YEAR ? undefined : years.to;
  const fields = { content: draft, errorOf, onChange: (part: Content) => setDraft({ ...draft, ...part }) };

  function changeYears(part: Content): void {
    const { from, to = NO_LAST_YEAR } = { ...years, ...part };
    setDraft({ ...draft, birth_years: from === undefined && to === NO_LAST_YEAR ? undefined : { ...years, from, to } });
  }
  async function save(): Promise<void> {
    try {
      if (!isSame(content, base.content)) await saveDetails(author, base, content);
    } catch (problem) {
      if (!(problem instanceof Problem) || problem.type !== "changed") throw problem;
      const current = await ask<StoredDetails>(pathOf(base.territory), { authorize: author.session.authorize });
      setBase(current);
      setDraft(rebase(base.content, draft, current.content));
      if (!isSame(current.content, content)) return setOutdated({ before: base.content, after: current.content });
    }
    onDone(words.department_saved);
  }
  return (
    <DetailsForm {...checked} onSave={save}>
      {outdated && <Conflict {...outdated} />}
      <TextFields keys={TERRITORY_TEXTS} {...fields} />
      <Field id="former_names" label={fact.former_names} hint={fault.former_names} error={errorOf("former_names")} value={formerNamesOf(draft).join()} onInput={(text) => fields.onChange({ former_names: text.split(",") })} />
      <div class="field">
        <h3>{fact.birth_years}</h3>
        <p class="quiet">{words.years_hint}</p>
      </div>
      <div class="pairs">
        <Field id="birth_years" label={words.year_from} digits error={errorOf("birth_years")} value={stringOf(years.from)} onInput={(text) => changeYears({ from: numberOf(text) })} />
        <Field id="birth_years-to" label={words.year_to} digits value={stringOf(lastYear)} onInput={(text) => changeYears({ to: numberOf(text) })} />
      </div>
      {typeof lastYear === "number" && lastYear >= 2000 && (
        <p class="notice note">{t(words.last_year_set, { year: String(lastYear + 1) })}</p>
      )}
      <ObjectionFields {...fields} />
      <GroundFields {...fields} />
      <Room content={content} />
    </DetailsForm>
  );
}
