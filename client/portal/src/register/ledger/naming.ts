// SPDX-License-Identifier: Apache-2.0
/** Settles which kindergartens the file names as places and as wishes. It performs no I/O.
 *
 * A name is asked about once for each text that is not certain, and once for each child with a place for which the file names none.
 * If the kindergarten has sections and the file does not give the language, a second question follows: for a place once for each
 * child, and for a wish once for each kindergarten and text in the column of languages. */
import { parentOf } from "../../data/sections";
import { languagesInName, withoutLanguages } from "../../kindergartens/sheet/languageWords";
import { byName } from "../../words/names";
import type { Ledger } from "../queue";
import type { KindergartenOf } from "./differences";
import { makeMatcher, type Match } from "./kindergartenNames";
import type { Compared } from "./known";
import { judge, type Mention, type Whole, wholesOf } from "./sections";
import { SKIPPED, wishedBy, type Wishing } from "./wishes";

/** The answer that makes one wish of each open section. */
export const EACH_SECTION = -1;

export type Topic = Mention["topic"];
/** By the keys of questions. */
export type Answers = Partial<Record<string, number>>;

export interface Question {
  key: string;
  topic: Topic;
  children: Compared[];
  /** The user's answer, or else what the page assumes. */
  answer?: number;
}

export interface NameQuestion extends Question, Match {
  text: string;
}

export interface SectionQuestion extends Question {
  whole: Whole;
  /** The file's words about the language, which did not decide. */
  language: string;
  options: number[];
}

/** What does not depend on the answers. */
export interface Named {
  wholes: Map<number, Whole>;
  mentions: Mention[];
  names: Map<string, NameQuestion>;
}

export interface Settled extends Wishing {
  names: NameQuestion[];
  sections: SectionQuestion[];
  /** The open kindergartens by name. */
  open: Whole[];
  kindergartenOf: KindergartenOf;
}

const plain = (text: string): string => text.toLowerCase().replace(/\s+/g, " ").trim();
const nameKey = ({ topic, text, child }: Mention): string =>
  topic === "wish" ? `wish ${plain(text)}` : text ? `text ${plain(text)}` : `child ${child.child} ${child.kind}`;

/** Returns a matcher for which a language beside the name is no obstacle, if the kindergarten has sections or teaches in it. */
function matcherOf(wholes: Map<number, Whole>): (text: string) => Match {
  const match = makeMatcher([...wholes.values()]);
  return (text) => {
    const [found, languages] = [match(text), languagesInName(text)];
    if (found.certain || languages.length === 0) return found;
    const { certain } = match(withoutLanguages(text));
    const fits = certain?.section ?? languages.every((code) => certain?.taught_in?.some(({ language }) => language === code));
    return fits ? { ...found, certain } : found;
  };
}

export function findNames({ children, kindergartens, settings }: Pick<Ledger, "children" | "kindergartens" | "settings">): Named {
  const wholes = new Map(wholesOf(kindergartens).map((whole) => [whole.kindergarten, whole]));
  const match = matcherOf(wholes);
  const mentions = children.filter((one) => one.child).flatMap((child): Mention[] => {
    const { attends, known, wishes = [] } = child;
    if (attends === undefined) return settings.by_wishes ? wishes.map((text) => ({ topic: "wish", text, child })) : [];
    return attends || !known?.attends ? [{ topic: "place", text: attends, child }] : [];
  });
  const names = new Map<string, NameQuestion>();
  for (const mention of mentions) {
    const [key, { topic, text, child }] = [nameKey(mention), mention];
    if (!names.has(key)) names.set(key, { key, topic, text, children: [], ...match(text) });
    names.get(key)!.children.push(child);
  }
  return { wholes, mentions, names };
}

function askSection({ topic, text, child }: Mention, whole: Whole, isAnyLanguage: boolean | undefined, answers: Answers): SectionQuestion {
  const hasOwnLanguage = languagesInName(text).length > 0;
  const language = isAnyLanguage ? "" : [hasOwnLanguage && text, (topic === "place" || !hasOwnLanguage) && child.language].filter(Boolean).join(" · ");
  const key = `section ${whole.kindergarten} ${topic === "wish" ? "wish" : child.child} ${plain(language)}`;
  const open = whole.sections.filter((one) => one.open).map(({ kindergarten }) => kindergarten);
  const options = topic === "wish" ? [EACH_SECTION, ...open, SKIPPED] : open;
  const assumed = topic === "wish" && isAnyLanguage ? EACH_SECTION : undefined;
  return { key, topic, children: [], whole, language, options, answer: options.find((option) => option === answers[key]) ?? assumed };
}

export function settle({ wholes, mentions, names: unanswered }: Named, answers: Answers): Settled {
  const answerOf = ({ key, certain }: NameQuestion): number | undefined =>
    answers[key] === SKIPPED || wholes.get(answers[key]!)?.open ? answers[key] : certain?.kindergarten;
  const names = new Map([...unanswered].map(([key, question]) => [key, { ...question, answer: answerOf(question) }]));

  /** Returns the numbers that MENTION means, which are undefined while an answer is missing, and the question about its section. */
  function resolve(mention: Mention): { numbers?: number[]; question?: SectionQuestion } {
    const named = names.get(nameKey(mention))?.answer;
    const whole = wholes.get(named!);
    if (!whole) return { numbers: named === SKIPPED ? [] : undefined };
    const { certain, isAnyLanguage } = judge(mention, whole);
    if (certain) return { numbers: certain };
    const question = askSection(mention, whole, isAnyLanguage, answers);
    const { answer, options } = question;
    const isChosen = (option: number): boolean => option > SKIPPED && (answer === EACH_SECTION || answer === option);
    return { question, numbers: answer === undefined ? undefined : options.filter(isChosen) };
  }
  const sections = new Map<string, SectionQuestion>();
  for (const mention of mentions) {
    const { question } = resolve(mention);
    if (question && !sections.has(question.key)) sections.set(question.key, question);
    if (question) sections.get(question.key)!.children.push(mention.child);
  }
  const parts = [...wholes.values()].flatMap((whole) => whole.sections);
  const parents = new Map(parts.map((part) => [part.kindergarten, parentOf(part)]));
  return {
    names: [...names.values()],
    sections: [...sections.values()],
    open: [...wholes.values()].filter((one) => one.open).sort((a, b) => byName(a.name, b.name)),
    kindergartenOf: (child) => resolve({ topic: "place", text: child.attends ?? "", child }).numbers?.[0],
    wishOf: (text, child) => resolve({ topic: "wish", text, child }).numbers,
    wholeOf: (section) => parents.get(section) ?? section,
  };
}

const countChildren = (questions: Question[]): number => new Set(questions.flatMap(({ children }) => children)).size;

/** Returns the number of children for which a question about TOPIC has no answer yet. */
export const countUnanswered = ({ names, sections }: Settled, topic: Topic): number =>
  countChildren([...names, ...sections].filter((one) => one.topic === topic && one.answer === undefined));

/** Returns the number of lists in which a kindergarten becomes one wish for each of its sections. */
export function countSpread(settled: Settled): number {
  const spreading = settled.sections.filter(({ answer }) => answer === EACH_SECTION);
  const isSpread = (child: Compared, { options }: SectionQuestion): boolean =>
    wishedBy(child, settled).list.filter((number) => options.includes(number)).length > 1;
  return new Set(spreading.flatMap((question) => question.children.filter((child) => isSpread(child, question)))).size;
}
