// SPDX-License-Identifier: Apache-2.0
/** The form in which an administrator adds or corrects the identity number of an application's child (R52). */
import { useState } from "preact/hooks";
import { desk, identity as words } from "words/desk";
import { other_document as otherDocument } from "words/staff";

import { ask } from "../data/ask";
import { birthOf, isAdult, isPlaceholder } from "../data/iin";
import { Checkbox } from "../parts/checkbox";
import type { Found } from "../staff/answers";
import { IdentityField, readIdentity, type Typed } from "../staff/identity";
import { Alert } from "../staff/refused";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";

export function Identifying(form: FormProps) {
  const { application, session, writing, onDone } = form;
  const [typed, setTyped] = useState<Typed>({ text: "" });
  const [isChild, setChild] = useState(false);
  const [isSame, setSame] = useState(false);
  const identity = readIdentity(typed);
  const iin = identity?.iin;
  const seemsAdult = iin !== undefined && isAdult(iin);
  const unreadable = typed.isDocument ? otherDocument.wrong : desk.wrong_number;
  const birth = iin && !seemsAdult ? birthOf(iin) : undefined;
  const isOtherYear = birth?.date !== undefined && birth.year !== application.birth_year;

  /** Only the gateway can turn an identity number into a pseudonym, so the form searches for the number first. */
  async function write({ mark }: Decided): Promise<void> {
    const number = application.application;
    const found = await ask<Found>("applications/search", { body: identity, authorize: session.authorize });
    if (found.applications.some((one) => one.application === number)) return setSame(true);
    const command = { type: "identify", application: number, child: found.child, evidence: mark!.evidence } as const;
    await writing.send(`applications/${number}/identify`, command, seenOf(application));
    onDone({ application: number, mark, isIdentified: true });
  }
  function change(next: Typed): void {
    setTyped(next);
    setChild(false);
    setSame(false);
    writing.forget();
  }
  return (
    <ActForm
      form={form}
      title={desk.identify}
      wrong={{
        iin: identity ? iin && isPlaceholder(iin) && otherDocument.placeholder : unreadable,
        child: seemsAdult && !isChild && words.adult,
      }}
      paper={[words.paper, desk.identify]}
      then={paragraphs([words.kept, words.public, isOtherYear && t(words.other_year, { born: String(birth.year), year: String(application.birth_year) })])}
      seen={words.seen}
      better={{ duplicate: words.taken }}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          <IdentityField id="iin" label={words.iin} value={typed} onChange={change} error={errorOf("iin")} readOnly={writing.isBusy} />
          <Alert text={isSame && words.same} />
          {seemsAdult && <Checkbox id="child" label={words.is_child} isChecked={isChild} onChange={setChild} error={errorOf("child")} />}
        </>
      )}
    </ActForm>
  );
}
