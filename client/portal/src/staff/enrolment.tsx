// SPDX-License-Identifier: Apache-2.0
/** The form in which the head of a kindergarten enrols a child by the identity number on its birth certificate. */
import { useState } from "preact/hooks";
import { arrival, kindergarten } from "words/staff";

import { birthOf, isAdult, readIin } from "../data/iin";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Field } from "../parts/field";
import { t } from "../words/say";
import { Again, refusalOf } from "./refused";
import type { Writing } from "./writing";

interface EnrolmentProps {
  /** The birth year that the place is for. */
  year: number;
  /** The identity number by which the child was found, if it was. */
  iin?: string;
  /** The child comes by a transfer, so the entry only confirms its documents (R50). */
  isTransfer: boolean;
  town?: string;
  writing: Writing;
  onEnrol: (iin: string) => void;
}

/** Returns what to ask if IIN does not point to YEAR. An identity number need not contain the date of birth, so only
 * the certificate can decide. */
function doubtOf(iin: string, year: number): string | undefined {
  const birth = birthOf(iin);
  const born = birth.date && isAdult(iin) ? birth.year - 100 : birth.year;
  if (born === year) return undefined;
  return t(birth.date ? kindergarten.other_year : kindergarten.no_year, { born: String(born), year: String(year) });
}

export function Enrolment({ year, iin: found = "", isTransfer, town, writing, onEnrol }: EnrolmentProps) {
  const [typed, setTyped] = useState(found);
  const [isWrong, setWrong] = useState(false);
  const [doubt, setDoubt] = useState<string>();
  const { problem } = writing;
  const refusal = problem && refusalOf(problem, town, { other_child: kindergarten.other_child });
  const iin = readIin(typed);

  function submit(event: Event) {
    event.preventDefault();
    setWrong(!iin);
    writing.forget();
    if (!iin) return;
    const question = doubtOf(iin, year);
    setDoubt(question);
    if (!question) onEnrol(iin);
  }
  function change(text: string) {
    setTyped(text);
    setDoubt(undefined);
  }
  function insist() {
    setDoubt(undefined);
    onEnrol(iin!);
  }
  return (
    <form class="opened screen" onSubmit={submit}>
      <Field id="iin" label={kindergarten.iin} value={typed} onInput={change} error={isWrong ? kindergarten.wrong_iin : refusal} digits focused />
      {isTransfer && <p class="notice">{arrival.how}</p>}
      <Again problem={problem} />
      {doubt ? (
        <Confirm question={doubt} act={t(isTransfer ? arrival.year_right : kindergarten.year_right, { year: String(year) })} onYes={insist} onNo={() => setDoubt(undefined)}>
          {kindergarten.year_how}
        </Confirm>
      ) : (
        <Button disabled={writing.isBusy}>{isTransfer ? arrival.confirm : kindergarten.enrol}</Button>
      )}
    </form>
  );
}
