// SPDX-License-Identifier: Apache-2.0
/** What the user decides about a file: the roles of its columns, and the answers to the plan's questions. */
import type { JSX } from "preact";
import { speech } from "words";
import { answer as answerWords, question as questionWords, role as roleWords, sheet as words } from "words/kindergartens";

import { Field } from "../../parts/field";
import { Select } from "../../parts/select";
import { letterOf } from "../../register/faults";
import { oneLine } from "../../words/line";
import { t } from "../../words/say";
import { type Language, languageName } from "../content";
import { DIFFERENT } from "./districts";
import { type PlainRole, type Role, ROLES } from "./headings";
import { UNDIVIDED, UNLISTED } from "./languages";
import { placesText } from "./places";
import { type Decisions, type Question, type QuestionKind, rolesOf } from "./rows";
import type { Table } from "./tables";

interface Deciding {
  decisions: Decisions;
  onDecide: (part: Partial<Decisions>) => void;
}

const ROLE_OPTIONS = ROLES.map((value) => {
  const [plain, language] = value.split(":") as [PlainRole | "none", Language?];
  return { value, label: language ? `${roleWords[plain]} (${speech[language]})` : roleWords[plain] };
});

/** More open questions of one kind than this can get one answer. */
const MANY = 3;

const shortened = (text: string): string => (text.length > 60 ? `${text.slice(0, 60)}…` : text);

/** The columns of TABLES, which have the same headings. */
function TableColumns({ tables, index, decisions, onDecide }: Deciding & { tables: Table[]; index: number }): JSX.Element | null {
  const widest = tables.reduce((a, b) => (b.headings.length > a.headings.length ? b : a));
  const roles = rolesOf(widest, decisions);
  const columns = widest.headings.flatMap((heading, column) => {
    const [sample] = tables.flatMap(({ sheet, bodyRows }) => sheet.rows[bodyRows.find((row) => sheet.rows[row][column]) ?? -1]?.[column] ?? []);
    const isHidden = tables.some(({ sheet }) => sheet.hiddenColumns.has(column));
    const label = [letterOf(column), shortened(heading), isHidden && words.hidden_column].filter(Boolean).join(" · ");
    return sample ? [{ column, label, sample: shortened(oneLine(sample)) }] : [];
  });
  const unused = columns.filter(({ column }) => roles[column] === "none");
  const sheets = [...new Set(tables.map(({ sheet }) => sheet.name))].filter(Boolean);
  const choose = (column: number, role: Role): void => onDecide({ roles: { ...decisions.roles, [widest.key]: roles.map((one, i) => (i === column ? role : one)) } });
  if (columns.length === 0) return null;
  return (
    <div class="note">
      {sheets.length > 0 && <h3>{sheets.join(", ")}</h3>}
      {columns.filter((one) => !unused.includes(one)).map(({ label, column }) => (
        <p key={column}><span class="quiet">{label}</span> → {ROLE_OPTIONS.find(({ value }) => value === roles[column])?.label}</p>
      ))}
      <p class={unused.length > 0 ? "bold" : undefined}>{unused.length > 0 ? t(words.unused, { columns: unused.map(({ label }) => label).join("; ") }) : words.all_used}</p>
      <details>
        <summary class="plain">{words.correct_columns}</summary>
        <div class="pairs">
          {columns.map(({ column, label, sample }) => (
            <div key={column}>
              <Select id={`column-${index}-${column}`} label={label} value={roles[column]} options={ROLE_OPTIONS} onChange={(role) => choose(column, role)} />
              <p class="quiet">{sample}</p>
            </div>
          ))}
        </div>
      </details>
    </div>
  );
}

export function Columns({ tables, ...deciding }: Deciding & { tables: Table[] }): JSX.Element {
  const own = tables.filter(({ isPreamble }) => !isPreamble);
  return (
    <section id="columns">
      <h2>{words.columns}</h2>
      {[...new Set(own.map(({ key }) => key))].map((key, index) => (
        <TableColumns key={key} index={index} tables={own.filter((table) => table.key === key)} {...deciding} />
      ))}
    </section>
  );
}

function optionText({ kind }: Question, option: string): string {
  if (kind === "district") return option === DIFFERENT ? answerWords.different : t(answerWords.spelling, { spelling: option });
  if (kind === "language" && option !== UNLISTED) return option === "skip" ? answerWords.no_language : languageName(option, {});
  if (kind === "divide" && option !== UNDIVIDED) return t(answerWords.keeper, { language: languageName(option, {}) });
  if (kind === "extend" && option !== UNDIVIDED) return answerWords.extend;
  if (kind === "sheet" && option !== "district") return option === "skip" ? answerWords.skip : answerWords.take;
  return answerWords[kind === "section" && option === "skip" ? "skip_below" : (option as keyof typeof answerWords)];
}

function Asked({ id, question, typed = "", onAnswer }: { id: string; question: Question; typed?: string; onAnswer: (answer: string) => void }): JSX.Element {
  const { kind, subject, other = "", options, answer, places } = question;
  const label = t(questionWords[kind], { subject, other });
  return (
    <div>
      {kind === "code" ? (
        <Field id={id} label={label} value={typed} maxLength={3} error={answer ? undefined : words.code_how} onInput={(code) => onAnswer(code.toLowerCase())} />
      ) : (
        <Select
          id={id}
          label={label}
          value={answer === undefined ? undefined : options.indexOf(answer)}
          options={options.map((option, value) => ({ value, label: optionText(question, option) }))}
          onChange={(value) => onAnswer(options[value])}
        />
      )}
      <p class="quiet">{shortened(placesText(places))}</p>
    </div>
  );
}

export function Questions({ questions, decisions, onDecide }: Deciding & { questions: Question[] }): JSX.Element | null {
  const openOf = (wanted: QuestionKind): Question[] => questions.filter(({ kind, answer }) => kind === wanted && answer === undefined);
  const [openMatches, openDivisions] = [openOf("same"), openOf("divide")];
  const common = openDivisions[0]?.options.filter((option) => openDivisions.every(({ options }) => options.includes(option)));
  const decide = (some: Question[], answer: string): void => onDecide({ answers: { ...decisions.answers, ...Object.fromEntries(some.map(({ id }) => [id, answer])) } });
  if (questions.length === 0) return null;
  return (
    <section id="questions">
      <h2>{words.questions}</h2>
      {openMatches.length > MANY && (
        <button type="button" class="plain" onClick={() => decide(openMatches, "same")}>
          {t(words.all_same, { n: openMatches.length })}
        </button>
      )}
      {questions.some(({ kind }) => kind === "divide") && <p>{words.divide_how}</p>}
      {openDivisions.length > MANY && (
        <Select
          id="divide-all"
          label={t(words.all_divided, { n: openDivisions.length })}
          value={undefined}
          options={common.map((value) => ({ value, label: optionText(openDivisions[0], value) }))}
          onChange={(answer: string) => decide(openDivisions, answer)}
        />
      )}
      {questions.map((one, i) => (
        <Asked key={one.id} id={`question-${i}`} question={one} typed={decisions.answers[one.id]} onAnswer={(answer) => decide([one], answer)} />
      ))}
    </section>
  );
}
