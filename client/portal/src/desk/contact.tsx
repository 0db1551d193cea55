// SPDX-License-Identifier: Apache-2.0
/** The fields and the form in which a clerk enters, replaces or erases a family's name and telephone number. */
import { useState } from "preact/hooks";
import { contact as words, desk } from "words/desk";

import type { Contact } from "../data/answers";
import { ask, Problem } from "../data/ask";
import { post } from "../data/write";
import { Way } from "../parts/button";
import { Field } from "../parts/field";
import type { ReachStatus } from "../staff/answers";
import { useRead } from "../staff/read";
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

/** Stores CONTACT, or erases the stored one, unless its revision differs from SEEN. Throws: a Problem. */
export async function changeContact(application: number, contact: Contact | null, seen: number, session: Session) {
  const { authorize } = session;
  const path = `applications/${application}/addresses/contact${contact ? "" : "/erase"}`;
  const texts = contact && { name: contact.name.trim(), phone: phonesIn(contact.phone)[0] };
  await post(path, { authorize, body: { ...texts, seen: { contact_revision: seen } } });
}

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

/** Returns what the clerk reads about PROBLEM. FAILURE comes before the reason of an ordinary refusal. */
function explain({ type, title, more }: Problem, failure: string): string {
  if (type === "changed") return (more.now as ReachStatus).has_contact ? words.changed : words.erased_meanwhile;
  return `${failure} ${title}`;
}

export function ContactForm({ application: { application }, session, writing, onDone, onClose, onChanged }: FormProps) {
  const { authorize } = session;
  // Unlike useAsk(), this does not read again by itself, which would accept a change that the clerk has not seen.
  const path = `applications/${application}/addresses/status`;
  const read = useRead(() => ask<ReachStatus>(path, { authorize }));
  const [afterConflict, setAfterConflict] = useState<ReachStatus>();
  const status = afterConflict ?? read.value;
  const [contact, setContact] = useState(NO_CONTACT);
  const [isErasing, setErasing] = useState(false);

  async function change(wanted: Contact | null, failure: string) {
    try {
      await changeContact(application, wanted, status?.contact_revision ?? 0, session);
    } catch (error) {
      if (!(error instanceof Problem) || error.type === "unknown") throw error;
      if (error.type === "changed") {
        setAfterConflict(error.more.now as ReachStatus);
        onChanged();
      }
      throw new Problem("not_done", explain(error, failure));
    }
  }
  async function save() {
    await change(contact, words.not_saved);
    onDone({ application, outcome: words.saved, isForFamily: true, hasContact: true });
  }
  async function erase() {
    await change(null, words.not_erased);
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
      isWaiting={!read.value && !read.problem}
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
