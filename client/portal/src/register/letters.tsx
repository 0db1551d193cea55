// SPDX-License-Identifier: Apache-2.0
/** Letters to families, each in Kazakh and Russian whatever the page speaks. Loaded when they are printed. */
import { generate } from "lean-qr";

import { letter as kazakh } from "../../../common/i18n/register/kk.json";
import { letter as russian } from "../../../common/i18n/register/ru.json";
import type { Territory } from "../data/answers";
import type { Site } from "../data/site";
import { CodeDigits } from "../parts/code";
import { printAlone } from "../parts/paper";
import { Qr } from "../parts/qr";
import { t } from "../words/say";
import type { Compared } from "./queue";

/** "05.03.2021", as both languages write it. */
const dayOf = (day: string) => day.split("-").reverse().join(".");

const Letter = ({ child, town: { contacts, settings }, site, hasContact }: { child: Compared; town: Territory; site: Site; hasContact: boolean }) => {
  const { name, number, application, code, applied_day } = child;
  const told = (letter: typeof kazakh, lang: string) => (
    <div lang={lang}>
      <h2>{letter.title}</h2>
      <p>{t(letter.moved, { site: site.name, date: dayOf(applied_day) })}</p>
      <p>{letter.look}</p>
      <p>{settings.by_wishes ? letter.wishes : letter.choose}</p>
      {hasContact && <p>{letter.contact}</p>}
    </div>
  );
  return (
    <article class="letter">
      <p>
        <b>{name}</b> {number && `№ ${number}`}
      </p>
      {told(kazakh, "kk")}
      <div class="keys">
        <Qr code={generate(`${site.origin}/kk/n/${application}#c=${code}`)} label="QR" />
        <div>
          <p>
            {kazakh.number} · <span lang="ru">{russian.number}</span>
          </p>
          <p class="application">{application}</p>
          <p>
            {kazakh.code} · <span lang="ru">{russian.code}</span>
          </p>
          <CodeDigits code={code} />
        </div>
      </div>
      {told(russian, "ru")}
      <p>{[contacts.department, contacts.address, contacts.phone, contacts.hours].filter(Boolean).join(" · ")}</p>
    </article>
  );
};

/** Prints a page for each child, and nothing of the page itself. */
export function printLetters(children: Compared[], town: Territory, site: Site, reachable: Set<number>) {
  printAlone(children.map((child) => <Letter key={child.row} child={child} town={town} site={site} hasContact={reachable.has(child.application)} />));
}
