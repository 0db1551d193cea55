// SPDX-License-Identifier: Apache-2.0
/** Settles which kindergartens the file names as places and as wishes. It asks once for each text that is not certain, and once for
 * each child with a place for which the file names none. The browser remembers the answers for the territory's later files. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { places as words } from "words/importing";

import type { Kindergarten } from "../../data/answers";
import { keep, recall } from "../../data/store";
import { LongSelect } from "../../staff/longSelect";
import { byName } from "../../words/names";
import { t } from "../../words/say";
import { shorten } from "../faults";
import type { Ledger } from "../queue";
import { Fold, Row, Table } from "../step";
import type { KindergartenOf } from "./differences";
import { makeMatcher, type Match } from "./kindergartenNames";
import type { Compared } from "./known";
import { nameOf, Paged } from "./listing";
import { SKIPPED, type WishOf } from "./wishes";

type Topic = "place" | "wish";

interface Question extends Match {
  key: string;
  topic: Topic;
  text: string;
  children: Compared[];
}

export interface Places {
  questions: Question[];
  /** The open kindergartens by name. */
  open: Kindergarten[];
  answerOf: (question: Question) => number | undefined;
  answer: (questions: Question[], kindergarten: number) => void;
  kindergartenOf: KindergartenOf;
  wishOf: WishOf;
}

const plain = (text: string): string => text.toLowerCase().replace(/\s+/g, " ").trim();
const placeKey = ({ attends, child, kind }: Compared): string => (attends ? `text ${plain(attends)}` : `child ${child} ${kind}`);
const wishKey = (text: string): string => `wish ${plain(text)}`;

function findQuestions({ children, kindergartens, hasAttendance, settings }: Ledger): Map<string, Question> {
  const match = makeMatcher(kindergartens);
  const questions = new Map<string, Question>();
  function add(key: string, topic: Topic, text: string, child: Compared): void {
    if (!questions.has(key)) questions.set(key, { key, topic, text, children: [], ...match(text) });
    questions.get(key)!.children.push(child);
  }
  for (const child of children.filter((one) => one.child)) {
    const { attends, known, wishes = [] } = child;
    if (attends === undefined && settings.by_wishes) for (const text of wishes) add(wishKey(text), "wish", text, child);
    if (attends !== undefined && hasAttendance && (attends || !known?.attends)) add(placeKey(child), "place", attends, child);
  }
  return questions;
}

export function usePlaces(ledger: Ledger, territory: number): Places {
  const name = `register.kindergartens.${territory}`;
  const [answers, setAnswers] = useState(() => recall<Record<string, number>>(name) ?? {});
  const questions = useMemo(() => findQuestions(ledger), [ledger]);
  return useMemo(() => {
    const open = ledger.kindergartens.filter((one) => one.open).sort((a, b) => byName(a.name, b.name));
    const numbers = new Set([SKIPPED, ...open.map(({ kindergarten }) => kindergarten)]);
    const answerOf = ({ key, certain }: Question): number | undefined => (numbers.has(answers[key]) ? answers[key] : certain?.kindergarten);
    const find = (key: string): number | undefined => (questions.has(key) ? answerOf(questions.get(key)!) : undefined);
    const answer: Places["answer"] = (asked, kindergarten) => {
      const next = { ...recall<Record<string, number>>(name), ...Object.fromEntries(asked.map(({ key }) => [key, kindergarten])) };
      keep(name, next);
      setAnswers(next);
    };
    return { questions: [...questions.values()], open, answerOf, answer, kindergartenOf: (child) => find(placeKey(child)), wishOf: (text) => find(wishKey(text)) };
  }, [questions, answers]);
}

/** Returns the number of children with a name that has no answer yet. */
export const countUnanswered = ({ questions, answerOf }: Places, topic: Topic): number =>
  new Set(questions.filter((one) => one.topic === topic && answerOf(one) === undefined).flatMap(({ children }) => children)).size;

const optionsOf = (kindergartens: Kindergarten[]): { value: number; label: string }[] =>
  kindergartens.map(({ kindergarten, name, address }) => ({ value: kindergarten, label: address ? `${name}, ${address}` : name }));

function Asked({ id, question, places }: { id: string; question: Question; places: Places }): JSX.Element {
  const { similar, topic, text, children } = question;
  const label = text ? t(words.text, { text: shorten(text) }) : t(words.unnamed, { child: nameOf({ row: children[0], iin: children[0].iin }) });
  const options = optionsOf([...similar, ...places.open.filter((one) => !similar.includes(one))]);
  const skip = topic === "wish" ? [{ value: SKIPPED, label: words.skip }] : [];
  const value = places.answerOf(question);
  return (
    <Row label={label} hints={t(words.children, { n: children.length })} isOpen={value === undefined}>
      <LongSelect id={id} label={label} value={value} options={[...skip, ...options]} onChange={(chosen) => places.answer([question], chosen)} />
    </Row>
  );
}

export function PlacesForm({ places, topic }: { places: Places; topic: Topic }): JSX.Element | null {
  const questions = places.questions.filter((one) => one.topic === topic);
  if (questions.length === 0) return null;
  const [recognised, asked] = [questions.filter(({ certain }) => certain), questions.filter(({ certain }) => !certain)];
  const rest = asked.filter((question) => places.answerOf(question) === undefined && (topic === "wish" || !question.text));
  const options = topic === "wish" ? [{ value: SKIPPED, label: words.skip }] : optionsOf(places.open);
  const table = (some: Question[], prefix: string): JSX.Element => (
    <Paged items={some} Around={Table}>
      {(question, i) => <Asked key={question.key} id={`${prefix}-${i}`} question={question} places={places} />}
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
        <Fold title={t(words.recognised, { n: recognised.length })} isOpen={asked.length === 0}>
          {table(recognised, `known-${topic}`)}
        </Fold>
      )}
    </section>
  );
}
