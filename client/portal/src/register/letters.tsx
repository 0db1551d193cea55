// SPDX-License-Identifier: Apache-2.0
/** Letters to families, each in Kazakh and Russian whatever the page speaks. Loaded when they are printed. */
import { generate } from "lean-qr";

import { attending_letter as kazakhAttending } from "../../../common/i18n/importing/kk.json";
import { attending_letter as russianAttending } from "../../../common/i18n/importing/ru.json";
import { section as kazakhSection, speech as kazakhSpeech } from "../../../common/i18n/kk.json";
import { letter as kazakh } from "../../../common/i18n/register/kk.json";
import { letter as russian } from "../../../common/i18n/register/ru.json";
import { section as russianSection, speech as russianSpeech } from "../../../common/i18n/ru.json";
import type { Kind, Kindergarten, Territory } from "../data/answers";
import { titleOf } from "../data/sections";
import type { Site } from "../data/site";
import { CodeDigits } from "../parts/code";
import { printAlone } from "../parts/paper";
import { Qr } from "../parts/qr";
import { t } from "../words/say";
import { localDay, type Present } from "./ledger/known";

/** "05.03.2021", as both languages write it. */
const dayOf = (day: string) => day.split("-").reverse().join(".");

/** Like titleOf(), but in the language of one half of the letter. The gateway's title is in the page's language. */
function titleIn(lang: string, place: Kindergarten, kind: Kind): string {
  const [{ title }, names]: [typeof kazakhSection, Partial<Record<string, string>>] = lang === "kk" ? [kazakhSection, kazakhSpeech] : [russianSection, russianSpeech];
  const language = kind === "ordinary" && place.section && names[place.section.language];
  return language ? t(title, { name: place.section!.name, language }) : titleOf(place, kind);
}

export type Addressee = Pick<Present, "name" | "number" | "code" | "known">;

/** What the letters of one print have in common. */
export interface Setting {
  town: Territory;
  kindergartens: Kindergarten[];
  site: Site;
  /** The applications that have a contact. Their letters say who sees it. */
  reachable: Set<number>;
}

const Letter = ({ child, town: { contacts, settings, now }, kindergartens, site, reachable }: Setting & { child: Addressee }) => {
  const { name, number, code } = child;
  const { application, applied_ms, attends, wishes, kind } = child.known;
  const place = kindergartens.find(({ kindergarten }) => kindergarten === attends);
  const told = (letter: typeof kazakh, attending: typeof kazakhAttending, lang: string) =>
    place ? (
      <div lang={lang}>
        <h2>{attending.title}</h2>
        <p>{t(attending.moved, { site: site.name, name: titleIn(lang, place, kind) })}</p>
        <p>{attending.nothing}</p>
        <p>{attending.code}</p>
        {settings.transfers && <p>{attending.transfers}</p>}
      </div>
    ) : (
      <div lang={lang}>
        <h2>{letter.title}</h2>
        <p>{t(letter.moved, { site: site.name, date: dayOf(localDay(applied_ms, now)) })}</p>
        <p>{letter.look}</p>
        <p>{!settings.by_wishes ? letter.choose : wishes?.length ? letter.has_wishes : letter.wishes}</p>
        {reachable.has(application) && <p>{letter.contact}</p>}
      </div>
    );
  return (
    <article class="letter">
      <p>
        <b>{name}</b> {number && `(${kazakh.old_number} · ${russian.old_number}: ${number})`}
      </p>
      {told(kazakh, kazakhAttending, "kk")}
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
      {told(russian, russianAttending, "ru")}
      <p>{[contacts.department, contacts.address, contacts.phone, contacts.hours].filter(Boolean).join(" · ")}</p>
    </article>
  );
};

/** Prints a page for each child, and nothing of the page itself. */
export function printLetters(children: Addressee[], setting: Setting) {
  printAlone(children.map((child) => <Letter key={child.known.application} child={child} {...setting} />));
}
