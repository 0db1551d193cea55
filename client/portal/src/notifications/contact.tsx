// SPDX-License-Identifier: Apache-2.0
/** The name and the telephone number that a family leaves for staff, and the list of who looked at them. */
import { useState } from "preact/hooks";
import { button } from "words";
import { contact as words, telling } from "words/addresses";

import type { Addresses, Application, Contact } from "../data/answers";
import { ask, type Problem } from "../data/ask";
import { useKept } from "../data/kept";
import type { Schemas } from "../data/schemas";
import { Button, Way } from "../parts/button";
import { Field } from "../parts/field";
import { nearTime } from "../words/dates";
import { t } from "../words/say";
import { type PartProps, useOneAtATime } from "./part";
import { explain } from "./problems";

const FIRST_LOOKS = 5;

type Errors = Partial<Contact> & { other?: string };

/** The detail of a 400 response begins with the name of the wrong member. */
function errorsOf(problem: Problem): Errors {
  if (problem.status !== 400) return { other: explain(problem) };
  return problem.more.detail?.startsWith("name") ? { name: words.wrong_name } : { phone: telling.wrong_program };
}

export function ContactForm({ application, child, answer: { contact, contact_erased: erased, looks }, onAnswer }: PartProps) {
  const [isOpen, setOpen] = useState(false);
  const [errors, setErrors] = useState<Errors>({});
  const [isErased, setErased] = useState(false);
  const { isBusy, run } = useOneAtATime();

  const post = (action: "contact" | "contact/erase", body: object) =>
    run(async () => {
      setErrors({});
      try {
        onAnswer(await ask<Addresses>(`applications/${child.application}/addresses/${action}`, { code: child.code, body }));
        setOpen(false);
        setErased(action === "contact/erase");
      } catch (problem) {
        setErrors(errorsOf(problem as Problem));
      }
    });
  const save = (typed: Contact) => (typed.name ? post("contact", typed) : setErrors({ name: words.no_name }));
  const toggle = () => {
    setErrors({});
    setOpen(!isOpen);
  };
  return (
    <div class="contact">
      <h2>{words.title}</h2>
      <div role="status">
        {contact ? (
          <>
            <p class="bold">
              {contact.name} <span class="whole">{contact.phone}</span>
            </p>
            <p class="quiet">{t(words[`by_${contact.by}`], { when: nearTime(contact.at, application.as_of) })}</p>
          </>
        ) : (
          <p>{isErased ? words.erased : words.optional}</p>
        )}
        {erased?.by === "staff" && <p class="quiet">{t(words.erased_by_staff, { when: nearTime(erased.at, application.as_of) })}</p>}
      </div>
      {(isOpen || contact) && (
        <>
          <p class="quiet note">{words.who}</p>
          <p class="quiet note">{words.until}</p>
        </>
      )}
      {isOpen ? (
        <Fields errors={errors} isBusy={isBusy} onSave={save} onCancel={toggle} />
      ) : (
        <div class="rows open">
          <Way icon="call" onClick={toggle}>
            {contact ? words.change : words.leave}
          </Way>
          {contact && (
            <Way icon="cross" onClick={() => post("contact/erase", {})}>
              {words.erase}
            </Way>
          )}
        </div>
      )}
      {errors.other && (
        <p class="error" role="alert">
          {errors.other}
        </p>
      )}
      {contact && looks.length === 0 && <p class="quiet">{words.no_looks}</p>}
      {looks.length > 0 && <Looks looks={looks} application={application} />}
    </div>
  );
}

interface FieldsProps {
  errors: Errors;
  isBusy: boolean;
  onSave: (contact: Contact) => void;
  onCancel: () => void;
}

function Fields({ errors, isBusy, onSave, onCancel }: FieldsProps) {
  const [name, setName] = useState("");
  const [phone, setPhone] = useState("");
  const submit = (event: Event) => {
    event.preventDefault();
    onSave({ name: name.trim(), phone: phone.replace(/[\s()-]/g, "") });
  };
  return (
    <form onSubmit={submit}>
      <Field id="contact-name" label={words.name} value={name} onInput={setName} error={errors.name} focused />
      <Field id="contact-phone" label={words.phone} value={phone} onInput={setPhone} error={errors.phone} keyboard="tel" />
      <Button disabled={isBusy}>{words.save}</Button>
      <Button onClick={onCancel}>{button.cancel}</Button>
    </form>
  );
}

function Looks({ looks, application }: { looks: Addresses["looks"]; application: Application }) {
  const [isWhole, setWhole] = useState(false);
  const needsNames = looks.some(({ kindergarten }) => kindergarten !== null);
  const known = useKept<Schemas["Kindergartens"]>(needsNames ? `territories/${application.territory}/kindergartens` : null);
  const nameOf = (number: number) =>
    known.value?.kindergartens.find(({ kindergarten }) => kindergarten === number)?.name ?? words.kindergarten;
  return (
    <>
      <h3 class="note">{words.looks}</h3>
      <ul class="rows">
        {(isWhole ? looks : looks.slice(0, FIRST_LOOKS)).map(({ at, kindergarten }, i) => (
          <li key={i}>
            {kindergarten === null ? words.department : nameOf(kindergarten)}
            <p class="quiet">{nearTime(at, application.as_of)}</p>
          </li>
        ))}
      </ul>
      {!isWhole && looks.length > FIRST_LOOKS && <Button onClick={() => setWhole(true)}>{button.more}</Button>}
    </>
  );
}
