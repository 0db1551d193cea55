// SPDX-License-Identifier: Apache-2.0
/** The fields and the form in which a clerk enters, replaces or erases a family's name and telephone number. */
import { useState } from "preact/hooks";
import { contact as words, desk } from "words/desk";

import type { Contact } from "../data/answers";
import { ask, Problem, unlessSilent, useAsk } from "../data/ask";
import { Way } from "../parts/button";
import { Field } from "../parts/field";
import type { ReachStatus } from "../staff/answers";
import type { Session } from "../staff/session";
import { paragraphs } from "./consequence";
import { DeskForm } from "./deskForm";
import type { FormProps } from "./form";
import { phonesIn } from "./phones";

export const NO_CONTACT: Contact = { name: "", phone: "" };

export const wrongInContact = ({ name, phone }: Contact) => ({
  "contact-name": !name.trim() && words.name_missing,
  "contact-phone": phonesIn(phone).length !== 1 && words.wrong_phone,
});

/** Throws: a Problem. */
export const saveContact = (application: number, { name, phone }: Contact, { authorize }: Session) =>
  unlessSilent(ask(`applications/${application}/addresses/contact`, { authorize, body: { name: name.trim(), phone: phonesIn(phone)[0] } }));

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

/** Returns a handler that puts FAILURE before the reason of a Problem. */
const failsWith = (failure: string) => (error: unknown) => {
  throw error instanceof Problem ? new Problem("not_done", `${failure} ${error.title}`) : error;
};

export function ContactForm({ application: { application }, session, writing, onDone, onClose }: FormProps) {
  const { authorize } = session;
  const status = useAsk<ReachStatus>(`applications/${application}/addresses/status`, { authorize }).value;
  const [contact, setContact] = useState(NO_CONTACT);
  const [isErasing, setErasing] = useState(false);

  async function save() {
    await saveContact(application, contact, session).catch(failsWith(words.not_saved));
    onDone({ application, outcome: words.saved, isForFamily: true, hasContact: true });
  }
  async function erase() {
    await unlessSilent(ask(`applications/${application}/addresses/contact/erase`, { authorize, body: {} })).catch(failsWith(words.not_erased));
    onDone({ application, outcome: words.erased, hasContact: false });
  }

  if (isErasing) return <DeskForm key="erase" title={words.erase_sure} writing={writing} then={words.erase_how} label={words.erase} onWrite={erase} onClose={() => setErasing(false)} />;
  return (
    <DeskForm
      title={desk.contact}
      writing={writing}
      wrong={wrongInContact(contact)}
      then={paragraphs([status?.has_contact && words.replaces, desk.contact_who])}
      seen={desk.seen_child}
      label={words.save}
      onWrite={save}
      onClose={() => onClose()}
    >
      {(errorOf) => (
        <>
          <ContactFields value={contact} onChange={setContact} errorOf={errorOf} />
          {status?.has_contact && (
            <Way icon="cross" disabled={writing.isBusy} onClick={() => setErasing(true)}>
              {words.erase}
            </Way>
          )}
        </>
      )}
    </DeskForm>
  );
}
