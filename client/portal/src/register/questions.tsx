// SPDX-License-Identifier: Apache-2.0
/** Shows the questions about a register: those that need an answer, and folded below them what was answered or taken for granted. */
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { category } from "words";
import { asking, meaning, usage } from "words/layout";
import { register } from "words/register";

import { Button } from "../parts/button";
import { Select } from "../parts/select";
import { begin, t } from "../words/say";
import { columnName, rowsName, shorten } from "./faults";
import { restKeyOf } from "./layout/asking";
import { groupBy } from "./layout/marks";
import { PAGE_SIZE, Paged } from "./ledger/listing";
import type { Answers, Column, Question, Role } from "./model";
import { Fold, Row, Table } from "./step";

const SIMILAR_SHOWN = 20;
/** With this many questions, a group offers one answer for all. */
const MANY = 3;

const OPTIONS: Partial<Record<Question["about"], Record<string, string>>> = {
  column: usage,
  order: { day: register.order_day, month: register.order_month },
  born: { column: register.differs_column, iin: register.differs_iin },
  whose: { child: asking.of_child, adult: asking.of_adult },
  twice: category,
  state: { waits: asking.waits, attends: meaning.attends, left: meaning.left },
  within: { time: asking.by_time, number: asking.by_number },
};

const columnOf = ({ columns = [] }: Question, option?: string): Column | undefined => columns.find(({ index }) => String(index) === option);

function optionName(question: Question, option: string): string {
  if (question.about !== "role") return begin((OPTIONS[question.about] ?? (meaning as Record<string, string>))[option.replace(" ", "_")]);
  const column = columnOf(question, option);
  return column ? `${columnName(column)}${column.heading ? "" : `: ${shorten(column.examples[0])}`}` : register.none;
}

function labelOf(question: Question): string {
  const { about, columns = [], isMasked, options, rows } = question;
  const text = shorten(question.text);
  const column = columns.map(columnName).join(", ");
  switch (about) {
    case "role":
      return question.guess ? register[text as Role] : t(asking.role, { role: register[text as Role] });
    case "value":
      return t(!text ? asking.empty : isMasked ? asking.struck_value : asking.value, { text, column });
    case "sheet":
      return t(isMasked ? asking.hidden_sheet : asking.sheet, { text });
    case "section":
      return text ? t(question.follows ? asking.later_sections : asking.section, { text, section: shorten(question.context ?? "") }) : asking.untitled;
    case "struck":
    case "fill":
    case "colour":
    case "bold":
    case "italic":
      return column ? t(asking.in_columns, { look: asking[about], column }) : asking[about];
    case "order":
      return t(register.order, { text });
    case "born":
      return t(register.differs, { text, n: rows.length });
    case "twice":
      return t(asking.twice, { first: optionName(question, options[0]) });
    default:
      return t(asking[about], { text, column });
  }
}

/** Returns the lines that help to answer. */
function hintsOf(question: Question): string[] {
  const { about, columns = [], candidates = 0, context, rows, similar = [], answer, guess, suggestion } = question;
  const examplesOf = (column?: Column): string => column?.examples.map(shorten).join(" · ") ?? "";
  if (about === "role" && guess) return [examplesOf(columnOf(question, answer))];
  return [
    about === "role" && candidates > 1 ? asking.rivals : "",
    ...(about === "role" ? columns.slice(0, candidates).map((column) => `${columnName(column)}: ${examplesOf(column)}`) : []),
    about === "column" ? examplesOf(columns[0]) : "",
    about === "section" && context && !question.follows ? t(asking.after, { text: shorten(context) }) : "",
    similar.length > 0 ? t(asking.similar, { n: similar.length, list: similar.slice(0, SIMILAR_SHOWN).map(shorten).join(" · ") }) : "",
    begin(rowsName(rows)),
    suggestion && answer === undefined ? t(asking.suggested, { answer: optionName(question, suggestion) }) : "",
  ];
}

interface AnswerProps {
  answers: Answers;
  /** Receives the new answers only. */
  onAnswer: (answers: Answers) => void;
}

