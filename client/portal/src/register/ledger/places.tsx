// SPDX-License-Identifier: Apache-2.0
/** The questions about the kindergartens and sections that the file names. The browser remembers the answers for the territory's
 * later files. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { places as words } from "words/importing";

import type { Kindergarten } from "../../data/answers";
import { keep, recall } from "../../data/store";
import { Select } from "../../parts/select";
import { LongSelect } from "../../staff/longSelect";
import { begin, count, t } from "../../words/say";
import { shorten } from "../faults";
import { groupBy } from "../layout/marks";
import type { Ledger } from "../queue";
import { Fold, Row, Table } from "../step";
import { nameOf, Paged } from "./listing";
import { type Answers, EACH_SECTION, findNames, type NameQuestion, type Question, type SectionQuestion, settle, type Settled, type Topic } from "./naming";
import { SKIPPED } from "./wishes";

export interface Places extends Settled {
  answer: (questions: Question[], kindergarten: number) => void;
}

export function usePlaces(ledger: Ledger, territory: number): Places {
  const name = `register.kindergartens.${territory}`;
  const [answers, setAnswers] = useState(() => recall<Answers>(name) ?? {});
  const named = useMemo(() => findNames(ledger), [ledger]);
  const answer: Places["answer"] = (asked, kindergarten) => {
    const next = { ...answers, ...recall<Answers>(name), ...Object.fromEntries(asked.map(({ key }) => [key, kindergarten])) };
    keep(name, next);
    setAnswers(next);
  };
  return useMemo(() => ({ ...settle(named, answers), answer }), [named, answers]);
}

const optionsOf = (kindergartens: Kindergarten[]): { value: number; label: string }[] =>
  kindergartens.map(({ kindergarten, name, address }) => ({ value: kindergarten, label: address ? `${name}, ${address}` : name }));

const childOf = ({ children: [child] }: Question): string => nameOf({ row: child, iin: child.iin });

/** Returns a text such as "Kazakh: 12" for each section that the children of a question get. */
function countsBySection({ topic, text, children, answer }: NameQuestion, { open, kindergartenOf, wishOf }: Places): string[] {
  const sections = open.find(({ kindergarten, section }) => section && kindergarten === answer)?.sections ?? [];
  const ordinary = sections.length > 0 ? children.filter(({ kind }) => kind === "ordinary") : [];
  const numbers = groupBy(ordinary.flatMap((child) => (topic === "place" ? kindergartenOf(child) : wishOf(text, child))), (number) => number);
  return sections.flatMap(({ kindergarten, taught_in }) => (numbers.has(kindergarten) ? `${taught_in![0].name}: ${count(numbers.get(kindergarten)!.length)}` : []));
}

function AskedName({ id, question, places }: { id: string; question: NameQuestion; places: Places }): JSX.Element {
  const { similar, topic, text, children, answer } = question;
  const label = text ? t(words.text, { text: shorten(text) }) : t(words.unnamed, { child: childOf(question) });
  const options = optionsOf([...similar, ...places.open.filter((one) => !similar.includes(one))]);
  const skip = topic === "wish" ? [{ value: SKIPPED, label: words.skip }] : [];
  return (
    <Row label={label} hints={[t(words.children, { n: children.length }), ...countsBySection(question, places)].join(" · ")} isOpen={answer === undefined}>
      <LongSelect id={id} label={label} value={answer} options={[...skip, ...options]} onChange={(chosen) => places.answer([question], chosen)} />
    </Row>
  );
}

function sectionOptions({ options, whole }: SectionQuestion): { value: number; label: string }[] {
  const labelOf = (value: number): string =>
    value === EACH_SECTION ? words.each_section : value === SKIPPED ? words.skip : begin(whole.sections.find(({ kindergarten }) => kindergarten === value)!.taught_in![0].name);
  return options.map((value) => ({ value, label: labelOf(value) }));
}

