// SPDX-License-Identifier: Apache-2.0
/** Settles in which kindergarten each child with a place is. It asks once for each text that is not certain, and once for each child
 * for which the file names none. The browser remembers the answers for later files. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { button } from "words";
import { places as words } from "words/importing";

import type { Kindergarten } from "../../data/answers";
import { keep, recall } from "../../data/store";
import { LongSelect } from "../../staff/longSelect";
import { byName } from "../../words/names";
import { t } from "../../words/say";
import type { Ledger } from "../queue";
import type { KindergartenOf } from "./differences";
import { makeMatcher, type Match } from "./kindergartenNames";
import type { Compared } from "./known";
import { nameOf, Paged } from "./listing";

interface Question extends Match {
  key: string;
  children: Compared[];
}

export interface Places {
  questions: Question[];
  /** The open kindergartens by name. */
  open: Kindergarten[];
  answerOf: (question: Question) => number | undefined;
  answer: (questions: Question[], kindergarten: number) => void;
  kindergartenOf: KindergartenOf;
}

const keyOf = ({ attends, child, kind }: Compared): string => (attends ? `text ${attends.toLowerCase().replace(/\s+/g, " ").trim()}` : `child ${child} ${kind}`);

function findQuestions({ children, kindergartens }: Ledger): Map<string, Question> {
  const match = makeMatcher(kindergartens);
  const questions = new Map<string, Question>();
  for (const child of children) {
    if (child.attends === undefined || !child.child || (child.attends === "" && child.known?.attends)) continue;
    const key = keyOf(child);
    if (!questions.has(key)) questions.set(key, { key, children: [], ...(child.attends ? match(child.attends) : { similar: [] }) });
    questions.get(key)!.children.push(child);
  }
  return questions;
}

export function usePlaces(ledger: Ledger, territory: number): Places {
  const name = `register.kindergartens.${territory}`;
  const [answers, setAnswers] = useState(() => recall<Record<string, number>>(name) ?? {});
  const questions = useMemo(() => findQuestions(ledger), [ledger]);
  return useMemo(() => {
    const open = ledger.kindergartens.filter((one) => one.open).sort((a, b) => byName(a.name, b.name));
    const numbers = new Set(open.map(({ kindergarten }) => kindergarten));
    const answerOf = ({ key, certain }: Question): number | undefined => (numbers.has(answers[key]) ? answers[key] : certain?.kindergarten);
    const kindergartenOf: KindergartenOf = (child) => (questions.has(keyOf(child)) ? answerOf(questions.get(keyOf(child))!) : undefined);
    const answer: Places["answer"] = (asked, kindergarten) => {
      const next = { ...recall<Record<string, number>>(name), ...Object.fromEntries(asked.map(({ key }) => [key, kindergarten])) };
      keep(name, next);
      setAnswers(next);
    };
    return { questions: [...questions.values()], open, answerOf, answer, kindergartenOf };
  }, [questions, answers]);
}

const optionsOf = (kindergartens: Kindergarten[]): { value: number; label: string }[] =>
  kindergartens.map(({ kindergarten, name, address }) => ({ value: kindergarten, label: address ? `${name}, ${address}` : name }));

const labelOf = ({ children: [first, ...others] }: Question): string =>
  first.attends ? t(words.text, { text: first.attends, n: others.length + 1 }) : t(words.unnamed, { child: nameOf({ row: first, iin: first.iin }) });

function Asked({ id, question, places }: { id: string; question: Question; places: Places }): JSX.Element {
  const { similar } = question;
  const options = optionsOf([...similar, ...places.open.filter((one) => !similar.includes(one))]);
  return <LongSelect id={id} label={labelOf(question)} value={places.answerOf(question)} options={options} onChange={(value) => places.answer([question], value)} />;
}

/** A city has hundreds of these, so each gets its list of kindergartens only on request. */
function Recognised({ id, question, places }: { id: string; question: Question; places: Places }): JSX.Element {
  const [isChanging, setChanging] = useState(false);
  if (isChanging) return <Asked id={id} question={question} places={places} />;
  return (
    <p class="note">
      {labelOf(question)} → <b>{places.open.find(({ kindergarten }) => kindergarten === places.answerOf(question))?.name}</b>{" "}
      <button class="plain" type="button" onClick={() => setChanging(true)}>
        {button.change}
      </button>
    </p>
  );
}

export function PlacesForm({ places }: { places: Places }): JSX.Element | null {
  const { questions, open } = places;
  if (questions.length === 0) return null;
  const [recognised, asked] = [questions.filter(({ certain }) => certain), questions.filter(({ certain }) => !certain)];
  const unanswered = asked.filter((question) => places.answerOf(question) === undefined);
  const unnamed = unanswered.filter(({ children }) => !children[0].attends);
  const countOf = (some: Question[]): number => some.reduce((sum, { children }) => sum + children.length, 0);
  return (
    <section id="places">
      <h2>{t(words.title, { n: countOf(questions) })}</h2>
      <p>{open.length > 0 ? words.how : words.no_kindergartens}</p>
      {open.length > 0 && (
        <>
          <Paged items={asked}>{(question, i) => <Asked key={question.key} id={`place-${i}`} question={question} places={places} />}</Paged>
          {unnamed.length > 1 && (
            <LongSelect id="place-all" label={t(words.all_unnamed, { n: unnamed.length })} value={undefined} options={optionsOf(open)} onChange={(value: number) => places.answer(unnamed, value)} />
          )}
        </>
      )}
      {unanswered.length > 0 && <p class="bold note">{t(words.unanswered, { n: countOf(unanswered) })}</p>}
      {recognised.length > 0 && <h3 class="note">{t(words.recognised, { n: recognised.length })}</h3>}
      <Paged items={recognised}>{(question, i) => <Recognised key={question.key} id={`known-place-${i}`} question={question} places={places} />}</Paged>
    </section>
  );
}