const optionsOf = (question: Question): { value: string; label: string }[] => question.options.map((value) => ({ value, label: optionName(question, value) }));

function Asked({ question, onAnswer }: { question: Question } & Pick<AnswerProps, "onAnswer">): JSX.Element {
  const { about, key, text, answer } = question;
  const label = labelOf(question);
  const hints = (
    <>
      {(about === "fill" || about === "colour") && (
        <svg width="96" height="20" role="img" aria-label={text}>
          <rect width="96" height="20" fill={text} stroke="currentColor" />
        </svg>
      )}
      {hintsOf(question).map((hint, i) => hint && <p key={i}>{hint}</p>)}
    </>
  );
  return (
    <Row label={label} hints={hints} isOpen={answer === undefined}>
      <Select id={key} label={label} value={answer} options={optionsOf(question)} onChange={(value) => onAnswer({ [key]: value })} />
    </Row>
  );
}

function Group({ questions, answers, onAnswer }: { questions: Question[] } & AnswerProps): JSX.Element {
  // Among the thousands of values of a column of notes, those with a suggestion matter most.
  const ordered = questions.length > PAGE_SIZE ? [...questions.filter((one) => one.suggestion), ...questions.filter((one) => !one.suggestion)] : questions;
  const rest = questions.filter(({ key, group, guess, suggestion }) => group && !guess && !suggestion && !(key in answers));
  const restKey = restKeyOf(questions[0].group ?? "");
  return (
    <>
      <Paged items={ordered} Around={Table}>{(question) => <Asked key={question.key} question={question} onAnswer={onAnswer} />}</Paged>
      {rest.length >= (restKey in answers ? 1 : MANY) && (
        <Select id={restKey} label={t(asking.rest, { n: rest.length })} value={answers[restKey]} options={optionsOf(rest[0])} onChange={(value) => onAnswer({ [restKey]: value })} />
      )}
    </>
  );
}

function Groups({ id, questions, ...answering }: { id?: string; questions: Question[] } & AnswerProps): JSX.Element {
  return (
    <div id={id}>
      {[...groupBy(questions, ({ group, about }) => group ?? about)].map(([name, alike]) => (
        <Group key={name} questions={alike} {...answering} />
      ))}
    </div>
  );
}

export function Questions({ questions, ...answering }: { questions: Question[] } & AnswerProps): JSX.Element {
  // A question keeps its row when it is answered, so that nothing moves away from the pointer or the keyboard.
  const { current: askedHere } = useRef(new Set<string>());
  for (const { key, answer } of questions) if (answer === undefined) askedHere.add(key);
  const [asked, settled] = [questions.filter(({ key }) => askedHere.has(key)), questions.filter(({ key }) => !askedHere.has(key))];
  const suggested = asked.filter(({ answer, suggestion }) => answer === undefined && suggestion);
  const meanings = settled.filter(({ about }) => about !== "role");
  const tables = [...groupBy(settled.filter(({ about }) => about === "role"), ({ context }) => context)];
  const accept = (): void => answering.onAnswer(Object.fromEntries(suggested.map(({ key, suggestion }) => [key, suggestion!])));
  return (
    <>
      <p>{asked.length > 0 ? asking.how : register.no_questions}</p>
      {asked.length > 0 && <Groups id="questions" questions={asked} {...answering} />}
      {suggested.length > 0 && <Button onClick={accept}>{t(asking.accept, { n: suggested.length })}</Button>}
      {meanings.length > 0 && (
        <Fold title={asking.understood}>
          <p class="quiet">{asking.understood_how}</p>
          <Groups questions={meanings} {...answering} />
        </Fold>
      )}
      {tables.map(([name, roles]) => (
        <Fold key={name} title={tables.length > 1 ? `${register.columns} ${begin(rowsName(roles[0].rows))}` : register.columns}>
          <p class="quiet">{register.columns_how}</p>
          <Groups questions={roles} {...answering} />
        </Fold>
      ))}
    </>
  );
}
