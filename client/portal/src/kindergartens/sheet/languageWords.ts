// SPDX-License-Identifier: Apache-2.0
/** Reads the languages of instruction that a cell names, in Kazakh, Russian or English, whatever the page's language is. */
import { speech as english } from "../../../../common/i18n/en.json";
import { speech as kazakh } from "../../../../common/i18n/kk.json";
import { speech as russian } from "../../../../common/i18n/ru.json";
import { fold } from "../../words/names";

/** A language that the catalogue does not know, under one of its names. */
export interface OwnName {
  language: string;
  name: string;
}

const ABBREVIATION_LENGTH_MIN = 3;
/** The endings of "узбекский", "на казахском" and "өзбекше". */
const ENDING = /(с?к(ий|ая|ое|ие|ом|ой|их|им|ую|ого)?|ш[ае])$/;

const STEMS = [kazakh, russian, english].flatMap((names) =>
  Object.entries(names).map(([code, name]) => ({ code, name: fold(name), stem: fold(name).replace(/(с?кий|ш[ае])$/, "") })),
);

/** This means Kazakh in a cell of languages, but in a name it is part of the legal form. */
const STATE = /^(гос|государственн..|мемлекеттик)$/;

const OTHER_WORDS: [RegExp, string[]][] = [
  [STATE, ["kk"]],
  [/^(kk|kz)$/, ["kk"]],
  [/^(ru|ру)$/, ["ru"]],
  [/^en$/, ["en"]],
  [/^(смеш(ан.*)?|аралас|двуязыч.*|mixed|bilingual)$/, ["kk", "ru"]],
  [/^(и|с|на|или|жане|мен|немесе|and|or|in|of|яз|язык.*|тил(и|инде|ди|дери)?|обучени.|воспитани.|окыту|languages?|instruction)$/, []],
  [/^(гр|групп.{0,3}|отделени.|топ(тар)?ы?|тобы|болими?|groups?|sections?)$/, []],
];

const wordsOf = (text: string): string[] => text.normalize().match(/\p{L}+/gu) ?? [];

function lookUp(word: string): string[] | undefined {
  const bare = word.replace(ENDING, "");
  const isForm = ({ name, stem }: (typeof STEMS)[number]): boolean => stem === bare || (word.length >= ABBREVIATION_LENGTH_MIN && name.startsWith(word));
  const codes = [...new Set(STEMS.filter(isForm).map(({ code }) => code))];
  return OTHER_WORDS.find(([pattern]) => pattern.test(word))?.[1] ?? (codes.length === 1 ? codes : undefined);
}

/** A register repeats a few words in each of its rows. */
const lookedUp = new Map<string, string[] | undefined>();

/** Returns the languages that WORD names. That is none for a word such as "язык", and undefined for an unknown word. */
function languagesOfWord(word: string): string[] | undefined {
  if (!lookedUp.has(word)) lookedUp.set(word, lookUp(fold(word)));
  return lookedUp.get(word);
}

export interface Spoken {
  /** The codes, in the order of the text. */
  languages: string[];
  /** The words that are not about a known language. */
  others: string[];
}

/** Divides the words of TEXT into languages and others. */
export function findLanguages(text: string, own: OwnName[] = []): Spoken {
  const words = wordsOf(text);
  const ownWords = own.map(({ language, name }) => ({ language, parts: wordsOf(name).map(fold) })).filter(({ parts }) => parts.length > 0);
  const languages: string[] = [];
  const others: string[] = [];
  for (let at = 0; at < words.length; ) {
    const named = ownWords.find(({ parts }) => parts.every((part, i) => part === fold(words[at + i])));
    const found = named ? [named.language] : languagesOfWord(words[at]);
    if (found) languages.push(...found);
    else others.push(words[at]);
    at += named?.parts.length ?? 1;
  }
  return { languages: [...new Set(languages)], others };
}

/** Returns the languages that TEXT names, or undefined if it names none or has any other word. */
export function readLanguages(text: string, own?: OwnName[]): string[] | undefined {
  const { languages, others } = findLanguages(text, own);
  return languages.length > 0 && others.length === 0 ? languages : undefined;
}

/** Returns the languages among the words of a kindergarten's NAME. */
export const languagesInName = (name: string): string[] => findLanguages(wordsOf(name).filter((word) => !STATE.test(fold(word))).join(" ")).languages;

/** Returns TEXT without the words that are about a language: "Балапан (каз. группа)" becomes "Балапан (. )". */
export const withoutLanguages = (text: string): string => text.normalize().replace(/\p{L}+/gu, (word) => (languagesOfWord(word) ? "" : word));
