// SPDX-License-Identifier: Apache-2.0
/** The form in which the head of a kindergarten enrols a child by its identity number, or by the document with which it was entered. */
import { useState } from "preact/hooks";
import { arrival, kindergarten, other_document as otherDocument } from "words/staff";

import { birthOf, isAdult } from "../data/iin";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { t } from "../words/say";
import { type Identity, IdentityField, readIdentity, type Typed } from "./identity";
import { refusalOf } from "./refused";
import type { Writing } from "./writing";

interface EnrolmentProps {
  /** The birth year that the place is for. */
  year: number;
  /** The identity number by which the child was found, if it was. */
  iin?: string;
  /** The child comes by a transfer, so the entry only confirms its documents (R50). */
  isTransfer: boolean;
  /** That transfer is from another section of this kindergarten. */
  isInternal: boolean;
  town?: string;
  writing: Writing;
  onEnrol: (identity: Identity) => void;
}

/** Returns what to ask if IIN does not point to YEAR. An identity number need not contain the date of birth, so only
 * the certificate can decide. */
function doubtOf(iin: string, year: number): string | undefined {
  const birth = birthOf(iin);
  const born = birth.date && isAdult(iin) ? birth.year - 100 : birth.year;
  if (born === year) return undefined;
  return t(birth.date ? kindergarten.other_year : kindergarten.no_year, { born: String(born), year: String(year) });
}

export function Enrolment({ year, iin: found = "", isTransfer, isInternal, town, writing, onEnrol }: EnrolmentProps) {
  const [typed, setTyped] = useState<Typed>({ text: found });
  const [isWrong, setWrong] = useState(false);
  const [doubt, setDoubt] = useState<string>();
  const { problem } = writing;
  const refusal = problem && refusalOf(problem, town, { other_child: typed.isDocument ? otherDocument.other_child : kindergarten.other_child });
  const identity = readIdentity(typed);
  const unreadable = typed.isDocument ? otherDocument.wrong : kindergarten.wrong_iin;

  function submit(event: Event) {
    event.preventDefault();
    setWrong(!identity);
    writing.forget();
    if (!identity) return;
    const question = identity.iin && doubtOf(identity.iin, year);
    setDoubt(question);
    if (!question) onEnrol(identity);
  }
  function change(next: Typed) {
    setTyped(next);
    writing.forget();
    setDoubt(undefined);
  }
  function insist() {
    setDoubt(undefined);
    onEnrol(identity!);
  }
  return (
    <form class="opened screen" onSubmit={submit}>
      <IdentityField id="iin" label={kindergarten.iin} value={typed} onChange={change} error={isWrong ? unreadable : refusal} readOnly={writing.isBusy} focused />
      {isTransfer && <p class="notice">{isInternal ? arrival.how_internal : arrival.how}</p>}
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
