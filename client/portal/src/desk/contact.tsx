// SPDX-License-Identifier: Apache-2.0
/** The fields and the form in which a clerk enters, replaces or erases a family's name and telephone number. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { contact as words, desk } from "words/desk";

import type { Contact } from "../data/answers";
import { ask, Problem, useAsk } from "../data/ask";
import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Errors, useErrors } from "../parts/errors";
import { Field } from "../parts/field";
import type { ReachStatus } from "../staff/answers";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { paragraphs, Then } from "./consequence";
import { Seen } from "./fields";
import type { FormProps } from "./form";
import { phonesIn } from "./phones";

export const NO_CONTACT: Contact = { name: "", phone: "" };

export const wrongInContact = ({ name, phone }: Contact) => [
  ...(name.trim() ? [] : [{ id: "contact-name", text: words.name_missing }]),
  ...(phonesIn(phone).length === 1 ? [] : [{ id: "contact-phone", text: words.wrong_phone }]),
];

/** Throws: a Problem. */
export const saveContact = (application: number, { name, phone }: Contact, { authorize }: Session) =>
  ask(`applications/${application}/addresses/contact`, { authorize, body: { name: name.trim(), phone: phonesIn(phone)[0] } });

interface ContactFieldsProps {
  value: Contact;
  onChange: (contact: Contact) => void;
  errorOf: (id: string) => string | undefined;
}

export const ContactFields = ({ value, onChange, errorOf }: ContactFieldsProps) => (
  <>
    <Field id="contact-name" label={words.name} value={value.name} onInput={(name) => onChange({ ...value, name })} error={errorOf("contact-name")} maxLength={100} />
    <Field id="contact-phone" label={words.phone} value={value.phone} onInput={(phone) => onChange({ ...value, phone })} error={errorOf("contact-phone")} keyboard="tel" maxLength={30} />
  </>
);

export function ContactForm({ application: { application }, session, writing, onDone, onClose }: FormProps) {
  const { authorize } = session;
  const status = useAsk<ReachStatus>(`applications/${application}/addresses/status`, { authorize }).value;
  const [contact, setContact] = useState(NO_CONTACT);
  const [isSeen, setSeen] = useState(false);
  const [isErasing, setErasing] = useState(false);
  const [problem, setProblem] = useState<Problem>();
  const heading = useRef<HTMLHeadingElement>(null);
  const { errors, errorOf, isRight } = useErrors([...wrongInContact(contact), ...(isSeen ? [] : [{ id: "seen", text: desk.seen_missing }])]);

  useLayoutEffect(() => heading.current?.focus(), []);

  /** Runs REQUEST. If it fails, the form stays as it is, and shows FAILURE with the reason. */
  const attempt = (failure: string, request: () => Promise<void>) =>
    writing.once(async () => {
      setProblem(undefined);
      try {
        await request();
      } catch (error) {
        if (!(error instanceof Problem)) throw error;
        setErasing(false);
        setProblem(new Problem("not_done", `${failure} ${error.title}`));
      }
    });
  async function save() {
    await saveContact(application, contact, session);
    onDone({ application, outcome: words.saved, isForFamily: true, hasContact: true });
  }
  async function erase() {
    await ask(`applications/${application}/addresses/contact/erase`, { authorize, body: {} });
    onDone({ application, outcome: words.erased, hasContact: false });
  }
  function submit(event: Event) {
    event.preventDefault();
    if (isRight()) attempt(words.not_saved, save);
  }

  if (isErasing) {
    return (
      <Confirm question={words.erase_sure} act={words.erase} onYes={() => attempt(words.not_erased, erase)} onNo={() => setErasing(false)}>
        {words.erase_how}
      </Confirm>
    );
  }
  return (
    <form class="card edged" onSubmit={submit} noValidate>
      <h3 tabIndex={-1} ref={heading}>
        {desk.contact}
      </h3>
      <Errors errors={errors} />
      <ContactFields value={contact} onChange={setContact} errorOf={errorOf} />
      <Then>{paragraphs([...(status?.has_contact ? [words.replaces] : []), desk.contact_who])}</Then>
      <Seen text={desk.seen_child} value={isSeen} onChange={setSeen} error={errorOf("seen")} />
      <Refused problem={problem} />
      <Button filled disabled={writing.isBusy}>
        {words.save}
      </Button>
      {status?.has_contact && (
        <Button disabled={writing.isBusy} onClick={() => setErasing(true)}>
          {words.erase}
        </Button>
      )}
      <Button disabled={writing.isBusy} onClick={() => onClose()}>
        {button.cancel}
      </Button>
    </form>
  );
}
