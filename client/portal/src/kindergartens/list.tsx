// SPDX-License-Identifier: Apache-2.0
/** The searchable list of a territory's kindergartens. One with sections appears once. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { button } from "words";
import { dividing, fact, kindergartens as words } from "words/kindergartens";

import type { Kindergarten } from "../data/answers";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { useFilter } from "../places/filter";
import { byName } from "../words/names";
import { begin, t } from "../words/say";
import { languageName, languagesOf, shown, versionsOf } from "./content";
import { Some } from "./some";
import { isUnfinished, languagesNeedingSection, type Whole } from "./whole";

const FIRST_COUNT = 30;

interface Actions {
  onEdit: (parent: number) => void;
  /** Leads to adding sections. */
  onDivide: (parent: number) => void;
}

/** The families' filter searches the address, so it is given all the texts that staff search by. */
function searchable({ parent: { kindergarten, name, content }, open, sections }: Whole): Kindergarten {
  const texts = [content.legal_name, content.address, content.phone].flatMap(versionsOf);
  const numbers = sections.map(({ stored }) => stored.kindergarten);
  const languages = languagesOf({ languages: [...languagesOf(content), ...sections.map(({ language }) => language)] });
  const taught_in = languages.map((language) => ({ language, name: languageName(language, content) }));
  return { kindergarten, name, open, address: [...texts, ...numbers, open ? "" : fact.closed].join(" "), district: shown(content.district), taught_in };
}

function languagesText({ parent: { content }, open, sections }: Whole): string {
  const names = sections.map(({ language, stored }) => languageName(language, content) + (open && !stored.open ? ` (${words.section_closed})` : ""));
  return names.length > 0 ? `${words.sections}: ${names.join(", ")}` : begin(languagesOf(content).map((code) => languageName(code, content)).join(", "));
}

const lacksSections = (whole: Whole): boolean => whole.open && !isUnfinished(whole) && languagesNeedingSection(whole).length > 0;

function Row({ whole, onEdit, onDivide }: Actions & { whole: Whole }): JSX.Element {
  const { kindergarten, name, content } = whole.parent;
  const lacking = languagesNeedingSection(whole).map((code) => languageName(code, content));
  return (
    <li class="entry">
      <div>
        <b>{name}</b>
        {!whole.open && <span class="back"> · {fact.closed}</span>}
        <p class="quiet">{[shown(content.address), shown(content.district)].filter(Boolean).join(" · ")}</p>
        <p class="quiet">{languagesText(whole)}</p>
        {lacksSections(whole) && (
          <>
            <p class="small">{whole.sections.length > 0 ? t(dividing.lacks_some, { languages: lacking.join(", ") }) : dividing.lacks_all}</p>
            <button type="button" class="plain small" onClick={() => onDivide(kindergarten)}>
              {dividing.add}
              <span class="unseen">: {name}</span>
            </button>
          </>
        )}
      </div>
      <Button onClick={() => onEdit(kindergarten)}>
        {button.change}
        <span class="unseen">: {name}</span>
      </Button>
    </li>
  );
}

function Unfinished({ whole: { parent }, onDivide }: Pick<Actions, "onDivide"> & { whole: Whole }): JSX.Element {
  return (
    <div class="notice note">
      <p>{t(dividing.unfinished, { name: parent.name })}</p>
      <Button onClick={() => onDivide(parent.kindergarten)}>
        {dividing.finish}
        <span class="unseen">: {parent.name}</span>
      </Button>
    </div>
  );
}

export function List({ all, ...actions }: Actions & { all: Whole[] }): JSX.Element {
  const sorted = useMemo(() => all.map(searchable).sort((a, b) => byName(a.name, b.name)), [all]);
  const wholes = useMemo(() => new Map(all.map((one) => [one.parent.kindergarten, one])), [all]);
  const { fields, fitting } = useFilter(sorted);
  const [wantsLacking, setWantsLacking] = useState(false);
  const closed = all.filter(({ open }) => !open).length;
  const lackingCount = all.length > FIRST_COUNT ? all.filter(lacksSections).length : 0;
  const listed = fitting.map(({ kindergarten }) => wholes.get(kindergarten)!).filter((whole) => !wantsLacking || lackingCount === 0 || lacksSections(whole));
  if (all.length === 0) return <p>{words.none}</p>;
  return (
    <section id="list">
      <h2>{t(closed > 0 ? words.count_closed : words.count, { n: all.length, closed })}</h2>
      {all.map((whole) => isUnfinished(whole) && <Unfinished key={whole.parent.kindergarten} whole={whole} {...actions} />)}
      {fields}
      {lackingCount > 0 && <Checkbox id="lacking" label={t(dividing.only_lacking, { n: lackingCount })} isChecked={wantsLacking} onChange={setWantsLacking} />}
      <div class="roll note">
        <Some items={listed} first={FIRST_COUNT}>
          {(whole) => <Row key={whole.parent.kindergarten} whole={whole} {...actions} />}
        </Some>
      </div>
    </section>
  );
}
