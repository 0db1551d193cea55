// SPDX-License-Identifier: Apache-2.0
/** What the user decides about a file: the roles of its columns, and the answers to the plan's questions. */
import type { JSX } from "preact";
import { speech } from "words";
import { answer as answerWords, question as questionWords, role as roleWords, sheet as words } from "words/kindergartens";

import { Select } from "../../parts/select";
import { letterOf } from "../../register/faults";
import { t } from "../../words/say";
import { type Language, oneLine } from "../content";
import { DIFFERENT } from "./districts";
import { type PlainRole, type Role, ROLES } from "./headings";
import { placesText } from "./places";
import { type Decisions, type Question, rolesOf } from "./rows";
import type { Table } from "./tables";

interface Deciding {
  decisions: Decisions;
  onDecide: (part: Partial<Decisions>) => void;
}

const ROLE_OPTIONS = ROLES.map((value) => {
  const [plain, language] = value.split(":") as [PlainRole | "none", Language?];
  return { value, label: language ? `${roleWords[plain]} (${speech[language]})` : roleWords[plain] };
});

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
  if (kind === "sheet" && option !== "district") return option === "skip" ? answerWords.skip : answerWords.take;
  return answerWords[kind === "section" && option === "skip" ? "skip_below" : (option as keyof typeof answerWords)];
}

export function Questions({ questions, decisions, onDecide }: Deciding & { questions: Question[] }): JSX.Element | null {
  const openMatches = questions.filter(({ kind, answer }) => kind === "same" && answer === undefined);
  const decide = (some: Question[], answer: string): void => onDecide({ answers: { ...decisions.answers, ...Object.fromEntries(some.map(({ id }) => [id, answer])) } });
  if (questions.length === 0) return null;
  return (
    <section id="questions">
      <h2>{words.questions}</h2>
      {openMatches.length > 3 && (
        <button type="button" class="plain" onClick={() => decide(openMatches, "same")}>
          {t(words.all_same, { n: openMatches.length })}
        </button>
      )}
      {questions.map((one, i) => (
        <div key={one.id}>
          <Select
            id={`question-${i}`}
            label={t(questionWords[one.kind], { subject: one.subject, other: one.other ?? "" })}
            value={one.answer === undefined ? undefined : one.options.indexOf(one.answer)}
            options={one.options.map((option, value) => ({ value, label: optionText(one, option) }))}
            onChange={(value) => decide([one], one.options[value])}
          />
          <p class="quiet">{shortened(placesText(one.places))}</p>
        </div>
      ))}
    </section>
  );
}
