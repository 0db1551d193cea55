// SPDX-License-Identifier: Apache-2.0
/** Shows a plan before it is written, so that the user can compare it with the file. */
import type { JSX } from "preact";
import { fact, fault, reason as reasonWords, remark as remarkWords, sheet as words } from "words/kindergartens";

import { Field } from "../../parts/field";
import type { Sheet } from "../../register/grid";
import { count, t } from "../../words/say";
import { Changes } from "../changes";
import { languageName } from "../content";
import { factText, ordinaryLanguagesOf, previewGroups } from "../groups";
import { excessOf } from "../names";
import { Some } from "../some";
import { sectionsAfter } from "./languages";
import { placesText } from "./places";
import { isAnswered, type Item, type Plan } from "./plan";
import type { LeftOut } from "./rows";

const FIRST_COUNT = 5;

interface Naming {
  /** The short names as they are typed, by the ids of items. */
  names: Record<string, string>;
  onName: (id: string, name: string) => void;
}

const rowCountOf = (items: Item[]): number => items.reduce((sum, { places }) => sum + places.length, 0);

export function Totals({ plan }: { plan: Plan }): JSX.Element {
  const { added, changed, unchanged, leftOut } = plan;
  const totals = [[words.added, added], [words.changed, changed], [words.unchanged, unchanged], [words.left_out, leftOut]] as const;
  return (
    <section id="totals">
      <h2>{words.totals}</h2>
      <p>{t(words.row_count, { n: rowCountOf([...added, ...changed, ...unchanged]) + leftOut.length })}</p>
      <dl class="facts note">
        {totals.map(([label, items]) => (
          <div key={label}>
            <dt>{label}</dt>
            <dd>{count(items.length)}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}

function NameField({ item, names, onName }: Naming & { item: Item }): JSX.Element {
  const [{ sheet, row }] = item.places;
  const error = item.fault && t(fault[`name_${item.fault}`], { n: excessOf(item.name) });
  const id = `name-${encodeURIComponent(sheet)}-${row}`;
  return <Field id={id} label={fact.name} hint={item.source} error={error} value={names[item.id] ?? item.name} onInput={(name) => onName(item.id, name)} />;
}

/** Says which sections an item gets, or that families cannot choose among its languages. */
function Sections({ item: { whole, division, content } }: { item: Item }): JSX.Element | null {
  const namesOf = (codes: string[]): string => codes.map((code) => languageName(code, content)).join(", ");
  if (!division) return whole?.open && !whole.keeper && ordinaryLanguagesOf(content).length > 1 ? <p class="small">{words.undivided}</p> : null;
  if (!whole) return <p class="small bold">{t(words.sections, { languages: namesOf(sectionsAfter(whole, division)) })}</p>;
  return (
    <p class="small">
      <b>{t(words.new_sections, { languages: namesOf(division.languages) })}</b> {whole.sections.length === 0 && t(words.keeper, { language: namesOf([division.keeper]) })}
    </p>
  );
}

function Items({ id, title, note, items, ...naming }: Naming & { id: string; title: string; note?: string | false; items: Item[] }): JSX.Element | null {
  const lastFaulty = items.map((item) => Boolean(item.fault || item.id in naming.names)).lastIndexOf(true);
  if (items.length === 0) return null;
  return (
    <section id={id}>
      <h2>{title}</h2>
      {note && <p>{note}</p>}
      <Some items={items} first={Math.max(FIRST_COUNT, lastFaulty + 1)}>
        {(item) => (
          <li class="entry" key={placesText(item.places)}>
            <div>
              <p class="quiet">{placesText(item.places)}</p>
              {item.source === undefined ? <b>{item.whole?.parent.name ?? item.name}</b> : <NameField item={item} {...naming} />}
              {item.whole ? (
                <Changes before={{ ...item.whole.parent.content, name: item.whole.parent.name }} after={{ ...item.content, name: item.name }} />
              ) : (
                <p class="small">{item.changed.filter((key) => key !== "language_names").map((key) => factText(item.content, key)).filter((text) => text !== item.source).join(" · ")}</p>
              )}
              <Sections item={item} />
              <p class="quiet">{previewGroups(item.content, sectionsAfter(item.whole, item.division))}</p>
            </div>
          </li>
        )}
      </Some>
    </section>
  );
}

function LeftOutRows({ leftOut }: { leftOut: LeftOut[] }): JSX.Element | null {
  const isHarmless = (reason: string): number => Number(["heading", "title", "total", "section"].includes(reason));
  const reasons = [...new Set(leftOut.map(({ reason }) => reason))].sort((a, b) => isHarmless(a) - isHarmless(b));
  if (leftOut.length === 0) return null;
  return (
    <section id="left-out">
      <h2>{words.left_out}</h2>
      {reasons.map((reason) => (
        <div class="note roll" key={reason}>
          <h3>{reasonWords[reason]}</h3>
          <Some items={leftOut.filter((one) => one.reason === reason)} first={FIRST_COUNT}>
            {(one) => (
              <li class="entry small" key={placesText([one])}>
                <div>
                  <span class="quiet">{placesText([one])}: </span>
                  {one.text} {one.first && <span class="quiet">{t(words.first, { place: placesText([one.first]) })}</span>}
                </div>
              </li>
            )}
          </Some>
        </div>
      ))}
    </section>
  );
}

function Sentences({ id, title, sentences }: { id: string; title: string; sentences: string[] }): JSX.Element | null {
  if (sentences.length === 0) return null;
  return (
    <section id={id} class="roll">
      <h2>{title}</h2>
      <Some items={[...new Set(sentences)]} first={FIRST_COUNT}>
        {(sentence) => (
          <li class="entry small" key={sentence}>
            <div>{sentence}</div>
          </li>
        )}
      </Some>
    </section>
  );
}

export function Review({ plan, sheets, ...naming }: Naming & { plan: Plan; sheets: Sheet[] }): JSX.Element {
  const remarks = plan.remarks.map((one) => `${placesText([one])}: ${t(remarkWords[one.kind], { text: one.text })}`);
  const notes = sheets.flatMap(({ name, notes: some }) => some.map(({ row, text }) => `${placesText([{ sheet: name, row: row + 1 }])}: ${t(remarkWords.note, { text })}`));
  return (
    <>
      <Sentences id="remarks" title={words.remarks} sentences={[...remarks, ...notes]} />
      <LeftOutRows leftOut={plan.leftOut} />
      <Items id="changed" title={words.changed} items={plan.changed} {...naming} />
      <Items id="added" title={words.added} note={plan.added.some(({ source }) => source) && words.proposed} items={plan.added} {...naming} />
      <Items id="unchanged" title={words.unchanged} items={plan.unchanged} {...naming} />
      <Sentences id="absent" title={words.absent} sentences={isAnswered(plan) ? plan.absent.map(({ name }) => name) : []} />
    </>
  );
}