function AskedSection({ id, question, places }: { id: string; question: SectionQuestion; places: Places }): JSX.Element {
  const { topic, whole, language, children, answer } = question;
  const given = language ? t(words.text, { text: shorten(language) }) : words.no_language;
  const [label, hints] = topic === "place" ? [childOf(question), given] : [`${whole.name}: ${given}`, t(words.children, { n: children.length })];
  return (
    <Row label={label} hints={hints} isOpen={answer === undefined}>
      <Select id={id} label={label} value={answer} options={sectionOptions(question)} onChange={(chosen) => places.answer([question], chosen)} />
    </Row>
  );
}

function SectionTable({ questions, places }: { questions: SectionQuestion[]; places: Places }): JSX.Element {
  const [{ topic, whole }] = questions;
  const prefix = topic === "place" ? `section-${whole.kindergarten}` : "section-wish";
  const rest = questions.filter(({ answer }) => topic === "place" && answer === undefined);
  return (
    <>
      {topic === "place" && <p class="bold note">{whole.name}</p>}
      <Paged items={questions} Around={Table}>
        {(question, i) => <AskedSection key={question.key} id={`${prefix}-${i}`} question={question} places={places} />}
      </Paged>
      {rest.length > 1 && (
        <Select id={`${prefix}-all`} label={t(words.section_all, { name: whole.name, n: rest.length })} value={undefined} options={sectionOptions(rest[0])} onChange={(value: number) => places.answer(rest, value)} />
      )}
    </>
  );
}

/** The children of one kindergarten can get one answer, so each kindergarten has a table of its own. All wishes share one. */
function Sections({ places, topic }: { places: Places; topic: Topic }): JSX.Element | null {
  const tables = groupBy(places.sections.filter((one) => one.topic === topic), ({ whole }) => (topic === "place" ? whole.kindergarten : 0));
  if (tables.size === 0) return null;
  return (
    <div id={`${topic}-sections`} class="note">
      <h4>{words[`${topic}_sections`]}</h4>
      <p>{words[`${topic}_sections_how`]}</p>
      <Paged items={[...tables]}>{([number, questions]) => <SectionTable key={number} questions={questions} places={places} />}</Paged>
    </div>
  );
}

export function PlacesForm({ places, topic }: { places: Places; topic: Topic }): JSX.Element | null {
  const questions = places.names.filter((one) => one.topic === topic);
  if (questions.length === 0) return null;
  const [recognised, asked] = [questions.filter(({ certain }) => certain), questions.filter(({ certain }) => !certain)];
  const rest = asked.filter(({ answer, text }) => answer === undefined && (topic === "wish" || !text));
  const options = topic === "wish" ? [{ value: SKIPPED, label: words.skip }] : optionsOf(places.open);
  const table = (some: NameQuestion[], prefix: string): JSX.Element => (
    <Paged items={some} Around={Table}>
      {(question, i) => <AskedName key={question.key} id={`${prefix}-${i}`} question={question} places={places} />}
    </Paged>
  );
  return (
    <section id={topic}>
      <h3>{t(words[topic], { n: new Set(questions.flatMap(({ children }) => children)).size })}</h3>
      <p>{places.open.length > 0 ? words[`${topic}_how`] : words.no_kindergartens}</p>
      {places.open.length > 0 && asked.length > 0 && table(asked, topic)}
      {places.open.length > 0 && rest.length > 1 && (
        <LongSelect id={`${topic}-all`} label={t(words[`${topic}_all`], { n: rest.length })} value={undefined} options={options} onChange={(value: number) => places.answer(rest, value)} />
      )}
      {recognised.length > 0 && (
        <Fold title={t(words.recognised, { n: recognised.length })} isOpen={asked.length === 0 && !places.sections.some((one) => one.topic === topic)}>
          {table(recognised, `known-${topic}`)}
        </Fold>
      )}
      <Sections places={places} topic={topic} />
    </section>
  );
}
