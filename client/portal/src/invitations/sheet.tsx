// SPDX-License-Identifier: Apache-2.0
/** The two ways to hand out new links: slips to cut out, each in Kazakh and Russian, and a list for Excel. */
import { generate } from "lean-qr";
import type { JSX } from "preact";
import { invitations as words } from "words/invitations";

import { invitation_slip as kazakh } from "../../../common/i18n/invitations/kk.json";
import { invitation_slip as russian } from "../../../common/i18n/invitations/ru.json";
import type { Contacts } from "../data/answers";
import { save } from "../data/files";
import { printAlone } from "../parts/paper";
import { Qr } from "../parts/qr";
import { sheetOf } from "../register/sheet";
import { t } from "../words/say";

export interface Slip {
  kindergarten: number;
  name: string;
  address: string;
  phone: string;
  link: string;
  last_day: string;
}

/** "05.03.2026", as both languages write it. */
const dateOf = (day: string): string => day.split("-").reverse().join(".");

function CutOut({ slip, contacts }: { slip: Slip; contacts: Contacts }): JSX.Element {
  const date = dateOf(slip.last_day);
  return (
    <article class="cutout">
      <p>
        <b>{slip.name}</b> {slip.address}
      </p>
      <div class="keys">
        <Qr code={generate(slip.link)} label="QR" />
        <div>
          <p lang="kk">{t(kazakh.text, { date })}</p>
          <p lang="ru">{t(russian.text, { date })}</p>
        </div>
      </div>
      <p class="bold">{slip.link}</p>
      <p>{[contacts.department, contacts.phone].filter(Boolean).join(" · ")}</p>
    </article>
  );
}

export function printSlips(slips: Slip[], contacts: Contacts): void {
  printAlone(slips.map((slip) => <CutOut key={slip.kindergarten} slip={slip} contacts={contacts} />));
}

export function saveList(slips: Slip[], territory: number): void {
  const heading = [words.column_number, words.column_name, words.column_address, words.column_phone, words.column_link, words.column_last_day];
  const rows = slips.map(({ kindergarten, name, address, phone, link, last_day }) => [kindergarten, name, address, phone, link, dateOf(last_day)]);
  save(new Blob([sheetOf([heading, ...rows])], { type: "text/csv" }), `kezek-invitations-${territory}.csv`);
}
