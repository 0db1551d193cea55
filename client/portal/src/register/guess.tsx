// SPDX-License-Identifier: Apache-2.0
/** What the page guessed about a file, to be looked at and changed: its columns, and what its words mean. */
import { category as categories } from "words";
import { register } from "words/register";
import { kindergarten } from "words/staff";

import { Choice } from "../parts/field";
import { Select } from "../parts/select";
import { begin, t } from "../words/say";
import type { Answers, Question } from "./check";
import { childrenRows, type Columns, letterOf, type Role, ROLES, type Table } from "./columns";
import { rowName } from "./faults";

const EXAMPLES = 3;
const NONE = -1;

/** Each role with its column, and the first values of that column. */
export function ColumnsForm({ table, onChange }: { table: Table; onChange: (columns: Columns) => void }) {
  const { rows, header, columns } = table;
  const first = childrenRows(table).slice(0, EXAMPLES);
  const width = Math.max(...rows.slice(0, first[first.length - 1] + 1).map((row) => row.length), 0);
  const options = Array.from({ length: width }, (_, i) => ({
    value: i,
    label: `${letterOf(i)} · ${rows[header]?.[i] || rows[first[0]]?.[i] || ""}`,
  }));
  const set = (role: Role, column: number) => onChange({ ...columns, [role]: column === NONE ? undefined : column });
  return (
    <section>
      <h2>{register.columns}</h2>
      <p class="quiet">{register.columns_how}</p>
      <div class="pairs">
        {ROLES.map((role) => (
          <div key={role}>
            <Select
              id={role}
              label={register[role]}
              value={columns[role] ?? NONE}
              options={[{ value: NONE, label: register.none }, ...options]}
              onChange={(column) => set(role, column)}
            />
            <p class="quiet">{first.map((row) => rows[row][columns[role] ?? NONE] || "–").join(" · ")}</p>
          </div>
        ))}
      </div>
    </section>
  );
}

const CATEGORIES = (["general", "first_priority", "out_of_turn"] as const).map((value) => ({ value: value as string, label: begin(categories[value]) }));
const KINDS = (["ordinary", "correctional"] as const).map((value) => ({ value: value as string, label: kindergarten[value] }));

interface AskedProps {
  question: Question;
  onAnswer: (answer: string) => void;
}

function Asked({ question, onAnswer }: AskedProps) {
  const { about, text, rows, answer, key: id } = question;
  if (about === "privilege" || about === "group") {
    return (
      <Select
        id={id}
        label={t(register.word, { text, n: rows })}
        value={answer}
        options={about === "group" ? KINDS : CATEGORIES}
        onChange={onAnswer}
      />
    );
  }
  if (about === "twice") {
    const options = text.split(" ").map((category) => CATEGORIES.find(({ value }) => value === category)!);
    const label = t(register.twice, { first: options[0].label, row: rowName(question.row!), n: rows });
    return <Choice id={id} label={label} value={answer} options={options} onChange={onAnswer} rows />;
  }
  const choices =
    about === "order"
      ? { day: register.order_day, month: register.order_month }
      : { column: register.differs_column, iin: register.differs_iin };
  return (
    <Choice
      id={id}
      label={about === "order" ? t(register.order, { text }) : t(register.differs, { text, n: rows })}
      value={answer}
      options={Object.entries(choices).map(([value, label]) => ({ value, label: begin(label) }))}
      onChange={onAnswer}
      rows
    />
  );
}

interface QuestionsProps {
  questions: Question[];
  answers: Answers;
  onChange: (answers: Answers) => void;
}

/** First what the page can not know, then what it took for granted. */
export function Questions({ questions, answers, onChange }: QuestionsProps) {
  const show = (asked: Question[]) =>
    asked.map((question) => {
      const { key } = question;
      return <Asked key={key} question={question} onAnswer={(answer) => onChange({ ...answers, [key]: answer })} />;
    });
  const unclear = questions.filter(({ guess }) => !guess);
  const guessed = questions.filter(({ guess }) => guess);
  return (
    <>
      {unclear.length > 0 && (
        <section>
          <h2>{register.unclear}</h2>
          <div class="pairs">{show(unclear)}</div>
        </section>
      )}
      {guessed.length > 0 && (
        <section>
          <h2>{register.meaning}</h2>
          <p class="quiet">{register.meaning_how}</p>
          <div class="pairs">{show(guessed)}</div>
        </section>
      )}
    </>
  );
}
