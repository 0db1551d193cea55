// SPDX-License-Identifier: Apache-2.0
/** Imports the parents' names and telephone numbers, if the department chooses so. The browser stores neither the choice nor
 * the data. The notifier replaces only what an import wrote, so sending a file again resumes or corrects a run. */
import { useMemo, useState } from "preact/hooks";
import { contacts as words, register } from "words/register";

import type { Schemas } from "../data/schemas";
import { post } from "../data/write";
import { isShortened, phonesIn } from "../desk/phones";
import { Button } from "../parts/button";
import { forParts } from "../staff/bulk";
import { Refused } from "../staff/refused";
import { Working } from "../staff/working";
import { t } from "../words/say";
import { rowName } from "./faults";
import type { Present } from "./ledger/known";
import { type Line, Listing, Tick } from "./ledger/listing";
import { type Job, useJob } from "./queue";
import { sheetOf } from "./sheet";

/** The most contacts that one request can have. */
const BATCH_MAX = 20;
const REQUESTS_AT_ONCE = 2;

interface Contact {
  application: number;
  name?: string;
  /** Null erases what an earlier import wrote. */
  phone: string | null;
}

type Answer = Schemas["ImportedContacts"];
type Total = Required<Omit<Answer, "unknown_members">>;

const skipped = (child: Present, why: string) => ({ row: child, why, text: `${child.phone}: ${why}` });
type Skipped = ReturnType<typeof skipped>;

const sheetOfSkipped = (lines: Skipped[]): string =>
  sheetOf([[register.what, register.origin, register.name, register.parent, register.phone], ...lines.map(({ row, why }) => [why, rowName(row), row.name, row.parent, row.phone])]);

/** A row without a telephone number is neither a contact nor a mistake. */
function readContacts(children: Present[]): { contacts: Contact[]; wrong: Skipped[] } {
  const contacts: Contact[] = [];
  const wrong: Skipped[] = [];
  for (const child of children.filter(({ phone }) => /\d/.test(phone))) {
    const [phone] = phonesIn(child.phone);
    if (phone) contacts.push({ application: child.known.application, name: child.parent.replace(/\s+/g, " ").trim() || words.unnamed, phone });
    else wrong.push(skipped(child, isShortened(child.phone) ? words.shortened : words.wrong_phone));
  }
  return { contacts, wrong };
}

/** Returns the rows that say that a child has no number. A sheet without any usable number says nothing, and neither
 * does a cell with a digit, which may be a mistyped number. */
export function readAbsences(children: Present[]): Contact[] {
  const hasNumber = ({ phone }: Present): boolean => phonesIn(phone).length > 0;
  const sheets = new Set(children.filter(hasNumber).map(({ sheet }) => sheet));
  return children
    .filter((child) => sheets.has(child.sheet) && !/\d/.test(child.phone))
    .map(({ known }) => ({ application: known.application, phone: null }));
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

/** Removing the tick stops the run, because it has a job of its own. */
function Sending({ imported, job: { session, actor, town }, onSaved }: ContactsProps) {
  const { job, work } = useJob({ session, actor, territory: town });
  const [total, setTotal] = useState<Total>();
  const { contacts, wrong } = useMemo(() => readContacts(imported), [imported]);

  async function send(begin: (sentence: string) => void): Promise<void> {
    begin(words.sending);
    const sum: Total = { stored: [], corrected: [], kept: [], differing: [], refused: [] };
    const numbered = new Set(contacts.map(({ application }) => application));
    setTotal(undefined);
    await forParts([...contacts, ...readAbsences(imported)], BATCH_MAX, work, REQUESTS_AT_ONCE, async (batch) => {
      if (job.signal.aborted) return;
      const answer = await post<Answer>(`territories/${town.territory}/contacts`, { body: { contacts: batch }, authorize: session.authorize });
      sum.stored.push(...answer.stored);
      sum.kept.push(...answer.kept);
      sum.corrected.push(...(answer.corrected ?? []));
      sum.differing.push(...(answer.differing ?? []));
      sum.refused.push(...answer.refused.filter(({ application }) => numbered.has(application)));
    });
    setTotal(sum);
    onSaved([...sum.stored, ...sum.kept]);
  }

  const reasons = new Map(total?.refused.map(({ application, detail }) => [application, detail]));
  const refused = imported.flatMap((child) => (reasons.has(child.known.application) ? skipped(child, t(words.refused, { why: reasons.get(child.known.application)! })) : []));
  const lines = [...wrong, ...refused].sort((a, b) => a.row.row - b.row.row);
  function linesOf(applications: number[] = []): Line[] {
    const listed = new Set(applications);
    return imported
      .filter(({ known }) => listed.has(known.application))
      .map((row) => ({ row, iin: row.iin, application: row.known.application, text: row.phone || words.no_phone }));
  }
  return (
    <>
      {contacts.length === 0 && <p class="note">{words.none}</p>}
      {contacts.length > 0 && !total && work.sentence === undefined && (
        <Button onClick={() => work.run(send)}>{t(words.send, { n: contacts.length })}</Button>
      )}
      <Working {...work} />
      <Refused problem={work.problem} />
      <p class="bold note" role="status">
        {total && t(words.done, { stored: total.stored.length, kept: total.kept.length })}
      </p>
      <Listing title={words.corrected} lines={linesOf(total?.corrected)} file="kezek-corrected-phones.csv" />
      <Listing
        title={words.differing}
        how={words.differing_how}
        lines={linesOf(total?.differing)}
        file="kezek-differing-phones.csv"
        isOpen
      />
      <Listing title={words.skipped} how={words.skipped_how} lines={lines} file="kezek-phones.csv" sheet={() => sheetOfSkipped(lines)} isOpen />
    </>
  );
}
