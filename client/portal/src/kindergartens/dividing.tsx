// SPDX-License-Identifier: Apache-2.0
/** Gives each language of a kindergarten a section, after showing what stays with its present number. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { button } from "words";
import { dividing as words } from "words/kindergartens";

import { useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { useWrite } from "../data/write";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { Pending } from "../parts/failed";
import { Refused } from "../staff/refused";
import { begin, count, t } from "../words/say";
import { addSections } from "./addSections";
import { groupsOf, languageName } from "./content";
import type { Author } from "./create";
import { isSpecial } from "./groups";
import { Heading } from "./heading";
import { isUnfinished, languagesWithoutSection, type Whole } from "./whole";

type Closure = Schemas["Closure"];

interface DividingProps {
  author: Author;
  whole: Whole;
  onDone: (said?: string) => void;
}

export function Dividing({ author, whole: first, onDone }: DividingProps): JSX.Element {
  const [whole] = useState(first);
  const { territory, kindergarten: parent, name, content } = whole.parent;
  const isFirst = whole.sections.length === 0;
  const asked = useAsk<Closure>(isFirst ? `kindergartens/${parent}/closure?scope=ordinary` : null, { authorize: author.session.authorize });
  const [keeper, setKeeper] = useState(whole.keeper);
  const saving = useWrite();
  const languages = [...new Set([...whole.unfinished.map(({ language }) => language), ...languagesWithoutSection(whole)])];
  const namesOf = (codes: string[]): string => codes.map((code) => languageName(code, content)).join(", ");
  const unnamed = groupsOf(content).filter((group) => !isSpecial(group) && group.language === undefined).length;

  async function add(chosen: string): Promise<void> {
    const { sections } = await addSections(author, { territory, parent, keeper: chosen, languages });
    onDone(t(words.added, { name, languages: namesOf(sections.map(({ language }) => language)) }));
  }
  return (
    <section>
      <Heading title={t(words.title, { name })} onBack={onDone} />
      <p>{words.intro}</p>
      {whole.keeper === undefined && (
        <>
          <p class="note">{words.keeper_hint}</p>
          <Choice id="keeper" label={words.keeper} value={keeper} options={languages.map((value) => ({ value, label: begin(namesOf([value])) }))} onChange={setKeeper} rows />
        </>
      )}
      {keeper && (
        <>
          {isFirst && <h3 class="note">{t(words.stays, { language: namesOf([keeper]) })}</h3>}
          {isFirst && (asked.value ? <Staying closure={asked.value} /> : <Pending {...asked} />)}
          {isFirst && <p class="note">{words.notifies}</p>}
          {isFirst && <p class="note">{words.special}</p>}
          {isFirst && unnamed > 0 && <p class="notice note">{t(words.unnamed_groups, { n: unnamed })}</p>}
          <h3 class="note">{t(words.new, { languages: namesOf(languages.filter((code) => code !== keeper)) })}</h3>
          <p>{words.new_next}</p>
          <Refused problem={saving.problem} />
          <Button filled disabled={saving.isBusy || (isFirst && !asked.value)} onClick={() => saving.run(() => add(keeper))}>
            {isUnfinished(whole) ? words.finish : words.do_add}
          </Button>
        </>
      )}
      <Button onClick={() => onDone()}>{button.cancel}</Button>
    </section>
  );
}

function Staying({ closure }: { closure: Closure }): JSX.Element {
  const rows: [string, number, string?][] = [
    [words.wishing, closure.wishing.length + closure.movers.length, words.wishing_next],
    [words.free_places, closure.free_places, words.free_places_next],
    [words.referred, closure.referred.length + closure.arriving.length],
    [words.attending, closure.attending.length, words.attending_next],
  ];
  return (
    <ul class="rows" id="effects">
      {rows.map(([label, figure, next]) => (
        <li class="entry" key={label}>
          <div>
            {label}
            {figure > 0 && next && <p class="quiet">{next}</p>}
          </div>
          <b>{count(figure)}</b>
        </li>
      ))}
    </ul>
  );
}
