// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { apply, help, how, objecting, privileges, receipt, town_search } from "words/families";

import { useAsk } from "../data/ask";
import type { Config } from "../data/config";
import { Button } from "../parts/button";
import { Frame } from "../parts/frame";
import { Grounds } from "../parts/grounds";
import { useTownQuestion } from "../parts/homeTown";
import { WhereToObject } from "../parts/objections";
import { Unopened } from "../parts/unopened";
import { address, t } from "../words/say";

export const title = help.title;

export function Page() {
  const { town, question } = useTownQuestion(town_search.for_help);
  const { department, phone, address: place, hours, url, objections } = town?.contacts ?? {};
  const code = <a href={`/${language}/receipt`}>{receipt.enter}</a>;
  const { population_check } = useAsk<Config>("config").value ?? {};
  const points = [
    [help.number, help.number_how, code],
    [help.code, help.code_how],
    [help.stranger, help.stranger_how],
    [help.iin, help.iin_correct],
    ...(population_check ? [[help.unconfirmed, help.unconfirmed_how]] : []),
    [apply.no_iin, apply.no_iin_how],
    [help.twins, help.twins_how],
    [help.both, apply.both_how],
    town?.settings.by_wishes ? [how.unwanted, how.unwanted_how] : [help.open, help.open_how],
    [help.offline, help.offline_how],
    ...(town?.settings.protect_deadlines ? [[how.outage, how.outage_how]] : []),
    [help.town, help.town_how],
    [help.money, help.money_how],
  ];
  // Until the town is known, as in the page without scripts, transfers are explained.
  const transfers =
    town && !town.settings.transfers
      ? [[help.transfer, help.transfer_off]]
      : [
          [help.transfer, help.transfer_how],
          [help.rule, help.rule_how],
          [help.found, help.found_how],
          [help.unrecorded, help.unrecorded_how],
        ];
  return (
    <Frame
      territory={town ?? null}
      band={
        <>
          <h1>{help.title}</h1>
          {question}
          {town?.contacts.closed?.unopened ? <Unopened contacts={town.contacts} /> : department && (
            <section class="card">
              <h2>{department}</h2>
              {place && <p>{address(place)}</p>}
              {hours && <p class="quiet">{hours}</p>}
              {phone && (
                <Button filled icon="call" href={`tel:${phone.replace(/[^+\d]/g, "")}`}>
                  {phone}
                </Button>
              )}
              {url && <Button href={url}>{help.site}</Button>}
            </section>
          )}
        </>
      }
    >
      <ul class="rows open points">
        {points.map(([heading, text, way]) => (
          <li key={heading}>
            <h2>{heading}</h2>
            <p>
              {text} {way}
            </p>
          </li>
        ))}
      </ul>
      <section id="objections" class="prose">
        <h2>{objecting.title}</h2>
        <p>
          {objecting.how} {objections?.days && t(objecting.days, { n: objections.days })}
        </p>
        <p>{objecting.automated}</p>
        <WhereToObject contacts={town?.contacts} />
        <p>
          <a href={`/${language}/privacy`}>{help.privacy}</a>
        </p>
      </section>
      <section id="transfers">
        <h2>{help.transfers}</h2>
        <p>{help.free}</p>
        <ul class="rows points">
          {transfers.map(([heading, text]) => (
            <li key={heading}>
              <h3>{heading}</h3>
              <p>{text}</p>
            </li>
          ))}
        </ul>
      </section>
      <section id="privileges">
        <h2>{how.documents}</h2>
        <p>{privileges.how}</p>
        <Grounds contacts={town?.contacts} />
      </section>
    </Frame>
  );
}
