// SPDX-License-Identifier: Apache-2.0
/** Imports the parents' names and telephone numbers, if the department chooses so. The browser stores neither the choice nor
 * the data. The notifier never replaces a contact, so sending the same file again resumes an interrupted run. */
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { contacts as words, register } from "words/register";

import { ask } from "../data/ask";
import { save } from "../data/files";
import type { Schemas } from "../data/schemas";
import { isShortened, phonesIn } from "../desk/phones";
import { Button } from "../parts/button";
import { forParts } from "../staff/bulk";
import { Refused } from "../staff/refused";
import { useWork, Working } from "../staff/working";
import { begin, t } from "../words/say";
import { rowName } from "./faults";
import type { Present } from "./ledger/known";
import { Tick } from "./ledger/listing";
import type { Job } from "./queue";
import { sheetOf } from "./sheet";

/** The most contacts that one request can have. */
const BATCH_MAX = 20;
const REQUESTS_AT_ONCE = 2;
/** More rows than these are only in the saved list. */
const ROWS_SHOWN = 10;

interface Contact {
  application: number;
  name: string;
  phone: string;
}

type Answer = Schemas["ImportedContacts"];

/** A child whose contact is not imported. */
interface Skipped {
  child: Present;
  why: string;
}

/** A row without a telephone number is neither a contact nor a mistake. */
function readContacts(children: Present[]): { contacts: Contact[]; wrong: Skipped[] } {
  const contacts: Contact[] = [];
  const wrong: Skipped[] = [];
  for (const child of children.filter(({ phone }) => /\d/.test(phone))) {
    const [phone] = phonesIn(child.phone);
    if (phone) contacts.push({ application: child.known.application, name: child.parent.replace(/\s+/g, " ").trim() || words.unnamed, phone });
    else wrong.push({ child, why: isShortened(child.phone) ? words.shortened : words.wrong_phone });
  }
  return { contacts, wrong };
}

interface ContactsProps {
  /** The children whose applications the import created. */
  imported: Present[];
  job: Job;
  /** Reports the applications that have a contact now. */
  onSaved: (applications: number[]) => void;
}

export function Contacts(props: ContactsProps) {
  const [isChosen, setChosen] = useState(false);
  return (
    <section id="contacts">
      <h3>{words.title}</h3>
      <p>{words.how}</p>
      <Tick id="with-contacts" isOn={isChosen} onChange={setChosen}>
        {words.choose}
      </Tick>
      {isChosen && <Sending {...props} />}
    </section>
  );
}

function Sending({ imported, job, onSaved }: ContactsProps) {
  const work = useWork("register");
  const [total, setTotal] = useState<Answer>();
  const isStopped = useRef(false);
  const { contacts, wrong } = useMemo(() => readContacts(imported), [imported]);

  useEffect(() => () => void (isStopped.current = true), []); // Removing the tick stops the run.

  async function send() {
    const sum: Answer = { stored: [], kept: [], refused: [] };
    setTotal(undefined);
    await forParts(contacts, BATCH_MAX, work, REQUESTS_AT_ONCE, async (batch) => {
      if (isStopped.current) return;
      const answer = await ask<Answer>(`territories/${job.town.territory}/contacts`, { body: { contacts: batch }, authorize: job.session.authorize });
      sum.stored.push(...answer.stored);
      sum.kept.push(...answer.kept);
      sum.refused.push(...answer.refused);
    });
    setTotal(sum);
    onSaved([...sum.stored, ...sum.kept]);
  }
  const start = () =>
    work.run((announce) => {
      announce(words.sending);
      return send();
    });

  const reasons = new Map(total?.refused.map(({ application, detail }) => [application, detail]));
  const refused = imported.flatMap((child) => (reasons.has(child.known.application) ? { child, why: t(words.refused, { why: reasons.get(child.known.application)! }) } : []));
  return (
    <>
      {contacts.length === 0 && <p class="note">{words.none}</p>}
      {contacts.length > 0 && work.sentence === undefined && <Button onClick={start}>{t(words.send, { n: contacts.length })}</Button>}
      <Working {...work} />
      <Refused problem={work.problem} />
      <p class="bold note" role="status">
        {total && t(words.done, { stored: total.stored.length, kept: total.kept.length })}
      </p>
      <SkippedRows rows={[...wrong, ...refused].sort((a, b) => a.child.row - b.child.row)} />
    </>
  );
}

function SkippedRows({ rows }: { rows: Skipped[] }) {
  if (rows.length === 0) return null;
  function saveList() {
    const headings = [register.what, register.origin, register.name, register.parent, register.phone];
    const lines = rows.map(({ child, why }) => [why, rowName(child), child.name, child.parent, child.phone]);
    save(new Blob([sheetOf([headings, ...lines])], { type: "text/csv" }), "kezek-phones.csv");
  }
  return (
    <>
      <p class="bold note">{t(words.skipped, { n: rows.length })}</p>
      <p>{words.skipped_how}</p>
      <ul class="rows">
        {rows.slice(0, ROWS_SHOWN).map(({ child, why }) => (
          <li key={child.known.application} class="entry">
            <div>
              <p>{`${begin(rowName(child))}: ${child.phone}`}</p>
              <p class="quiet">{why}</p>
            </div>
          </li>
        ))}
      </ul>
      <Button icon="save" onClick={saveList}>
        {words.save}
      </Button>
    </>
  );
}
