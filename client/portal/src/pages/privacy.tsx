// SPDX-License-Identifier: Apache-2.0
/** The privacy notice of a territory: /kk/privacy/TERRITORY.
 *
 * The department comes from the territory's details, and the population check from /api/v1/config. The other statements
 * are fixed texts in the group `privacy`. Revise them when their source changes:
 *
 *   what the ledger holds      docs/reference/ledger-format.md, desk/evidence.ts
 *   pseudonyms, the register   docs/operating/keys.md, docs/operating/population-register.md
 *   what a refusal reveals     client/services/gateway/api/handlers/family/new_application.c
 *   who sees what              tests/client/gateway/rights/table.txt, the public types in schema.c, `open-entries`
 *   contacts, looks, reasons   docs/reference/notifier.md
 *   backups                    DAYS_KEPT in ops/kezek_setup/backup/store.py
 *   logs                       ops/nginx/kezek.conf, which leaves the machine's access log on
 *   the browser's storage      data/store.ts, data/typed.ts, data/sending.ts, static/worker.js, deleting/forget.ts */
import type { VNode } from "preact";
import { objecting, privacy } from "words/families";

import { useAsk } from "../data/ask";
import type { Config } from "../data/config";
import { Failed } from "../parts/failed";
import { Department, Frame } from "../parts/frame";
import { WhereToObject } from "../parts/objections";
import { usePageTown } from "../parts/pageTown";
import { t } from "../words/say";

export const title = privacy.title;

/** The notifier's period, for the page without scripts and for a gateway whose notifier runs on another machine. */
const REASON_DAYS = 400;

function sectionsOf(config?: Config): string[][] {
  const register = config?.population_check;
  const checks = register ? [privacy.register, ...(register.parent ? [privacy.register_parent] : [])] : [];
  return [
    [privacy.ledger, privacy.ledger_what, privacy.ledger_papers, privacy.ledger_kept],
    [privacy.number, privacy.number_how, ...(config ? checks : [privacy.register_unknown])],
    [privacy.public, privacy.public_what, privacy.public_risk],
    [privacy.readers, privacy.readers_staff, privacy.readers_ledger],
    [privacy.contacts, privacy.contacts_who, privacy.contacts_providers, privacy.contacts_kept],
    [privacy.reasons, t(privacy.reasons_how, { n: config?.reason_days ?? REASON_DAYS })],
    [privacy.servers, privacy.servers_backups, privacy.servers_logs],
    [privacy.device, privacy.device_what, privacy.device_form],
  ];
}

export function Page(): VNode {
  const { asked, choice } = usePageTown("privacy", true);
  const config = useAsk<Config>("config").value;
  const contacts = asked.value?.contacts;
  return (
    <Frame
      territory={asked.value ?? null}
      band={
        <>
          <h1>{title}</h1>
          <p>{privacy.summary}</p>
          <section class="card prose">
            <h2>{privacy.operator}</h2>
            <p>{privacy.operator_how}</p>
            {choice}
            <div>{contacts ? <Department contacts={{ ...contacts, department: contacts.legal_name ?? contacts.department }} /> : <Failed {...asked} />}</div>
          </section>
        </>
      }
    >
      {sectionsOf(config).map(([heading, ...paragraphs]) => (
        <section key={heading} class="prose">
          <h2>{heading}</h2>
          {paragraphs.map((text) => (
            <p key={text}>{text}</p>
          ))}
        </section>
      ))}
      <section class="prose">
        <h2>{privacy.rights}</h2>
        <p>{privacy.rights_how}</p>
        <p>{objecting.automated}</p>
        <WhereToObject contacts={contacts} />
      </section>
    </Frame>
  );
}
