// SPDX-License-Identifier: Apache-2.0
import { kind } from "words";
import { apply } from "words/families";

import type { Territory } from "../data/answers";
import { birthOf, isAdult, isPlaceholder, readIin } from "../data/iin";
import { fullName, type Towns } from "../data/territories";
import { yearsOffered } from "../data/years";
import { Checkbox } from "../parts/checkbox";
import { Choice } from "../parts/choice";
import { Field } from "../parts/field";
import { TownChooser } from "../parts/towns";
import { Unopened } from "../parts/unopened";
import { fullDate } from "../words/dates";
import { begin, t } from "../words/say";
import { type Answers, digitsOf, isOddYear, type Wrong } from "./answers";

interface QuestionProps {
  answers: Answers;
  errors: Wrong[];
  onAnswer: (answers: Partial<Answers>) => void;
}

const errorOf = (errors: Wrong[], id: string) => errors.find((error) => error.id === id)?.text;

export function Town({ answers, errors, onAnswer, towns, town }: QuestionProps & { towns: Towns; town?: Territory }) {
  return (
    <>
      <TownChooser
        towns={towns}
        id="town"
        label={apply.town}
        value={answers.territory}
        onChange={(territory, match) => onAnswer({ territory, place: fullName(match.name, match), isUnopened: match.unopened })}
        error={errorOf(errors, "town")}
        buttons
      />
      <div aria-live="polite">{answers.isUnopened ? <Unopened look="notice" contacts={town?.contacts} /> : <p class="quiet">{apply.town_hint}</p>}</div>
    </>
  );
}

/** The number fills in the birth year, which can be changed. */
export function Iin({ answers, errors, onAnswer, town }: QuestionProps & { town?: Territory }) {
  const digits = digitsOf(answers.iin);
  const isWhole = readIin(digits) !== undefined && !isPlaceholder(digits);
  const looksAdult = isWhole && isAdult(digits);
  const adult = looksAdult && answers.confirmedIin !== digits ? apply.iin_adult : undefined;
  const birth = birthOf(digits);
  const named = town?.contacts.birth_years;
  const years = yearsOffered(town?.now ?? new Date().toISOString(), named);
  const offered = (year?: number) => years.find((it) => it === year);
  const isLastCentury = looksAdult && birth.year > new Date(town?.now ?? Date.now()).getFullYear();
  const change = (iin: string) => onAnswer({ iin, year: readIin(iin) ? offered(birthOf(digitsOf(iin)).year) : undefined });
  return (
    <>
      <Field
        id="iin"
        label={apply.iin}
        hint={apply.iin_hint}
        error={errorOf(errors, "iin") ?? adult}
        value={answers.iin}
        onInput={change}
        digits
      />
      {!isWhole && (
        <details class="disclosure" open={isPlaceholder(digits) && digits.length === 12}>
          <summary>{apply.no_iin}</summary>
          <p>{apply.no_iin_how}</p>
        </details>
      )}
      {looksAdult && <Checkbox id="child" label={apply.iin_child} isChecked={!adult} onChange={(isSure) => onAnswer({ confirmedIin: isSure ? digits : undefined })} />}
      {isWhole && !adult && (
        <div class="born">
          {birth.date && !isLastCentury && <p role="status">{t(apply.born, { date: fullDate(birth.date) })}</p>}
          {(named || birth.date) && !offered(birth.year) && (
            <p class="bold" role="status">
              {t(apply.year_not_taken, { years: [...new Set([named?.from ?? years[0], years[years.length - 1] ?? named?.to])].join("–") })}
            </p>
          )}
          <Choice
            id="year"
            label={apply.year}
            value={answers.year}
            options={years.map((year) => ({ value: year, label: String(year) }))}
            onChange={(year) => onAnswer({ year })}
            error={errorOf(errors, "year")}
          />
          {isOddYear(answers) && (
            <Choice
              id="sure"
              label={t(apply.year_differs, { year: String(birth.year - (isLastCentury ? 100 : 0)) })}
              value={answers.sure}
              options={[{ value: answers.year!, label: t(apply.year_sure, { year: String(answers.year) }) }]}
              onChange={(sure) => onAnswer({ sure })}
              error={errorOf(errors, "sure")}
              rows
            />
          )}
        </div>
      )}
      {answers.parent !== undefined && (
        <Field
          id="parent"
          label={apply.parent}
          hint={apply.parent_hint}
          error={errorOf(errors, "parent")}
          value={answers.parent}
          onInput={(parent) => onAnswer({ parent })}
          digits
        />
      )}
    </>
  );
}

export function Group({ answers, onAnswer }: QuestionProps) {
  const option = (value: "ordinary" | "correctional") => ({
    value,
    label: (
      <>
        <b>{begin(kind[value])}</b>
        <small>{value === "ordinary" ? apply.ordinary : apply.correctional}</small>
      </>
    ),
  });
  return (
    <>
      <Choice
        id="kind"
        label={apply.group}
        value={answers.kind}
        options={[option("ordinary"), option("correctional")]}
        onChange={(value) => onAnswer({ kind: value })}
        rows
      />
      <p class="quiet">{apply.both}</p>
    </>
  );
}
